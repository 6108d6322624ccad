// #/links and #/links/LINK[/omissions|/skipped|/settings|/switchover]
import {
  actionButton, api, badge, confirmDialog, finding, format, href, link, load, mono, muted, notFound, onCluster,
  pagedTable, pageHeader, row, stat, stats, table, tabs, toast,
} from '../lib/kit.js';
import { createCommand, switchover } from './links/commands.js';
import { lagColumns, mirrorTable, skippedTable } from './links/mirrors.js';
import { omissionTable, reportStatus } from './links/omissions.js';

/**
 * @typedef {object} ClusterLink
 * @property {string} link
 * @property {boolean} paused
 * @property {string} source
 * @property {string} source_cluster_id
 * @property {number} mirroring
 * @property {number} failing
 * @property {number} stopped
 * @property {number} promoted
 * @property {number} skipped
 * @property {number | null} lag
 * @property {number | null} lag_seconds
 * @property {number | null} sync_age_seconds
 * @property {string} sync_error
 * @property {number} unlisted_omissions
 * @property {number | null} report_age_seconds
 */
/**
 * @typedef {ClusterLink & { settings: Record<string, string | null>,
 *   findings: { problem: string, severity: 'warning' | 'info', what: string }[] }} LinkDetails
 */

/** @param {ClusterLink} described */
function status({ paused, failing, stopped, sync_error: syncError }) {
  const active = failing || syncError ? badge('Failing', 'warning') : badge('Active', 'ok');
  return [paused ? badge('Paused') : active, stopped > 0 && badge(`${stopped} stopped`, 'danger')];
}

/** @param {ClusterLink} described */
function lastSync({ sync_age_seconds: age }) {
  return age === null ? format.unknown : format.ago(Date.now() - age * 1000);
}

const linkList = () => [
  pageHeader({ title: 'Links', description: 'Cluster links mirror topics from another cluster at the same offsets.' }),
  pagedTable({
    label: 'Links', path: 'links', search: 'Search links', sort: 'link', key: (l) => l.link,
    empty: {
      icon: 'links', title: 'No cluster links', action: createCommand(),
      text: 'Create a link to migrate from Kafka, or to keep a standby of another cluster.',
    },
    columns: [
      { title: 'Link', sort: 'link', cell: (l) => link(href(['links', l.link]), l.link) },
      { title: 'State', cell: (l) => row(status(l)) },
      { title: 'Source', sort: 'source', optional: true, cell: (l) => mono(l.source.replaceAll(',', ', ')) },
      { title: 'Mirroring', sort: 'mirroring', type: 'number', optional: true, cell: (l) => l.mirroring },
      ...lagColumns,
      { title: 'Last sync', sort: 'sync_age_seconds', type: 'nowrap', optional: true, cell: lastSync },
    ],
  }),
];

/** @param {string} name */
function pause(name) {
  confirmDialog({
    title: `Pause link ${name}`, submit: 'Pause link',
    async onSubmit() {
      await api.post('links/{link}/pause', { link: name });
      toast(`Paused link ${name}`);
    },
  }, 'Its mirrors stay readable, but receive no records or group offsets. A mirror stops if the source’s retention '
    + 'deletes records before you resume the link.');
}

/** @param {string} name */
async function resume(name) {
  await api.post('links/{link}/resume', { link: name });
  toast(`Resumed link ${name}`);
}

/** @param {string} name @param {ClusterLink} [described] */
const header = (name, described) => pageHeader({
  title: name,
  breadcrumbs: [{ label: 'Links', href: href(['links']) }],
  badges: described && status(described),
  description: described && `From ${described.source.replaceAll(',', ', ')} (cluster ${described.source_cluster_id})`,
  actions: described && (described.paused
    ? actionButton('Resume', () => resume(name), { kind: 'primary', icon: 'play', needs: onCluster('ALTER') })
    : [described.stopped > 0
      && actionButton('Retry stopped mirrors', () => resume(name), { icon: 'refresh', needs: onCluster('ALTER') }),
    actionButton('Pause', () => pause(name), { icon: 'pause', needs: onCluster('ALTER') })]),
});

/** @param {ClusterLink} l */
const summary = (l) => stats(
  stat({
    label: 'Mirroring', value: format.count(l.mirroring, 'topic'),
    hint: `${l.stopped} stopped, ${l.promoted} promoted, ${l.skipped} skipped`,
  }),
  stat({
    label: 'Lag', value: format.number(l.lag),
    hint: l.paused || l.failing || l.stopped ? 'Records; the source may have more by now' : 'Records not yet copied',
  }),
  stat({ label: 'Time lag', value: format.seconds(l.lag_seconds), hint: 'Of the slowest mirror' }),
  stat({
    label: 'Last sync', value: lastSync(l), tone: l.sync_error ? 'warning' : undefined,
    hint: 'Topics, configs and group offsets',
  }));

/** @param {LinkDetails} described */
const settings = (described) => table({
  label: 'Settings', rows: Object.entries(described.settings), key: ([name]) => name,
  columns: [
    { title: 'Setting', cell: ([name]) => mono(name) },
    { title: 'Value', cell: ([, value]) => (value === null ? muted('Hidden') : mono(value)) },
  ],
});

/** A view's paged table is created once; the rest is rendered from each response. */
const views = [
  { label: 'Mirrors', path: [], list: mirrorTable },
  { label: 'Omissions', path: ['omissions'], list: omissionTable, render: reportStatus },
  { label: 'Skipped topics', path: ['skipped'], list: skippedTable },
  { label: 'Settings', path: ['settings'], render: settings },
  { label: 'Switchover', path: ['switchover'], render: switchover },
];

/** @param {import('../lib/kit.js').Page} page */
export default function links({ path }) {
  if (!path.length) return linkList();
  const [name, tab] = path;
  const view = views.find((each) => each.path[0] === tab);
  if (!view || path.length > 2) return notFound();
  const list = view.list?.(name);
  return load((signal) => api.get('links/{link}', { link: name }, signal), (/** @type {LinkDetails} */ described) => [
    header(name, described),
    // The mirror table explains each stopped mirror.
    described.findings.filter(({ problem }) => problem !== 'mirror_stopped')
      .map((found) => finding({ ...found, tone: found.severity, untrusted: true })),
    summary(described),
    tabs(views.map((each) => ({ ...each, href: href(['links', name, ...each.path]), current: each === view }))),
    view.render?.(described),
    list,
  ], { fallback: (state) => [header(name), state] });
}
