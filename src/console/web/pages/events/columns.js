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
 * The sentence with links to its resources, followed by the fields that it does not mention.
 * @param {ClusterEvent} event @param {boolean} brief
 */
function describe({ event, level, sentence, fields, detail_fields: others }, brief) {
  const resources = Object.keys(sections).filter((name) => name in fields && event !== `${name}_deleted`);
  const valueOf = (/** @type {string} */ name) =>
    (resources.includes(name) ? link(href([sections[name], fields[name]]), fields[name]) : fields[name]);
  // A name follows its noun, which may be capitalized.
  const mentions = resources.map((name) => ({ name, at: sentence.indexOf(`${name.slice(1)} ${fields[name]}`) }));
  const parts = [];
  const unmentioned = [];
  let end = 0;
  for (const { name, at } of mentions.sort((a, b) => a.at - b.at)) {
    if (at < end) {
      unmentioned.push(name);
    } else {
      parts.push(sentence.slice(end, at + name.length), valueOf(name));
      end = at + name.length + fields[name].length;
    }
  }
  const hidden = [...clientFields, ...resources, fields.partitions && 'partition_count'];
  const details = [...unmentioned, ...(brief ? [] : others.filter((name) => !hidden.includes(name)))];
  return h('div', { class: 'pairs' },
    h('p', { class: 'sentence' },
      level === 'warning' && [badge('Warning', 'warning'), ' '], parts, sentence.slice(end)),
    h('div', { class: 'pairs' },
      details.map((name) => h('span', null, muted(name.replaceAll('_', ' ')), ' ', valueOf(name)))));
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
    { title: 'Event', cell: (event) => describe(event, brief) },
    { title: 'By', optional: true, cell: client },
  ];
}
