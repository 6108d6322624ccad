// The view's URL parameters, and the requests that they stand for.
import { api, integer } from '../../lib/kit.js';
import { protoOf } from './proto.js';

/** @typedef {Record<string, string>} Settings */
/** @typedef {{ field: string, operator: string, value: string, ignore_case: boolean }} Condition */

/** The parameters that the search form sets. @type {Settings} */
export const defaults = {
  range: '', from: '', to: '', start: 'newest', offset: '', time: '', partition: '', in: 'text', name: '', q: '',
  where: '', match: 'all', key_format: 'auto', value_format: 'auto', key_window: 'none', window_size_ms: '',
  json_style: 'readable', isolation_level: 'read_committed',
};

/** @param {URLSearchParams} query @returns {Settings} */
export const settingsOf = (query) => Object.fromEntries(
  Object.entries(defaults).map(([name, value]) => [name, query.get(name) ?? value]));

/** @param {string | null} json @param {(item: any) => boolean} isValid @returns {any[] | null} */
function listOf(json, isValid) {
  try {
    const list = JSON.parse(json || '[]');
    return Array.isArray(list) && list.every(isValid) ? list : null;
  } catch {
    return null;
  }
}

/** @param {unknown} item */
const isString = (item) => typeof item === 'string';

/** Null if the parameter is invalid. @param {string} where @returns {Condition[] | null} */
export const conditionsOf = (where) => listOf(where, (item) => Array.isArray(item) && item.every(isString))
  ?.map(([field, operator, value = '', flag]) => ({ field, operator, value, ignore_case: flag === 'i' })) ?? null;

/** Until the user chooses columns, the table shows the fields that the conditions test.
 * @param {URLSearchParams} query @returns {string[]} */
export function columnsOf(query) {
  if (query.has('columns')) return listOf(query.get('columns'), isString) ?? [];
  const tested = (conditionsOf(query.get('where') ?? '') ?? []).map(({ field }) => field);
  return [...new Set(tested.filter((field) => field?.includes('.')))];
}

/** @param {Condition[]} conditions */
export const whereOf = (conditions) => (conditions.length ? JSON.stringify(conditions.map(
  ({ field, operator, value, ignore_case: ignoresCase }) => [field, operator, value, ...(ignoresCase ? ['i'] : [])],
)) : '');

/** @param {URLSearchParams} query */
export const hasFilter = (query) => ['q', 'name', 'where', 'range'].some((name) => query.has(name))
  || query.get('in') === 'malformed';

/** @param {Settings} settings */
export const usesProto = (settings) => [settings.key_format, settings.value_format].includes('protobuf');

/** The server rejects what is not a number. @param {string} text */
const number = (text) => (/^\d+$/.test(text) ? integer(text) : text);

/** The fields of a request that select the formats. @param {string} topic @param {Settings} settings */
function displayOf(topic, settings) {
  const { key_format, value_format, json_style, key_window, window_size_ms: size } = settings;
  return {
    key_format, value_format, json_style, key_window,
    ...(size && { window_size_ms: number(size) }),
    ...(usesProto(settings) && protoOf(topic)),
  };
}

/**
 * @param {import('./content.js').Address} address @param {Settings} settings
 * @param {{ signal?: AbortSignal, maxBytes?: number }} [options]
 */
export function readRecord({ topic, partition, offset }, settings, { signal, maxBytes } = {}) {
  return api.query('topics/{topic}/records/{partition}/{offset}/read', { topic, partition, offset },
    { ...displayOf(topic, settings), max_bytes: maxBytes }, signal);
}

/** The start of the local day that is `days` from today. @param {number} days */
export function midnight(days) {
  const now = new Date();
  return new Date(now.getFullYear(), now.getMonth(), now.getDate() + days).getTime();
}

/** Epoch milliseconds. `to` is exclusive, and an empty bound is open. @param {Settings} settings */
export function boundsOf({ range, from, to }) {
  if (range === 'hour') return { from: String(Date.now() - 3_600_000), to: '' };
  if (range === 'today') return { from: String(midnight(0)), to: '' };
  if (range === 'yesterday') return { from: String(midnight(-1)), to: String(midnight(0)) };
  return range ? { from, to } : { from: '', to: '' };
}

/** Reads the value as `--where` does, except that a phrase needs no quotes. @param {Condition} condition */
function withOperand(condition) {
  const { field, operator } = condition;
  if (['exists', 'missing'].includes(operator)) return condition;
  const text = condition.value.trim();
  if (!text) throw new Error(`The condition on ${field} has no value. Write "" for an empty string.`);
  if (/^(?:"(?:[^"]|"")*"|'(?:[^']|'')*')$/.test(text)) {
    return { ...condition, value: text.slice(1, -1).replaceAll(text[0].repeat(2), text[0]) };
  }
  if (/^(?:\\?["']|[`‘’‚“”„«»])/.test(text)) {
    throw new Error(`Invalid value ${text} for ${field}: expected one value in straight quotes, such as "it's".`);
  }
  return { ...condition, value: text };
}

/** @param {Settings} settings */
function conditionsAndStart(settings) {
  const { range, start, offset, time, match } = settings;
  const conditions = conditionsOf(settings.where);
  if (!conditions) throw new Error('The conditions in this link are invalid. Select Search to continue without them.');
  const { from, to } = boundsOf(settings);
  return {
    ...(conditions.length > 0 && { conditions: conditions.map(withOperand), match }),
    // Timestamps can be out of order, so starting at `from` does not exclude all older records.
    ...(from && { from_time: from }),
    ...(to && { to_time: to }),
    ...(range && { order: 'oldest', time: from || null }),
    ...(!range && start === 'oldest' && { order: start }),
    ...(!range && start === 'offset' && { offset: number(offset) }),
    ...(!range && start === 'time' && { time }),
  };
}

/** The body of a search request. Throws if there is none. @param {string} topic @param {Settings} settings */
export function requestOf(topic, settings) {
  const { partition, in: scope, name, q, isolation_level } = settings;
  const isNamed = scope === 'header' || scope === 'field';
  return {
    ...displayOf(topic, settings),
    ...conditionsAndStart(settings),
    isolation_level,
    partition: partition.split(/[\s,]+/).filter(Boolean).map(number),
    ...(isNamed && { [scope]: name || null, [`${scope}_value`]: q || null }),
    ...(!isNamed && { [scope]: scope === 'malformed' || q || null }),
  };
}
