// Changes to topics.
import {
  api, confirmDialog, disclosure, field, format, formDialog, grid, h, href, integer, link, muted, navigate, notice,
  table, toast, when,
} from '../../lib/kit.js';
import { brokerList, reportChanges } from '../cluster/replicas.js';

/**
 * @typedef {{ topic: string, id: string, partitions: number, replication_factor: number, groups: number,
 *   records: number | null, size_bytes: number | null, remote_bytes: number | null }} Topic
 */

const previewRows = 100;
const placeholder = 'Cluster default';

/** @param {any[]} rows @param {import('../../lib/kit.js').Column<any>[]} columns */
const previewTable = (rows, ...columns) => [
  table({
    label: 'Preview', rows: rows.slice(0, previewRows),
    columns: [{ title: 'Partition', cell: (p) => p.partition }, ...columns],
  }),
  rows.length > previewRows && muted(`And ${format.count(rows.length - previewRows, 'more partition')}`),
];

/** @param {string} text */
const parseSettings = (text) => text.split('\n').filter((line) => line.trim()).map((line) => {
  const match = /^([^=]+)=(.*)/.exec(line);
  if (!match) throw new Error(`Invalid setting "${line}": expected key=value`);
  return [match[1].trim(), match[2].trim()];
});

export function createTopic() {
  const count = { type: 'number', placeholder, attributes: { min: 1 } };
  formDialog({
    title: 'Create topic', submit: 'Create',
    async onSubmit({ topic, partitions, replicas, other, ...common }) {
      await api.post('topics', {}, {
        topic, partitions: Number(partitions) || null, replication_factor: Number(replicas) || null,
        configs: Object.fromEntries([...Object.entries(common).filter(([, value]) => value), ...parseSettings(other)]),
      });
      toast(`Created topic ${topic}`);
      navigate(href(['topics', topic]));
    },
  }, field({ name: 'topic', label: 'Name', required: true, hint: 'Letters, digits, dots, underscores and hyphens' }),
  grid(field({ name: 'partitions', label: 'Partitions', ...count }),
    field({ name: 'replicas', label: 'Replication factor', ...count })),
  grid(field({
    name: 'cleanup.policy', label: 'Cleanup policy',
    options: [['', placeholder], ['delete', 'Delete old records'], ['compact', 'Compact by key'],
      ['compact,delete', 'Compact and delete']],
  }), field({
    name: 'retention.ms', label: 'Retention time', placeholder, hint: 'Such as 12h or 30d; -1 is unlimited',
    // A bare "7" would be seven milliseconds.
    attributes: { pattern: '-1|\\d+ ?(ms|s|m|min|h|d)' },
  })),
  disclosure('More settings', field({
    name: 'other', label: 'One key=value per line', type: 'textarea', placeholder: 'retention.bytes=50G',
  })));
}

/** @param {Topic} described */
export function addPartitions({ topic, id, partitions }) {
  formDialog({
    title: 'Add partitions', submit: 'Add partitions',
    async onSubmit({ total }) {
      await api.post('topics/{topic}/partitions', { topic }, { partitions: Number(total), topic_id: id });
      toast(`${topic} has ${total} partitions`);
    },
  }, field({
    name: 'total', label: 'Total partitions', type: 'number', required: true, value: partitions + 1,
    attributes: { min: partitions + 1 }, hint: `Currently ${partitions}. Partitions cannot be removed.`,
  }), notice('warning', 'Keys will map to different partitions, and existing records do not move. ',
    'Consumers can receive the records of a key out of order.'));
}

/**
 * Removes the throttle when the topic's reassignment has completed. Continues after navigation.
 * @param {string} topic @param {number} rate @param {number[]} kept The brokers that already had a rate.
 */
async function removeThrottleWhenDone(topic, rate, kept) {
  const scope = new URLSearchParams({ topic, bytes_per_second: String(rate) });
  for (const id of kept) scope.append('keep_broker', String(id));
  const { signal } = new AbortController();
  const warn = (/** @type {Event} */ event) => event.preventDefault();
  addEventListener('beforeunload', warn);
  const isDone = () => api.get('reassignments', { q: topic, sort: 'topic', limit: 1000 }, signal).then(
    ({ items }) => !items.some((/** @type {{ topic: string }} */ move) => move.topic === topic), () => false);
  do await new Promise((resolve) => { setTimeout(resolve, 2000); });
  while (!(await isDone()));
  await api.delete(`reassignments/throttle?${scope}`).catch(() =>
    toast(`Failed to remove the throttle of ${topic}. Remove it under Reassignments.`, { tone: 'danger' }));
  removeEventListener('beforeunload', warn);
}

