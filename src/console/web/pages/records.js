// The Records tab of a topic.
import {
  actionButton, ApiError, badge, button, emptyState, errorNotice, errorState, fill, format, h, loading, menu, messageOf,
  mono, muted, notice, onTopic, patch, progress, row, setQuery, stack, table,
} from '../lib/kit.js';
import { isJson, preview } from './records/content.js';
import { recordDrawer } from './records/details.js';
import { exportDialog } from './records/export.js';
import { columnsDialog, KnownFields } from './records/fields.js';
import { deadLetterHint, formatHint, splitWindowedKey } from './records/hints.js';
import { importDialog, unfinishedImportNotice } from './records/import.js';
import { produceDialog, recordHref } from './records/produce.js';
import { protoDialog, protoOf } from './records/proto.js';
import { queryForm } from './records/query.js';
import { resendManyDialog, unfinishedResendNotice } from './records/resend.js';
import { rowsMax, Scan } from './records/scan.js';
import { RowSelection } from './records/selection.js';
import { columnsOf, hasFilter, readRecord, requestOf, settingsOf, usesProto } from './records/settings.js';

/** Everything that the rows do not cover. @param {Scan} scan */
function gaps({ first, last, skipped, totals, undecodedReason, tested, options }) {
  const offline = last.unavailable_partitions;
  return [
    offline.length > 0 && notice('warning', `Not searched: ${format.count(offline.length, 'unavailable partition')} `,
      `(${offline.slice(0, 20).join(', ')}${offline.length > 20 ? ', …' : ''}).`),
    skipped.length > 0 && notice('warning',
      h('strong', null, `Skipped ${format.count(totals.skipped, 'offset range')}`),
      skipped.map((range) => h('p', null,
        `Partition ${range.partition}, offsets ${range.first_offset} to ${range.last_offset}: ${range.reason}`))),
    totals.undecoded > 0 && notice('warning',
      `Searched ${format.count(totals.undecoded, 'key or value', 'keys or values')} as raw bytes. ${undecodedReason}`),
    ...tested.warnings.map((text) => notice('warning', text)),
    first.unstable_offsets > 0 && !options.live && notice('info',
      `Open transactions hide ${format.count(first.unstable_offsets, 'offset')}. `,
      'Choose the isolation level read_uncommitted to see them.'),
  ];
}

/** @param {Scan} scan @param {boolean} isSearch @param {() => void} restart */
function status(scan, isSearch, restart) {
  const { totals, first, last, running } = scan;
  if (!last) return null;
  const remaining = Number(last.remaining_offsets);
  const found = [isSearch ? format.count(totals.found, 'match', 'matches') : format.count(totals.found, 'record'),
    totals.found > rowsMax && `, last ${rowsMax} shown`];
  if (scan.options.live) {
    return [running ? badge('Live', 'ok') : badge('Paused'), muted(found), last !== first && remaining > 0
      && [badge(`${format.number(remaining)} behind`, 'warning'), button('Skip to newest', restart)]];
  }
  const total = totals.offsets + remaining;
  if (!isSearch) {
    return muted(found, remaining > 0 && ` of about ${format.number(total)}`,
      !scan.ordered && ' · not in time order across partitions');
  }
  return [muted(found, last.has_more && ' so far',
    ` · searched ${format.number(totals.offsets)} of ${format.count(total, 'offset')}`),
    running && [progress({ label: 'Search progress', value: total ? totals.offsets / total : 1 }),
      button('Cancel', () => scan.stop())]];
}

/** @param {URLSearchParams} query */
const isNarrowed = (query) => hasFilter(query) || query.has('start') || query.has('partition');

/** @param {Scan} scan @param {boolean} isPartial */
function emptyText({ options, running, cursor }, isPartial) {
  if (options.live) return { title: 'Waiting for records', text: 'New records appear here as they are produced.' };
  if (cursor) return { title: running ? 'Searching…' : 'No records found so far' };
  return isPartial
    ? { title: 'No matching records',
      text: 'Change the time range or the search. Text is case-sensitive by default.' }
    : { title: 'No records', text: 'Produce a record, import a file from the More menu, or start a live tail.' };
}

/**
 * @param {string} topic @param {URLSearchParams} query @param {(record: any) => void} open
 * @returns {import('../lib/kit.js').Column<any>[]}
 */
