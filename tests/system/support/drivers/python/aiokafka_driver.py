"""aiokafka, with an event loop for each consumer and producer."""
import asyncio

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition
from aiokafka.errors import KafkaError
from driver_protocol import POLL_S, SERVERS, Session, records_of, serve


async def consume(session: Session) -> None:
    read = session.request
    partition = TopicPartition(read['topic'], read['partition'])
    async with AIOKafkaConsumer(bootstrap_servers=SERVERS, group_id=read['group'], auto_offset_reset='earliest',
                                isolation_level='read_committed' if read['committed'] else 'read_uncommitted') as consumer:
        if read['group']:
            consumer.subscribe([read['topic']])
        else:
            consumer.assign([partition])
            if read['timestamp'] is not None:
                consumer.seek(partition, (await consumer.offsets_for_times({partition: read['timestamp']}))[partition].offset)
            elif read['offset'] is not None:
                consumer.seek(partition, read['offset'])
        while session.is_reading():
            for records in (await consumer.getmany(timeout_ms=POLL_S * 1000)).values():
                for record in records:
                    session.record(record.partition, record.offset, record.key, record.value)
            if partition in consumer.assignment():
                session.position(await consumer.position(partition))


async def produce(session: Session) -> None:
    transactional_id = session.request['transactional_id']
    async with AIOKafkaProducer(bootstrap_servers=SERVERS, enable_idempotence=True, transactional_id=transactional_id) as producer:
        writes = session.writes()
        while write := await asyncio.to_thread(next, writes, None):   # the client's background tasks run while it is idle
            try:
                if transactional_id:
                    await producer.begin_transaction()
                await asyncio.gather(*[await producer.send(write['topic'], value, key, write['partition'])
                                       for key, value in records_of(write)])
                if transactional_id:
                    await (producer.commit_transaction if write['commit'] else producer.abort_transaction)()
            except KafkaError as error:
                session.error(error)
                if transactional_id:
                    await producer.abort_transaction()


if __name__ == '__main__':
    serve(lambda session: asyncio.run(consume(session)), lambda session: asyncio.run(produce(session)))
