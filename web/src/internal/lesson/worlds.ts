/** Worlds that several lessons begin with. Nothing happens in them that a lesson does not ask for. */

/** One partition is enough here for how far groups have come, and one for how transactions stand. */
export const ONE_COORDINATOR = 'config offsets.topic.num.partitions=1\nconfig transaction.state.log.num.partitions=1\n';

/** One broker, with a topic and so many clients. */
export function broker(clients: number, topic: string, settings = ''): string {
  return `ottla 1\nvisitors ${clients}\nduration 10m\n${settings}create topic ${topic}\n`;
}

/**
 * Four brokers. The first only decides, so that the others can be lost without the controller; `orders` lies on those, and
 * broker 2 leads it. Clients are as patient as the Java client is.
 */
export const CLUSTER = `ottla 1
brokers 4
voters 1
visitors 2
duration 10m
replicas 3
config min.insync.replicas=2
expect serving 2 within 1m
expect serving 3 within 1m
expect serving 4 within 1m
client visitor-1
client visitor-2
create topic orders assignment=2:3:4
`;