/** @param {Topic} described */
export function changeReplicationFactor({ topic, id, replication_factor: current }) {
  const path = 'topics/{topic}/reassignments';
  /** @type {{ partitions: any[], warnings: string[], copy_bytes: number | null }} */
  let plan;
  /** In bytes per second. @type {number | null} */
  let rate = null;
  const readThrottle = () => api.get('reassignments/throttle');
  formDialog({
    title: 'Change replication factor', submit: 'Start reassignment',
    async preview({ factor, throttle }) {
      plan = await api.query(`${path}/preview`, { topic }, { replication_factor: Number(factor) });
      if (!plan.partitions.length) throw new Error(`The replication factor is already ${factor}.`);
      const amount = plan.copy_bytes === null ? 'the data' : format.bytes(plan.copy_bytes);
      const copies = plan.partitions.some((p) => p.new_replicas.length > p.replicas.length);
      rate = copies && throttle ? Number(throttle) * 2 ** 20 : null;
      const existing = rate ? (await readThrottle()).bytes_per_second : null;
      return [
        previewTable(plan.partitions, { title: 'Replicas', cell: (p) => brokerList(p.replicas) },
          { title: 'New replicas', cell: (p) => brokerList(p.new_replicas) }),
        copies && notice('info', rate
          ? `Copies ${amount} at up to ${format.byteRate(rate)} per broker. Keep the console open: it removes the `
            + 'throttle when the copy has completed.'
          : `Copies ${amount} without a throttle of its own.`),
        existing !== null
          && notice('info', `Brokers that are already throttled keep their rate of ${format.byteRate(existing)}.`),
        plan.warnings.map((text) => notice('warning', text)),
        plan.warnings.length > 0
          && field({ name: 'confirm', label: 'I accept these risks', type: 'checkbox', required: true }),
      ];
    },
    async onSubmit({ confirm }) {
      const body = { topic_id: id, partitions: plan.partitions, confirm: Boolean(confirm) };
      const kept = rate ? (await readThrottle()).brokers : [];
      const changes = await api.post(path, { topic }, { ...body, throttle_bytes_per_second: rate });
      if (rate) removeThrottleWhenDone(topic, rate, kept);
      reportChanges('Started reassigning', changes, link(href(['cluster', 'reassignments']), 'View progress'));
    },
  }, field({
    name: 'factor', label: 'Replication factor', type: 'number', required: true, value: current, attributes: { min: 1 },
    hint: `Currently ${current}. The plan is rack-aware and copies as little data as possible.`,
  }), field({
    name: 'throttle', label: 'Throttle per broker in MiB/s', type: 'number', value: 50, attributes: { min: 1 },
    hint: 'Limits the copying to new replicas, and must exceed the produce rate of the topic. Leave it empty to copy '
      + 'at full speed.',
  }));
}

/** @param {Topic} described @param {string} undo Whether the records can be restored. */
export function deleteRecords({ topic, id, partitions }, undo) {
  const path = 'topics/{topic}/delete-records';
  /** @type {any[]} */
  let planned;
  formDialog({
    title: 'Delete records', submit: 'Delete records', danger: true,
    async preview({ partition, offset, time }) {
      const plan = await api.query(`${path}/preview`, { topic }, {
        partitions: partition ? [Number(partition)] : null,
        before_offset: offset ? integer(offset) : null,
        before_timestamp: time ? new Date(time).getTime() : null,
      });
      planned = plan.partitions.filter((/** @type {any} */ p) => p.records > 0);
      if (!planned.length) throw new Error('No records match.');
      const total = planned.reduce((sum, p) => sum + Number(p.records), 0);
      return [
        previewTable(planned, { title: 'First offset', type: 'number', cell: (p) => `${p.first} → ${p.before}` },
          { title: 'Records to delete', type: 'number', cell: (p) => format.number(p.records) }),
        notice('warning', `Deletes ${format.count(total, 'record')}, consumed or not. ${undo} `,
          'Records that arrive after this preview are kept.'),
        field({ name: 'confirmation', label: `Type ${topic} to confirm`, required: true }),
      ];
    },
    async onSubmit({ confirmation }) {
      if (confirmation !== topic) throw new Error('The name does not match.');
      reportChanges('Deleted records from', await api.post(path, { topic }, { topic_id: id, partitions: planned }));
    },
  }, grid(
    field({
      name: 'limit', label: 'Records',
      options: [['time', 'Before a time'], ['offset', 'Before an offset'], ['all', 'All']],
    }),
    field({
      name: 'partition', label: 'Partition', type: 'number', placeholder: 'All',
      attributes: { min: 0, max: partitions - 1 },
    })),
  when(({ limit }) => limit === 'time',
    field({ name: 'time', label: 'Local time', type: 'datetime-local', required: true, attributes: { step: 1 } })),
  when(({ limit }) => limit === 'offset',
    field({ name: 'offset', label: 'First offset to keep', type: 'integer', required: true })));
}

/** @param {Topic} described @param {string} undo Whether the records can be restored. */
export function deleteTopic({ topic, id, groups, records, size_bytes: size, remote_bytes: remote }, undo) {
  const contents = records === null ? 'records' : `${format.count(records, 'record')} (${format.bytes(size)})`;
  confirmDialog({
    title: 'Delete topic', submit: 'Delete topic', name: topic,
    async onSubmit() {
      await api.delete('topics/{topic}', { topic, topic_id: id });
      toast(`Deleted topic ${topic}`);
      navigate('#/topics');
    },
  }, h('p', null, 'This deletes ', h('strong', null, topic), ` and its ${contents}. ${undo}`),
  remote !== null && notice('warning', `It also deletes ${format.bytes(remote)} in tiered storage.`),
  groups > 0 && notice('warning', `It also deletes the offsets of ${format.count(groups, 'group')} in this topic.`));
}
