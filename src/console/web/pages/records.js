// The Records tab of a topic.
import {
  actionButton, ApiError, badge, button, errorNotice, errorState, fill, format, h, loading, muted, notice, patch,
  progress, row, setQuery, stack, table,
} from '../lib/kit.js';
import { preview } from './records/content.js';
import { recordDrawer } from './records/details.js';
import { produceDialog, recordHref } from './records/produce.js';
import { hasFilter, queryForm, requestOf, settingsOf } from './records/query.js';
import { rowsMax, Scan } from './records/scan.js';

/** Everything that the rows do not cover. @param {Scan} scan */
function gaps({ first, last, skipped, totals, undecodedReason, options }) {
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
  return [muted(found, ` · searched ${format.number(totals.offsets)} of ${format.count(total, 'offset')}`),
    running && [progress({ label: 'Search progress', value: total ? totals.offsets / total : 1 }),
      button('Cancel', () => scan.stop())]];
}

/** @param {Scan} scan @param {boolean} isNarrowed */
function emptyText({ options, running, cursor }, isNarrowed) {
  if (options.live) return { title: 'Waiting for records', text: 'New records appear here as they are produced.' };
  if (cursor) return { title: running ? 'Searching…' : 'No records found so far' };
  return isNarrowed
    ? { title: 'No matching records', text: 'Change the start or the search. Searches are case-sensitive.' }
    : { title: 'No records', text: 'Produce a record, or start a live tail to wait for one.' };
}

/**
 * @param {string} topic @param {string | null} match @param {(record: any) => void} open
 * @returns {import('../lib/kit.js').Column<any>[]}
 */
function columns(topic, match, open) {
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
    { title: 'Key', cell: (record) => h('div', { class: 'record-key' }, preview(record.key, record.key_info, match)) },
    { title: 'Value', type: 'truncate', cell: (record) => preview(record.value, record.value_info, match) },
    { title: 'Size', type: 'number', optional: true, hint: 'Size of the value',
      cell: (record) => muted(format.bytes(record.value_info?.size_bytes)) },
  ];
}

class RecordsView {
  controls = stack();
  results = h('div', { class: 'stack records' });
  /** @type {Scan | undefined} */
  scan;

  /** @param {string} topic @param {import('../lib/kit.js').Page} page */
  constructor(topic, { query, signal }) {
    this.topic = topic;
    this.query = query;
    this.signal = signal;
  }

  showForm() {
    fill(this.controls, queryForm(this.query, (changes) => {
      const isNew = Object.entries(changes).some(([name, value]) => (value || null) !== this.query.get(name));
      // Back returns to the previous search.
      if (isNew) history.pushState(null, '');
      setQuery(changes);
      this.restart();
    }));
  }

  restart = () => {
    const { topic, query, signal } = this;
    if (query.has('start')) setQuery({ live: null });
    this.scan?.stop();
    /** @type {Scan} */
    const scan = new Scan({
      topic, signal, query: requestOf(query), live: query.has('live'),
      onChange: () => patch(this.results, () => this.render(scan)),
    });
    this.scan = scan;
    scan.run();
  };

  /** Keeps the results of a search and the position of a live tail. */
  onProduced = () => {
    const { signal, query } = this;
    if (!signal.aborted && !hasFilter(query) && !query.has('live') && !query.has('start')) this.restart();
  };

  /** @param {{ partition: number, offset: string }} record */
  open = ({ partition, offset }) => {
    const { key_format: key, value_format: value } = settingsOf(this.query);
    setQuery({ record: `${partition}-${offset}` });
    recordDrawer({ topic: this.topic, partition, offset }, { key_format: key, value_format: value },
      { onClose: () => setQuery({ record: null }), onProduced: this.onProduced });
  };

  /** @param {Scan} scan */
  actions(scan) {
    const { live } = scan.options;
    const toggleLive = () => {
      setQuery({ live: live ? null : 1, start: null, offset: null, time: null });
      this.showForm();
      this.restart();
    };
    const pause = scan.running
      ? button('Pause', () => scan.stop(), { icon: 'pause' })
      : button('Resume', () => void scan.run(), { icon: 'play' });
    return row(live ? pause : button('Refresh', this.restart, { icon: 'refresh' }),
      button(live ? 'Stop tail' : 'Live tail', toggleLive, { icon: live ? 'close' : 'play' }),
      actionButton('Produce', () => produceDialog(this.topic, scan.rows, this.onProduced), { icon: 'plus' }));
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
      table({
        label: 'Records', rows: scan.rows, columns: columns(topic, query.get('q'), open), onRowClick: open,
        key: (record) => `${record.partition}-${record.offset}`,
        empty: emptyText(scan, isSearch || query.has('start') || query.has('partition')),
      }),
      scan.cursor && !scan.options.live && button(scan.last.has_more ? next : 'Retry unavailable partitions',
        () => void scan.run(), { disabled: scan.running })];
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
  view.showForm();
  view.restart();
  const [, partition, offset] = /^(\d+)-(\d+)$/.exec(query.get('record') ?? '') ?? [];
  if (offset) view.open({ partition: Number(partition), offset });
  return [view.controls, view.results];
}
