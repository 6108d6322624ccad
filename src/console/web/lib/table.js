// Tables: `table` shows the rows that it is given, and `pagedTable` shows a list route of the API.
import { button } from './actions.js';
import { api } from './api.js';
import { h, stateful } from './dom.js';
import { field } from './form.js';
import * as format from './format.js';
import { icon } from './icons.js';
import { emptyState, muted, row, toolbar } from './layout.js';
import { load } from './load.js';
import { currentPage, setQuery } from './route.js';

/** @import { Child, Scalar } from './dom.js' */
/** @import { Query } from './route.js' */
/**
 * @template T
 * @typedef {object} Column
 * @property {Child} title
 * @property {(row: T) => Child} cell
 * @property {string} [sort] The value of the route's `sort` parameter.
 * @property {'number' | 'nowrap' | 'truncate' | 'actions'} [type] Other columns wrap.
 * @property {boolean} [optional] Hidden at phone width.
 * @property {string} [hint] The tooltip of the header.
 * @property {(row: T) => boolean} [when] Hides the column unless this holds for some row.
 */
/**
 * @template T
 * @typedef {object} TableOptions
 * @property {string} label The accessible name.
 * @property {Column<NoInfer<T>>[]} columns
 * @property {(row: T) => Scalar} [key] Identifies a row across updates.
 * @property {Parameters<typeof emptyState>[0]} [empty]
 * @property {(row: T) => unknown} [onRowClick] A shortcut for the mouse. The row also needs a link or a button.
 * @property {boolean} [immutable] The cells of a row object never change, so an update renders only the new rows.
 */
/** @typedef {{ sort?: string, order: string, change: (state: Query) => unknown }} Sorting */

/** Replaces a table's `empty` state when rows may be missing. @type {Parameters<typeof emptyState>[0]} */
export const unavailable = {
  icon: 'warning', title: 'Unavailable', text: 'Part of the cluster did not respond, so entries may be missing.',
};

/** @param {Column<any>} column */
const classOf = ({ type, optional }) => `${type ?? ''} ${optional ? 'optional' : ''}`;

/** @param {Column<any>} column @param {Sorting} [sorting] */
function header(column, sorting) {
  const { title, sort, type, hint } = column;
  const current = sort && sorting?.sort === sort ? sorting.order : null;
  const order = (current ? current === 'asc' : type === 'number') ? 'desc' : 'asc';
  return h('th', { scope: 'col', class: classOf(column), title: hint, 'aria-sort': current && `${current}ending` },
    sort && sorting
      ? h('button', { type: 'button', onclick: () => sorting.change({ sort, order }) }, title, icon('down'))
      : h('span', { class: type === 'actions' && 'visually-hidden' }, title));
}

/** The rows of immutable tables, and the columns that they have. @type {WeakMap<any, { shape: string, node: Node }>} */
const renderedRows = new WeakMap();

/** @template [T=any] @param {TableOptions<T> & { rows: T[], sorting?: Sorting }} options */
export function table(options) {
  const { label, rows, key, empty = { title: 'Nothing to show' }, onRowClick, immutable, sorting } = options;
  const columns = options.columns.filter(({ when }) => !when || rows.some(when));
  if (!rows.length) return emptyState(empty);
  /** @param {T} item */
  const renderRow = (item) => h('tr', {
    key: key?.(item),
    class: onRowClick && 'clickable',
    onclick: ({ target }) => !target.closest('a, button, input') && !String(getSelection()) && onRowClick?.(item),
  }, columns.map((column) => h('td', { class: classOf(column) }, column.cell(item) ?? format.unknown)));
  const shape = columns.map((column) => options.columns.indexOf(column)).join();
  /** @param {T} item */
  function reuseRow(item) {
    if (renderedRows.get(item)?.shape !== shape) renderedRows.set(item, { shape, node: stateful(renderRow(item)) });
    return renderedRows.get(item)?.node;
  }
  return h('div', { class: 'table', tabindex: 0, role: 'group', 'aria-label': label, key: label },
    h('table', { 'aria-label': label },
      h('thead', null, h('tr', null, columns.map((column) => header(column, sorting)))),
      h('tbody', null, rows.map(immutable ? reuseRow : renderRow))));
}

