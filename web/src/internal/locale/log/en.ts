/** Sentences of the log screen. */
export const logEn = {
  'segments.words': 'Each log is cut into segments, oldest first. New records go into the last one.',
  'segments.unknown': 'Not known: no broker that runs has this log.',
  'segments.older': { one: '{count} older segment, then', other: '{count} older segments, then' },
  'segments.sealed': 'from offset {offset}: {size},',
  'segments.active': 'from offset {offset}: {size}, and growing.',
  'segments.deleted':
    'Records before offset {offset} are deleted (log start offset). Their bytes go with their segment.',
  'segments.unstable':
    'A transaction is open: readers of committed records see nothing from offset {offset} on (last stable offset).',
  'segments.compacted': {
    one: 'Compacted last: {count} segment, {before} → {after}. Of each key the last record stays.',
    other: 'Compacted last: {count} segments, {before} → {after}. Of each key the last record stays.',
  },
  'indexes.title': 'Indexes of the last segment',
  'indexes.words':
    'About every 4 kB a batch gets an entry. To find an offset or a time, the broker takes the last entry before it and reads on from there.',
  'indexes.empty': 'No entries yet: this segment is read from its beginning.',
  'indexes.entries': { one: '{shown} of {count} entry', other: '{shown} of {count} entries' },
  'indexes.offset': 'Offset',
  'indexes.position': 'Its batch is at byte',
  'indexes.time': 'Timestamp',
} as const;
