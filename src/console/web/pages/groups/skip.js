// Views or skips the record that a group consumes next.
import { api, field, format, formDialog, h, keyValues, load, mono, muted, navigate, notice } from '../../lib/kit.js';
import { membersToStop } from './members.js';
import { recordHref } from './partitions.js';
import { applyReset } from './undo.js';

/** @import { Position } from './offsets.js' */

/** The committed offset itself can be a transaction marker, or an aborted or deleted record.
 * @param {Position} position @returns {Promise<number | bigint>} */
async function nextOffset({ topic, partition, current }) {
  let cursor;
  do {
    /** @type {any} */
    const page = await api.get('topics/{topic}/records',
      { topic, partition, offset: current, order: 'oldest', limit: 1, max_bytes: 16, cursor });
    const offset = page.skipped[0]?.first_offset ?? page.items[0]?.offset;
    if (offset !== undefined) return offset;
    if (page.unavailable_partitions.length) throw new Error('The partition is unavailable.');
    cursor = page.has_more && page.next_cursor;
  } while (cursor);
  throw new Error('No committed record is waiting. Lag also counts transaction markers and open transactions.');
}

/** @param {Position} position */
export async function viewRecord(position) {
  navigate(recordHref({ ...position, offset: await nextOffset(position) }));
}

/** @param {string | null} text @param {{ truncated: boolean }} info */
const excerpt = (text, info) => (text ? mono(text, info.truncated && '…') : muted(text === null ? 'null' : 'empty'));

/** @param {string} group @param {Position} position */
export async function skipRecord(group, position) {
  const { topic, partition, current } = position;
  const next = await nextOffset(position);
  const address = { topic, partition, offset: next };
  /** @type {number | bigint | undefined} */
  let shown;
  const preview = load(
    (signal) => api.get('topics/{topic}/records/{partition}/{offset}', { ...address, max_bytes: 300 }, signal),
    (record) => {
      shown = record.offset;
      return [
        keyValues([['Timestamp', format.time(record.timestamp)], ['Key', excerpt(record.key, record.key_info)],
          ['Value', excerpt(record.value, record.value_info)]]),
        current === null && notice('warning', 'Nothing is committed yet, so the group will consume all later records.'),
        record.offset > next && notice('warning', `This skips all records from offset ${next} to ${shown}.`),
        h('p', null, `The group will resume at offset ${BigInt(record.offset) + 1n}. The record stays in the topic, `,
          'so you can resend it later.')];
    }, { poll: 0 });
  formDialog({
    title: 'Skip record',
    submit: 'Skip record',
    onSubmit({ offset }) {
      if (offset !== String(shown) || BigInt(offset) < next) {
        throw new Error(`Enter the offset of a readable record, ${next} or later, or use Reset offsets.`);
      }
      return applyReset(group, [{ topic, partition, current, new: BigInt(offset) + 1n }], address);
    },
  }, membersToStop(group), field({
    name: 'offset', type: 'integer', value: next, required: true,
    label: `Offset in partition ${partition} of ${topic}`,
    hint: 'A consumer that commits in batches can fail on a later record. If so, enter the offset from its log.',
    onInput(value) {
      if (!/^\d+$/.test(value)) return;
      address.offset = BigInt(value);
      preview.reload();
    },
  }), preview);
}
