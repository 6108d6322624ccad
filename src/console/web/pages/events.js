// #/events
import { format, muted, notFound, pagedTable, pageHeader } from '../lib/kit.js';
import { eventColumns, eventKey } from './events/columns.js';

const browsedEvents = 1000;
const searchedEvents = 10_000;

/** @param {import('../lib/kit.js').Page} page */
export default function events({ path, query }) {
  if (path.length) return notFound();
  const params = {
    get max_events() {
      return query.has('q') || query.has('level') ? searchedEvents : browsedEvents;
    },
  };
  return [
    pageHeader({ title: 'Events', description: 'Admin changes, failovers and rebalances, newest first' }),
    pagedTable({
      label: 'Events', path: 'events', params, search: 'Search events', key: eventKey, columns: eventColumns(),
      filters: [
        { name: 'topic', label: 'Topic', placeholder: 'Exact topic name', attributes: { maxlength: 249 } },
        { name: 'group', label: 'Group', placeholder: 'Exact group name' },
        { name: 'level', label: 'Level', options: [['', 'All levels'], ['warning', 'Warnings']] },
      ],
      summary: ({ total }) => total === params.max_events
        && muted(`Showing the newest ${format.number(total)} events. Search or filter to find older ones.`),
      empty: {
        icon: 'events', title: 'No events',
        text: 'Events are filtered by your ACLs, and older ones are only in the server logs.',
      },
    }),
  ];
}
