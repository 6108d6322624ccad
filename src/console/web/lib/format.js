// Formatters. An unknown value (null or undefined) becomes a dash, never 0.
/** @typedef {number | bigint | null | undefined} Numeric */

export const unknown = '–';
const grouped = new Intl.NumberFormat('en-US', { maximumFractionDigits: 2 });
const abbreviated = new Intl.NumberFormat('en-US', { notation: 'compact', maximumSignificantDigits: 3 });

/** @type {(format: (value: number) => string) => (value: Numeric) => string} */
const nullable = (format) => (value) => (value == null ? unknown : format(Number(value)));
/** @param {number} value */
const short = (value) => grouped.format(value < 1000 ? Number(value.toPrecision(3)) : Math.round(value));

/** 1,234,567 @param {Numeric} value */
export const number = (value) => (value == null ? unknown : grouped.format(value));
/** 1 topic, 2 topics @param {Numeric} value @param {string} noun */
export const count = (value, noun, plural = `${noun}s`) => `${number(value)} ${value === 1 ? noun : plural}`;
/** 1.23M */
export const compact = nullable((value) => (value < 1 ? short(value) : abbreviated.format(value)));
export const rate = nullable((value) => `${compact(value)}/s`);
export const percent = nullable((fraction) => `${Number((fraction * 100).toFixed(1))}%`);

export const bytes = nullable((value) => {
  const power = Math.min(6, Math.floor(Math.log2(Math.max(1, value)) / 10));
  return `${short(value / 1024 ** power)} ${power ? `${'KMGTPE'[power - 1]}iB` : 'B'}`;
});
export const byteRate = nullable((value) => `${bytes(value)}/s`);

/** Milliseconds as 12 ms, 1.5 s or 2 h 5 min. */
export const duration = nullable((ms) => {
  if (ms && ms < 1000) return `${short(ms)} ms`;
  if (ms < 59_950) return `${Number((ms / 1000).toFixed(1))} s`;
  const s = Math.round(ms / 1000);
  const parts = [s / 86400, (s / 3600) % 24, (s / 60) % 60, s % 60].map(Math.floor)
    .map((part, index) => part && `${number(part)} ${['d', 'h', 'min', 's'][index]}`);
  return parts.splice(parts.findIndex(Boolean), 2).filter(Boolean).join(' ');
});
export const seconds = nullable((value) => duration(value * 1000));

/** Epoch milliseconds in local time: 2025-01-31 14:05:09.123 */
export const preciseTime = nullable((ms) => {
  const local = new Date(ms - new Date(ms).getTimezoneOffset() * 60_000);
  return local.toJSON()?.replace('T', ' ').slice(0, -1) ?? String(ms);
});
/** 2025-01-31 14:05:09 */
export const time = nullable((ms) => preciseTime(ms).split('.')[0]);
/** 5 min ago */
export const ago = nullable((ms) => {
  const age = Math.round((Date.now() - ms) / 1000);
  if (age < -60) return time(ms);
  return age < 2 ? 'just now' : `${seconds(age).split(' ', 2).join(' ')} ago`;
});

/** PreparingRebalance and PREPARING_REBALANCE as "Preparing rebalance". @param {string | null | undefined} name */
export function label(name) {
  if (!name) return unknown;
  return sentence(name.replace(/([a-z])([A-Z])/g, '$1 $2').replaceAll('_', ' ').toLowerCase());
}

/** Capitalizes the first word, unless it looks like a name. @param {string} text */
export const sentence = (text) => text.replace(/^[a-z](?=[a-z]*(?: |$))/, (first) => first.toUpperCase());
