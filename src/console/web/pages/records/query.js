// The search form. Its fields are the view's URL parameters.
import { button, disclosure, field, form, format, h, toolbar, valuesOf, when } from '../../lib/kit.js';
import { conditionFields, readConditions } from './conditions.js';
import { formatOptions, windowOptions } from './content.js';
import { conditionsOf, defaults, midnight, settingsOf, usesProto, whereOf } from './settings.js';

/** @import { Values } from '../../lib/kit.js' */
/** @import { Settings } from './settings.js' */

const formatSettings = ['key_format', 'value_format', 'key_window', 'isolation_level'];

/** @param {Settings} now @param {() => void} onchange */
function controlsOf(now, onchange) {
  /** @param {string} name @param {string} label @param {Partial<Parameters<typeof field>[0]>} options */
  const input = (name, label, options) => field({ name, label, value: now[name], ...options });
  return {
    input,
    /** @param {string} name @param {string} label @param {(string | string[])[]} options */
    select: (name, label, options) => input(name, label, { options, attributes: { onchange } }),
    /** @param {string} name @param {string} label @param {number | null} fallback @param {boolean} required */
    time(name, label, fallback, required) {
      const ms = now[name] ? Number(now[name]) : fallback;
      const value = ms === null ? '' : format.time(ms).replace(' ', 'T');
      return input(name, label, { type: 'datetime-local', required, value, attributes: { step: 1 } });
    },
  };
}

/** @param {ReturnType<typeof controlsOf>} controls */
function positionFields({ input, select, time }) {
  return [
    select('range', 'Time range', [['', 'Any time'], ['hour', 'Last hour'], ['today', 'Today'],
      ['yesterday', 'Yesterday'], ['custom', 'Custom']]),
    when(({ range }) => range === 'custom',
      time('from', 'From (local time)', midnight(0), true), time('to', 'Before (optional)', null, false)),
    when(({ range }) => !range, select('start', 'Start from',
      [['newest', 'Newest'], ['oldest', 'Oldest'], ['offset', 'Offset'], ['time', 'Time']])),
    when(({ start }) => start === 'offset',
      input('offset', 'Offset', { type: 'integer', required: true, attributes: { size: 10 } })),
    when(({ start }) => start === 'time', time('time', 'Local time', Date.now() - 3_600_000, true)),
    input('partition', 'Partitions', {
      placeholder: 'All', attributes: { size: 7, pattern: '[\\d, ]*', title: 'Partition numbers, such as 0, 3' },
    }),
  ];
}

/** @param {ReturnType<typeof controlsOf>} controls */
function searchFields({ input, select }) {
  return [
    select('in', 'Search by', [['text', 'Text'], ['key', 'Key'], ['header', 'Header'], ['field', 'Field'],
      ['malformed', 'Malformed value']]),
    when((values) => values.in === 'header', input('name', 'Header key', { required: true, placeholder: 'trace-id' })),
    when((values) => values.in === 'field',
      input('name', 'Field path', { required: true, placeholder: 'customer.id' })),
    when((values) => values.in === 'text',
      input('q', 'Contains', { type: 'search', placeholder: 'Case-sensitive text in the key, value or headers' })),
    when((values) => !['text', 'malformed'].includes(values.in),
      input('q', 'Equals', { type: 'search', placeholder: 'Any' })),
  ];
}

/** @param {ReturnType<typeof controlsOf>} controls @param {() => void} chooseProto */
function formatFields({ input, select }, chooseProto) {
  return toolbar(
    select('key_format', 'Key format', formatOptions),
    select('key_window', 'Kafka Streams key', windowOptions),
    when((values) => values.key_window?.startsWith('time'), input('window_size_ms', 'Window size (ms)', {
      type: 'integer', placeholder: 'Optional', attributes: { size: 10, pattern: '0*[1-9]\\d*' },
    })),
    select('value_format', 'Value format', formatOptions),
    when(usesProto, button('Protobuf schema', chooseProto, { icon: 'schemas' })),
    select('json_style', 'Decimals and dates', [['readable', 'Readable'], ['raw', 'Raw']]),
    select('isolation_level', 'Isolation level', ['read_committed', 'read_uncommitted']));
}

/** The URL parameters. Null stands for a default. @param {Values} values */
function changesOf(values) {
  // The URL holds epoch milliseconds, so that a link means the same in every time zone.
  for (const name of ['time', 'from', 'to']) values[name] &&= String(Date.parse(values[name]));
  if (values.to && Number(values.to) <= Number(values.from)) throw new Error('The end must be after the start.');
  values.where = whereOf(readConditions(values));
  return Object.fromEntries(Object.entries(defaults)
    .map(([name, value]) => [name, values[name] === value ? null : values[name]]));
}

/**
 * @param {URLSearchParams} query @param {(changes: Record<string, string | null>) => void} apply
 * @param {() => void} chooseProto
 */
export function queryForm(query, apply, chooseProto) {
  const now = settingsOf(query);
  const submit = () => void (element.checkValidity() && element.requestSubmit());
  let isEdited = false;
  /** @param {Values} values */
  function search(values) {
    apply(changesOf(values));
    isEdited = false;
  }
  const controls = controlsOf(now, submit);
  const conditions = conditionFields(conditionsOf(now.where) ?? [], now.match, submit);
  const advanced = disclosure('Formats and isolation level', formatFields(controls, chooseProto));
  advanced.open = now.json_style === 'raw' || formatSettings.some((name) => query.has(name));
  /** @type {HTMLFormElement} */
  const element = form(
    { inline: true, submit: 'Search', buttons: conditions.add, onSubmit: search },
    positionFields(controls), searchFields(controls), conditions.fields);
  element.classList.add('record-query');
  element.append(h('div', { class: 'outcome' }, advanced));
  // This shows or hides the conditional fields that were just appended.
  element.dispatchEvent(new Event('input'));
  element.addEventListener('input', () => (isEdited = true));
  /** Searches if the form has changed since the last search. Returns false if a field is invalid. */
  function applyEdits() {
    if (!isEdited) return true;
    if (!element.reportValidity()) return false;
    search(valuesOf(element));
    return true;
  }
  return { element, applyEdits };
}
