// The columns of a table of cluster events.
import { badge, format, h, href, link, muted, timeAgo } from '../../lib/kit.js';

/**
 * @typedef {object} ClusterEvent
 * @property {number} time_ms
 * @property {string} level
 * @property {string} event
 * @property {string} title
 * @property {string} message
 * @property {string} sentence
 * @property {string[]} detail_fields
 * @property {Record<string, string>} fields
 */

/** The fields that identify a resource, with the section that shows it. @type {Record<string, string>} */
const sections = { group: 'groups', link: 'links', subject: 'schemas', topic: 'topics' };
const clientFields = ['principal', 'client', 'client_id'];

/** @param {ClusterEvent} event */
export const eventKey = (event) => `${event.time_ms} ${event.message}`;

/**
 * Links to the resources, and the fields that the sentence does not mention.
 * @param {ClusterEvent} event @param {boolean} brief
 */
function details({ event, fields, detail_fields: others }, brief) {
  const resources = Object.keys(sections).filter((name) => name in fields && event !== `${name}_deleted`);
  const rest = brief ? [] : others.filter((name) => !clientFields.includes(name) && !resources.includes(name));
  return [...resources, ...rest].map((name) => h('span', null, muted(name.replaceAll('_', ' ')), ' ',
    resources.includes(name) ? link(href([sections[name], fields[name]]), fields[name]) : fields[name]));
}

/** @param {ClusterEvent} event */
function client({ fields }) {
  const origin = [fields.client_id, fields.client].filter(Boolean).join(' at ');
  return h('span', { title: origin }, fields.principal ?? muted(origin));
}

/** @returns {import('../../lib/kit.js').Column<ClusterEvent>[]} */
export function eventColumns({ brief = false } = {}) {
  return [
    { title: 'Time', cell: ({ time_ms: time }) => muted(brief ? timeAgo(time)
      : h('span', { class: 'nowrap', title: format.preciseTime(time) }, format.time(time).slice(5))) },
    { title: 'Event', cell: (event) => h('div', { class: 'pairs' }, h('span', { class: 'sentence' }, event.sentence),
      h('div', { class: 'pairs' }, event.level === 'warning' && badge('Warning', 'warning'), details(event, brief))) },
    { title: 'By', optional: true, cell: client },
  ];
}
