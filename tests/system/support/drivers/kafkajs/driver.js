// KafkaJS, behind the protocol of client_drivers.py.
import { randomUUID } from 'node:crypto';
import { createInterface } from 'node:readline';
import { Kafka, logLevel } from 'kafkajs';
import './codecs.cjs';

/**
 * @typedef {object} Request
 * @property {'read' | 'open' | 'write' | 'send' | 'close'} op
 * @property {number} id
 * @property {string} topic
 * @property {number} partition
 * @property {number | null} offset
 * @property {number | null} timestamp
 * @property {boolean} committed
 * @property {string | null} group
 * @property {string | null} transactional_id
 * @property {{key: string | null, value: string | null}[]} records
 * @property {boolean} commit
 * @property {number} number
 */

const ALL_PARTITIONS = -1;
const kafka = new Kafka({
  brokers: process.argv[2].split(','),
  logLevel: logLevel.WARN,
  logCreator: () => ({ log }) => console.error(JSON.stringify(log)), // stdout carries the protocol
});
/** @type {Map<number, import('kafkajs').Consumer>} */
const consumers = new Map();
/**
 * @type {Map<number, {
 *   producer: import('kafkajs').Producer, transactional: boolean, queued: Request[], lastSend: Promise<void>
 * }>}
 */
const producers = new Map();

const emit = (/** @type {number} */ id, /** @type {object} */ event) => console.log(JSON.stringify({ id, ...event }));
const encode = (/** @type {Buffer | null} */ data) => data?.toString('base64') ?? null;
const decode = (/** @type {string | null} */ text) => (text === null ? null : Buffer.from(text, 'base64'));

/** @param {Request} request */
async function startOffset({ topic, partition, offset, timestamp }) {
  if (timestamp === null) return offset?.toString();
  const admin = kafka.admin();
  await admin.connect();
  try {
    const offsets = await admin.fetchTopicOffsetsByTimestamp(topic, timestamp);
    return offsets.find((entry) => entry.partition === partition)?.offset;
  } finally {
    await admin.disconnect();
  }
}

/** @param {Request} request */
async function read(request) {
  const { id, topic, partition } = request;
  // KafkaJS has no consumer without a group.
  const consumer = kafka.consumer({ groupId: request.group ?? randomUUID(), readUncommitted: !request.committed });
  consumers.set(id, consumer);
  let start = await startOffset(request);
  consumer.on(consumer.events.GROUP_JOIN, () => {
    // The consumer forgets a pending seek when it restarts after a retriable error.
    if (start !== undefined) consumer.seek({ topic, partition, offset: start });
    emit(id, { started: true, assigned: true });
  });
  consumer.on(consumer.events.CRASH, ({ payload }) => emit(id, { error: String(payload.error) }));
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ partition: source, message: { offset, key, value } }) => {
      if (source !== partition && partition !== ALL_PARTITIONS) return;
      start = undefined;
      emit(id, { record: { offset: Number(offset), key: encode(key), value: encode(value) } });
    },
  });
}

/** @param {Request} request */
async function open({ id, transactional_id: transactionalId }) {
  const producer = kafka.producer({ idempotent: true, transactionalId: transactionalId ?? undefined });
  producers.set(id, { producer, transactional: transactionalId !== null, queued: [], lastSend: Promise.resolve() });
  await producer.connect();
}

/** @param {Request} request */
async function write({ id, topic, partition, records, commit, group }) {
  const session = producers.get(id);
  if (!session) throw new Error(`Unknown producer: ${id}`);
  const messages = records.map(({ key, value }) => ({ partition, key: decode(key), value: decode(value) }));
  if (!session.transactional) {
    await session.producer.send({ topic, messages });
    return;
  }
  const transaction = await session.producer.transaction();
  try {
    await transaction.send({ topic, messages });
    const topics = [{ topic, partitions: [{ partition, offset: '0' }] }];
    if (group) await transaction.sendOffsets({ consumerGroupId: group, topics });
    await (commit ? transaction.commit() : transaction.abort());
  } catch (error) {
    emit(id, { error: String(error) });
    await transaction.abort();
  }
}

/**
 * Sends the queued records of one partition at a time, because concurrent sends can write duplicates (docs/clients.md).
 * @param {Request} request
 */
function send(request) {
  const { id, topic, partition } = request;
  const session = producers.get(id);
  if (!session) throw new Error(`Unknown producer: ${id}`);
  session.queued.push(request);
  session.lastSend = session.lastSend.then(async () => {
    const numbers = session.queued.filter((entry) => entry.partition === partition).map(({ number }) => number);
    if (numbers.length === 0) return;
    session.queued = session.queued.filter((entry) => entry.partition !== partition);
    try {
      await session.producer.send({ topic, messages: numbers.map((number) => ({ partition, value: String(number) })) });
      for (const number of numbers) emit(id, { acknowledged: number });
    } catch (error) {
      for (const number of numbers) emit(id, { error: String(error), failed: number });
    }
  });
}

/** @param {Request} request */
async function close({ id }) {
  await (consumers.get(id) ?? producers.get(id)?.producer)?.disconnect();
}

for await (const line of createInterface({ input: process.stdin })) {
  /** @type {Request} */
  const request = JSON.parse(line);
  const { op, id } = request;
  if (op === 'send') {
    send(request);
    continue;
  }
  const completion = { [op === 'open' || op === 'write' ? 'done' : 'closed']: true };
  ({ read, open, write, close })[op](request).then(
    () => op === 'read' || emit(id, completion),
    (error) => emit(id, { error: String(error), ...completion }));
}
process.exit(0);
