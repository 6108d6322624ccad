// The drawer that shows one record.
import {
  actionButton, api, card, dialog, field, format, h, href, icon, keyValues, link, load, mono, notice, onTopic, row,
  table, toolbar,
} from '../../lib/kit.js';
import { contentBlock, formatNames, formatOptions, preview, protoFormat } from './content.js';
import { editDialog, recordHref, resendDialog, transactionWarning } from './produce.js';
import { protoOf } from './proto.js';
import { readRecord } from './settings.js';

/** @import { Address, Info } from './content.js' */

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
  const download = api.url('topics/{topic}/records/{partition}/{offset}/download', { ...address, part });
  return card({
    title: format.sentence(part),
    description: info && [formatNames[info.format], info.message && ` · ${info.message}`,
      info.schema_id !== null && ` · schema ID ${info.schema_id}`, ` · ${format.bytes(info.size_bytes)}`],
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
      { title: 'Value',
        cell: (header) => h('div', { class: 'multiline' }, preview(header.value, header.value_info)) }],
  }));
}

/**
 * @param {Address} address @param {Record<string, string>} settings
 * @param {{ onClose: () => void, onProduced: () => void }} events
 */
export function recordDrawer(address, settings, { onClose, onProduced }) {
  const options = formatOptions.filter((option) => option !== protoFormat || protoOf(address.topic));
  // The dialog checks WRITE, because the user chooses the target topic there.
  const needs = onTopic('READ', address.topic);
  const [keyFormat, valueFormat] = ['key_format', 'value_format'].map((name) => field({
    name, label: format.label(name), hideLabel: true, options, value: settings[name],
    onInput(value) {
      settings[name] = value;
      body.reload();
    },
  }));
  const body = load((signal) => readRecord(address, settings, { signal }), (record) => [
    toolbar(keyValues([['Topic', address.topic], ['Timestamp', record.timestamp < 0
      ? null : `${format.preciseTime(record.timestamp)} (${format.ago(record.timestamp)})`]]),
    row(actionButton('Resend', () => resendDialog(address, record, onProduced), { icon: 'send', needs }),
      actionButton('Edit and resend', () => editDialog(address, record, settings, onProduced),
        { icon: 'edit', needs }))),
    transactionWarning(record),
    record.dead_letter && deadLetterNotice(record.dead_letter),
    contentCard(address, record, 'key', keyFormat), contentCard(address, record, 'value', valueFormat),
    headersCard(record),
  ], { poll: 0 });
  dialog({ title: `Partition ${address.partition}, offset ${address.offset}`, size: 'drawer', onClose }, body);
}
