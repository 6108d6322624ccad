// Reassignments in progress, and the replication throttle.
import {
  actionButton, api, confirmDialog, format, href, link, load, notice, onCluster, pagedTable, progress, row, stack,
  toast,
} from '../../lib/kit.js';
import { brokerList, reportChanges } from './replicas.js';
import { saveUnfinished } from './stages.js';

/** @param {{ topic?: string, partition?: number }} scope */
export function cancel({ topic, partition }) {
  confirmDialog({
    title: topic ? `Cancel the reassignment of ${topic}-${partition}?` : 'Cancel all reassignments?',
    submit: 'Revert replicas',
    async onSubmit() {
      const changes = await api.delete('reassignments', { topic, partition });
      if (!topic && !changes.failed.length) saveUnfinished(null);
      reportChanges('Reverted', changes);
    },
  }, 'The original replicas are kept, and the new copies are deleted.',
  'If no reassignment remains, the throttles of reassignments are removed.');
}

const removeThrottle = () => confirmDialog({
  title: 'Remove the replication throttle?', submit: 'Remove',
  onSubmit: () => api.delete('reassignments/throttle').then(() => toast('Removed the replication throttle')),
}, 'This resets the throttled rates of all brokers and the throttled replicas of all topics.');

/** @param {{ copied_bytes: number, total_bytes: number | null }} move */
const copied = ({ copied_bytes: done, total_bytes: total }) => (total
  ? progress({ label: 'Copied', value: done / total, text: `${format.bytes(done)} of ${format.bytes(total)}` })
  : 'Waiting for replicas');

/** @param {AbortSignal} signal */
async function readThrottle(signal) {
  const { bytes_per_second: rate } = await api.get('reassignments/throttle', {}, signal);
  return { rate, isUnused: rate !== null && !(await api.get('reassignments', { limit: 1 }, signal)).total };
}

export const reassignments = () => [
  load(readThrottle, ({ rate, isUnused }) => rate !== null && notice(isUnused ? 'warning' : 'info', stack(
    `Replication is ${isUnused ? 'still ' : ''}throttled to ${format.byteRate(rate)} per broker.`,
    isUnused && row(actionButton('Remove throttle', removeThrottle, { needs: onCluster('ALTER_CONFIGS') })))),
  { fallback: () => null }),
  pagedTable({
    label: 'Reassignments', path: 'reassignments', search: 'Search topics', poll: 2000,
    key: (m) => `${m.topic}-${m.partition}`,
    empty: { icon: 'ok', title: 'No reassignments', text: 'Partitions appear here while their replicas are moving.' },
    summary: ({ total }) => total > 0
      && row(`${format.count(total, 'partition')} remaining`,
        actionButton('Cancel all', () => cancel({}), { needs: onCluster('ALTER') })),
    columns: [
      { title: 'Partition', sort: 'topic', cell: (m) => link(href(['topics', m.topic]), `${m.topic}-${m.partition}`) },
      { title: 'Replicas', optional: true, cell: (m) => brokerList(m.replicas, m.offline) },
      { title: 'Adding', optional: true, cell: (m) => brokerList(m.adding) },
      { title: 'Removing', optional: true, cell: (m) => brokerList(m.removing) },
      { title: 'Progress', sort: 'total_bytes', cell: copied },
      {
        title: 'Actions', type: 'actions',
        cell: (m) => actionButton(`Cancel ${m.topic}-${m.partition}`, () => cancel(m),
          { kind: 'quiet', icon: 'close', iconOnly: true, needs: onCluster('ALTER') }),
      },
    ],
  }),
];
