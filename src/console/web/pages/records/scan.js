// Runs the steps of a read, a search or a live tail. The server keeps no state, so stopping needs no request.
import { api, ApiError, sleep } from '../../lib/kit.js';
import { TestedConditions } from './tested.js';

const pageRows = 50;
const tailStepRows = 200;
const tailPollMs = 700;
export const rowsMax = 500;

export class Scan {
  /** @type {any[]} */
  rows = [];
  /** @type {any[]} */
  skipped = [];
  /** The responses to the first and the latest step. @type {any} */
  first;
  /** @type {any} */
  last;
  /** @type {unknown} */
  error;
  /** @type {string | null} */
  cursor = null;
  totals = { found: 0, offsets: 0, skipped: 0, undecoded: 0 };
  undecodedReason = '';
  tested = new TestedConditions();
  ordered = true;
  running = false;
  #controller = new AbortController();

  /**
   * @param {{ topic: string, query: Record<string, any>, columns: string[], live: boolean, signal: AbortSignal,
   *   onChange: () => void }} options
   */
  constructor(options) {
    this.options = options;
  }

  stop() {
    this.#controller.abort();
    this.running = false;
    this.options.onChange();
  }

  /** Reads the next page, or follows the topic until it is stopped. */
  async run() {
    this.#controller.abort();
    this.#controller = new AbortController();
    const signal = AbortSignal.any([this.options.signal, this.#controller.signal]);
    this.running = true;
    this.error = null;
    this.options.onChange();
    try {
      await (this.options.live ? this.#follow(signal) : this.#readPage(signal));
    } catch (error) {
      if (!signal.aborted) this.error = error;
    }
    if (!signal.aborted) this.stop();
  }

  /** @param {AbortSignal} signal */
  async #readPage(signal) {
    const target = this.totals.found + pageRows;
    do await this.#step(target - this.totals.found, signal);
    while (this.last.has_more && this.totals.found < target);
  }

  /** @param {AbortSignal} signal */
  async #follow(signal) {
    while (!signal.aborted) {
      const before = this.totals.found;
      try {
        if (!document.hidden) await this.#step(this.first ? tailStepRows : pageRows, signal);
      } catch (error) {
        if (!(error instanceof ApiError) || (error.status > 0 && error.status < 429)) throw error;
        this.error = error;
        this.options.onChange();
      }
      const isBehind = this.last?.has_more && !this.error && !document.hidden;
      // Catching up is limited by rendering, so a step without new rows needs no pause.
      await sleep(isBehind ? this.totals.found - before : tailPollMs);
    }
  }

  /** @param {number} limit @param {AbortSignal} signal */
  async #step(limit, signal) {
    const { topic, query, columns, live, onChange } = this.options;
    const body = { ...query, columns, cursor: this.cursor, limit, max_bytes: 512 };
    const step = await api.query('topics/{topic}/records/search', { topic }, body, signal);
    this.rows = live && this.first
      ? [...step.items.toReversed(), ...this.rows].slice(0, rowsMax)
      : [...this.rows, ...step.items].slice(-rowsMax);
    this.cursor = live && !this.first ? step.tail_cursor : step.next_cursor;
    this.first ??= step;
    this.last = step;
    this.error = null;
    this.skipped = [...this.skipped, ...step.skipped].slice(0, 5);
    this.undecodedReason ||= step.undecoded_reason;
    this.tested.add(step);
    this.ordered &&= step.ordered;
    this.totals.found += step.items.length;
    this.totals.offsets += Number(step.scanned_offsets);
    this.totals.skipped += step.skipped.length;
    this.totals.undecoded += step.undecoded_values;
    onChange();
  }
}
