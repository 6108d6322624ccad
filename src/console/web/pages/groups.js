// #/groups and #/groups/GROUP[/members|/rebalances]
import {
  actionButton, api, format, href, load, menu, notFound, onGroup, pageHeader, stat, stats, tabs,
} from '../lib/kit.js';
import { deleteGroup, deleteOffsets } from './groups/delete.js';
import { groupTable } from './groups/list.js';
import { memberTable, rebalanceTable } from './groups/members.js';
import { offsetTable } from './groups/offsets.js';
import { resetOffsets } from './groups/reset.js';
import { recentResets } from './groups/undo.js';

const views = [
  { label: 'Offsets', path: [], show: offsetTable },
  { label: 'Members', path: ['members'], show: memberTable },
  { label: 'Rebalances', path: ['rebalances'], show: rebalanceTable },
];

/** @param {import('./groups/list.js').Group & { partial: boolean }} group */
function summary({ type, state, members, topics, lag, lag_seconds: seconds, stuck_partitions: stuck, partial }) {
  const noOffsets = partial ? 'Offsets are unavailable' : 'No committed offsets';
  return stats(
    stat({ label: 'State', value: format.label(state), hint: `${format.label(type)} group` }),
    stat({ label: 'Members', value: format.number(members) }),
    stat({
      label: 'Lag', value: format.number(lag),
      hint: topics ? `Records in ${format.count(topics, 'topic')}` : noOffsets,
    }),
    stat({
      label: 'Time lag', value: format.seconds(seconds), tone: stuck ? 'warning' : undefined,
      hint: stuck ? format.count(stuck, 'stuck partition') : 'Age of the oldest unconsumed record',
    }));
}

/** @param {import('../lib/kit.js').Page} page */
export default function groups({ path, query }) {
  if (!path.length) return [pageHeader({ title: 'Groups' }), groupTable()];
  const [group, tab] = path;
  const view = views.find((each) => each.path[0] === tab);
  if (!view || path.length > 2) return notFound();
  const params = { group, stuck_after_seconds: query.get('stuck_after_seconds') };
  const content = view.show(params);
  const deletion = onGroup('DELETE', group);
  return [
    pageHeader({
      title: group || '(empty ID)',
      breadcrumbs: [{ label: 'Groups', href: href(['groups']) }],
      actions: [
        menu('Actions',
          actionButton('Delete offsets', () => deleteOffsets(group), { kind: 'danger', needs: deletion }),
          actionButton('Delete group', () => deleteGroup(group), { kind: 'danger', needs: deletion })),
        actionButton('Reset offsets', () => resetOffsets(group), { kind: 'primary', needs: onGroup('READ', group) }),
      ],
    }),
    load((signal) => api.get('groups/{group}', params, signal), (data) => [
      summary(data),
      recentResets(group),
      tabs(views.map((each) => ({ ...each, href: href(['groups', group, ...each.path]), current: each === view }))),
      content,
    ]),
  ];
}
