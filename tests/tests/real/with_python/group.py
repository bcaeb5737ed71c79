"""Three consumers of confluent-kafka share a topic while members come and go: BROKERS PROTOCOL…, which members take in turns."""

import itertools
import sys
import time

from confluent_kafka import Consumer, KafkaError, Producer
from confluent_kafka.admin import AdminClient, NewTopic

BROKERS = sys.argv[1]
PROTOCOLS = itertools.cycle(sys.argv[2:])
IS_MIXED = len(set(sys.argv[2:])) > 1
TOPIC = "shared"
PARTITIONS = 6
RECORDS = 600
# Seconds.
PATIENCE = 120


class Member:
    """A consumer with nothing set but where it reads from, and what it has read."""

    def __init__(self):
        configs = {"bootstrap.servers": BROKERS, "group.id": "sharers", "auto.offset.reset": "earliest"}
        self.consumer = Consumer(configs | {"group.protocol": next(PROTOCOLS)})
        self.consumer.subscribe([TOPIC])
        self.values = []

    def poll(self):
        for message in self.consumer.consume(100, 0.02):
            # A join that waits when its group changes its kind is told this, by Kafka too, and librdkafka passes it on.
            if IS_MIXED and message.error() and message.error().code() == KafkaError.REBALANCE_IN_PROGRESS:
                continue
            assert message.error() is None, message.error()
            self.values.append(int(message.value()))

    def share(self):
        return len(self.consumer.assignment())


def send(values):
    producer = Producer({"bootstrap.servers": BROKERS})
    kept = []
    for value in values:
        told = lambda error, message: kept.append(error)
        producer.produce(TOPIC, str(value), partition=value % PARTITIONS, on_delivery=told)
    assert producer.flush(PATIENCE) == 0 and kept == [None] * len(values), kept


def poll_until(members, what, is_done):
    begun = time.monotonic()
    while not is_done():
        assert time.monotonic() - begun < PATIENCE, f"not yet: {what}; shares are {[m.share() for m in members]}"
        for member in members:
            member.poll()
    print(f"{what} after {time.monotonic() - begun:.1f} s", file=sys.stderr)


def shares(members):
    return [member.share() for member in members]


def all_read(members):
    return sorted(value for member in members for value in member.values)


topic = NewTopic(TOPIC, PARTITIONS, 3)
admin = AdminClient({"bootstrap.servers": BROKERS})
admin.create_topics([topic])[TOPIC].result()
send(range(RECORDS))
first = Member()
poll_until([first], "one has it all", lambda: first.share() == 6 and len(first.values) >= RECORDS)
members = [first, Member(), Member()]
poll_until(members, "each has a third", lambda: shares(members) == [2, 2, 2])
send(range(RECORDS, 2 * RECORDS))
poll_until(members, "all is read", lambda: len(all_read(members)) >= 2 * RECORDS)
assert all(member.values for member in members)
first.consumer.close()
left = members[1:]
poll_until(left, "two have it all", lambda: shares(left) == [3, 3])
send(range(2 * RECORDS, 3 * RECORDS))
poll_until(left, "two read it all", lambda: len(all_read(members)) >= 3 * RECORDS)
for member in left:
    member.consumer.close()
# Each commits what it has read before it gives a partition up.
assert all_read(members) == list(range(3 * RECORDS)), "something is read twice, or not at all"
late = Member()
send(range(3 * RECORDS, 3 * RECORDS + PARTITIONS))
poll_until([late], "the next goes on", lambda: len(late.values) >= PARTITIONS)
late.consumer.close()
assert sorted(late.values) == list(range(3 * RECORDS, 3 * RECORDS + PARTITIONS)), late.values
print("shared")
