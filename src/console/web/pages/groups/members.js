// A group's members and rebalances.
import { api, disclosure, format, h, load, mono, muted, notice, pagedTable, timeAgo } from '../../lib/kit.js';
import { formatRanges, partitionList } from './partitions.js';

/** @typedef {Record<string, number[]>} Partitions */
/**
 * @typedef {{ member: string, instance: string | null, client: string, host: string, assigned: Partitions,
 *   target: Partitions | null, tasks: Record<string, Partitions> | null }} Member
 */

/** @param {import('../../lib/kit.js').Child[]} parts */
const line = (...parts) => h('div', null, parts);

/** @param {Member} member */
const identify = ({ client, member, host, instance }) =>
  [mono(client || member), host && ` at ${host}`, instance && ` (instance ${instance})`];

/** @param {Member} member */
function assignment({ assigned, target, tasks }) {
  return [partitionList(assigned), target && [line(muted('Target assignment:')), partitionList(target)],
    Object.entries(tasks ?? {}).map(([role, subtopologies]) => Object.entries(subtopologies)
      .map(([id, ids]) => line(muted(`${format.label(role)} tasks of subtopology ${id}: `), formatRanges(ids))))];
}

/** @param {{ group: string }} params */
export function memberTable({ group }) {
  return pagedTable({
    label: 'Members', path: 'groups/{group}/members', params: { group }, search: 'Search members',
    key: ({ member }) => member,
    empty: {
      icon: 'groups', title: 'No members', text: 'Its consumers are stopped, or they assign partitions manually.',
    },
    columns: [
      { title: 'Client', sort: 'client', cell: (m) => [m.client, m.instance && line(muted('Instance ', m.instance))] },
      { title: 'Host', sort: 'host', cell: (m) => m.host },
      { title: 'Assignment', sort: 'partitions', cell: assignment },
      { title: 'Member ID', sort: 'member', optional: true, cell: (m) => mono(m.member) },
    ],
  });
}

/** Lists the members that prevent a change, until they have left. @param {string} group */
export function membersToStop(group) {
  return h('div', { role: 'status' }, load(
    (signal) => api.get('groups/{group}/members', { group, limit: 5 }, signal),
    /** @param {{ items: Member[], total: number }} list */
    ({ items, total }) => (total
      ? notice('warning', h('strong', null, `Stop ${format.count(total, 'consumer')} first`),
        items.map((member) => line(identify(member))), total > items.length && line(`and ${total - items.length} more`),
        h('p', null, 'Only an empty group can be changed. This list updates automatically. A killed or static member ',
          'remains until its session times out.'))
      : notice('ok', 'The group is empty, so it can be changed.')),
    { poll: 1000, stale: (_, cause) => notice('neutral', 'The members of the group are unknown. ', cause) }));
}

/**
 * @param {{ causes: (Member & { description: string, reason: string | null })[], dropped_members: string[],
 *   slowest_member: string | null, members: number }} rebalance
 */
function explanation({ causes, dropped_members: dropped, slowest_member: slowest, members }) {
  const [trigger, ...details] = [
    ...causes.map((cause) => line(cause.member ? [identify(cause), ' ', cause.description]
      : format.sentence(cause.description), cause.reason && muted(': ', cause.reason))),
    ...dropped.map((member) => line(mono(member), ' was removed after the rebalance timeout')),
    ...(slowest && members > 1 ? [line('The slowest member was ', mono(slowest))] : []),
  ];
  return [trigger, details.length > 2 ? disclosure(`${details.length} more`, line(details)) : details];
}

/** @param {{ group: string }} params */
export function rebalanceTable({ group }) {
  return pagedTable({
    label: 'Rebalances', path: 'groups/{group}/rebalances', params: { group }, search: false,
    key: (r) => r.started_at_ms,
    empty: { title: 'No rebalances', text: 'The group has not rebalanced since the active controller was elected.' },
    columns: [
      { title: 'Started', cell: (r) => timeAgo(r.started_at_ms) },
      { title: 'Cause', cell: explanation },
      {
        title: 'Duration', type: 'number',
        cell: (r) => (r.duration_ms === null ? muted('Incomplete') : format.duration(r.duration_ms)),
      },
      { title: 'Generation', type: 'number', optional: true, cell: (r) => r.generation },
      { title: 'Members', type: 'number', optional: true, cell: (r) => r.members },
      {
        title: 'Partitions moved', type: 'number', optional: true,
        cell: (r) => (r.partitions_assigned ? `${r.partitions_moved} of ${r.partitions_assigned}` : null),
      },
    ],
  });
}
