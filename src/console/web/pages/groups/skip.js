// Views or skips the record that most likely blocks a group.
import {
  api, field, format, formDialog, h, href, keyValues, link, load, mono, muted, navigate, notice,
} from '../../lib/kit.js';
import { membersToStop } from './members.js';
import { recordHref } from './partitions.js';
import { applyReset } from './undo.js';

/** @import { Position } from './offsets.js' */

/** The default of max.poll.records. A consumer can fail this far beyond its committed offset. */
const batchRecords = 500;
/** This many records on each side of the committed offset show the format of the topic. */
const sampleRecords = 10;

/**
 * Reads as a default consumer does, including aborted records.
 * @param {Position} position @param {Record<string, string | boolean>} [options]
 */
async function firstRecord({ topic, partition, current }, options = {}) {
  let cursor;
  do {
    /** @type {any} */
    const page = await api.get('topics/{topic}/records', {
      topic, partition, offset: current, order: 'oldest', limit: 1, max_bytes: 16, cursor,
      isolation_level: 'read_uncommitted', ...options,
    });
    if (page.skipped.length) return { offset: page.skipped[0].first_offset };
    if (page.items.length) return page.items[0];
    if (page.unavailable_partitions.length) throw new Error('The partition is unavailable.');
    cursor = page.has_more && page.scanned_records < batchRecords && page.next_cursor;
  } while (cursor);
  return null;
}

/**
 * The format of the values that the consumer has processed, or of the next ones if there are none. A malformed value is
 * evidence only if it differs from them: in a plain-text topic, every value counts as malformed.
 * @param {Position} position @param {number | bigint} next @param {string | null} schemaType
 * @returns {Promise<'registry' | 'auto' | null>}
 */
async function expectedFormat({ topic, partition }, next, schemaType) {
  const { items } = await api.get('topics/{topic}/records', {
    topic, partition, offset: next > sampleRecords ? BigInt(next) - BigInt(sampleRecords) : 0, order: 'oldest',
    limit: 2 * sampleRecords, max_bytes: 16, isolation_level: 'read_uncommitted',
  });
  /** @type {any[]} */
  const values = items.filter((/** @type {any} */ record) => record.value_info);
  const processed = values.filter((record) => record.offset < next);
  const sample = (processed.length ? processed : values).map((record) => record.value_info);
  const withSchema = sample.filter((info) => info.schema_id !== null).length;
  const json = sample.filter((info) => info.format === 'json' && !info.fallback_reason).length;
  const isBinarySubject = schemaType === 'AVRO' || schemaType === 'PROTOBUF';
  if (2 * withSchema > sample.length || (withSchema && isBinarySubject)) return 'registry';
  return json && 2 * json >= sample.length ? 'auto' : null;
}

/** `suspect` is the first malformed record of the next batch, or null. @param {Position} position */
async function locate(position) {
  const { topic } = position;
  const [next, schema] = await Promise.all([firstRecord(position),
    api.query('topics/{topic}/records/schemas', { topic }, {}).then(({ value }) => value,
      (error) => ({ state: 'unknown', subject: `${topic}-value`, type: null, error: error.message }))]);
  if (!next) throw new Error('No record is waiting. Lag also counts transaction markers.');
  const expected = await expectedFormat(position, next.offset, schema.type);
  const found = expected && await firstRecord(position, { malformed: true, value_format: expected });
  // A record that the console could not read has no value_info, and may be fine for the consumer.
  const isSuspect = found?.value_info && Number(BigInt(found.offset) - BigInt(next.offset)) < batchRecords;
  return { next: next.offset, suspect: isSuspect ? found.offset : null, schema };
}

/** @param {Position} position */
export async function viewRecord(position) {
  const { next, suspect } = await locate(position);
  navigate(recordHref({ ...position, offset: suspect ?? next }));
}

/** @param {string | null} text @param {{ truncated: boolean }} info */
const excerpt = (text, info) => (text ? mono(text, info.truncated && '…') : muted(text === null ? 'null' : 'empty'));