/** @param {{ total: number, offset: number, limit: number }} list @param {Sorting['change']} change */
function pager({ total, offset, limit }, change) {
  const end = Math.min(total, offset + limit);
  return (total > limit || offset > 0) && h('div', { class: 'row pager' },
    muted(`${format.number(offset + 1)}–${format.number(end)} of ${format.number(total)}`),
    button('Previous page', () => change({ offset: offset > limit ? offset - limit : null }),
      { icon: 'left', iconOnly: true, disabled: !offset }),
    button('Next page', () => change({ offset: end }), { icon: 'right', iconOnly: true, disabled: end === total }));
}

/**
 * @typedef {object} ListOptions
 * @property {string} path
 * @property {Query} [params]
 * @property {string | false} [search] The label of the `q` field.
 * @property {import('./form.js').FieldOptions[]} [filters] Each is sent as the query parameter of its name.
 * @property {string} [sort]
 * @property {'asc' | 'desc'} [order]
 * @property {number} [limit]
 * @property {number} [poll]
 * @property {string} [prefix] Of its URL parameters, for a second table on a page.
 * @property {Child} [actions] Shown at the end of the toolbar.
 * @property {(response: any) => Child} [summary] Shown above the rows.
 */

/** The server filters, sorts and pages; the URL holds the state.
 * @template [T=any] @param {TableOptions<T> & ListOptions} options */
export function pagedTable(options) {
  const { path, params, search = 'Search', filters = [], limit = 50, poll, prefix = '', actions, summary } = options;
  const page = currentPage;
  const fields = [...filters];
  if (search) fields.unshift({ name: 'q', type: 'search', label: search, placeholder: search });
  /** @param {string} name */
  const get = (name) => page.query.get(prefix + name);
  const sorting = () => ({ sort: get('sort') ?? options.sort, order: get('order') ?? options.order ?? 'asc' });
  let timer = 0;

  /** @param {Query} state */
  function change(state, delayMs = 0) {
    setQuery(Object.fromEntries(Object.entries({ offset: null, ...state }).map(([name, to]) => [prefix + name, to])));
    clearTimeout(timer);
    timer = setTimeout(body.reload, delayMs);
  }

  /** @param {AbortSignal} signal @returns {Promise<any>} */
  async function read(signal) {
    const chosen = Object.fromEntries(fields.map(({ name, value }) => [name, get(name) ?? value]));
    const list = await api.get(path, { ...params, ...chosen, ...sorting(), offset: get('offset'), limit }, signal);
    if (!get('offset') || list.offset < list.total) return list;
    // The list has shrunk, and this page no longer exists.
    setQuery({ [`${prefix}offset`]: list.total > limit ? Math.floor((list.total - 1) / limit) * limit : null });
    return read(signal);
  }

  /** @type {TableOptions<T>['empty']} */
  const noMatch = { icon: 'search', title: 'No matches', text: 'Change the search or the filters.' };
  /** @param {any} list */
  function render(list) {
    const none = fields.some(({ name }) => get(name)) ? noMatch : options.empty;
    const empty = list.partial ? unavailable : none;
    return [summary?.(list), table({ ...options, empty, rows: list.items, sorting: { ...sorting(), change } }),
      pager(list, change)];
  }
  const body = load(read, render, { poll, stale: (list) => render({ ...list, partial: true }) });
  const controls = fields.map((filter) => field({
    hideLabel: filter.type !== 'checkbox',
    ...filter,
    value: get(filter.name) ?? filter.value,
    onInput: (value) => change({ [filter.name]: value }, filter.options ? 0 : 150),
  }));
  const element = h('div', { class: 'stack' }, toolbar(controls, actions && row(actions)), body);
  return Object.assign(stateful(element), { reload: body.reload });
}
