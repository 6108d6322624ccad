// #/topics and #/topics/TOPIC/TAB.
import {
  actionButton, api, badge, format, href, link, menu, notFound, onCluster, onTopic, pagedTable, pageHeader, tabs,
} from '../lib/kit.js';
import { clientTable } from './cluster/clients.js';
import { electLeaders } from './cluster/replicas.js';
import { lastUseOfTopic } from './cluster/topic-usage.js';
import { groupTable } from './groups/list.js';
import records from './records.js';
import { addPartitions, changeReplicationFactor, createTopic, deleteRecords, deleteTopic } from './topics/dialogs.js';
import { partitions, readSafeguards } from './topics/partitions.js';
import { chooseDeletedTopic, restoreTopic } from './topics/restore.js';
import { settings } from './topics/settings.js';

/** @import { Child, Page } from '../lib/kit.js' */

/** @param {{ offline: number, under_replicated: number, records: number | null }} topic */
function health({ offline, under_replicated: underReplicated, records: count }) {
  if (offline) return badge(`${offline} offline`, 'danger');
  if (underReplicated) return badge(`${underReplicated} under-replicated`, 'warning');
  // A leader did not respond.
  return count === null ? badge('Not checked') : badge('Healthy', 'ok');
}

/** @type {(title: string, sort: string, show: (value: number) => Child, hint?: string) => any} */
const metric = (title, sort, show, hint) =>
  ({ title, sort, hint, type: 'number', optional: true, cell: (/** @type {any} */ topic) => show(topic[sort]) });

const topicList = () => [
  pageHeader({
    title: 'Topics',
    actions: [
      actionButton('Restore topic', chooseDeletedTopic),
      actionButton('Create topic', createTopic, { kind: 'primary', icon: 'plus' }),
    ],
  }),
  pagedTable({
    label: 'Topics', path: 'topics', search: 'Search topics', sort: 'topic', key: (t) => t.topic,
    filters: [
      { name: 'unhealthy', type: 'checkbox', label: 'Unhealthy only' },
      { name: 'internal', type: 'checkbox', label: 'Show internal' },
    ],
    empty: { icon: 'topics', title: 'No topics', text: 'Create a topic, or request access to an existing one.' },
    columns: [
      {
        title: 'Topic', sort: 'topic',
        cell: (t) => [link(href(['topics', t.topic]), t.topic), t.internal && [' ', badge('Internal')]],
      },
      { title: 'Health', cell: health },
      metric('Partitions', 'partitions', format.number),
      metric('Replicas', 'replication_factor', format.number, 'Replication factor'),
      metric('Records', 'records', format.compact),
      { ...metric('Size', 'size_bytes', format.bytes, 'On local disks, before replication'), optional: false },
      { ...metric('Remote', 'remote_bytes', format.bytes, 'In tiered storage'), when: (t) => t.remote_bytes !== null },
      metric('Produced', 'bytes_in_per_second', format.byteRate),
      metric('Consumed', 'bytes_out_per_second', format.byteRate),
      {
        ...metric('Lag', 'lag', format.number, 'Records, summed over all groups'),
        cell: (t) => (t.groups ? link(href(['topics', t.topic, 'groups']), format.number(t.lag)) : null),
      },
      {
        ...metric('Time lag', 'lag_seconds', format.seconds, 'Age of the oldest unconsumed record'),
        cell: (t) => format.seconds(t.groups ? t.lag_seconds : null),
      },
    ],
  }),
];

/** @param {string} topic */
function topicActions(topic) {
  // A dialog shows the topic as it is now, and its request carries the topic ID.
  /** @param {(described: any) => unknown} open */
  const withTopic = (open) => () => api.get('topics/{topic}', { topic }).then(open);
  /** @param {(described: any, undo: string) => unknown} open */
  const withUndo = (open) => withTopic(async (described) => open(described, (await readSafeguards(topic)).undo));
  return menu('Actions',
    actionButton('Add partitions', withTopic(addPartitions), { needs: onTopic('ALTER', topic) }),
    actionButton('Change replication factor', withTopic(changeReplicationFactor), { needs: onCluster('ALTER') }),
    actionButton('Elect preferred leaders', () => electLeaders(topic), { needs: onCluster('ALTER') }),
    actionButton('Restore as a new topic', () => restoreTopic(topic), { needs: onTopic('READ', topic) }),
    actionButton('Delete records', withUndo(deleteRecords), { kind: 'danger', needs: onTopic('DELETE', topic) }),
    actionButton('Delete topic', withUndo(deleteTopic), { kind: 'danger', needs: onTopic('DELETE', topic) }));
}

/** @param {Page} page */
export default function topics(page) {
  const [topic, tab = '', ...rest] = page.path;
  if (!topic) return topicList();
  /** @type {Record<string, () => Child>} */
  const views = {
    '': () => partitions(topic, page),
    records: () => records(page),
    groups: () => groupTable(topic),
    clients: () => [lastUseOfTopic(topic), clientTable(topic)],
    settings: () => settings('topic', topic),
  };
  if (rest.length || !Object.hasOwn(views, tab)) return notFound();
  return [
    pageHeader({ title: topic, breadcrumbs: [{ label: 'Topics', href: '#/topics' }], actions: topicActions(topic) }),
    tabs(Object.keys(views).map((name) => ({
      label: format.label(name || 'overview'), href: href(['topics', topic, name].filter(Boolean)),
      current: name === tab,
    }))),
    views[tab](),
  ];
}
