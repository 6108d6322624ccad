// The dialogs that produce and resend a record.
import {
  api, button, field, formDialog, grid, h, href, navigate, notice, stack, toast, toolbar, when,
} from '../../lib/kit.js';

/** @import { Address } from './content.js' */
/** @import { Values } from '../../lib/kit.js' */

const encodings = [['text', 'Text'], ['hex', 'Hex'], ['base64', 'Base64'], ['null', 'Null']];
const registry = ['registry', 'JSON with a schema'];

/** @param {Address} address */
export const recordHref = ({ topic, partition, offset }) => href(['topics', topic, 'records'], { partition, offset });

/** @param {string | undefined} text */
const optionalNumber = (text) => (text ? Number(text) : null);

/** @param {{ transaction: string | null }} record */
export function transactionWarning({ transaction }) {
  return transaction && transaction !== 'committed' && notice('warning',
    transaction === 'open' ? 'This record is in or after an open transaction' : "This record's transaction was aborted",
    ', so read_committed consumers do not see it.');
}

/** @param {Address} sent */
function announce(sent) {
  toast(`Produced to ${sent.topic}, partition ${sent.partition}, offset ${sent.offset}`,
    { action: { label: 'View', run: () => navigate(recordHref(sent)) } });
}

/** @param {Values} values @param {string} name Of the form field. @param {string} as The field of the request. */
function encoded(values, name, as = name) {
  const chosen = values[`${name}_format`];
  if (chosen === 'null') return { [as]: null };
  if (chosen === 'empty') return { [as]: '' };
  return { [as]: name === 'key' ? values.key || null : values[name], [`${as}_format`]: chosen };
}

/** @param {string} name */
const hasContent = (name) => (/** @type {Values} */ values) => !['null', 'empty'].includes(values[`${name}_format`]);

/** @param {string} topic @param {'key' | 'value'} name @param {string} label @param {any[]} rows */
function contentFields(topic, name, label, rows) {
  // Plain text would break the consumers of a topic that uses schemas.
  const value = rows.some((record) => record[`${name}_info`]?.schema_id) ? 'registry' : 'text';
  const options = [...encodings, ['empty', 'Empty'], registry];
  const schema = when((values) => values[`${name}_format`] === 'registry', field({
    name: `${name}_schema_id`, label: `${label} schema ID`, type: 'integer', placeholder: `Latest ${topic}-${name}`,
  }));
  return [field({ name: `${name}_format`, label: `${label} format`, options, value }), schema];
}

/** @param {number} id @param {() => void} onRemove */
function headerFields(id, onRemove) {
  const name = `header${id}`;
  /** @type {HTMLElement} */
  const element = toolbar(field({ name: `${name}_key`, label: 'Header key', required: true }),
    when(hasContent(name), field({ name, label: 'Header value' })),
    field({ name: `${name}_format`, label: 'Header format', options: encodings }),
    button('Remove header', () => {
      element.remove();
      onRemove();
    }, { icon: 'trash', iconOnly: true }));
  return element;
}

/** @param {string} topic @param {any[]} rows The displayed records. @param {() => void} onProduced */
export function produceDialog(topic, rows, onProduced) {
  const headers = stack();
  let lastId = 0;
  /** @type {HTMLElement} */
  const add = button('Add header', () => {
    headers.appendChild(headerFields(++lastId, () => add.focus())).querySelector('input')?.focus();
  }, { icon: 'plus' });
  formDialog({
    title: `Produce to ${topic}`,
    size: 'wide',
    submit: 'Produce',
    async onSubmit(values) {
      announce(await api.post('topics/{topic}/records', { topic }, {
        ...encoded(values, 'key'),
        ...encoded(values, 'value'),
        key_schema_id: optionalNumber(values.key_schema_id),
        value_schema_id: optionalNumber(values.value_schema_id),
        partition: optionalNumber(values.partition),
        headers: Object.keys(values).flatMap((name) => /^header\d+(?=_key)/.exec(name) ?? [])
          .map((name) => ({ key: values[`${name}_key`], ...encoded(values, name, 'value') })),
      }));
      onProduced();
    },
  },
  when(hasContent('key'), field({ name: 'key', label: 'Key', placeholder: 'null' })),
  when(hasContent('value'), field({ name: 'value', label: 'Value', type: 'textarea', attributes: { rows: 8 } })),
  when((values) => values.value_format === 'null',
    notice('warning', 'A null value is a tombstone. In a compacted topic, it deletes the key.')),
  grid(contentFields(topic, 'key', 'Key', rows), contentFields(topic, 'value', 'Value', rows),
    field({ name: 'partition', label: 'Partition', type: 'integer', placeholder: 'By key' })),
  headers, add);
}

/** @param {Address} address @param {any} record @param {() => void} onProduced */
export function resendDialog(address, record, onProduced) {
  const letter = record.dead_letter;
  const warning = transactionWarning(record);
  const home = letter ?? address;
  // A share group's dead-letter record never has the original's headers.
  const sources = letter?.kind === 'share_group' && [
    ['original', `The original: ${letter.topic}, partition ${letter.partition}, offset ${letter.offset}`],
    ...(letter.has_copy ? [['copy', 'This copy, which lacks the original headers']] : [])];
  const partitionField = { name: 'partition', label: 'Partition', type: 'integer', placeholder: 'By key' };
  formDialog({
    title: 'Resend record',
    submit: 'Resend',
    async onSubmit(values) {
      const { topic, partition, offset } = values.source === 'original' ? letter : address;
      announce(await api.post('topics/{topic}/records/{partition}/{offset}/resend', { topic, partition, offset }, {
        topic: values.topic, partition: optionalNumber(values.partition),
        remove_dead_letter_headers: Boolean(values.clean), allow_uncommitted: Boolean(values.uncommitted),
        expected_timestamp: values.source === 'original' ? null : record.timestamp,
      }));
      onProduced();
    },
  },
  h('p', null, 'Produces a copy of the key, value and headers with a new timestamp. ',
    'Every group that consumes the target topic receives it.'),
  warning && [warning,
    field({ name: 'uncommitted', label: 'Make it visible to all consumers', type: 'checkbox', required: true })],
  sources && field({ name: 'source', label: 'Record to send', options: sources }),
  grid(field({ name: 'topic', label: 'Target topic', value: home.topic, required: true }),
    when(({ topic }) => topic === home.topic, field({ ...partitionField, value: home.partition, placeholder: '' })),
    when(({ topic }) => topic !== home.topic, field(partitionField))),
  letter && when(({ source }) => source !== 'original',
    field({ name: 'clean', label: 'Remove the dead-letter headers', type: 'checkbox', value: true })));
}