function columns(topic, query, open) {
  const match = query.get('q');
  /** @param {any} record */
  const offsetLink = (record) => h('a', {
    href: recordHref({ topic, ...record }),
    onclick(event) {
      if (event.ctrlKey || event.metaKey || event.shiftKey) return;
      event.preventDefault();
      open(record);
    },
  }, record.offset);
  return [
    { title: 'Timestamp', type: 'nowrap', optional: true, hint: 'Local time',
      cell: ({ timestamp }) => muted(format.preciseTime(timestamp < 0 ? null : timestamp)) },
    { title: 'Partition', type: 'number', optional: true, cell: (record) => record.partition },
    { title: 'Offset', type: 'number', cell: offsetLink },
    { title: 'Key', cell: (record) => h('div', { class: `record-key ${record.key_info?.format ?? ''}` },
      splitWindowedKey(record)?.key ?? preview(record.key, record.key_info, match)) },
    { title: query.has('window_size_ms') || query.get('key_window') === 'session' ? 'Window' : 'Window start',
      type: 'nowrap', hint: 'Local time', when: (record) => Boolean(splitWindowedKey(record)),
      cell: (record) => splitWindowedKey(record)?.window },
    { title: 'Error', optional: true, hint: 'From the dead-letter headers',
      when: (record) => record.dead_letter?.reason,
      cell: ({ dead_letter: letter }) => (
        letter && h('div', { class: 'record-key', title: letter.reason }, letter.reason)) },
    ...columnsOf(query).map((name, index) => ({
      title: name.replace(/^value\./, ''), hint: name,
      cell: (/** @type {any} */ { columns: { [index]: text } }) => (text == null
        ? null : h('div', { class: 'record-key', title: text }, mono(text))),
    })),
    { title: 'Value', type: 'truncate', cell: (record) => preview(record.value, record.value_info, match) },
    { title: 'Size', type: 'number', optional: true, hint: 'Size of the value',
      cell: (record) => muted(format.bytes(record.value_info?.size_bytes)) },
  ];
}

class RecordsView {
  notices = stack();
  controls = stack();
  results = h('div', { class: 'stack records' });
  fields = new KnownFields();
  selection = new RowSelection(() => this.update());
  hasSampled = false;
  /** @type {Scan | undefined} */
  scan;
  /** @type {ReturnType<typeof queryForm> | undefined} */
  form;

  /** @param {string} topic @param {import('../lib/kit.js').Page} page */
  constructor(topic, { query, signal }) {
    this.topic = topic;
    this.query = query;
    this.signal = signal;
  }

  /** @param {Record<string, string | null>} changes */
  apply = (changes) => {
    const isNew = Object.entries(changes).some(([name, value]) => (value || null) !== this.query.get(name));
    // Back returns to the previous search.
    if (isNew) history.pushState(null, '');
    setQuery(changes);
    this.restart();
  };

  /** @param {Record<string, string>} changes */
  applyFormats = (changes) => {
    this.apply(changes);
    this.showForm();
  };

  chooseProto = () => protoDialog(this.topic, this.restart);

  showForm() {
    this.form = queryForm(this.query, this.apply, this.chooseProto);
    fill(this.controls, this.form.element, this.fields.element);
  }

  /** An export or a resend must use the search that the form shows. @param {(scan: Scan) => unknown} action */
  withShownSearch(action) {
    if (this.form?.applyEdits() && this.scan) action(this.scan);
  }

  showNotices = () => {
    fill(this.notices, unfinishedResendNotice(this.topic, this.onProduced),
      unfinishedImportNotice(this.topic, this.onProduced));
  };

  restart = () => {
    const { topic, query, signal } = this;
    if (query.has('start') || query.has('range')) setQuery({ live: null });
    this.scan?.stop();
    this.scan = undefined;
    this.selection.positions.clear();
    const settings = settingsOf(query);
    if (usesProto(settings) && !protoOf(topic)) {
      return patch(this.results, () => emptyState({
        icon: 'schemas', title: 'This format needs a .proto file', action: button('Add .proto file', this.chooseProto),
        text: 'Records without a schema ID are decoded with a file that you provide.',
      }));
    }
    try {
      this.scan = new Scan({
        topic, signal, query: requestOf(topic, settings), columns: columnsOf(query), live: query.has('live'),
        onChange: () => this.update(),
      });
    } catch (error) {
      return patch(this.results, () => h('div', { role: 'alert' }, notice('warning', messageOf(error))));
    }
    this.scan.run();
  };

  update() {
    const { scan, topic, signal } = this;
    if (!scan) return;
    patch(this.results, () => this.render(scan));
    this.selection.show(this.results, scan.rows);
    this.fields.add(scan.rows);
    // Rows have only the start of a large value, so one such record is read again for its other fields.
    const large = !this.hasSampled && scan.rows.find(({ value_info: info }) => info?.truncated && isJson(info));
    if (!large) return;
    this.hasSampled = true;
    readRecord({ topic, ...large }, settingsOf(this.query), { signal })
      .then((record) => this.fields.add([record]), () => {});
  }

  /** Keeps the results of a search and the position of a live tail. */
  onProduced = () => {
    const { signal, query } = this;
    if (signal.aborted) return;
    this.showNotices();
    if (!hasFilter(query) && !query.has('live') && !query.has('start')) this.restart();
  };

  /** @param {{ partition: number, offset: number | bigint | string }} record */
  open = ({ partition, offset }) => {
    setQuery({ record: `${partition}-${offset}` });
    recordDrawer({ topic: this.topic, partition, offset }, settingsOf(this.query),
      { onClose: () => setQuery({ record: null }), onProduced: this.onProduced });
  };

