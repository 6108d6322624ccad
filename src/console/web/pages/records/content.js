// Displays keys and values.
import { badge, codeBlock, h, mono, muted } from '../../lib/kit.js';
import { highlightJson } from './json.js';

/**
 * @typedef {{ format: string, size_bytes: number, truncated: boolean, schema_id: number | null,
 *   message: string | null, fallback_reason: string | null, malformed: boolean }} Info
 * @typedef {{ topic: string, partition: number, offset: number | bigint | string }} Address
 */

/** The formats without a schema that can be both read and produced. */
export const plainFormats = [['text', 'Text'], ['hex', 'Hex'], ['base64', 'Base64'], ['int32', 'Integer (32-bit)'],
  ['int64', 'Long (64-bit)'], ['float', 'Float'], ['double', 'Double'], ['uuid', 'UUID']];
export const protoFormat = ['protobuf', 'Protobuf (.proto file)'];
export const formatOptions = [['auto', 'Auto'], ['json', 'JSON'], ['registry', 'Schema registry'], protoFormat,
  ...plainFormats];
export const windowOptions = [['none', 'Not windowed'], ['time', 'Time window'],
  ['time_changelog', 'Time window (changelog)'], ['session', 'Session window']];
/** @type {Record<string, string>} */
export const formatNames = {
  ...Object.fromEntries(plainFormats),
  json: 'JSON', avro: 'Avro', protobuf: 'Protobuf', json_schema: 'JSON Schema', windowed: 'Windowed key',
};

/** @param {Info} info */
export const isJson = (info) => ['json', 'avro', 'protobuf', 'json_schema', 'windowed'].includes(info.format);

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
  if (!info) return badge('null');
  const { format, message, fallback_reason: reason } = info;
  const fallback = reason
    && (info.malformed ? badge('malformed', 'danger', reason) : badge('not decoded', 'warning', reason));
  const labels = [fallback, !text && badge('empty'),
    text && ['hex', 'base64'].includes(format) && badge(format),
    message && badge(message.split('.').at(-1), 'info', `Protobuf message ${message}`)];
  const at = text && match ? text.indexOf(match) : -1;
  const content = text && match && at >= 0
    ? [at > 60 ? `…${text.slice(at - 30, at)}` : text.slice(0, at), h('mark', null, match),
      text.slice(at + match.length)]
    : text;
  return [labels.map((label) => label && [label, ' ']), text && mono(content), info.truncated && muted('…')];
}

/** @param {string | null} text @param {Info | null} info */
export function contentBlock(text, info) {
  if (!text || !info) return preview(text, info);
  if (info.format === 'hex') return codeBlock(text, { content: hexDump(text), wrap: false });
  return codeBlock(text, { content: isJson(info) ? highlightJson(text) : text });
}
