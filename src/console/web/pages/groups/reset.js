// The dialog that previews and executes an offset reset.
import { api, field, format, formDialog, grid, h, integer, notice, when } from '../../lib/kit.js';
import { membersToStop } from './members.js';
import { parseRanges } from './partitions.js';
import { applyReset, changeTable } from './undo.js';

const targets = [['earliest', 'Earliest offset'], ['latest', 'Latest offset'], ['time', 'Date and time'],
  ['offset', 'Specific offset'], ['shift', 'Current offset, shifted'], ['checkpoint', 'Earlier committed offsets']];

/** Suggestions for a topic field. @param {string} group */
export async function topicsOf(group) {
  /** @type {{ items: { topic: string }[] }} */
  const { items } = await api.get('groups/{group}/offsets', { group, sort: 'partition', limit: 500 });
  return [...new Set(items.map(({ topic }) => topic))].sort();
}

/** @param {import('../../lib/kit.js').Values} values */
function previewRequest({ to, topic, partitions, ...values }) {
  return {
    to,
    value: to === 'time' || to === 'checkpoint' ? new Date(values[to]).getTime() : values[to] && integer(values[to]),
    topics: topic ? [{ topic: topic.trim(), partitions: partitions ? parseRanges(partitions) : null }] : null,
  };
}

/** @param {Parameters<typeof field>[0]} options */
const targetField = (options) => when(({ to }) => to === options.name, field({ required: true, ...options }));

/** @param {string} group */
export async function resetOffsets(group) {
  const suggestions = await topicsOf(group);
  /** @type {import('./undo.js').Change[]} */
  let previewed = [];
  formDialog({
    title: 'Reset offsets', submit: 'Reset offsets', size: 'wide',
    async preview(values) {
      const { changes, unchanged, clamped, warnings } =
        await api.query('groups/{group}/offsets/preview', { group }, previewRequest(values));
      /** @type {string[]} */
      const skipped = warnings.map((/** @type {string} */ text) => `Skipped: ${text}.`);
      if (!changes.length) {
        const cause = unchanged ? 'No offset would change.' : 'The group has no committed offsets. Enter a topic.';
        throw new Error([cause, ...skipped].join(' '));
      }
      previewed = changes;
      return [
        h('p', null, `${format.count(changes.length, 'partition')} will move`,
          unchanged > 0 && ` and ${format.number(unchanged)} will not`, '. You can undo this until the group commits.'),
        clamped > 0 && notice('info',
          `The target is outside the log in ${format.count(clamped, 'partition')}, so its start or end is used.`),
        skipped.map((text) => notice('warning', text)),
        changeTable(changes),
      ];
    },
    onSubmit: () => applyReset(group, previewed),
  },
  membersToStop(group),
  grid(field({ name: 'to', label: 'Reset to', options: targets }),
    targetField({
      name: 'time', label: 'Local time', type: 'datetime-local', attributes: { step: 1 },
      value: format.time(Date.now() - 3_600_000), hint: 'Without a later record, a partition moves to its end.',
    }),
    targetField({
      name: 'checkpoint', label: 'Committed before', type: 'datetime-local', attributes: { step: 1 },
      hint: 'A local time. The last checkpoint in the bucket before it is used.',
    }),
    targetField({ name: 'offset', label: 'Offset', type: 'integer' }),
    targetField({ name: 'shift', label: 'Shift by', type: 'integer', hint: 'A negative number rewinds.' })),
  grid(field({ name: 'topic', label: 'Topic', suggestions, placeholder: 'All with committed offsets' }),
    when(({ topic }) => topic, field({ name: 'partitions', label: 'Partitions', placeholder: 'All, or 0, 2-4' }))));
}
