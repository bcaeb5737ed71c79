"""Transactions of confluent-kafka, and what readers see of them: BROKERS."""

import sys
import time

from confluent_kafka import Consumer, IsolationLevel, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic, OffsetSpec

BROKERS = sys.argv[1]
# Seconds.
PATIENCE = 60


def producer(name):
    made = Producer({"bootstrap.servers": BROKERS, "transactional.id": name})
    made.init_transactions(PATIENCE)
    return made


def consumer(isolation, group, **configs):
    configs = {name.replace("_", "."): value for name, value in configs.items()}
    named = {"bootstrap.servers": BROKERS, "isolation.level": isolation, "group.id": group}
    return Consumer(named | {"auto.offset.reset": "earliest", "enable.auto.commit": False} | configs)


def read(topic, partitions, isolation):
    """All that there is, up to where this reader's sight ends."""
    reader = consumer(isolation, "nobody", enable_partition_eof=True)
    reader.assign([TopicPartition(topic, partition, 0) for partition in range(partitions)])
    ended, values = set(), []
    begun = time.monotonic()
    while len(ended) < partitions:
        assert time.monotonic() - begun < PATIENCE, f"{topic} has no end: {ended}"
        message = reader.poll(1)
        if message is None:
            continue
        if message.error() is None:
            values.append(message.value().decode())
        else:
            assert message.error().name() == "_PARTITION_EOF", message.error()
            ended.add(message.partition())
    reader.close()
    return sorted(values)


def read_ended(topic, partitions):
    """What is committed, once no transaction is open: a commit is answered before its partitions are told."""

    def ends(isolation):
        latest = {TopicPartition(topic, partition): OffsetSpec.latest() for partition in range(partitions)}
        told = admin.list_offsets(latest, isolation_level=isolation)
        return {place.partition: end.result().offset for place, end in told.items()}

    begun = time.monotonic()
    while ends(IsolationLevel.READ_COMMITTED) != ends(IsolationLevel.READ_UNCOMMITTED):
        assert time.monotonic() - begun < PATIENCE, f"a transaction stays open in {topic}"
        time.sleep(0.05)
    return read(topic, partitions, "read_committed")


def commit_and_abort():
    keeper = producer("keeper")
    for turn in range(6):
        keeper.begin_transaction()
        for index in range(5):
            keeper.produce("kept", f"{turn}.{index}", partition=index % 3)
        if turn % 3 == 1:
            keeper.flush()
            keeper.abort_transaction()
        else:
            keeper.commit_transaction()
    committed = read_ended("kept", 3)
    assert committed == [f"{turn}.{index}" for turn in (0, 2, 3, 5) for index in range(5)], committed
    assert len(read("kept", 3, "read_uncommitted")) == 30
    keeper.begin_transaction()
    keeper.produce("kept", "open", partition=0)
    keeper.flush()
    assert [len(read("kept", 3, level)) for level in ("read_committed", "read_uncommitted")] == [20, 31]
    keeper.abort_transaction()


def read_process_write():
    feeder = producer("feeder")
    feeder.begin_transaction()
    for index in range(40):
        feeder.produce("in", str(index), partition=index % 2)
    feeder.commit_transaction()
    done, workers = 0, 0
    # The first gives up in the middle of its work; the next goes on where nothing was committed.
    while done < 40:
        reader, writer = consumer("read_committed", "workers"), producer("worker")
        reader.subscribe(["in"])
        while done < 40:
            messages = reader.consume(15, 0.5)
            if not messages:
                continue
            writer.begin_transaction()
            for message in messages:
                assert message.error() is None, message.error()
                writer.produce("out", message.value() + b"!", partition=message.partition())
            offsets = [each for each in reader.position(reader.assignment()) if each.offset >= 0]
            writer.send_offsets_to_transaction(offsets, reader.consumer_group_metadata())
            if workers == 0:
                writer.abort_transaction()
                break
            writer.commit_transaction()
            done += len(messages)
        reader.close()
        workers += 1
    assert workers == 2
    out = read_ended("out", 2)
    assert out == sorted(f"{index}!" for index in range(40)), out


def fence():
    zombie = producer("one")
    zombie.begin_transaction()
    zombie.produce("kept", "zombie", partition=0)
    zombie.flush()
    successor = producer("one")
    try:
        zombie.commit_transaction()
        raise AssertionError("a zombie commits")
    except KafkaException as error:
        assert error.args[0].name() == "_FENCED", error
    successor.begin_transaction()
    successor.produce("kept", "successor", partition=0)
    successor.commit_transaction()
    seen = read_ended("kept", 3)
    assert "successor" in seen and "zombie" not in seen, seen


topics = [NewTopic("kept", 3, 3), NewTopic("in", 2, 3), NewTopic("out", 2, 3)]
admin = AdminClient({"bootstrap.servers": BROKERS})
for created in admin.create_topics(topics).values():
    created.result()
commit_and_abort()
read_process_write()
fence()
print("transacted")
