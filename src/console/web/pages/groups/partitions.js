// Partition lists in the form "0-3, 7".
import { format, h, href, link, muted } from '../../lib/kit.js';

const shownMax = 20;
const enteredMax = 100_000;

/** @param {number[]} ids In ascending order. */
export function formatRanges(ids) {
  return ids.map((id, index) => {
    if (ids[index - 1] !== id - 1) return index ? `, ${id}` : id;
    return ids[index + 1] === id + 1 ? '' : `-${id}`;
  }).join('');
}

/** @param {string} text */
export function parseRanges(text) {
  return text.split(',').flatMap((part) => {
    const [, first, last = first] = /^\s*(\d+)(?:-(\d+))?\s*$/.exec(part) ?? [];
    const length = Number(last) - Number(first) + 1;
    if (!(length > 0 && length <= enteredMax)) throw new Error(`Invalid partitions "${part}". Example: 0, 2-4`);
    return Array.from({ length }, (_, index) => Number(first) + index);
  });
}

/** @param {string} topic */
export const topicLink = (topic) => link(href(['topics', topic]), topic);

/** @param {Record<string, number[]>} byTopic */
export function partitionList(byTopic) {
  const entries = Object.entries(byTopic);
  if (!entries.length) return muted('None');
  return [entries.slice(0, shownMax).map(([topic, ids]) => h('div', null, topicLink(topic), ': ', formatRanges(ids))),
    entries.length > shownMax && muted(format.count(entries.length - shownMax, 'more topic'))];
}

/** @type {import('../../lib/kit.js').Column<{ topic: string, partition: number }>[]} */
export const partitionColumns = [
  { title: 'Topic', sort: 'topic', cell: ({ topic }) => topicLink(topic) },
  { title: 'Partition', sort: 'partition', type: 'number', cell: ({ partition }) => partition },
];

/** @typedef {{ topic: string, partition: number, offset: number | bigint }} RecordAddress */

/** @param {RecordAddress} address */
export const recordHref = ({ topic, partition, offset }) => href(['topics', topic, 'records'], { partition, offset });