/**
 * Reads the position again, because a consumer can commit when it stops.
 * @param {string} group @param {import('./partitions.js').RecordAddress} address @param {number | bigint} next
 */
async function planSkip(group, address, next) {
  const { topic, partition } = address;
  const [{ items }, record] = await Promise.all([api.get('groups/{group}/offsets', { group, topic, partition }),
    api.get('topics/{topic}/records/{partition}/{offset}', { ...address, max_bytes: 300 })]);
  const current = items[0]?.current ?? null;
  const committed = record.transaction === 'aborted' && await firstRecord(
    { ...items[0], ...address, current: record.offset }, { isolation_level: 'read_committed' });
  const change = { topic, partition, current, new: BigInt(record.offset) + 1n };
  return { record, committed, change, first: current > next ? current : next };
}

/** @param {Awaited<ReturnType<typeof planSkip>>} plan */
function showPlan({ record, committed, change, first }) {
  const earlier = Number(BigInt(record.offset) - BigInt(first));
  if (earlier < 0) return notice('info', `The group has passed this record. It resumes at offset ${first}.`);
  return [
    keyValues([['Timestamp', format.time(record.timestamp)], ['Key', excerpt(record.key, record.key_info)],
      ['Value', excerpt(record.value, record.value_info)]]),
    record.value_info?.fallback_reason && notice('info', `${record.value_info.fallback_reason}.`),
    record.transaction === 'aborted' && notice('info', 'This record was aborted, so read_committed consumers do not ',
      'receive it.', committed && ` Their next record is at offset ${committed.offset}.`),
    record.transaction === 'open' && notice('info', 'read_committed consumers are waiting for an ',
      link(href(['cluster', 'transactions']), 'open transaction'), ' here. Skipping does not unblock them.'),
    change.current === null && notice('warning', 'Nothing is committed, so the group will consume all later records.'),
    earlier > 0 && notice('warning', `This also skips up to ${format.count(earlier, 'earlier record')}, from `,
      link(recordHref({ ...change, offset: first }), `offset ${first}`), '. The consumer may not have processed them.'),
    h('p', null, `The group will resume at offset ${change.new}. Skipped records stay in the topic and can be resent.`),
  ];
}

/** @param {string} group @param {Position} position */
export async function skipRecord(group, position) {
  const { topic, partition } = position;
  const { next, suspect, schema } = await locate(position);
  const address = { topic, partition, offset: suspect };
  /** @type {Parameters<typeof showPlan>[0] | undefined} */
  let shown;
  const preview = load(async () => (address.offset === null ? { plan: undefined }
    : { plan: await planSkip(group, address, next) }), ({ plan }) => {
    shown = plan;
    return plan ? showPlan(plan) : muted('Enter an offset to see its record.');
  }, { poll: 2000 });
  formDialog({
    title: 'Skip record',
    submit: 'Skip record',
    async onSubmit({ offset }) {
      if (!shown || offset !== String(shown.record.offset) || BigInt(offset) < shown.first) {
        throw new Error('Enter the offset of a readable record that the group has not passed, or use Reset offsets.');
      }
      await applyReset(group, [shown.change], { ...address, first: shown.first }).finally(preview.reload);
    },
  }, membersToStop(group), schema.state === 'unknown' && notice('warning',
    `Subject ${schema.subject} could not be read, so a malformed record may have been missed: ${schema.error}`), field({
    name: 'offset', type: 'integer', value: suspect ?? '', required: true,
    label: `Offset in partition ${partition} of ${topic}`,
    hint: suspect === null
      ? `No record stands out as malformed. Enter the offset from the consumer's log. The next offset is ${next}.`
      : `Offset ${suspect} is the first malformed record. If the consumer's log reports another offset, enter that.`,
    onInput(value) {
      if (!/^\d+$/.test(value)) return;
      address.offset = BigInt(value);
      preview.reload();
    },
  }), preview);
}
