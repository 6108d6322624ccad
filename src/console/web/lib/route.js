// The current view and its URL: #/SECTION/PATH...?QUERY.
/** @import { Scalar } from './dom.js' */
/** @typedef {Record<string, Scalar>} Query Entries that are null, undefined or empty are left out. */
/**
 * @typedef {object} Page
 * @property {string} section
 * @property {string[]} path The decoded segments after the section.
 * @property {URLSearchParams} query
 * @property {AbortSignal} signal Aborted when the user leaves the view.
 */

let controller = new AbortController();

/** @type {Page} */
export let currentPage = parseLocation();

/** Aborts the current view and starts the one in the address bar. */
export function enterPage() {
  controller.abort();
  controller = new AbortController();
  currentPage = parseLocation();
  return currentPage;
}

function parseLocation() {
  const [pathname, ...search] = location.hash.replace(/^#\/?/, '').split('?');
  const [section, ...path] = pathname.split('/').map((segment) => {
    try {
      return decodeURIComponent(segment);
    } catch {
      return segment;
    }
  });
  return { section, path, query: new URLSearchParams(search.join('?')), signal: controller.signal };
}

/** @param {URLSearchParams} query @param {Query} changes */
function applyChanges(query, changes) {
  for (const [name, value] of Object.entries(changes)) {
    if (value == null || value === '') query.delete(name);
    else query.set(name, String(value));
  }
  return query.size ? `?${query}` : '';
}

/** `href(['topics', name, 'records'], { offset: 7 })` @param {(string | number)[]} segments @param {Query} [query] */
export function href(segments, query = {}) {
  return `#/${segments.map(encodeURIComponent).join('/')}${applyChanges(new URLSearchParams(), query)}`;
}

/** Stores view state in the URL without rendering the page again. @param {Query} changes */
export function setQuery(changes) {
  history.replaceState(null, '', (location.hash.split('?')[0] || '#/') + applyChanges(currentPage.query, changes));
}

/** Renders the view at `target`, even if it is the current one. @param {string} target */
export function navigate(target, { replace = target === location.hash } = {}) {
  history[replace ? 'replaceState' : 'pushState'](null, '', target);
  dispatchEvent(new Event('hashchange'));
}
