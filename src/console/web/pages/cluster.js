// #/cluster/TAB and #/cluster/brokers/ID.
import {
  actionButton, api, badge, format, h, href, link, load, mono, muted, notFound, onCluster, pagedTable, pageHeader,
  progress, row, stat, stats, table, tabs,
} from '../lib/kit.js';
import { balance, balanceNeeds, unfinishedBalance } from './cluster/balance.js';
import { production } from './cluster/production.js';
import { clientTable } from './cluster/clients.js';
import { topicUsage } from './cluster/topic-usage.js';
import { reassignments } from './cluster/reassignments.js';
import { brokerLink, electLeaders } from './cluster/replicas.js';
import { settings } from './topics/settings.js';
import transactions from './transactions.js';

/** @import { Child, Page } from '../lib/kit.js' */

/** @type {Record<string, Parameters<typeof badge>[1]>} */
const tones = {
  up: 'ok', online: 'ok', leader: 'info', slow: 'warning', unresponsive: 'warning', excluded: 'danger',
  fenced: 'danger', offline: 'danger', saturated: 'warning',
};
const stateBadge = (/** @type {string} */ state) => badge(format.label(state), tones[state]);

const brokers = () => pagedTable({
  label: 'Brokers', path: 'brokers', search: 'Search hosts and racks', sort: 'id', key: (b) => b.id,
  actions: [h('a', { class: 'button', href: '#/cluster/brokers/default' }, 'Cluster-wide settings'),
    actionButton('Balance', balance, { needs: balanceNeeds }),
    actionButton('Elect preferred leaders', () => electLeaders(), { needs: onCluster('ALTER') })],
  columns: [
    {
      title: 'Broker', sort: 'id', type: 'nowrap',
      cell: ({ id }) => link(href(['cluster', 'brokers', id]), `Broker ${id}`),
    },
    {
      title: 'State', sort: 'state',
      cell: (b) => row(stateBadge(b.state), b.active_controller && badge('Active controller', 'info')),
    },
    { title: 'Address', sort: 'host', optional: true, cell: (b) => mono(`${b.host}:${b.port}`) },
    { title: 'Rack', sort: 'rack', optional: true, cell: (b) => b.rack },
    { title: 'Version', sort: 'version', optional: true, cell: (b) => b.version },
    { title: 'Leaders', sort: 'leaders', type: 'number', cell: (b) => format.number(b.leaders) },
    { title: 'Replicas', sort: 'replicas', type: 'number', optional: true, cell: (b) => format.number(b.replicas) },
  ],
});

// The threshold of the finding `disk_nearly_full`.
const nearlyFull = 0.8;

/** @param {any} disk */
function usage({ free_bytes: free, volume_bytes: volume }) {
  if (!volume || free === null) return null;
  const value = 1 - Number(free) / Number(volume);
  const text = `${format.percent(value)} of ${format.bytes(volume)}`;
  return progress({ label: 'Volume usage', value, text, tone: value > nearlyFull ? 'danger' : 'info' });
}

const disks = () => pagedTable({
  label: 'Disks', path: 'disks', search: 'Search directories', sort: 'broker', poll: 15_000,
  key: (d) => `${d.broker}:${d.directory}`,
  columns: [
    { title: 'Broker', sort: 'broker', cell: (d) => brokerLink(d.broker) },
    { title: 'Log directory', sort: 'directory', cell: (d) => mono(d.directory) },
    { title: 'State', sort: 'state', cell: (d) => row(stateBadge(d.state), d.symptoms && muted(d.symptoms)) },
    { title: 'Replicas', sort: 'replicas', type: 'number', optional: true, cell: (d) => format.number(d.replicas) },
    { title: 'Log size', sort: 'size_bytes', type: 'number', optional: true, cell: (d) => format.bytes(d.size_bytes) },
    { title: 'Free', sort: 'free_bytes', type: 'number', cell: (d) => format.bytes(d.free_bytes) },
    { title: 'Volume usage', optional: true, cell: usage },
  ],
});

/** @param {{ caught_up_ms_ago: number | null }} member */
function replication({ caught_up_ms_ago: ms }) {
  if (ms === null) return badge('Not caught up', 'warning');
  return ms < 5000 ? badge('Caught up', 'ok') : badge(`${format.duration(ms)} behind`, 'warning');
}

const quorum = () => load((signal) => api.get('quorum', {}, signal), (q) => {
  const voters = q.members.filter((/** @type {any} */ m) => m.role !== 'observer').length;
  return [
    stats(stat({ label: 'Active controller', value: `Node ${q.leader}`, hint: `Epoch ${q.epoch}` }),
      stat({ label: 'Voters', value: voters, hint: `${Math.floor(voters / 2) + 1} must be online` }),
      stat({ label: 'High watermark', value: q.high_watermark, hint: 'Of the metadata log' })),
    table({
      label: 'Quorum', rows: q.members, key: (m) => `${m.id}:${m.directory_id}`,
      columns: [
        { title: 'Node', cell: (m) => m.id },
        { title: 'Role', cell: (m) => stateBadge(m.role) },
        { title: 'Replication', cell: replication },
        { title: 'End offset', type: 'number', optional: true, cell: (m) => m.end },
        { title: 'Lag', type: 'number', cell: (m) => format.number(m.lag) },
        { title: 'Endpoints', optional: true, cell: (m) => mono(m.endpoints.join(', ')) },
        { title: 'Directory ID', optional: true, cell: (m) => mono(m.directory_id) },
      ],
    }),
  ];
});

/** @param {string} id */
const brokerSettings = (id) => [
  pageHeader({
    title: id === 'default' ? 'Cluster-wide settings' : `Broker ${id}`,
    breadcrumbs: [{ label: 'Brokers', href: '#/cluster/brokers' }],
    description: 'Settings that need a restart, and addresses, paths and secrets, are read-only here.',
  }),
  settings('broker', id),
];

/** @type {Record<string, (page: Page) => Child>} */
const views = {
  brokers, clients: () => clientTable(), topic_usage: topicUsage, disks, quorum, reassignments, transactions,
  production,
};

/** @param {Page} page */
export default function cluster(page) {
  const [tab = 'brokers', ...rest] = page.path;
  if (tab === 'brokers' && rest.length === 1) return brokerSettings(rest[0]);
  if (rest.length || !Object.hasOwn(views, tab)) return notFound();
  return [
    pageHeader({ title: 'Cluster' }),
    tabs(Object.keys(views)
      .map((name) => ({ label: format.label(name), href: href(['cluster', name]), current: name === tab }))),
    unfinishedBalance(),
    views[tab](page),
  ];
}