  /** The dialog checks WRITE, because the user chooses the destination there.
   * @param {Scan} scan @param {string} label @param {{ partition: number, offset: number | bigint }[]} selection */
  resendButton(scan, label, selection) {
    const { topic } = this;
    const onDone = () => {
      this.selection.set(selection, false);
      this.onProduced();
    };
    /** @param {Scan} source */
    const open = ({ options }) => (
      resendManyDialog({ topic, search: options.query, selection, sample: scan.rows, onDone }));
    return actionButton(label, () => (selection.length ? open(scan) : this.withShownSearch(open)),
      { icon: 'send', needs: onTopic('READ', topic) });
  }

  /** @param {Scan} scan */
  actions(scan) {
    const { topic, query, onProduced } = this;
    const { live, columns: chosen } = scan.options;
    const toggleLive = () => {
      setQuery({ live: live ? null : 1, start: null, offset: null, time: null, range: null, from: null, to: null });
      this.showForm();
      this.restart();
    };
    const pause = scan.running
      ? button('Pause', () => scan.stop(), { icon: 'pause' })
      : button('Resume', () => void scan.run(), { icon: 'play' });
    const needs = onTopic('WRITE', topic);
    return row(live ? pause : button('Refresh', this.restart, { icon: 'refresh' }),
      button(live ? 'Stop tail' : 'Live tail', toggleLive, { icon: live ? 'close' : 'play' }),
      button('Columns', () => columnsDialog(chosen, this.fields,
        (names) => this.apply({ columns: names.length || query.has('where') ? JSON.stringify(names) : null })),
      { icon: 'menu' }),
      button('Export', () => this.withShownSearch(({ options }) => (
        exportDialog({ topic, search: options.query, columns: options.columns }))), { icon: 'download' }),
      actionButton('Produce', () => produceDialog(topic, scan.rows, settingsOf(query), onProduced),
        { icon: 'plus', needs }),
      menu('More', this.resendButton(scan, isNarrowed(query) ? 'Resend all matches' : 'Resend all records', []),
        actionButton('Import from a file', () => importDialog({ topic, onDone: onProduced }),
          { icon: 'plus', needs })));
  }

  /** @param {Scan} scan */
  selectionBar(scan) {
    const selected = [...this.selection.positions.values()];
    const hasMore = scan.cursor && !scan.options.live;
    return selected.length > 0 && h('div', { class: 'row record-selection' },
      h('strong', null, `${format.number(selected.length)} selected`),
      this.resendButton(scan, 'Resend selected', selected),
      hasMore && this.resendButton(scan, 'Resend all, including records not loaded', []),
      button('Clear selection', () => this.selection.set(selected, false), { kind: 'quiet' }));
  }

  /** @param {Scan} scan */
  render(scan) {
    const { topic, query, open, restart } = this;
    const isSearch = hasFilter(query);
    const bar = h('div', { class: 'toolbar record-status' },
      h('div', { class: 'row', role: !scan.options.live && 'status' }, status(scan, isSearch, restart)),
      this.actions(scan));
    const isRecreated = scan.error instanceof ApiError && scan.error.status === 409;
    if (!scan.last || isRecreated) return [bar, scan.error ? errorState(scan.error, restart) : loading()];
    const next = isSearch ? 'Continue search' : 'Load more';
    return [bar, Boolean(scan.error) && errorNotice(scan.error), gaps(scan),
      formatHint(scan.rows, settingsOf(query), this.applyFormats),
      deadLetterHint(scan.rows, this.resendButton(scan, isNarrowed(query) ? 'Resend matches' : 'Resend all', [])),
      table({
        label: 'Records', rows: scan.rows, onRowClick: open, immutable: true, empty: emptyText(scan, isNarrowed(query)),
        columns: [this.selection.column(scan.rows), ...columns(topic, query, open)],
      }),
      scan.cursor && !scan.options.live && button(scan.last.has_more ? next : 'Retry unavailable partitions',
        () => void scan.run(), { disabled: scan.running }),
      this.selectionBar(scan)];
  }
}

/** @param {import('../lib/kit.js').Page} page */
export default function records(page) {
  const { path: [topic], query } = page;
  // A link to one record also lists the records that follow it.
  if (query.has('offset') && !query.has('start')) {
    const record = query.get('partition')?.concat(`-${query.get('offset')}`);
    setQuery({ start: 'offset', record });
  }
  const view = new RecordsView(topic, page);
  view.showNotices();
  // Closing a dialog can leave a resend or an import unfinished.
  addEventListener('close', view.showNotices, { capture: true, signal: page.signal });
  view.showForm();
  view.restart();
  const [, partition, offset] = /^(\d+)-(\d+)$/.exec(query.get('record') ?? '') ?? [];
  if (offset) view.open({ partition: Number(partition), offset });
  return [view.notices, view.controls, view.results];
}
