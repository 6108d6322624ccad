// JSON with exact integers: those that a number cannot hold are bigints.
const token = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const marker = `bigint${Math.random()}`;

/** Converts decimal digits, such as the value of an offset field, without rounding. @param {string} digits */
export const integer = (digits) => (Number.isSafeInteger(Number(digits)) ? Number(digits) : BigInt(digits));

/** @param {string} text */
export function parseJson(text) {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  const marked = text.replace(token, (match) => (/^-?\d{16,}$/.test(match) ? `{"${marker}":"${match}"}` : match));
  return JSON.parse(marked, (_, value) => (value?.[marker] ? integer(value[marker]) : value));
}

/** @param {unknown} data @param {number} [indent] */
export function stringifyJson(data, indent) {
  return JSON.stringify(data, (_, value) => (typeof value === 'bigint' ? `${marker}:${value}` : value), indent)
    .replace(new RegExp(`"${marker}:(-?\\d+)"`, 'g'), '$1');
}
