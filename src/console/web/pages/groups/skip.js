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

/**
 * Reads as a default consumer does, including aborted records.
 * @param {Position} position @param {{ malformed?: boolean, isolation_level?: string }} [options]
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

/** `suspect` is the first malformed record of the next batch, or else `next`. @param {Position} position */
async function locate(position) {
  const [next, malformed] = await Promise.all([firstRecord(position), firstRecord(position, { malformed: true })]);
  if (!next) throw new Error('No record is waiting. Lag also counts transaction markers.');
  // Every value of a plain-text topic counts as malformed, so a match after a tombstone proves nothing.
  const isSuspect = malformed && Number(malformed.offset) - Number(next.offset) < batchRecords
    && (next.value || malformed.value_info?.fallback_reason);
  return { next: next.offset, suspect: (isSuspect ? malformed : next).offset };
}

/** @param {Position} position */
export async function viewRecord(position) {
  navigate(recordHref({ ...position, offset: (await locate(position)).suspect }));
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
  const { next, suspect } = await locate(position);
  const address = { topic, partition, offset: suspect };
  /** @type {Parameters<typeof showPlan>[0] | undefined} */
  let shown;
  const preview = load(() => planSkip(group, address, next), (plan) => showPlan(shown = plan), { poll: 2000 });
  formDialog({
    title: 'Skip record',
    submit: 'Skip record',
    async onSubmit({ offset }) {
      if (!shown || offset !== String(shown.record.offset) || BigInt(offset) < shown.first) {
        throw new Error('Enter the offset of a readable record that the group has not passed, or use Reset offsets.');
      }
      await applyReset(group, [shown.change], { ...address, first: shown.first }).finally(preview.reload);
    },
  }, membersToStop(group), field({
    name: 'offset', type: 'integer', value: suspect, required: true,
    label: `Offset in partition ${partition} of ${topic}`,
    hint: `Offset ${suspect} is the ${suspect === next ? 'next' : 'first malformed'} record. `
      + "If the consumer's log reports another offset, enter that.",
    onInput(value) {
      if (!/^\d+$/.test(value)) return;
      address.offset = BigInt(value);
      preview.reload();
    },
  }), preview);
}
