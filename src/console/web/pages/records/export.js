// Exports a search as a file.
import {
  api, button, dialog, errorNotice, field, fill, form, format, h, isAbort, notice, patch, progress, stack,
} from '../../lib/kit.js';
import {
  buttonRow, fraction, noProblems, problemTable, rangeProblem, retryNotice, withProblems, withRetries,
} from './steps.js';
import { TestedConditions } from './tested.js';

/** @typedef {{ topic: string, search: Record<string, any>, columns: string[] }} Source */

/** An import writes in the order of the file. A search backwards from an offset or a time keeps its order, because
 * reversing it would select other records. @param {Source['search']} search */
const oldestFirst = (search) => (search.offset == null && !search.time ? { ...search, order: 'oldest' } : search);

class ExportRun {
  body = stack();
  controller = new AbortController();
  /** @type {Blob[]} The browser keeps blobs outside the JavaScript heap, and moves large ones to disk. */
  parts = [];
  totals = { records: 0, bytes: 0, offsets: 0, unstable: 0, undecoded: 0, asBytes: 0 };
  reasons = { undecoded: '', asBytes: '' };
  tested = new TestedConditions();
  skipped = noProblems();
  isRunning = false;
  retryCause = '';
  /** @type {any} The last response, without its text. */
  last;
  /** @type {unknown} */
  error;

  /** @param {Source} source @param {string} fileFormat @param {() => void} close */
  constructor(source, fileFormat, close) {
    this.source = source;
    this.fileFormat = fileFormat;
    this.close = close;
  }

  get hasReadAll() {
    return Boolean(this.last) && !this.last.next_cursor;
  }

  get isComplete() {
    return this.hasReadAll && this.skipped.count === 0 && this.totals.unstable === 0
      && this.totals.undecoded === 0;
  }

  get fileName() {
    return `${this.source.topic}${this.isComplete ? '' : '.incomplete'}.${this.fileFormat}`;
  }

  async run() {
    if (this.isRunning) return;
    this.controller = new AbortController();
    this.isRunning = true;
    this.error = null;
    try {
      do await this.step(this.controller.signal);
      while (this.last.has_more);
      if (this.isComplete && this.totals.records > 0) await this.download();
    } catch (error) {
      if (!isAbort(error)) this.error = error;
    }
    this.isRunning = false;
    this.retryCause = '';
    this.update();
  }

  /** @param {AbortSignal} signal */
  async step(signal) {
    const { source: { topic, search, columns }, totals, reasons } = this;
    const body = {
      format: this.fileFormat, search: { ...oldestFirst(search), columns, cursor: this.last?.next_cursor },
    };
    this.update();
    const { text, ...chunk } = await withRetries(() => api.query('topics/{topic}/export', { topic }, body, signal),
      signal, (cause) => {
        this.retryCause = cause;
        this.update();
      });
    const part = new Blob([text]);
    if (part.size > 0) this.parts.push(part);
    this.last = chunk;
    this.retryCause = '';
    this.skipped = withProblems(this.skipped, chunk.skipped.map(rangeProblem));
    this.tested.add(chunk);
    totals.records += chunk.exported_records;
    totals.bytes += part.size;
    totals.offsets += Number(chunk.scanned_offsets);
    totals.unstable += Number(chunk.unstable_offsets);
    totals.undecoded += chunk.undecoded_values;
    totals.asBytes += chunk.encoded_as_bytes;
    reasons.undecoded ||= chunk.undecoded_reason;
    reasons.asBytes ||= chunk.encoded_as_bytes_reason;
  }

  download = async () => {
    const file = new Blob(this.parts, { type: this.fileFormat === 'csv' ? 'text/csv' : 'application/jsonl' });
    // A browser that has run out of space for blobs reports that only when the blob is read.
    await file.slice(-1).arrayBuffer().catch(() => {
      throw new Error('The file is too large for this browser. Narrow the search, or use the CLI.');
    });
    const url = URL.createObjectURL(file);
    h('a', { href: url, download: this.fileName }).click();
    setTimeout(() => URL.revokeObjectURL(url), 60_000);
  };

  status() {
    const { totals, last } = this;
    const amount = `${format.count(totals.records, 'record')} (${format.bytes(totals.bytes)})`;
    if (this.isRunning) {
      const value = fraction(totals.offsets, totals.offsets + Number(last?.remaining_offsets ?? 0));
      return progress({ label: 'Export progress', value, text: amount });
    }
    if (this.isComplete) {
      return !this.error && h('div', { role: 'status' }, totals.records > 0
        ? notice('ok', `Exported ${amount} as ${this.fileName}.`) : notice('info', 'No records match this search.'));
    }
    const offline = last?.unavailable_partitions ?? [];
    return h('div', { role: 'status' }, notice('warning', h('strong', null, 'The export is incomplete'),
      h('p', null, `It has ${amount}. `, (!last || last.has_more) && 'It stopped before the end of the search. ',
        offline.length > 0 && `Unavailable partitions: ${offline.join(', ')}. `,
        this.skipped.count > 0 && 'The offsets below could not be read.')));
  }

  warnings() {
    const { totals: { unstable, undecoded, asBytes }, reasons } = this;
    return [
      unstable > 0 && notice('warning',
        `Open transactions hide ${format.count(unstable, 'offset')}, which the file does not include.`),
      undecoded > 0 && notice('warning', `Searched ${format.count(undecoded, 'key or value', 'keys or values')} as `,
        'raw bytes, so matches can be missing. ', reasons.undecoded),
      ...this.tested.warnings.map((text) => notice('warning', text)),
      asBytes > 0 && notice('warning',
        `Exported ${format.count(asBytes, 'record')} without decoding. `, reasons.asBytes)];
  }

  buttons() {
    if (this.isRunning) return button('Cancel', () => this.controller.abort());
    return [this.hasReadAll
      ? button('Done', this.close, { kind: 'primary' })
      : button('Continue export', () => void this.run(), { kind: 'primary' }),
    this.totals.records > 0 && button(this.isComplete ? 'Download again' : 'Download incomplete file', this.download)];
  }

  update() {
    patch(this.body, () => [this.status(), retryNotice(this.retryCause),
      Boolean(this.error) && h('div', { role: 'alert' }, errorNotice(this.error)), this.warnings(),
      buttonRow(this.buttons()), problemTable('Skipped', this.skipped)]);
  }
}

/** @param {Source} source */
export function exportDialog(source) {
  const body = stack();
  const close = () => element.close();
  const hint = 'Both formats can be imported again. CSV also has the field columns of the table.';
  fill(body, form({
    submit: 'Export',
    buttons: button('Cancel', close),
    onSubmit({ format: fileFormat }) {
      const run = new ExportRun(source, fileFormat, close);
      element.addEventListener('close', () => run.controller.abort());
      fill(body, run.body);
      run.run();
      run.body.querySelector('button')?.focus();
    },
  }, h('p', null, 'Downloads all records of the current search, including the records that are not loaded.'),
  field({ name: 'format', label: 'File format', options: [['jsonl', 'JSON Lines'], ['csv', 'CSV']], hint })));
  /** @type {HTMLDialogElement} */
  const element = dialog({ title: 'Export records' }, body);
}
