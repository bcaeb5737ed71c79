/** Why something is as it is. Keys that start with `cause.` are looked up by what `why.ts` and `waiting.ts` find. */
export const whyEn = {
  'cause.ask': 'Why?',
  'cause.close': 'Close',
  'cause.of-request': 'Why does {api} of broker {broker} wait?',
  'cause.leaderless': 'Nobody leads it: nothing can be written to it or read from it.',
  'cause.no-majority':
    'Only a controller appoints leaders, and there is none: {up} of {voters} voters run, and {needed} have to agree on one.',
  'cause.vote': 'Only a controller appoints leaders. The brokers vote for one at this moment.',
  'cause.election': 'Broker {controller}, the controller, is about to appoint another leader.',
  'cause.candidates':
    'Only a replica that is in sync may lead: the others may lack records that were acknowledged. In sync: {inSync}.',
  'cause.committed':
    'Nothing that was written is lost when one broker dies: all replicas in sync ({inSync}) have every record.',
  'cause.alone':
    'Readers see everything that was written, but broker {inSync} alone is in sync: records may be lost with its disk.',
  'cause.held':
    'Readers see only what is before offset {watermark}, the high watermark, though the log goes up to {end}.',
  'cause.too-few': {
    one: '{count} replica is in sync, and min.insync.replicas asks for {least}: nothing more is committed, and acks=all is refused.',
    other:
      '{count} replicas are in sync, and min.insync.replicas asks for {least}: nothing more is committed, and acks=all is refused.',
  },
  'cause.storing': 'Broker {broker}, the leader, has not stored all of it yet.',
  'cause.waits-for':
    'Broker {broker} is in sync and has only what is before offset {end}. All in sync have to have a record.',
  'cause.leaves': 'If this lasts, the leader has it taken out of the replicas in sync, and goes on without it.',
  'cause.fetching': 'It fetches the rest at this moment.',
  'cause.learns': 'All in sync have the rest. The leader learns that from their next Fetch.',
  'cause.out': 'Broker {broker} is not in sync: nobody waits for it, and it may not lead.',
  'cause.catching-up': 'It is catching up. Records that it lacks: {missing}.',
  'cause.none-in-sync':
    'No replica is in sync. The controller waits for one that was to the last: the others may lack records that were acknowledged.',
  'cause.down': 'Broker {broker} is down.',
  'cause.paused': 'Broker {broker} is paused: nothing happens in it.',
  'cause.replaced': 'If this lasts, the controller fences it and appoints another leader.',
  'cause.late': 'An answer between broker {one} and broker {other} takes {delay} ms longer.',
  'cause.full': 'The disk of broker {broker} is full: nothing more is stored there.',
  'cause.starting': 'Broker {broker} is starting.',
  'cause.cut': 'Nothing gets through from broker {from} to broker {to}.',
  'cause.fenced': 'The controller hears nothing of broker {broker} and has fenced it.',
  'cause.slow': 'The disk of broker {broker} takes {delay} ms longer for each commit.',
  'cause.request-answered': 'It waits no longer.',
  'cause.request-more-bytes':
    'A Fetch is answered once there are fetch.min.bytes of records behind what it has, or when fetch.max.wait.ms are over. There are not enough yet.',
  'cause.request-cold-read': 'What it asks for is not in memory: the broker reads it from storage.',
  'cause.request-flush': 'A Produce is answered once its records are stored. The commit that they are in is not done.',
  'cause.request-high-watermark':
    'A Produce with acks=all is answered once all replicas in sync have its records, so that the high watermark has passed them.',
  'cause.request-low-watermark':
    'A DeleteRecords is answered once the log’s new start is stored, and is that of every replica that lives.',
  'cause.request-decision':
    'What a coordinator decides is a record in a topic of Kafka’s own. It answers once all replicas in sync have what it has written there.',
  'cause.request-members':
    'A group is made anew: its members are answered together, once all have come and its leader has said who reads what.',
  'cause.request-transaction':
    'It is the first of a transaction in this partition, or came behind such a one: the transaction’s coordinator is asked whether it goes on.',
  'cause.request-unpacking': 'The broker has much to decompress. It does so in turns, and serves others in between.',
  'cause.request-metadata-commit':
    'It is answered once the metadata that the answer rests on is committed: most voters of the metadata quorum have to have it. A broker on its own has to have stored it.',
  'cause.request-controller':
    'Only the active controller answers this. The broker passes it on, as soon as it knows of one.',
  'cause.request-quorum':
    'A member of the metadata quorum answers once it has stored whom it follows, and a Fetch once there are more records or its time is over.',
} as const;
