// Data from the API with its loading, error and stale states.
import { button } from './actions.js';
import { ApiError, hooks, isAbort, messageOf, request, servingNode, session } from './api.js';
import { h, patch } from './dom.js';
import { sentence } from './format.js';
import { emptyState, link, notice, prose } from './layout.js';
import { currentPage, href } from './route.js';

/** @import { Child } from './dom.js' */

const defaultPollMs = 5000;
// A paused node accepts connections, so a request to it fails only at its timeout.
const overdueMs = 8000;
const probeTimeoutMs = 2000;

export const loading = () => h('div', { class: 'loading', role: 'status', 'aria-label': 'Loading' });

/** @param {unknown} error */
function explainLink(error) {
  const type = error instanceof ApiError && /^(\w+)_AUTHORIZATION_FAILED$/.exec(error.code)?.[1].toLowerCase();
  if (!type) return null;
  const query = { principal: session.principal, resource_type: type, resource_name: error.params[type] };
  return link(href(['security', 'explain'], query), 'Why is this denied?');
}

/** An error within a form or a card. @param {unknown} error */
export const errorNotice = (error) => notice('danger', prose(messageOf(error)), ' ', explainLink(error));

/** An error in place of a view. @param {unknown} error @param {() => unknown} [retry] */
export function errorState(error, retry) {
  const status = error instanceof ApiError && error.status;
  const text = prose(sentence(messageOf(error)));
  if (status === 403) return emptyState({ icon: 'lock', title: 'Permission denied', text, action: explainLink(error) });
  if (status === 404) return emptyState({ icon: 'search', title: 'Not found', text });
  return emptyState({ icon: 'warning', title: 'Failed to load', text, action: retry && button('Retry', retry) });
}

/** @param {unknown} error */
const isTransient = (error) => error instanceof ApiError && (!error.status || error.status >= 429);

/** A slow request can be waiting for another node. The serving node handles `session` alone. */
async function overdueCause() {
  const responds = await request('GET', 'session', {}, undefined, AbortSignal.timeout(probeTimeoutMs))
    .then(() => true, (error) => error instanceof ApiError && error.status > 0 && error.status < 500);
  return responds ? `${servingNode()} responds, but the request is slow. It may be waiting for another node.`
    : `${servingNode()} is not responding.`;
}

/**
 * Shows `render(await read())`, and patches it after each change and every `poll` milliseconds (0: no polling).
 * Create forms, charts, paged tables and nested loads once, outside `render`; `render` may include them.
 * @template [T=any]
 * @param {(signal: AbortSignal) => Promise<T>} read @param {(data: T) => Child} render
 * @param {{ poll?: number, fallback?: (state: Child) => Child, stale?: (data: T, cause: string) => Child }} [options]
 *   `fallback` wraps the loading and error states, for example to add the page header. `stale` renders the last data
 *   again when it can no longer be updated.
 */
export function load(read, render, { poll = defaultPollMs, fallback = (state) => state, stale } = {}) {
  const element = h('div', { class: 'stack' });
  const pageSignal = currentPage.signal;
  let controller = new AbortController();
  let timer = 0;
  let loadedAt = 0;
  /** @type {T} */
  let latest;

  async function update() {
    clearTimeout(timer);
    controller.abort();
    controller = new AbortController();
    const signal = AbortSignal.any([pageSignal, controller.signal]);
    let isPending = true;
    const overdue = setTimeout(async () => {
      if (!loadedAt || signal.aborted) return;
      const cause = await overdueCause();
      if (isPending && !signal.aborted) showStale(cause);
    }, overdueMs);
    try {
      const data = await read(signal);
      signal.throwIfAborted();
      patch(element, () => render(data));
      latest = data;
      loadedAt = Date.now();
      clearStale();
    } catch (error) {
      if (signal.aborted || isAbort(error)) return;
      showFailure(error);
      if (isTransient(error)) return schedule();
      // Each denied request is written to the server log.
      if (error instanceof ApiError && error.status === 403) return;
    } finally {
      isPending = false;
      clearTimeout(overdue);
    }
    if (poll) schedule();
  }

  /** @param {string} message */
  function showStale(message) {
    element.classList.add('stale');
    hooks.stale(element, { since: loadedAt, message });
    if (stale) patch(element, () => stale(latest, message));
  }

  function clearStale() {
    element.classList.remove('stale');
    hooks.stale(element);
  }

  /** @param {unknown} error */
  function showFailure(error) {
    if (loadedAt && isTransient(error)) return showStale(messageOf(error));
    if (!(error instanceof ApiError)) console.error(error);
    loadedAt = 0;
    clearStale();
    patch(element, () => fallback(errorState(error, update)));
  }

  function schedule() {
    timer = setTimeout(() => pageSignal.aborted || updateIfVisible() || schedule(), poll || defaultPollMs);
  }

  const updateIfVisible = () => element.isConnected && !document.hidden && update();

  patch(element, () => fallback(loading()));
  addEventListener('refresh', () => element.isConnected && update(), { signal: pageSignal });
  if (poll) document.addEventListener('visibilitychange', updateIfVisible, { signal: pageSignal });
  update();
  return Object.assign(element, {
    /** Call this when the parameters of `read` have changed: the old data is then no substitute for the new. */
    reload() {
      loadedAt = 0;
      return update();
    },
  });
}
