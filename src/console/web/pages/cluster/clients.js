// The heaviest clients of the cluster, or the writers and readers of one topic.
import {
  actionButton, badge, format, h, href, link, mono, muted, notice, onCluster, pagedTable, row, timeAgo,
} from '../../lib/kit.js';
import { editQuota } from '../security/quotas.js';

/** @import { Child, Column } from '../../lib/kit.js' */
/** @typedef {Record<string, any>} Client */

/** @type {(title: string, sort: string, show: (value: number) => Child, optional?: boolean) => Column<Client>} */
const rate = (title, sort, show, optional = true) =>
  ({ title, sort, optional, type: 'number', cell: (client) => show(client[sort]) });

/** @type {Column<Client>} */
const roleColumn = {
  title: 'Role', optional: true,
  cell: (c) => row(c.has_written && badge('Writer', 'info'), c.has_read && badge('Reader')),
};

/** @type {Column<Client>} */
const topicColumn = {
  title: 'Busiest topic', sort: 'topic', optional: true, when: (c) => !c.is_principal_total,
  cell: (c) => c.topic && link(href(['topics', c.topic, 'clients']), c.topic),
};

/** @param {Record<string, any>} list */
function summary({ accuracy_warning: warning, distributed_principal: principal }) {
  return [
    warning && notice('warning', warning),
    principal && notice('info', h('strong', null, principal),
      ' has the highest load, spread over several client IDs. See the ',
      link(href(['cluster', 'clients'], { by_principal: true }), 'totals by principal'), '.'),
  ];
}

/** @param {string} [topic] */
export function clientTable(topic) {
  return pagedTable({
    label: 'Clients', path: 'clients', params: topic ? { topic } : {}, search: 'Search clients', summary,
    filters: topic ? [] : [{ name: 'by_principal', type: 'checkbox', label: 'Totals by principal' }],
    key: (/** @type {Client} */ c) => JSON.stringify([c.principal, c.client_id]),
    empty: { title: 'No recent clients', text: 'Brokers list the clients that they have served since they started.' },
    columns: [
      {
        title: 'Client ID', sort: 'client_id',
        cell: (c) => c.client_id || muted(c.is_principal_total ? 'All' : 'None'),
      },
      { title: 'Principal', sort: 'principal', cell: (c) => c.principal },
      { title: 'Address', sort: 'address', optional: true, cell: (c) => mono(c.address) },
      { title: 'Software', sort: 'software', optional: true, cell: (c) => c.software },
      topic ? roleColumn : topicColumn,
      rate('In', 'bytes_in_per_second', format.byteRate, false),
      rate('Out', 'bytes_out_per_second', format.byteRate),
      rate('Requests', 'requests_per_second', format.rate),
      {
        ...rate('Throttled', 'average_throttle_ms', (ms) => (ms ? badge(format.duration(ms), 'warning') : null)),
        hint: 'Average throttle time per request',
      },
      { title: 'Last seen', sort: 'last_seen_at_ms', optional: true, cell: (c) => timeAgo(c.last_seen_at_ms) },
      {
        title: 'Actions', type: 'actions',
        cell: ({ suggested_quota: quota }) => quota && actionButton('Throttle', () => editQuota(quota, 'Set quota'),
          { kind: 'quiet', needs: onCluster('ALTER_CONFIGS') }),
      },
    ],
  });
}
