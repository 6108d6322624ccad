// The search form. Its fields are the view's URL parameters.
import { disclosure, field, form, format, h, integer, toolbar, when } from '../../lib/kit.js';
import { formatOptions } from './content.js';

/** @type {Record<string, string>} */
const defaults = {
  start: 'newest', offset: '', time: '', partition: '', in: 'text', name: '', q: '', key_format: 'auto',
  value_format: 'auto', isolation_level: 'read_committed',
};

/** @param {URLSearchParams} query */
export const settingsOf = (query) => Object.fromEntries(Object.entries(defaults)
  .map(([name, value]) => [name, query.get(name) ?? value]));

/** @param {URLSearchParams} query */
export const hasFilter = (query) => query.has('q') || query.has('name') || query.get('in') === 'malformed';

/** The body of a search request. The server rejects what is not a number. @param {URLSearchParams} query */
export function requestOf(query) {
  const { start, offset, time, partition, in: scope, name, q, ...options } = settingsOf(query);
  /** @param {string} text */
  const number = (text) => (/^\d+$/.test(text) ? integer(text) : text);
  const isNamed = scope === 'header' || scope === 'field';
  return {
    ...options,
    partition: partition.split(/[\s,]+/).filter(Boolean).map(number),
    ...(start === 'oldest' && { order: start }),
    ...(start === 'offset' && { offset: number(offset) }),
    ...(start === 'time' && { time }),
    ...(isNamed && { [scope]: name || null, [`${scope}_value`]: q || null }),
    ...(!isNamed && { [scope]: scope === 'malformed' || q || null }),
  };
}

/** @param {URLSearchParams} query @param {(changes: Record<string, string | null>) => void} apply */
export function queryForm(query, apply) {
  const now = settingsOf(query);
  /** @param {string} name @param {string} label @param {Partial<Parameters<typeof field>[0]>} options */
  const input = (name, label, options) => field({ name, label, value: now[name], ...options });
  const onchange = () => element.checkValidity() && element.requestSubmit();
  /** @param {string} name @param {string} label @param {(string | string[])[]} options */
  const select = (name, label, options) => input(name, label, { options, attributes: { onchange } });
  const advanced = disclosure('Formats and isolation level', toolbar(
    select('key_format', 'Key format', formatOptions), select('value_format', 'Value format', formatOptions),
    select('isolation_level', 'Isolation level', ['read_committed', 'read_uncommitted'])));
  advanced.open = ['key_format', 'value_format', 'isolation_level'].some((name) => query.has(name));

  /** @type {HTMLFormElement} */
  const element = form({
    inline: true,
    submit: 'Search',
    onSubmit(values) {
      // The URL holds epoch milliseconds, so that a link means the same in every time zone.
      values.time &&= String(Date.parse(values.time));
      apply(Object.fromEntries(Object.entries(defaults)
        .map(([name, value]) => [name, values[name] === value ? null : values[name]])));
    },
  },
  select('start', 'Start from', [['newest', 'Newest'], ['oldest', 'Oldest'], ['offset', 'Offset'], ['time', 'Time']]),
  when(({ start }) => start === 'offset',
    input('offset', 'Offset', { type: 'integer', required: true, attributes: { size: 10 } })),
  when(({ start }) => start === 'time', input('time', 'Local time', {
    type: 'datetime-local', required: true, attributes: { step: 1 },
    value: format.time(now.time ? Number(now.time) : Date.now() - 3_600_000).replace(' ', 'T'),
  })),
  input('partition', 'Partitions', {
    placeholder: 'All', attributes: { size: 7, pattern: '[\\d, ]*', title: 'Partition numbers, such as 0, 3' },
  }),
  select('in', 'Search by', [['text', 'Text'], ['key', 'Key'], ['header', 'Header'], ['field', 'Field'],
    ['malformed', 'Malformed value']]),
  when((values) => values.in === 'header', input('name', 'Header key', { required: true, placeholder: 'trace-id' })),
  when((values) => values.in === 'field', input('name', 'Field path', { required: true, placeholder: 'customer.id' })),
  when((values) => values.in === 'text',
    input('q', 'Contains', { type: 'search', placeholder: 'Case-sensitive text in the key, value or headers' })),
  when((values) => !['text', 'malformed'].includes(values.in),
    input('q', 'Equals', { type: 'search', placeholder: 'Any' })));
  element.classList.add('record-query');
  element.append(h('div', { class: 'outcome' }, advanced));
  return element;
}
