// The overview tab of a topic.
import {
  actionButton, api, badge, button, dialog, finding, format, h, href, keyValues, link, load, mono, muted, notice,
  onCluster, pagedTable, row, setQuery, stat, stats,
} from '../../lib/kit.js';
import { brokerLink, brokerList, electLeaders } from '../cluster/replicas.js';
import { changeReplicationFactor } from './dialogs.js';

/** @type {Record<string, Parameters<typeof badge>>} */
const states = {
  healthy: ['Healthy', 'ok'],
  not_preferred: ['Not preferred leader', 'info'],
  under_replicated: ['Under-replicated', 'warning'],
  offline: ['Offline', 'danger'],
};

/** The end offset is null if the leader did not respond. @param {{ state: string, end: number | null }} partition */
const stateBadge = ({ state, end }) => (
  state === 'healthy' && end === null ? badge('Not checked') : badge(...states[state]));

/** A failure must not block a deletion, or hide the page. @param {string} topic @param {AbortSignal} [signal] */
export const readSafeguards = (topic, signal) => api.get('topics/{topic}/safeguards', { topic }, signal)
  .catch(() => ({ protected: null, undo: 'This can be permanent.' }));

/** Shows the times in a sentence in local time, as all pages do. @param {string} line */
const paragraph = (line) => h('p', null, format.sentence(line).split(/(\d{4}-[\d-]+T[\d:.]+Z)/)
  .map((part, index) => (index % 2 ? h('span', { class: 'nowrap' }, format.time(Date.parse(part))) : part)), '.');

/** @param {string} topic @param {string | number} partition */
function showRetention(topic, partition) {
  setQuery({ retention: partition });
  dialog({ title: `Retention of partition ${partition}`, onClose: () => setQuery({ retention: null }) },
    load((signal) => api.get('topics/{topic}/partitions/{partition}/retention', { topic, partition }, signal),
      (log) => [
        keyValues([['Leader', brokerLink(log.broker)], ['Size', format.bytes(log.size_bytes)],
          ['Segments', format.number(log.segments)]]),
        log.explanation.map(paragraph),
        link(href(['topics', topic, 'settings'], { q: 'retention' }), 'Retention settings'),
      ]));
}

/** @param {any} described @param {{ what: string, fix: string, problem: string, severity: any }} found */
function showFinding(described, found) {
  const { topic } = described;
  const tone = found.severity.replace('critical', 'danger');
  const shown = { ...found, tone, fix: found.fix.replace('TOPIC', topic) };
  const needs = onCluster('ALTER');
  if (found.fix.includes('--replicas')) {
    return finding(shown, row(actionButton('Add replicas', () => changeReplicationFactor(described), { needs })));
  }
  if (found.problem !== 'not_preferred') return finding(shown);
  return finding(shown, row(actionButton('Elect leaders', () => electLeaders(topic), { needs })));
}

/** @param {string} topic @param {{ link: string, state: string }} mirror */
function mirrorNotice(topic, { link: name, state }) {
  const isStopped = state !== 'mirroring';
  return notice(isStopped ? 'danger' : 'info', h('strong', null, isStopped ? 'Stopped mirror. ' : 'Mirror topic. '),
    'It is read-only until it is promoted. See link ', link(href(['links', name], { q: topic }), name),
    isStopped ? ' for the cause and the fixes.' : ' for its lag.');
}

/** @param {string} topic */
const partitionTable = (topic) => pagedTable({
  label: 'Partitions', path: 'topics/{topic}/partitions', params: { topic }, search: false, sort: 'partition',
  key: (p) => p.partition,
  columns: [
    {
      title: 'Partition', sort: 'partition',
      cell: ({ partition }) => link(href(['topics', topic, 'records'], { partition }), partition),
    },
    { title: 'State', sort: 'state', cell: stateBadge },
    { title: 'Leader', sort: 'leader', optional: true, cell: (p) => (p.leader === null ? null : brokerLink(p.leader)) },
    { title: 'Replicas', optional: true, cell: (p) => brokerList(p.replicas, p.offline) },
    { title: 'ISR', hint: 'In-sync replicas', cell: (p) => brokerList(p.in_sync) },
    { title: 'First offset', sort: 'first', type: 'number', optional: true, cell: (p) => p.first },
    { title: 'End offset', sort: 'end', type: 'number', optional: true, cell: (p) => p.end },
    { title: 'Records', sort: 'records', type: 'number', optional: true, cell: (p) => format.number(p.records) },
    { title: 'Size', sort: 'size_bytes', type: 'number', optional: true, cell: (p) => format.bytes(p.size_bytes) },
    {
      title: 'Remote', hint: 'In tiered storage', sort: 'remote_bytes', type: 'number', optional: true,
      when: (p) => p.remote_bytes !== null, cell: (p) => format.bytes(p.remote_bytes),
    },
    {
      title: 'Details', type: 'actions',
      cell: ({ partition }) => button('Retention', () => showRetention(topic, partition),
        { kind: 'quiet', name: `Retention of partition ${partition}` }),
    },
  ],
});

/** @param {string} topic @param {import('../../lib/kit.js').Page} page */
export function partitions(topic, { query }) {
  const list = partitionTable(topic);
  const protection = load((signal) => readSafeguards(topic, signal), (safeguards) => safeguards.protected
    && row(badge('Protected', 'info'), muted('The cluster rejects the deletion of this topic and its records.')),
  { poll: 0, fallback: () => null });
  const selected = query.get('retention');
  if (selected) showRetention(topic, selected);
  return load((signal) => api.get('topics/{topic}', { topic }, signal), (t) => [
    protection,
    t.mirror && mirrorNotice(topic, t.mirror),
    t.findings.map((/** @type {any} */ f) => showFinding(t, f)),
    stats(
      stat({
        label: 'Partitions', value: format.number(t.partitions), hint: `Replication factor ${t.replication_factor}`,
      }),
      stat({
        label: t.remote_bytes === null ? 'Size' : 'Local size', value: format.bytes(t.size_bytes),
        hint: [format.count(t.records, 'record'), t.remote_bytes !== null && ' in total'],
      }),
      t.remote_bytes !== null && stat({ label: 'Remote size', value: format.bytes(t.remote_bytes) }),
      stat({
        label: 'Produced', value: format.byteRate(t.bytes_in_per_second),
        hint: `${format.compact(t.records_in_per_second)} records/s`,
      }),
      stat({ label: 'Consumed', value: format.byteRate(t.bytes_out_per_second) }),
      stat({
        label: 'Lag', value: format.number(t.groups ? t.lag : null), href: href(['topics', topic, 'groups']),
        hint: [format.count(t.groups, 'group'), t.lag > 0 && `, up to ${format.seconds(t.lag_seconds)} behind`],
      })),
    list,
    muted('Topic ID ', mono(t.id), ' · ', link(href(['events'], { topic }), 'Events of this topic')),
  ]);
}
