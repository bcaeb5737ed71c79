"""kafka-python sends, reads in a group, and goes on where the group was: BROKERS."""

import sys

from kafka import KafkaConsumer, KafkaProducer

# Seconds.
PATIENCE = 60

brokers = sys.argv[1].split(",")
producer = KafkaProducer(bootstrap_servers=brokers)
read = []
for value in [b"first", b"second"]:
    producer.send("plain", value).get(PATIENCE)
    # The first has to ask where the log begins.
    consumer = KafkaConsumer(
        "plain",
        bootstrap_servers=brokers,
        group_id="readers",
        auto_offset_reset="earliest",
        consumer_timeout_ms=PATIENCE * 1000,
    )
    read.append(next(consumer).value.decode())
    consumer.commit()
    consumer.close()
producer.close()
print(*read)
