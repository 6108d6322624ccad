// Everything that a page may import. See docs/development/console.md.
export { actionButton, button, codeBlock, copyButton, menu, refresh, toast } from './actions.js';
export { api, ApiError, isAbort, messageOf, session, sleep } from './api.js';
export { lineChart } from './chart.js';
export { fill, h, patch, stateful } from './dom.js';
export { confirmDialog, dialog, field, form, formDialog, valuesOf, when } from './form.js';
export * as format from './format.js';
export { icon } from './icons.js';
export { integer, parseJson, stringifyJson } from './json.js';
export * from './layout.js';
export { errorNotice, errorState, load, loading } from './load.js';
export { anyOf, checkedDenialOf, onCluster, onGroup, onTopic } from './permissions.js';
export { href, navigate, setQuery } from './route.js';
export { pagedTable, table, unavailable } from './table.js';

/** @typedef {import('./dom.js').Child} Child */
/** @typedef {import('./route.js').Page} Page */
/** @typedef {import('./form.js').Values} Values */
/** @template T @typedef {import('./table.js').Column<T>} Column */
