// Formats and navigates JSON text. It is only split into tokens, never parsed, so that numbers and duplicate keys stay
// exact, and truncated text is usable.
import { h } from '../../lib/kit.js';

// A truncated value can end within a string.
const token = /"[^"\\]*(?:\\[^]?[^"\\]*)*"?|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/g;
const highlightedMax = 10_000;
const depthMax = 24;

/** One string for each token, with the white space around it. @param {string[]} tokens */
function indented(tokens) {
  let depth = 0;
  const newLine = () => `\n${'  '.repeat(Math.max(0, Math.min(depth, depthMax)))}`;
  return tokens.map((part) => {
    if (part === ':') return ': ';
    if (part === '{' || part === '[') depth++;
    if (part === '{' || part === '[' || part === ',') return part + newLine();
    if (part !== '}' && part !== ']') return part;
    depth--;
    return newLine() + part;
  });
}

/** @param {string} text */
export const indentJson = (text) => indented(text.match(token) ?? []).join('');

/** @param {string} text */
export function highlightJson(text) {
  const tokens = text.match(token) ?? [];
  const parts = indented(tokens);
  return [parts.slice(0, highlightedMax).map((part, index) => {
    if (/^[{}[\],:]/.test(tokens[index])) return part;
    const tone = part.startsWith('"') ? 'ok' : 'violet';
    return h('span', { class: `toned ${tokens[index + 1] === ':' ? 'info' : tone}` }, part);
  }), parts.slice(highlightedMax).join('')];
}

/** @param {string} quoted @returns {string} */
function unquoted(quoted) {
  try {
    return String(JSON.parse(quoted));
  } catch {
    return quoted;
  }
}

/**
 * Yields each nested value with its path of names and array indexes. The range covers the member's name and a scalar
 * value, or the opening bracket of a container.
 * @param {string} text
 */
export function* jsonMembers(text) {
  /** The last entry is null while an object waits for a name. @type {(string | number | null)[]} */
  const path = [];
  let nameStart = 0;
  for (const { 0: part, index } of text.matchAll(token)) {
    const last = path.at(-1);
    if (part === '}' || part === ']') {
      path.pop();
    } else if (part === ',') {
      if (path.length) path[path.length - 1] = typeof last === 'number' ? last + 1 : null;
    } else if (last === null) {
      path[path.length - 1] = unquoted(part);
      nameStart = index;
    } else if (part !== ':') {
      const isScalar = part !== '{' && part !== '[';
      const start = typeof last === 'number' ? index : nameStart;
      if (path.length && path.length <= depthMax) yield { path: [...path], start, end: index + part.length, isScalar };
      if (!isScalar) path.push(part === '[' ? 0 : null);
    }
  }
}

/**
 * The range of the field at `path`, such as items.0.price, or of its closest ancestor if the field is missing.
 * @param {string} text @param {string} path
 */
export function locateField(text, path) {
  // Protobuf accepts both unit_price and unitPrice.
  const folded = (/** @type {string} */ name) => name.replaceAll('_', '').toLowerCase();
  let best = null;
  let bestScore = 0;
  for (const member of jsonMembers(text)) {
    const prefix = `${member.path.join('.')}.`;
    if (!folded(`${path}.`).startsWith(folded(prefix))) continue;
    const score = 2 * member.path.length + Number(`${path}.`.startsWith(prefix));
    if (score > bestScore) [best, bestScore] = [member, score];
  }
  return best;
}
