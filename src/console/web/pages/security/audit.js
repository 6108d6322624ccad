// How far back each node's audit files reach.
import { badge, format, notice, pagedTable, row } from '../../lib/kit.js';

/**
 * @typedef {{ node: number, series: string | null, oldest_ms: number | null, older_records_deleted: boolean,
 *   size_bytes: number }} Series
 */

/** @param {Series} one */
function reach({ series, oldest_ms: oldest, older_records_deleted: deleted }) {
  if (series === null) return null;
  return row(oldest === null ? 'No records' : format.time(oldest), deleted && badge('Older records deleted', 'info'));
}

/** @type {import('../../lib/kit.js').Column<Series>[]} */
const columns = [
  { title: 'Node', sort: 'node', cell: ({ node }) => node },
  {
    title: 'Series', sort: 'series',
    cell: ({ series }) => (series ? format.label(series) : badge('Disabled', 'neutral')),
  },
  { title: 'Oldest record', sort: 'oldest_ms', cell: reach },
  {
    title: 'Size', sort: 'size_bytes', type: 'number', optional: true,
    cell: (one) => (one.series ? format.bytes(one.size_bytes) : null),
  },
];

export function audit() {
  return pagedTable({
    label: 'Audit log', path: 'audit-series', search: 'Search series', sort: 'node', poll: 15_000, columns,
    key: ({ node, series }) => `${node}:${series}`,
    summary: () => notice('info', 'With jackdaw.audit.enable=true, each node writes its own audit files. '
      + 'Search them with jackdaw audit. Dedicated controllers are listed only while they are active.'),
  });
}
