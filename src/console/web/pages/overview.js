// #/
import {
  api, badge, card, copyButton, format, grid, href, link, load, mono, notFound, pageHeader, row, stat, stats, table,
  unavailable,
} from '../lib/kit.js';
import { eventColumns, eventKey } from './events/columns.js';
import { charts } from './overview/charts.js';
import { gettingStarted } from './overview/getting-started.js';
import { health, statusBadge, unknownHealth } from './overview/health.js';

const groupsByLag = href(['groups'], { sort: 'lag', order: 'desc' });
const topicsBy = (/** @type {string} */ sort) => href(['topics'], { sort, order: 'desc' });
const brokerList = href(['cluster', 'brokers']);

/** @param {any} overview @param {boolean} isStale */
function brokersTile({ brokers, brokers_up: up, controller }, isStale) {
  if (isStale) return stat({ label: 'Brokers', value: 'Unknown', href: brokerList });
  return stat({
    label: 'Brokers', value: `${up} of ${brokers}`, tone: up < brokers ? 'warning' : undefined,
    hint: controller == null ? 'No active controller' : `Controller: node ${controller}`, href: brokerList,
  });
}

/** @param {any} overview @param {boolean} isStale */
function tiles(overview, isStale) {
  const { totals } = overview;
  /** @param {(value: number | null) => string} show @param {number | null} value */
  const total = (show, value) => (totals.complete || value == null ? '' : '≥ ') + show(value);
  return stats(
    brokersTile(overview, isStale),
    stat({
      label: 'Topics', value: format.number(totals.topics), href: href(['topics']),
      hint: [format.count(totals.partitions, 'partition'),
        totals.internal_partitions > 0 && ` + ${format.number(totals.internal_partitions)} internal`],
    }),
    stat({
      label: 'Stored', value: total(format.bytes, totals.size_bytes), href: topicsBy('size_bytes'),
      hint: totals.remote_bytes ? `Local; ${format.bytes(totals.remote_bytes)} remote` : 'Before replication',
    }),
    [['Produced', 'in'], ['Consumed', 'out']].map(([label, direction]) => stat({
      label, value: total(format.byteRate, totals[`bytes_${direction}_per_second`]),
      hint: `${format.compact(totals[`records_${direction}_per_second`])} records/s`,
      href: topicsBy(`bytes_${direction}_per_second`),
    })),
    stat({
      label: 'Consumer lag', value: total(format.compact, totals.lag), hint: format.count(totals.groups, 'group'),
      href: groupsByLag,
    }));
}

/** @param {any[]} rows */
function busiestTopics(rows) {
  const title = 'Busiest topics';
  return card({ title, actions: link(topicsBy('bytes_in_per_second'), 'All topics') }, table({
    label: title, rows, key: ({ name }) => name,
    empty: { icon: 'topics', title: 'No topics', text: 'Topics that you may describe appear here.' },
    columns: [
      { title: 'Topic', type: 'truncate', cell: ({ name }) => link(href(['topics', name]), name) },
      { title: 'In', type: 'number', cell: (topic) => format.byteRate(topic.bytes_in_per_second) },
      { title: 'Out', type: 'number', cell: (topic) => format.byteRate(topic.bytes_out_per_second) },
      { title: 'Size', type: 'number', optional: true, cell: (topic) => format.bytes(topic.size_bytes) },
    ],
  }));
}

/** @param {{ state: string | null, stuck_partitions: number | null }} group */
function groupState({ state, stuck_partitions: stuck }) {
  if (!state || state === 'Empty') return state && badge(state);
  return stuck ? badge('Stuck', 'warning') : badge(format.label(state), state === 'Stable' ? 'ok' : 'info');
}

/** @param {any[]} rows @param {boolean} isPartial */
function laggingGroups(rows, isPartial) {
  const title = 'Groups with the most lag';
  return card({ title, actions: link(groupsByLag, 'All groups') }, table({
    label: title, rows, key: ({ name }) => name,
    empty: isPartial ? unavailable
      : { icon: 'groups', title: 'No groups', text: 'Groups that you may describe appear here.' },
    columns: [
      { title: 'Group', type: 'truncate', cell: ({ name }) => link(href(['groups', name]), name) },
      { title: 'State', optional: true, cell: (group) => groupState(group) },
      { title: 'Lag', type: 'number', cell: (group) => format.number(group.lag) },
      { title: 'Time lag', type: 'number', cell: (group) => format.seconds(group.lag_seconds) },
    ],
  }));
}

function recentEvents() {
  const title = 'Recent events';
  /** @param {import('../lib/kit.js').Child} content */
  const frame = (content) => card({ title, actions: link(href(['events']), 'All events') }, content);
  return load((signal) => api.get('events', { max_events: 5 }, signal), ({ items, partial }) => frame(table({
    label: title, rows: items, key: eventKey, columns: eventColumns({ brief: true }),
    empty: partial ? unavailable : { icon: 'events', title: 'No events' },
  })), { fallback: frame });
}

/** @param {string[]} servers */
const address = (servers) => servers.length > 0 && row(mono(servers[0]), servers.length > 1
  && `and ${servers.length - 1} more`, copyButton(servers.join(','), 'Copy the bootstrap servers'));

/** @param {import('../lib/kit.js').Page} page */
export default function overviewPage({ path, query }) {
  if (path.length) return notFound();
  const title = 'Overview';
  const events = recentEvents();
  /** Created only if the caller may read the history. @type {ReturnType<typeof charts> | undefined} */
  let history;
  /** @param {any} overview @param {string} [staleCause] */
  function render(overview, staleCause) {
    const { totals, status, bootstrap_servers: servers, busiest_topics: topics } = overview;
    const seesAll = overview.can_describe_cluster && !overview.has_hidden_resources && !overview.partial && !staleCause;
    const isNew = seesAll && !totals.size_bytes && !totals.remote_bytes && !totals.groups;
    if (overview.can_describe_cluster && !isNew) history ??= charts(query);
    return [
      pageHeader({
        title, badges: statusBadge(staleCause ? 'unknown' : status), description: address(servers),
        actions: history?.range,
      }),
      staleCause ? unknownHealth(staleCause) : health(overview),
      isNew && gettingStarted(servers, topics[0]?.name),
      tiles(overview, Boolean(staleCause)),
      history?.body,
      !isNew && grid(busiestTopics(topics), laggingGroups(overview.lagging_groups, overview.partial)),
      events,
    ];
  }
  return load((signal) => api.get('overview', {}, signal), render,
    { fallback: (state) => [pageHeader({ title }), state], stale: render });
}
