// Previews and starts a plan that balances the brokers. The user confirms each stage, which is planned from the
// cluster's current state.
import {
  actionButton, api, button, field, format, formDialog, href, link, load, muted, notice, onCluster, refresh, row, stack,
  table, toast,
} from '../../lib/kit.js';
import { cancel } from './reassignments.js';
import { brokerList, reportChanges } from './replicas.js';
import { afterStart, describeUnfinished, isBalanced, readUnfinished, saveUnfinished } from './stages.js';

export const balanceNeeds = [onCluster('DESCRIBE'), onCluster('ALTER')];

const previewRows = 100;

/** @type {Record<string, string>} */
const reasons = {
  disk_limit: 'Disk limit', racks: 'Rack spread', counts: 'Replica counts', bytes: 'Disk usage',
  leadership: 'Leadership',
};

const sentence = (/** @type {string} */ text) => text.charAt(0).toUpperCase() + text.slice(1);

/** @param {any} u */
const volume = (u) => u.capacity_bytes && [u.used_before, u.used_after]
  .map((used) => format.percent(Number(used) / Number(u.capacity_bytes))).join(' → ');

/** @param {any[]} rows */
const usageTable = (rows) => table({
  label: 'Usage before and after', rows,
  columns: [
    { title: 'Broker or log directory', cell: (u) => u.directory ?? `Broker ${u.broker}` },
    {
      title: 'Log size', type: 'number',
      cell: (u) => `${format.bytes(u.bytes_before)} → ${format.bytes(u.bytes_after)}`,
    },
    { title: 'Volume usage', type: 'number', cell: volume },
  ],
});

/** @param {any[]} rows */
const movesTable = (rows) => [
  table({
    label: 'Moves', rows: rows.slice(0, previewRows),
    columns: [
      { title: 'Partition', cell: (m) => `${m.topic}-${m.partition}` },
      { title: 'Replicas', optional: true, cell: (m) => brokerList(m.replicas) },
      { title: 'New replicas', cell: (m) => brokerList(m.new_replicas) },
      { title: 'To copy', type: 'number', optional: true, cell: (m) => format.bytes(m.bytes) },
      { title: 'Reason', cell: (m) => reasons[m.reason] ?? format.label(m.reason) },
    ],
  }),
  rows.length > previewRows && muted(`And ${format.count(rows.length - previewRows, 'more partition')}`),
];

/** Continues after navigation. */
async function removeThrottleWhenDone() {
  const { signal } = new AbortController();
  const warn = (/** @type {Event} */ event) => event.preventDefault();
  addEventListener('beforeunload', warn);
  const isDone = () => api.get('reassignments', { limit: 1 }, signal).then(({ total }) => !total, () => false);
  do await new Promise((resolve) => { setTimeout(resolve, 2000); });
  while (!(await isDone()));
  await api.delete('reassignments/throttle', { keep_permanent: true }).catch(() =>
    toast('Failed to remove the replication throttle. Remove it under Reassignments.', { tone: 'danger' }));
  removeEventListener('beforeunload', warn);
}

export function balance() {
  const previous = readUnfinished();
  /** @type {any} */
  let plan;
  /** In bytes per second. @type {number | null} */
  let rate = null;
  formDialog({
    title: 'Balance the cluster', submit: 'Start balancing', size: 'wide',
    async preview({ throttle }) {
      rate = throttle ? Number(throttle) * 2 ** 20 : null;
      plan = await api.query('balance/preview', {}, { throttle_bytes_per_second: rate });
      const problems = [...plan.obstacles, ...plan.warnings].map(sentence);
      if (!plan.partitions.length) {
        if (isBalanced(plan)) saveUnfinished(null);
        throw new Error(problems.length ? `No move can start. ${problems.join(' ')}` : 'The cluster is balanced.');
      }
      const amount = plan.copy_bytes === null ? 'an unknown amount of data' : format.bytes(plan.copy_bytes);
      return [
        notice('info', rate
          ? `Copies ${amount} at up to ${format.byteRate(rate)} per broker. Keep the console open: it removes the `
            + 'throttle when the copy has completed.'
          : `Copies ${amount} without a throttle.`),
        plan.later_moves > 0 && notice('warning', `This starts only stage ${(previous?.stage ?? 0) + 1}. The plan has `
          + `${format.count(plan.later_moves, 'more move')}. The cluster page offers the next stage when this one has `
          + 'completed.'),
        problems.map((text) => notice('warning', text)),
        usageTable(plan.usage),
        movesTable(plan.partitions),
      ];
    },
    async onSubmit({ throttle }) {
      const changes = await api.post('balance', {}, { partitions: plan.partitions, throttle_bytes_per_second: rate });
      saveUnfinished(afterStart(previous, plan, changes.changed, throttle));
      if (rate) removeThrottleWhenDone();
      reportChanges('Started reassigning', changes, link(href(['cluster', 'reassignments']), 'View progress'));
    },
  }, field({
    name: 'throttle', label: 'Throttle per broker in MiB/s', type: 'number', value: previous?.throttle ?? 50,
    attributes: { min: 1 },
    hint: 'Must exceed the produce rate of the partitions that move. Leave it empty to copy at full speed.',
  }));
}

function stopBetweenStages() {
  saveUnfinished(null);
  refresh();
}

/** @param {boolean} [isMoving] Undefined if the reassignments are unknown. */
function unfinishedNotice(isMoving) {
  const unfinished = readUnfinished();
  return unfinished && notice('warning', stack(
    describeUnfinished(unfinished),
    isMoving && [muted('The next stage can start when the reassignments in progress have completed.'),
      row(actionButton('Stop balancing', () => cancel({}), { needs: onCluster('ALTER') }))],
    isMoving === false && [
      muted('Removed replicas free their disk space after about a minute. Wait for that before you continue.'),
      row(actionButton('Continue balancing', balance, { needs: balanceNeeds }),
        button('Stop balancing', stopBetweenStages))]));
}

/** Stays on the cluster page until the last stage has started, or the user stops balancing. */
export const unfinishedBalance = () => load(
  async (signal) => (readUnfinished() ? (await api.get('reassignments', { limit: 1 }, signal)).total > 0 : undefined),
  unfinishedNotice, { poll: 2000, fallback: () => unfinishedNotice() });
