// Helpers for exports, imports and resends, which consist of many requests.
import { api, ApiError, fill, format, h, messageOf, muted, notice, progress, sleep, table } from '../../lib/kit.js';

/** @import { Child } from '../../lib/dom.js' */
/** @typedef {{ count: number, rows: { place: string, reason: string }[] }} Problems `count` includes unlisted rows. */

const backoffMs = [500, 1000, 2000, 4000, 8000, 8000, 8000, 8000];
const problemsMax = 1000;

/** Sleeps until the time has passed or the signal aborts. @param {number} ms @param {AbortSignal} signal */
export async function wait(ms, signal) {
  const end = performance.now() + ms;
  while (!signal.aborted && performance.now() < end) await sleep(Math.min(100, end - performance.now()));
  signal.throwIfAborted();
}

/**
 * Repeats a request after temporary errors. The request must be idempotent.
 * @template T
 * @param {() => Promise<T>} send @param {AbortSignal} signal @param {(cause: string) => void} onRetry
 */
export async function withRetries(send, signal, onRetry) {
  for (let retries = 0; ; retries++) {
    signal.throwIfAborted();
    try {
      return await send();
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      const isLost = error.code === 'NETWORK_EXCEPTION' && (error.status < 400 || error.status >= 500);
      if (!isLost && ![429, 503, 504].includes(error.status)) throw error;
      // The default message tells the user to check the outcome first, which an idempotent request does not need.
      const cause = isLost ? 'The node did not respond.' : messageOf(error);
      if (retries === backoffMs.length) throw new ApiError(error.status, error.code, cause);
      onRetry(cause);
      await wait(backoffMs[retries], signal);
    }
  }
}

/** @param {string} cause */
export const retryNotice = (cause) => cause && notice('warning', h('strong', null, 'Retrying. '), cause);

/** @param {number | bigint} done @param {number | bigint} total */
export const fraction = (done, total) => (total > 0 ? Number(done) / Number(total) : 0);

/** @param {Child[]} buttons */
export const buttonRow = (...buttons) => h('div', { class: 'row form-buttons' }, buttons);

/** @returns {Problems} */
export const noProblems = () => ({ count: 0, rows: [] });

/** Limits the list, because it is kept in the browser's storage.
 * @param {Problems} problems @param {Problems['rows']} added @returns {Problems} */
export const withProblems = ({ count, rows }, added) => ({
  count: count + added.length,
  rows: [...rows, ...added.slice(0, problemsMax - rows.length)
    .map(({ place, reason }) => ({ place, reason: reason.slice(0, 500) }))],
});

/** @param {any} range */
export const rangeProblem = ({ partition, first_offset: first, last_offset: last, reason }) => ({
  place: `Partition ${partition}, ${first === last ? `offset ${first}` : `offsets ${first} to ${last}`}`, reason,
});

/** @param {string} label @param {Problems} problems */
export const problemTable = (label, { count, rows }) => count > 0 && [
  table({
    label, rows,
    columns: [{ title: label, cell: (row) => row.place }, { title: 'Reason', cell: (row) => row.reason }],
  }),
  count > rows.length && muted(`Showing the first ${format.number(rows.length)} of ${format.number(count)} entries.`)];

/** Shows the progress of a form's preview, and cancels it when the form is edited or its dialog closes. */
export class PreviewProgress {
  element = h('div', { class: 'stack', hidden: true });
  controller = new AbortController();
  /** @type {Child} */
  bar;

  /** @param {HTMLDialogElement} dialog */
  attach(dialog) {
    for (const name of ['input', 'close']) dialog.addEventListener(name, () => this.controller.abort());
  }

  /** @param {number} value @param {string} text */
  show(value, text) {
    this.bar = progress({ label: 'Preview progress', value, text });
    fill(this.element, this.bar);
  }

  /** @param {string} path @param {string} topic @param {object} body */
  query(path, topic, body) {
    const { signal } = this.controller;
    return withRetries(() => api.query(path, { topic }, body, signal), signal,
      (cause) => fill(this.element, this.bar, retryNotice(cause)));
  }

  /** @template T @param {() => Promise<T>} work */
  async during(work) {
    this.controller = new AbortController();
    this.element.hidden = false;
    this.show(0, 'Starting…');
    try {
      return await work();
    } finally {
      this.element.hidden = true;
    }
  }
}
