// The list of all groups, or of one topic's.
import { badge, format, href, link, pagedTable, row } from '../../lib/kit.js';

/**
 * @typedef {{ group: string, type: string, state: string | null, members: number | null, topics: number,
 *   lag: number | null,   lag_seconds: number | null, stuck_partitions: number | null }} Group
 */

const types = ['classic', 'consumer', 'share', 'streams'];
const states = ['Stable', 'Empty', 'PreparingRebalance', 'CompletingRebalance', 'Assigning', 'Reconciling', 'NotReady'];

/** @param {string} name @param {string[]} values */
function choice(name, values) {
  const options = [['', `All ${name}s`], ...values.map((value) => [value, format.label(value)])];
  return { name, label: format.label(name), options };
}

/** @param {Group} group */
function stateBadges({ state, stuck_partitions: stuck }) {
  return row(badge(format.label(state), state === 'Stable' ? 'ok' : !state || state === 'Empty' ? 'neutral' : 'info'),
    Boolean(stuck) && badge('Stuck', 'warning', format.count(stuck, 'stuck partition')));
}

/** @type {import('../../lib/kit.js').Column<{ lag: number | null, lag_seconds: number | null }>[]} */
export const lagColumns = [
  { title: 'Lag', sort: 'lag', type: 'number', hint: 'Unconsumed records', cell: ({ lag }) => format.number(lag) },
  {
    title: 'Time lag', sort: 'lag_seconds', type: 'number', optional: true,
    hint: 'Age of the oldest unconsumed record', cell: (item) => format.seconds(item.lag_seconds),
  },
];

/** @type {import('../../lib/kit.js').Column<Group>[]} */
const columns = [
  { title: 'Group', sort: 'group', cell: ({ group }) => link(href(['groups', group]), group.trim() || `"${group}"`) },
  { title: 'State', sort: 'state', cell: stateBadges },
  { title: 'Type', sort: 'type', optional: true, cell: ({ type }) => format.label(type) },
  { title: 'Members', sort: 'members', type: 'number', optional: true, cell: ({ members }) => format.number(members) },
  ...lagColumns,
];

/** @param {string} [topic] */
export function groupTable(topic) {
  return pagedTable({
    label: 'Groups', path: 'groups', params: { topic }, search: 'Search groups', sort: 'group', columns,
    key: ({ group }) => group,
    filters: [choice('type', types), choice('state', states),
      ...(topic ? [] : [{ name: 'topic', label: 'Topic', placeholder: 'Exact topic name' }]),
      { name: 'stuck', label: 'Stuck only', type: 'checkbox' }],
    empty: {
      icon: 'groups', title: 'No groups',
      text: `A group appears here when a consumer ${topic ? 'commits an offset in this topic' : 'joins it'}.`,
    },
  });
}
