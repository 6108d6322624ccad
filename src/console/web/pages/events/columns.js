// The columns of a table of cluster events.
import { badge, format, h, href, link, muted, timeAgo } from '../../lib/kit.js';

/**
 * @typedef {object} ClusterEvent
 * @property {number} time_ms
 * @property {string} level
 * @property {string} event
 * @property {string} title
 * @property {string} message
 * @property {Record<string, string>} fields
 */

/** The fields that identify a resource, with the section that shows it. @type {Record<string, string>} */
const sections = { group: 'groups', link: 'links', subject: 'schemas', topic: 'topics' };
const clientFields = ['principal', 'client', 'client_id'];
const verboseFields = /_id$|epoch$|^member$|^listeners$|_offsets$/;

/** @param {ClusterEvent} event */
export const eventKey = (event) => `${event.time_ms} ${event.message}`;

/** Resources come first, and each old value precedes the new one. @param {ClusterEvent} event @param {boolean} brief */
function details({ event, message, fields }, brief) {
  const position = (/** @type {string} */ name) => (name in sections ? -2 : message.indexOf(` ${name}=`));
  const names = Object.keys(fields)
    .filter((name) => !clientFields.includes(name) && !(brief && verboseFields.test(name)))
    .filter((name) => name !== 'partition_count' || !fields.partitions)
    .sort((a, b) => position(a) - position(b));
  return names.slice(0, brief ? 4 : undefined).map((name) => {
    const value = fields[name];
    const isLink = name in sections && event !== `${name}_deleted`;
    return h('span', null, muted(name.replaceAll('_', ' ')), ' ',
      isLink ? link(href([sections[name], value]), value) : value);
  });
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
    { title: 'Event', cell: (event) => h('div', { class: 'pairs' }, h('strong', null, event.title),
      h('div', { class: 'pairs' }, event.level === 'warning' && badge('Warning', 'warning'), details(event, brief))) },
    { title: 'By', optional: true, cell: client },
  ];
}
