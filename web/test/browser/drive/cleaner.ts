import type { Tab } from './tab.js';

/** Brokers look for what to compact every 15 s, as Kafka's do. Leaves the tab at the console. */
export async function hurryCleaner(tab: Tab): Promise<void> {
  await tab.show('console');
  await tab.fill('.console input', 'kafka-configs --alter --broker-defaults --add-config log.cleaner.backoff.ms=500');
  await tab.driver.press('Enter');
  await tab.has('.said li', 'Completed updating');
}
