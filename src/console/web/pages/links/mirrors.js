// The mirrors and skipped topics of a link.
import { badge, finding, format, h, href, link, muted, pagedTable, prose } from '../../lib/kit.js';

/**
 * @typedef {object} Mirror
 * @property {string} topic
 * @property {string} state
 * @property {number} partitions
 * @property {number} unknown_partitions
 * @property {string} error
 * @property {string} cause Empty unless the mirror is stopped.
 * @property {string} detail
 * @property {string[]} fixes
 */

const explainedMax = 3;

/** @type {import('../../lib/kit.js').Column<any>[]} */
export const lagColumns = [
  { title: 'Lag', sort: 'lag', type: 'number', hint: 'Records not yet copied', cell: ({ lag }) => format.number(lag) },
  {
    title: 'Time lag', sort: 'lag_seconds', type: 'number', hint: 'Since the mirror was last caught up',
    cell: ({ lag_seconds: seconds }) => format.seconds(seconds),
  },
];

/** @param {Mirror} mirror */
function state(mirror) {
  if (mirror.cause) return badge('Stopped', 'danger');
  if (mirror.state === 'promoted') return badge('Promoted');
  if (mirror.state === 'recopying') return badge('Recopying');
  return mirror.error ? badge('Failing', 'warning') : badge('Mirroring', 'ok');
}

/** @param {Mirror} mirror */
function problem({ state: name, cause, error, unknown_partitions: unknown }) {
  if (name !== 'mirroring') return cause;
  return error || (unknown ? `The lag of ${format.count(unknown, 'partition')} is unknown.` : '');
}

/** @param {{ items: Mirror[] }} list */
function stoppedMirrors({ items }) {
  const stopped = items.filter(({ cause }) => cause);
  return [
    stopped.slice(0, explainedMax).map(({ topic, cause, detail, fixes }) => finding(
      { tone: 'danger', what: `Mirror ${topic} is stopped`, why: cause },
      detail && muted(`Detail: ${detail}`),
      h('div', null, h('strong', null, 'Choose a fix:'), fixes.map((fix) => h('p', null, prose(fix)))))),
    stopped.length > explainedMax && muted('Search for another stopped mirror to see its fixes.'),
  ];
}

/** @param {string} name */
export const mirrorTable = (name) => pagedTable({
  label: 'Mirrors', path: 'links/{link}/mirrors', params: { link: name }, search: 'Search mirrors',
  key: (/** @type {Mirror} */ m) => m.topic, summary: stoppedMirrors,
  empty: { icon: 'topics', title: 'No mirrors', text: 'Source topics that match the link appear after its next sync.' },
  columns: [
    { title: 'Topic', sort: 'topic', cell: (m) => link(href(['topics', m.topic]), m.topic) },
    { title: 'State', sort: 'state', cell: state },
    { title: 'Problem', optional: true, when: (m) => Boolean(problem(m)), cell: problem },
    { title: 'Partitions', sort: 'partitions', type: 'number', optional: true, cell: (m) => m.partitions },
    ...lagColumns,
  ],
});

/** @param {string} name */
export const skippedTable = (name) => pagedTable({
  label: 'Skipped topics', path: 'links/{link}/skipped', params: { link: name }, search: 'Search skipped topics',
  sort: 'topic', key: (t) => t.topic,
  empty: { icon: 'ok', title: 'No skipped topics', text: 'Source topics that cannot be mirrored are listed here.' },
  columns: [
    { title: 'Topic', sort: 'topic', cell: (t) => t.topic },
    { title: 'Reason', sort: 'reason', cell: (t) => format.sentence(t.reason) },
  ],
});
