// Recognizes Kafka Streams' output and dead-letter records among the loaded rows, and offers the next step.
import { button, format, h, mono, muted, notice } from '../../lib/kit.js';

/** @import { Child } from '../../lib/kit.js' */
/** @import { Settings } from './settings.js' */

/** A window's bounds are 8-byte timestamps at the end of the key. This matches the years 2004 to 2039, in hex. */
const hexTime = '000001[0-9a-f]{10}';
/** The first match applies, because a session key also ends like the key of a time window. */
const windowSuffixes = { session: hexTime + hexTime, time: hexTime, time_changelog: `${hexTime}[0-9a-f]{8}` };
const windowedKey = /^\{"key":(.*),"start":"([^"]+)"(?:,"end":"([^"]+)")?(?:,"sequence":-?\d+)?\}$/;

/** @param {Child} text @param {Child} action */
const hint = (text, action) => notice('info', h('div', { class: 'row record-hint' }, h('span', null, text), action));

/** Ignores null keys and values. @param {any[]} rows @param {'key' | 'value'} part @param {string} pattern */
function allHexMatch(rows, part, pattern) {
  const present = rows.filter((record) => record[`${part}_info`]);
  const expression = new RegExp(`^${pattern}$`);
  return present.length > 0 && present.every(({ [part]: text, [`${part}_info`]: info }) => (
    info.format === 'hex' && !info.truncated && expression.test(text)));
}

/**
 * The bytes do not prove a format, so the user decides.
 * @param {any[]} rows @param {Settings} settings @param {(changes: Settings) => void} apply
 */
export function formatHint(rows, settings, apply) {
  const [window] = (settings.key_format === 'auto' && settings.key_window === 'none'
    && Object.entries(windowSuffixes).find(([, suffix]) => allHexMatch(rows, 'key', `.+${suffix}`))) || [];
  const isLong = settings.value_format === 'auto' && allHexMatch(rows, 'value', '(0000|ffff).{12}');
  if (!window && !isLong) return null;
  const text = window
    ? `The keys look like windowed keys of Kafka Streams${isLong ? ', and the values like 64-bit integers' : ''}.`
    : 'The values look like 64-bit integers.';
  return hint(text, button('Decode them',
    () => apply({ ...(window && { key_window: window }), ...(isLong && { value_format: 'int64' }) })));
}

/** @param {any[]} rows @param {Child} action */
export function deadLetterHint(rows, action) {
  if (!rows.length || !rows.every((record) => record.dead_letter)) return null;
  const topics = [...new Set(rows.map((record) => record.dead_letter.topic))];
  return hint(['These are dead-letter records from ',
    topics.length > 3 ? `${topics.length} topics` : topics.join(', '), '.'], action);
}

/** The inner key and the window in local time, or null. @param {any} record */
export function splitWindowedKey({ key, key_info: info }) {
  const [, inner, ...bounds] = (info?.format === 'windowed' && !info.truncated && windowedKey.exec(key)) || [];
  const times = bounds.filter(Boolean).map((bound) => Date.parse(bound));
  if (!inner || times.some(Number.isNaN)) return null;
  const [start, end] = times.map(times.some((ms) => ms % 1000) ? format.preciseTime : format.time);
  const day = start.slice(0, start.indexOf(' ') + 1);
  return { key: mono(inner), window: [start, end && [muted(' to '), end.replace(day, '')]] };
}
