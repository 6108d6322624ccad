// The dialog that previews and starts the restore of a topic from the bucket.
import {
  api, ApiError, button, dialog, field, fill, format, formDialog, grid, h, href, load, muted, navigate, notice, row,
  sleep, table, toast,
} from '../../lib/kit.js';

/** @typedef {{ partition: number, start: number, end: number, size_bytes: number }} Partition */
/** @typedef {{ topic: string, partitions: number, deleted_ms: number }} Deleted */

const previewRows = 100;
const readyTimeoutMs = 120_000;

/** @param {import('../../lib/kit.js').Values} values @param {Deleted} [deleted] */
const requestOf = ({ time, records, name, retention, groups, incomplete }, deleted) => ({
  at_ms: time ? new Date(time).getTime() : deleted?.deleted_ms, through_newest: records === 'since',
  new_name: name.trim() || null,
  configs: retention ? { 'retention.ms': retention } : {},
  all_groups: Boolean(groups), allow_incomplete: Boolean(incomplete),
});

/**
 * Reports the partitions that serve their records. Continues after navigation, until the topic cannot be described.
 * @param {string} topic @param {Partition[]} planned
 */
async function reportProgress(topic, planned) {
  const { signal } = new AbortController();
  // Partitions load concurrently, so a page of them stands for a larger topic.
  const query = { topic, sort: 'partition', limit: 1000 };
  for (let reported = 0; ;) {
    await sleep(2000);
    /** @type {{ items: { partition: number, end: number | null }[] }} */
    const { items } = await api.get('topics/{topic}/partitions', query, signal);
    const loaded = items.filter((p) => p.end !== null && p.end >= (planned[p.partition]?.end ?? 0)).length;
    if (loaded === items.length) return toast(`Restored topic ${topic}`);
    if (loaded > reported) toast(`Restored ${loaded} of ${items.length} partitions of ${topic}`, { tone: 'info' });
    reported = loaded;
  }
}

/**
 * Retries while the cluster is not ready, as after a restart. Such an attempt changes nothing.
 * @param {string} topic @param {unknown} request
 * @param {HTMLElement} status Shows the wait, which ends when its dialog closes.
 */
async function startWhenReady(topic, request, status) {
  const deadline = Date.now() + readyTimeoutMs;
  try {
    for (;;) {
      try {
        return await api.post('topics/{topic}/restore', { topic }, request);
      } catch (error) {
        const isStarting = error instanceof ApiError && error.code === 'COORDINATOR_LOAD_IN_PROGRESS';
        if (!isStarting || Date.now() > deadline) throw error;
        fill(status, notice('info', h('strong', null, 'Waiting to start the restore. '), error.message));
        await sleep(2000);
        if (!status.isConnected) throw error;
      }
    }
  } finally {
    fill(status);
  }
}

/**
 * @param {string} [existing] A topic that still exists, so that its restore needs another name.
 * @param {Deleted} [deleted]
 */
export function restoreTopic(existing, deleted) {
  const status = h('div', { class: 'stack', role: 'status' });
  formDialog({
    title: 'Restore topic', submit: 'Restore',
    async preview(values) {
      const plan = await api.query('topics/{topic}/restore/preview', { topic: values.topic.trim() },
        requestOf(values, deleted));
      /** @type {Partition[]} */
      const partitions = plan.partitions;
      const bytes = partitions.reduce((sum, p) => sum + Number(p.size_bytes), 0);
      const groups = new Set(plan.offsets.map((/** @type {{ group: string }} */ entry) => entry.group));
      return [
        h('p', null, `Creates ${plan.topic} with ${format.count(partitions.length, 'partition')} and `,
          `${format.bytes(bytes)}, as of ${format.time(plan.restore_point_ms)}.`,
          groups.size > 0 && ` Restores the offsets of ${[...groups].join(', ')}.`),
        table({
          label: 'Preview', rows: partitions.slice(0, previewRows),
          columns: [
            { title: 'Partition', cell: (p) => p.partition },
            { title: 'Start offset', type: 'number', cell: (p) => format.number(p.start) },
            { title: 'End offset', type: 'number', cell: (p) => format.number(p.end) },
            { title: 'Size', type: 'number', cell: (p) => format.bytes(p.size_bytes) },
          ],
        }),
        [...plan.losses, ...plan.warnings].slice(0, previewRows).map((text) => notice('warning', text)),
        plan.losses.length > 0
          && field({ name: 'incomplete', label: 'I accept an incomplete restore', type: 'checkbox', required: true }),
      ];
    },
    async onSubmit(values) {
      const started = await startWhenReady(values.topic.trim(), requestOf(values, deleted), status);
      toast(`Restoring topic ${started.topic}`, { tone: 'info' });
      for (const text of started.failures) toast(`Offsets were not restored: ${text}`, { tone: 'danger' });
      reportProgress(started.topic, started.partitions).catch(() =>
        toast(`The restore of ${started.topic} continues, but its progress is unknown.`, { tone: 'info' }));
      navigate(href(['topics', started.topic]));
    },
  }, grid(
    field({
      name: 'topic', label: 'Topic', required: true, value: existing ?? deleted?.topic, hint: 'Its name at that time',
      attributes: { readonly: Boolean(deleted) },
    }),
    field({
      name: 'time', label: 'Local time', type: 'datetime-local', required: !deleted, attributes: { step: 1 },
      hint: deleted ? `Default: its deletion, ${format.time(deleted.deleted_ms)}` : 'A time before the mistake',
    })),
  field({
    name: 'records', label: 'Records', value: existing ? 'since' : 'at',
    options: [['since', 'All from that time to the newest checkpoint'], ['at', 'Only those that existed at that time']],
    hint: 'A wrong retention also deletes records that were written after the mistake.',
  }),
  grid(
    field({
      name: 'name', label: 'New name', required: Boolean(existing), value: existing && `${existing}-restored`,
      placeholder: 'The original name',
    }),
    field({
      name: 'retention', label: 'Retention time', placeholder: 'As at that time',
      hint: 'Such as 12h or 30d; -1 is unlimited', attributes: { pattern: '-1|\\d+ ?(ms|s|m|min|h|d)' },
    })),
  field({ name: 'groups', label: 'Restore the offsets of its consumer groups', type: 'checkbox' }),
  status);
}

export function chooseDeletedTopic() {
  /** @param {Deleted} [deleted] */
  function choose(deleted) {
    list.close();
    restoreTopic(undefined, deleted);
  }
  /** @param {{ items: Deleted[] }} page */
  const render = ({ items }) => (items.length === 0 ? muted('The bucket has no deleted topics.') : table({
    label: 'Deleted topics', rows: items,
    columns: [
      { title: 'Topic', cell: (t) => t.topic },
      { title: 'Deleted', cell: (t) => format.time(t.deleted_ms) },
      { title: 'Partitions', type: 'number', cell: (t) => format.number(t.partitions) },
      {
        title: 'Actions', type: 'actions',
        cell: (t) => button('Restore', () => choose(t), { kind: 'quiet', name: `Restore ${t.topic}` }),
      },
    ],
  }));
  const query = { sort: 'deleted_ms', order: 'desc', limit: 1000 };
  const list = dialog({ title: 'Deleted topics' },
    load((signal) => api.get('deleted-topics', query, signal), render, { poll: 0 }),
    row(button('Enter a name and a time', () => choose())));
}
