// The fields of the loaded records, and the dialog that makes table columns of them.
import { button, field, fill, formDialog, h, muted } from '../../lib/kit.js';
import { isJson } from './content.js';
import { jsonMembers } from './json.js';

const suggestionsMax = 200;
const columnsMax = 32;
export const fieldListId = 'record-fields';

/** A path without a prefix is in the value. @param {string} text */
export const fieldOf = (text) => (
  /^((value|key|header)\.|(value|key|timestamp|partition|offset)$)/.test(text) ? text : `value.${text}`);

/** Keeps the fields of earlier searches, so that a search without matches still has suggestions. */
export class KnownFields {
  /** @type {Set<string>} */
  names = new Set();
  element = h('datalist', { id: fieldListId });
  #seen = new WeakSet();

  /** @param {any[]} records */
  add(records) {
    const before = this.names.size;
    const note = (/** @type {string} */ name) => this.names.size < suggestionsMax && this.names.add(name);
    for (const record of records.filter((item) => !this.#seen.has(item))) {
      this.#seen.add(record);
      for (const part of ['value', 'key']) {
        if (!record[part] || !isJson(record[`${part}_info`])) continue;
        for (const { path, isScalar } of jsonMembers(record[part])) {
          if (isScalar) note([part, ...path.filter((step) => typeof step === 'string')].join('.'));
        }
      }
      for (const header of record.headers) note(`header.${header.key}`);
    }
    if (this.names.size === before && this.element.childElementCount) return;
    fill(this.element, [...new Set([...this.names, 'key', 'value'])].map((value) => h('option', { value })));
  }
}

/** @param {string[]} chosen @param {KnownFields} known @param {(columns: string[]) => void} apply */
export function columnsDialog(chosen, known, apply) {
  const names = [...new Set([...chosen, ...known.names])];
  const element = formDialog({
    title: 'Table columns', submit: 'Apply', changes: false,
    buttons: chosen.length > 0 && button('Remove all', () => {
      element.close();
      apply([]);
    }),
    onSubmit(values) {
      const columns = new Set(names.filter((_, index) => values[`column${index}`]));
      if (values.other.trim()) columns.add(fieldOf(values.other.trim()));
      if (columns.size > columnsMax) throw new Error(`Select at most ${columnsMax} columns.`);
      apply([...columns]);
    },
  }, muted(names.length ? 'Select the fields to show as columns.' : 'The loaded records have no fields or headers.'),
  names.length > 0 && h('div', { class: 'record-columns' }, names.map((label, index) => field({
    name: `column${index}`, label, type: 'checkbox', value: chosen.includes(label),
  }))),
  field({ name: 'other', label: 'Another field', hint: 'Such as value.customer.id, key.region or header.trace-id' }));
}
