// The rows that are selected for a bulk resend.
import { h } from '../../lib/kit.js';

/** @typedef {{ partition: number, offset: number | bigint }} Position */

/** @param {Position} record */
const rowKey = ({ partition, offset }) => `${partition}-${offset}`;

export class RowSelection {
  /** @type {Map<string, Position>} */
  positions = new Map();

  /** @param {() => void} onChange */
  constructor(onChange) {
    this.onChange = onChange;
  }

  /** @param {Position[]} records @param {boolean} isSelected */
  set(records, isSelected) {
    for (const { partition, offset } of records) {
      if (isSelected) this.positions.set(rowKey({ partition, offset }), { partition, offset });
      else this.positions.delete(rowKey({ partition, offset }));
    }
    this.onChange();
  }

  /** @param {Position[]} rows @returns {import('../../lib/kit.js').Column<any>} */
  column(rows) {
    /** @param {string} label @param {string} key @param {Position[]} records */
    const checkbox = (label, key, records) => h('input', {
      type: 'checkbox', 'aria-label': label, 'data-row': key,
      onchange: ({ currentTarget }) => this.set(records, currentTarget.checked),
    });
    return {
      title: checkbox('Select all loaded records', '', rows),
      cell: (record) => checkbox(`Select partition ${record.partition}, offset ${record.offset}`, rowKey(record),
        [record]),
    };
  }

  /** `patch` merges only attributes, and a checkbox ignores them after a click.
   * @param {Element} parent @param {Position[]} rows */
  show(parent, rows) {
    const selected = rows.filter((record) => this.positions.has(rowKey(record))).length;
    for (const box of parent.querySelectorAll('input')) {
      const key = box.dataset.row;
      box.checked = key ? this.positions.has(key) : selected === rows.length;
      box.indeterminate = !key && selected > 0 && selected < rows.length;
    }
  }
}
