"""aiokafka commits one transaction and aborts another, and reads in a group what counts: BROKERS."""

import asyncio
import sys

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer

# Seconds.
PATIENCE = 60


async def main(brokers):
    async with AIOKafkaProducer(bootstrap_servers=brokers, transactional_id="writer") as producer:
        for value, end in [(b"aborted", producer.abort_transaction), (b"committed", producer.commit_transaction)]:
            await producer.begin_transaction()
            await producer.send_and_wait("awaited", value)
            await end()
    configs = {"group_id": "readers", "auto_offset_reset": "earliest", "isolation_level": "read_committed"}
    async with AIOKafkaConsumer("awaited", bootstrap_servers=brokers, **configs) as consumer:
        print((await consumer.getone()).value.decode())


asyncio.run(asyncio.wait_for(main(sys.argv[1]), PATIENCE))
