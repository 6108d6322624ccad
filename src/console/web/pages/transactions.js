// #/cluster/transactions
import {
  actionButton, anyOf, api, badge, card, confirmDialog, finding, format, link, onCluster, pagedTable, timeAgo, toast,
} from '../lib/kit.js';
import { partitionColumns, partitionList, recordHref } from './groups/partitions.js';

/**
 * @typedef {{ topic: string, partition: number, producer_id: number, start_offset: number, status: string,
 *   transactional_id: string | null, last_write_at_ms: number | null }} Blocker
 */

/** @param {{ transactional_id: string, started_at_ms: number }} transaction */
function abort({ transactional_id, started_at_ms }) {
  confirmDialog({
    title: 'Abort transaction', submit: 'Abort transaction', name: transactional_id,
    async onSubmit() {
      await api.post('transactions/abort', {}, { transactional_id, started_at_ms });
      toast(`Aborted the transaction of ${transactional_id}`);
    },
  }, 'Its records will never be visible to read_committed consumers. The producer is fenced and must be restarted.');
}

/** @param {Blocker} transaction */
function abortHanging({ topic, partition, producer_id, start_offset }) {
  confirmDialog({
    title: 'Abort hanging transaction', submit: 'Abort transaction', name: topic,
    async onSubmit() {
      await api.post('transactions/partitions/abort', {}, { topic, partition, producer_id, start_offset });
      toast('Aborted the hanging transaction');
    },
  }, `The records that producer ${producer_id} wrote to partition ${partition} of ${topic} from offset ${start_offset} `
    + 'will never be visible to read_committed consumers.');
}

function openTransactions() {
  return pagedTable({
    label: 'Open transactions', path: 'transactions', search: 'Search transactional IDs', limit: 20,
    key: (t) => t.transactional_id,
    empty: { title: 'No open transactions' },
    columns: [
      { title: 'Transactional ID', sort: 'transactional_id', cell: (t) => t.transactional_id },
      { title: 'State', sort: 'state', optional: true, cell: (t) => badge(format.label(t.state), 'info') },
      { title: 'Partitions', optional: true, cell: (t) => partitionList(t.partitions) },
      { title: 'Started', sort: 'started_at_ms', cell: (t) => timeAgo(t.started_at_ms) },
      { title: 'Times out', type: 'nowrap', optional: true, cell: (t) => format.time(t.times_out_at_ms) },
      {
        title: 'Actions', type: 'actions',
        cell: (t) => t.state === 'Ongoing' && actionButton('Abort', () => abort(t), { kind: 'quiet' }),
      },
    ],
  });
}

/** @param {{ items: Blocker[] }} list */
function findings({ items }) {
  const statuses = new Set(items.map(({ status }) => status));
  return [
    statuses.has('hanging') && finding({
      tone: 'danger', what: 'A transaction is hanging', fix: 'Abort it.',
      why: 'No coordinator tracks it, so it never times out and blocks read_committed consumers indefinitely.',
    }),
    statuses.has('unknown') && finding({
      tone: 'info', what: 'Some transactions cannot be checked',
      why: 'A broker is unavailable, or you lack DESCRIBE permission on their transactional IDs. They may be healthy.',
    }),
  ];
}

function blockedPartitions() {
  return pagedTable({
    label: 'Blocked partitions', path: 'transactions/partitions', search: 'Search topics', limit: 20, poll: 10_000,
    prefix: 'partitions_', summary: findings,
    key: (/** @type {Blocker} */ t) => `${t.topic} ${t.partition} ${t.producer_id}`,
    empty: { icon: 'ok', title: 'No blocked partitions' },
    columns: [
      ...partitionColumns,
      {
        title: 'Blocked at offset', type: 'number', optional: true,
        cell: (t) => link(recordHref({ ...t, offset: t.start_offset }), t.start_offset),
      },
      { title: 'Status', cell: (t) => badge(format.label(t.status), t.status === 'hanging' ? 'danger' : 'neutral') },
      { title: 'Producer', optional: true, cell: (t) => t.transactional_id ?? `ID ${t.producer_id}` },
      { title: 'Last write', sort: 'last_write_at_ms', optional: true, cell: (t) => timeAgo(t.last_write_at_ms) },
      {
        title: 'Actions', type: 'actions',
        cell: (t) => t.status === 'hanging' && actionButton('Abort', () => abortHanging(t),
          { kind: 'danger', needs: anyOf(onCluster('ALTER'), onCluster('CLUSTER_ACTION')) }),
      },
    ],
  });
}

export default function transactions() {
  return [
    card({ title: 'Open transactions', description: 'The coordinator aborts a transaction when it times out.' },
      openTransactions()),
    card({
      title: 'Blocked partitions',
      description: 'read_committed consumers wait at the first record of an open transaction.',
    }, blockedPartitions()),
  ];
}
