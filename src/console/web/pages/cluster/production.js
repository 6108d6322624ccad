// #/cluster/production: the results of `jackdaw cluster explain --production`.
import { api, badge, card, finding, format, h, load, mono, muted, stat, stats, table } from '../../lib/kit.js';

/**
 * @typedef {{ check: string, category: string, status: string, requirement: string, details: string[], fix: string }}
 *   Check
 */

/** @type {Record<string, { title: string, tone: Parameters<typeof badge>[1] }>} */
const openStatuses = {
  failed: { title: 'Failed', tone: 'danger' },
  not_checked: { title: 'Not checked', tone: 'warning' },
  manual: { title: 'Check manually', tone: 'info' },
};

/** @param {Check} check */
function openCheck({ check, status, requirement, details, fix }) {
  const { title, tone } = openStatuses[status];
  return finding({ what: `${title}: ${requirement}`, fix, tone }, details.map((line) => h('div', null, line)),
    muted('Check ', mono(check)));
}

/** @param {{ brokers: number, topics: number, checks: Check[] }} report */
function results({ brokers, topics, checks }) {
  const count = (/** @type {string} */ status) => checks.filter((c) => c.status === status).length;
  const isOpen = (/** @type {Check} */ c) => Object.hasOwn(openStatuses, c.status);
  return [
    stats(Object.entries(openStatuses).map(([status, { title, tone }]) =>
      stat({ label: title, value: count(status), tone: count(status) ? tone : undefined })),
    stat({ label: 'Passed', value: count('passed') })),
    muted(`Brokers: ${format.number(brokers)}. Topics that you are authorized to describe: ${format.number(topics)}. `,
      'The production checklist in the manual lists what a person must decide or rehearse.'),
    checks.filter(isOpen).map(openCheck),
    card({ title: 'Other checks' }, table({
      label: 'Other checks', rows: checks.filter((c) => !isOpen(c)), key: (c) => c.check,
      columns: [
        { title: 'Requirement', cell: (c) => c.requirement },
        { title: 'Category', optional: true, cell: (c) => format.label(c.category) },
        { title: 'Result', cell: (c) => c.status === 'passed' ? badge('Passed', 'ok') : badge('Not applicable') },
      ],
    })),
  ];
}

// The checks read every topic's configs, and their results rarely change.
export const production = () => load((signal) => api.get('production-checks', {}, signal), results, { poll: 60_000 });
