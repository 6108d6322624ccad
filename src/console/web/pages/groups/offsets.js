// A group's offsets and lag by partition.
import {
  actionButton, badge, button, finding, format, muted, onGroup, onTopic, pagedTable, row,
} from '../../lib/kit.js';
import { lagColumns } from './list.js';
import { partitionColumns, topicLink } from './partitions.js';
import { skipRecord, viewRecord } from './skip.js';

/**
 * @typedef {{ topic: string, partition: number, current: number | bigint | null, log_end: number | bigint | null,
 *   lag: number | null, lag_seconds: number | null, stalled_seconds: number | null, stuck: boolean,
 *   client: string | null, log_start: number | bigint | null, out_of_range: boolean | null }} Position
 */

/** @param {string} group @param {Position} position @param {'quiet'} [kind] */
function recordButtons(group, position, kind) {
  const disabled = (position.lag ?? position.log_end) === 0 && 'No records are waiting.';
  const needs = [onGroup('READ', group), onTopic('READ', position.topic)];
  return row(button('View record', () => viewRecord(position), { kind, disabled }),
    actionButton('Skip record', () => skipRecord(group, position), { kind, disabled, needs }));
}

/** @param {string} group @param {Position[]} positions */
function stuckFinding(group, positions) {
  const first = positions.find((p) => p.stuck && !p.out_of_range);
  if (!first) return null;
  return finding({
    what: `Partition ${first.partition} of ${first.topic} is stuck at offset ${first.current}`,
    why: `Records are waiting, but the offset has not moved for ${format.seconds(first.stalled_seconds)}.`,
    fix: 'Check that the consumer is running. Only if its log shows that it fails on a record, skip that record and '
      + 'resend it later. A consumer that commits rarely needs no action.',
  }, recordButtons(group, first));
}

/** @param {Position[]} positions */
function rangeFinding(positions) {
  const p = positions.find((position) => position.out_of_range);
  return p && finding({
    what: `Offset ${p.current} is out of range in partition ${p.partition} of ${p.topic}`,
    why: `The log starts at ${p.log_start} and ends at ${p.log_end}, so records were deleted or the offset is wrong. `
      + 'Consumers will resume according to `auto.offset.reset`.',
    fix: 'Reset the offset to choose where they resume.',
  });
}

/** @param {Position} position */
const problem = ({ out_of_range: outOfRange, stuck }) =>
  (outOfRange || stuck) && badge(outOfRange ? 'Out of range' : 'Stuck', 'warning');

/** @param {{ group: string }} params */
export function offsetTable(params) {
  const [topic, partition] = partitionColumns;
  return pagedTable({
    label: 'Offsets', path: 'groups/{group}/offsets', params, search: 'Search topics and clients',
    key: (/** @type {Position} */ p) => `${p.topic} ${p.partition}`,
    summary: ({ items }) => [rangeFinding(items), stuckFinding(params.group, items)],
    empty: { title: 'No offsets', text: 'The group has no committed offsets or assigned partitions.' },
    columns: [
      { ...topic, cell: (p) => row(topicLink(p.topic), problem(p)) },
      partition,
      {
        title: 'Offset', sort: 'current', type: 'number', optional: true,
        hint: 'The committed offset, where the group resumes', cell: (p) => p.current ?? muted('None'),
      },
      { title: 'Log end', sort: 'log_end', type: 'number', optional: true, cell: (p) => p.log_end },
      ...lagColumns,
      { title: 'Client', sort: 'client', optional: true, cell: (p) => p.client },
      { title: 'Actions', type: 'actions', cell: (p) => recordButtons(params.group, p, 'quiet') },
    ],
  });
}
