// The drawer that shows one record.
import {
  actionButton, api, card, dialog, field, format, h, href, icon, keyValues, link, load, mono, notice, row, table,
  toolbar,
} from '../../lib/kit.js';
import { contentBlock, formatNames, formatOptions, preview } from './content.js';
import { recordHref, resendDialog, transactionWarning } from './produce.js';

/** @import { Address, Info } from './content.js' */

const path = 'topics/{topic}/records/{partition}/{offset}';

/** @param {any} letter */
function deadLetterNotice(letter) {
  const { topic, partition, offset, reason } = letter;
  return notice('info', h('strong', null, 'Dead-letter record from '),
    partition === null || offset === null
      ? link(href(['topics', topic]), topic)
      : link(recordHref(letter), `${topic}, partition ${partition}, offset ${offset}`),
    reason && h('p', null, reason),
    !letter.has_copy && h('p', null, 'It has no copy of the key or value. Resend uses the original record.'));
}

/** @param {Address} address @param {any} record @param {'key' | 'value'} part @param {Element} formatField */
function contentCard(address, record, part, formatField) {
  /** @type {Info | null} */
  const info = record[`${part}_info`];
  const download = api.url(`${path}/download`, { ...address, part });
  return card({
    title: format.sentence(part),
    description: info && [formatNames[info.format], info.schema_id !== null && ` · schema ID ${info.schema_id}`,
      ` · ${format.bytes(info.size_bytes)}`],
    actions: info && [formatField,
      h('a', { class: 'button', href: download, download: true, 'aria-label': `Download ${part}` },
        icon('download'), 'Download')],
  },
  info?.fallback_reason && notice('warning', info.fallback_reason),
  info?.truncated && notice('info', `The ${part} is truncated. Download it to get all bytes.`),
  contentBlock(record[part], info));
}

/** @param {any} record */
function headersCard({ headers, header_count: count }) {
  const description = count > headers.length && `The first ${headers.length} of ${format.number(count)}`;
  return count > 0 && card({ title: 'Headers', description }, table({
    label: 'Headers',
    rows: headers,
    columns: [{ title: 'Key', cell: (header) => mono(header.key) },
      { title: 'Value', cell: (header) => preview(header.value, header.value_info) }],
  }));
}

/**
 * @param {Address} address @param {Record<string, string>} formats
 * @param {{ onClose: () => void, onProduced: () => void }} events
 */
export function recordDrawer(address, formats, { onClose, onProduced }) {
  const [keyFormat, valueFormat] = ['key_format', 'value_format'].map((name) => field({
    name, label: format.label(name), hideLabel: true, options: formatOptions, value: formats[name],
    onInput(value) {
      formats[name] = value;
      body.reload();
    },
  }));
  const body = load((signal) => api.get(path, { ...address, ...formats }, signal), (record) => [
    toolbar(keyValues([['Topic', address.topic], ['Timestamp', record.timestamp < 0
      ? null : `${format.preciseTime(record.timestamp)} (${format.ago(record.timestamp)})`]]),
    row(actionButton('Resend', () => resendDialog(address, record, onProduced), { icon: 'send' }))),
    transactionWarning(record),
    record.dead_letter && deadLetterNotice(record.dead_letter),
    contentCard(address, record, 'key', keyFormat), contentCard(address, record, 'value', valueFormat),
    headersCard(record),
  ], { poll: 0 });
  dialog({ title: `Partition ${address.partition}, offset ${address.offset}`, size: 'drawer', onClose }, body);
}
