// The editor of a record's headers.
import { button, field, format, h, mono, muted, stack, when } from '../../lib/kit.js';
import { plainFormats, preview } from './content.js';
import { draftOf, withLineBreaks } from './editor.js';

/** @import { Values } from '../../lib/kit.js' */
/** @import { Draft } from './editor.js' */
/** @typedef {{ id: string, key: string, draft: Draft | null, index?: number }} Row A row without a draft is locked. */

const formats = [...plainFormats, ['null', 'Null']];
const editableMax = 100;

/** Null if editing would lose bytes. @param {any} header @returns {Draft | null} */
function draftOfHeader({ key, value, value_info: info }) {
  // The server truncates a key of 128 bytes or more without saying so, and an input drops line breaks.
  if (info?.truncated || new TextEncoder().encode(key).length > 124 || /^$|[\r\n\ufffd]/.test(key)) return null;
  return info ? draftOf(info.format, value) : { format: 'null', text: '' };
}

/** @param {Row} row @param {Draft} draft */
function headerFields({ id, key }, draft) {
  const rows = Math.min(4, draft.text.split('\n').length);
  return [field({ name: `${id}_key`, label: 'Header key', value: key, required: true }),
    when((values) => values[`${id}_format`] !== 'null',
      field({ name: id, label: 'Header value', type: 'textarea', value: draft.text, attributes: { rows } })),
    field({ name: `${id}_format`, label: 'Header format', options: formats, value: draft.format })];
}

/** An entry of the request. An untouched header refers to the original. @param {Row} row @param {Values} values */
function readHeader({ id, key, draft, index }, values) {
  const [newKey, chosen, text = ''] = [values[`${id}_key`], values[`${id}_format`], values[id]];
  const isSame = newKey === key && chosen === draft?.format && (chosen === 'null' || text === draft.text);
  if (!draft || (index !== undefined && isSame)) return { source_index: index };
  if (chosen === 'null') return { key: newKey, value: null };
  return { key: newKey, value: withLineBreaks(draft, chosen, text), value_format: chosen };
}

/** @param {{ headers: any[], header_count: number }} [record] The record to edit. */
export function headersEditor({ headers, header_count: count } = { headers: [], header_count: 0 }) {
  const shown = headers.slice(0, editableMax);
  const list = stack();
  /** @type {Set<Row>} */
  const rows = new Set();
  let lastId = 0;
  /** @param {Omit<Row, 'id'>} content @param {import('../../lib/kit.js').Child} [locked] */
  function append(content, locked) {
    const row = { id: `header${++lastId}`, ...content };
    rows.add(row);
    /** @type {HTMLElement} */
    const element = h('div', { class: 'toolbar record-header' }, row.draft ? headerFields(row, row.draft) : locked,
      button('Remove header', () => {
        rows.delete(row);
        element.remove();
        add.focus();
      }, { icon: 'trash', iconOnly: true }));
    return list.appendChild(element);
  }
  /** @type {HTMLElement} */
  const add = button('Add header', () => {
    append({ key: '', draft: { format: 'text', text: '' } }).querySelector('input')?.focus();
  }, { icon: 'plus' });
  shown.forEach((header, index) => append({ key: header.key, draft: draftOfHeader(header), index },
    h('div', { class: 'locked' }, mono(header.key), ' ', muted('can be kept or removed, but not edited'),
      h('div', null, preview(header.value, header.value_info)))));
  const hidden = Array.from({ length: count - shown.length }, (_, index) => ({ source_index: shown.length + index }));
  return {
    fields: [list, hidden.length > 0 && muted(`${format.count(hidden.length, 'more header')} will be copied.`), add],
    /** Null if nothing has changed. @param {Values} values */
    read(values) {
      const entries = [...rows].map((row) => readHeader(row, values));
      if (entries.length === shown.length && entries.every((entry) => entry.source_index !== undefined)) return null;
      const kept = [...rows].filter((row) => row.index !== undefined).length;
      return [...entries.slice(0, kept), ...hidden, ...entries.slice(kept)];
    },
  };
}
