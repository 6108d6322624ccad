// The last write and the last read of topics.
import { api, format, href, keyValues, link, load, muted, pagedTable, timeAgo } from '../../lib/kit.js';

/** @typedef {Record<string, any>} TopicUse */

/** @param {number | null} last @param {number | null} observedSince */
function lastUse(last, observedSince) {
  if (last === null) return muted(observedSince === null ? 'Unknown' : `None since ${format.time(observedSince)}`);
  // A broker that is down or has restarted may have seen a later one.
  return [timeAgo(last), (observedSince === null || observedSince > last) && ' or later'];
}

/** @type {import('../../lib/kit.js').Column<TopicUse>[]} */
const timeColumns = [['Last write', 'last_write_at_ms'], ['Last read', 'last_read_at_ms']]
  .map(([title, sort]) => ({ title, sort, cell: (use) => lastUse(use[sort], use.observed_since_ms) }));

/** @param {string} topic */
export const lastUseOfTopic = (topic) => load((signal) => api.get('topic-usage', { topic }, signal),
  ({ items: [use] }) => use && keyValues(timeColumns.map(({ title, cell }) => [title, cell(use)])),
  { fallback: () => null });

export const topicUsage = () => pagedTable({
  label: 'Topic usage', path: 'topic-usage', search: 'Search topics', sort: 'topic', key: (use) => use.topic,
  filters: [{ name: 'internal', type: 'checkbox', label: 'Show internal' }],
  empty: { icon: 'topics', title: 'No topics', text: 'Create a topic, or request access to an existing one.' },
  columns: [
    { title: 'Topic', sort: 'topic', cell: ({ topic }) => link(href(['topics', topic, 'clients']), topic) },
    ...timeColumns,
  ],
});
