// Displays keys and values. JSON is only split into tokens, never parsed, so numbers and duplicate keys stay exact.
import { badge, codeBlock, h, mono, muted } from '../../lib/kit.js';

/**
 * @typedef {{ format: string, size_bytes: number, truncated: boolean, schema_id: number | null,
 *   fallback_reason: string | null }} Info
 * @typedef {{ topic: string, partition: number, offset: number | bigint | string }} Address
 */

export const formatOptions = [['auto', 'Auto'], ['text', 'Text'], ['json', 'JSON'], ['registry', 'Schema registry'],
  ['hex', 'Hex']];
/** @type {Record<string, string>} */
export const formatNames = {
  text: 'Text', json: 'JSON', avro: 'Avro', protobuf: 'Protobuf', json_schema: 'JSON Schema', hex: 'Hex',
};

// A truncated value can end within a string.
const token = /"[^"\\]*(?:\\[^]?[^"\\]*)*"?|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/g;
const highlightedMax = 10_000;
const indentMax = 24;

/** @param {string} text */
function prettyJson(text) {
  const tokens = text.match(token) ?? [];
  let depth = 0;
  const newLine = () => `\n${'  '.repeat(Math.max(0, Math.min(depth, indentMax)))}`;
  const parts = tokens.map((part, index) => {
    if (part === ':') return ': ';
    if (part === '{' || part === '[') depth++;
    if (part === '{' || part === '[' || part === ',') return part + newLine();
    if (part === '}' || part === ']') {
      depth--;
      return newLine() + part;
    }
    if (index >= highlightedMax || /^[{[]/.test(part)) return part;
    const tone = part.startsWith('"') ? 'ok' : 'violet';
    return h('span', { class: `toned ${tokens[index + 1] === ':' ? 'info' : tone}` }, part);
  });
  return [parts.slice(0, highlightedMax), parts.slice(highlightedMax).join('')];
}

/** @param {string} hex */
function hexDump(hex) {
  return (hex.match(/.{1,32}/g) ?? []).map((line, index) => {
    const text = line.replace(/../g, (byte) => String.fromCharCode(parseInt(byte, 16))).replace(/[^ -~]/g, '.');
    return `${(index * 16).toString(16).padStart(6, '0')}  ${line.replace(/../g, '$& ').padEnd(48)} ${text}`;
  }).join('\n');
}

/** One line. Null and empty are badges, so that no content looks like them.
 * @param {string | null} text @param {Info | null} info @param {string | null} [match] Is highlighted. */
export function preview(text, info, match) {
  if (!text || !info) return badge(info ? 'empty' : 'null');
  const at = match ? text.indexOf(match) : -1;
  const content = match && at >= 0
    ? [at > 60 ? `…${text.slice(at - 30, at)}` : text.slice(0, at), h('mark', null, match),
      text.slice(at + match.length)]
    : text;
  const label = info.format === 'hex' ? 'hex' : info.fallback_reason && 'malformed';
  return [label && [badge(label, info.fallback_reason ? 'warning' : 'neutral', info.fallback_reason ?? undefined), ' '],
    mono(content), info.truncated && muted('…')];
}

/** @param {string | null} text @param {Info | null} info */
export function contentBlock(text, info) {
  if (!text || !info) return preview(text, info);
  if (info.format === 'hex') return codeBlock(text, { content: hexDump(text), wrap: false });
  return codeBlock(text, { content: info.format === 'text' ? text : prettyJson(text) });
}
