// The dialogs that produce, resend and edit a record.
import {
  api, ApiError, checkedDenialOf, field, fill, format, formDialog, grid, h, href, isAbort, messageOf, navigate, notice,
  onTopic, stack, toast, when,
} from '../../lib/kit.js';
import { draftOf, PartEditor } from './editor.js';
import { headersEditor } from './headers.js';
import { indentJson } from './json.js';
import { protoOf } from './proto.js';
import { readRecord } from './settings.js';

/** @import { Address, Info } from './content.js' */
/** @import { Draft } from './editor.js' */
/** @import { Settings } from './settings.js' */
/** @import { Child, Values } from '../../lib/kit.js' */

const parts = /** @type {const} */ (['key', 'value']);
/** The most text that the server returns for a key or value. */
const textBytesMax = 512 * 1024;
const partitionField = { name: 'partition', label: 'Partition', type: 'integer', placeholder: 'By key' };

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

/** @param {Address & { warning?: string | null }} sent */
function announce(sent) {
  toast(`Produced to ${sent.topic}, partition ${sent.partition}, offset ${sent.offset}`,
    { action: { label: 'View', run: () => navigate(recordHref(sent)) } });
  // This tone stays until it is dismissed.
  if (sent.warning) toast(sent.warning, { tone: 'danger' });
}

/** Sends a record. If the server rejects a field, selects it and returns false to keep the dialog open.
 * @param {PartEditor[]} editors @param {() => void} onProduced @param {() => Promise<Address>} request */
async function send(editors, onProduced, request) {
  for (const editor of editors) editor.clearError();
  try {
    announce(await request());
  } catch (error) {
    const path = error instanceof ApiError && error.field;
    if (path && editors.some((editor) => editor.showError(path, messageOf(error)))) return false;
    throw error;
  }
  onProduced();
  return true;
}

/** @param {string} topic @param {Values} values */
const protoFileFor = (topic, values) => (
  parts.some((name) => values[`${name}_format`] === 'protobuf') ? protoOf(topic)?.proto_file : undefined);

/** @param {'key' | 'value'} name @param {Settings} settings */
const windowOf = (name, settings) => (name === 'key' && settings.key_window !== 'none' ? settings.key_window : '');

/**
 * Follows the topic's records, because plain text would break the consumers of a topic that uses schemas.
 * @param {'key' | 'value'} name @param {any} schema @param {any[]} rows @param {Settings} settings @returns {Draft}
 */
function newDraft(name, schema, rows, settings) {
  const draft = { text: '', window: windowOf(name, settings) };
  const viewed = settings[`${name}_format`];
  /** @type {Info[]} */
  const infos = rows.map((record) => record[`${name}_info`]).filter(Boolean);
  const schemaId = infos.find((info) => info.schema_id)?.schema_id;
  if (['protobuf', 'int32', 'int64', 'float', 'double', 'uuid'].includes(viewed)) return { ...draft, format: viewed };
  if (schema.state !== 'present') return { ...draft, format: schemaId ? 'registry' : 'text', schemaId };
  // A JSON Schema subject can also describe plain JSON.
  const isPlain = schema.type === 'JSON' && !schemaId && infos.some((info) => info.format === 'json');
  if (isPlain && !draft.window) return { format: 'text', text: indentJson(schema.template ?? '') };
  return { ...draft, format: 'registry' };
}

/**
 * @param {string} topic @param {any[]} rows The displayed records. @param {Settings} settings
 * @param {() => void} onProduced
 */
export async function produceDialog(topic, rows, settings, onProduced) {
  const schemas = await api.query('topics/{topic}/records/schemas', { topic }, {}).catch((error) => {
    if (isAbort(error)) throw error;
    const unknown = { state: 'unknown', error: messageOf(error) };
    return { key: unknown, value: unknown };
  });
  const unknown = parts.map((name) => schemas[name]).find((schema) => schema.state === 'unknown');
  const editors = parts.map((name) => new PartEditor(topic, name, newDraft(name, schemas[name], rows, settings), true));
  const headers = headersEditor();
  formDialog({
    title: `Produce to ${topic}`,
    size: 'wide',
    submit: 'Produce',
    onSubmit(values) {
      const [key, value] = editors.map((editor) => editor.read(values));
      return send(editors, onProduced, () => api.post('topics/{topic}/records', { topic }, {
        key: key.text, key_format: key.format, key_schema_id: key.schema_id, key_message: key.message,
        key_window: key.window, value: value.text, value_format: value.format, value_schema_id: value.schema_id,
        value_message: value.message, json_style: 'readable', proto_file: protoFileFor(topic, values),
        partition: optionalNumber(values.partition), headers: headers.read(values) ?? [],
      }));
    },
  },
  unknown && notice('warning', `The topic may have a schema that could not be read: ${unknown.error}`),
  editors.map((editor) => editor.element), headers.fields, grid(field(partitionField)));
}

/** @param {Address} home The proposed target. @param {(values: Values) => boolean} [hasNewKey] */
function targetFields(home, hasNewKey) {
  const denial = stack();
  let checks = 0;
  /** @param {string} topic */
  async function check(topic) {
    const current = ++checks;
    const reason = topic && await checkedDenialOf(onTopic('WRITE', topic));
    if (current === checks) fill(denial, reason && notice('warning', reason));
  }
  check(home.topic);
  const staysHome = (/** @type {Values} */ values) => values.topic === home.topic && !hasNewKey?.(values);
  return [grid(field({
    name: 'topic', label: 'Target topic', value: home.topic, required: true,
    attributes: { onchange: ({ target }) => check(target.value) },
  }),
  when(staysHome, field({ ...partitionField, value: home.partition, placeholder: '' })),
  when((values) => !staysHome(values), field(partitionField))), denial];
}

/** @param {any} record */
function uncommittedFields(record) {
  const warning = transactionWarning(record);
  return warning && [warning,
    field({ name: 'uncommitted', label: 'Make it visible to all consumers', type: 'checkbox', required: true })];
}

const cleanField = () => field({
  name: 'clean', label: 'Remove the dead-letter headers', type: 'checkbox', value: true,
});

/** @param {Address} source @param {Values} values @param {object} more Other fields of the request. */
function resend({ topic, partition, offset }, values, more) {
  return api.post('topics/{topic}/records/{partition}/{offset}/resend', { topic, partition, offset }, {
    topic: values.topic, partition: optionalNumber(values.partition),
    remove_dead_letter_headers: Boolean(values.clean), allow_uncommitted: Boolean(values.uncommitted), ...more,
  });
}

/** @param {Address} address @param {any} record @param {() => void} onProduced */
export function resendDialog(address, record, onProduced) {
  const letter = record.dead_letter;
  // A share group's dead-letter record never has the original's headers.
  const sources = letter?.kind === 'share_group' && [
    ['original', `The original: ${letter.topic}, partition ${letter.partition}, offset ${letter.offset}`],
    ...(letter.has_copy ? [['copy', 'This copy, which lacks the original headers']] : [])];
  formDialog({
    title: 'Resend record',
    submit: 'Resend',
    async onSubmit(values) {
      announce(await (values.source === 'original'
        ? resend(letter, values, {}) : resend(address, values, { expected_timestamp: record.timestamp })));
      onProduced();
    },
  },
  h('p', null, 'Produces a copy of the key, value and headers with a new timestamp. ',
    'Every group that consumes the target topic receives it.'),
  uncommittedFields(record),
  sources && field({ name: 'source', label: 'Record to send', options: sources }),
  targetFields(letter ?? address),
  letter && when(({ source }) => source !== 'original', cleanField()));
}

/** @param {'key' | 'value'} name @param {any} record @param {Settings} settings @returns {Draft} */
function existingDraft(name, record, settings) {
  /** @type {Info | null} */
  const info = record[`${name}_info`];
  const text = record[name];
  if (!info || !text) return { format: info ? 'empty' : 'null', text: '' };
  const window = info.format === 'windowed' ? settings.key_window : '';
  if (info.schema_id !== null || info.message) {
    // The JSON of a JSON Schema record is its stored bytes, so it keeps its layout.
    return {
      format: info.schema_id === null ? 'protobuf' : 'registry', schemaId: info.schema_id, message: info.message,
      text: info.format === 'json_schema' ? text.replace(/\r\n?/g, '\n') : indentJson(text), window,
    };
  }
  // The format uuid writes text, which would change the encoding of a binary UUID.
  if (info.format === 'uuid' && Number(info.size_bytes) === 16) return draftOf('hex', text.replaceAll('-', ''));
  const shown = window ? settings.key_format : info.format;
  return { ...draftOf(['auto', 'json'].includes(shown) ? 'text' : shown, text), window };
}

/**
 * Reads as much text as the server returns. The raw style would drop unknown Protobuf fields.
 * @param {Address} address @param {any} letter @param {Settings} settings
 * @returns {Promise<{ source: Address, record: any, note?: Child }>}
 */
async function loadForEditing(address, letter, settings) {
  /** @param {Address} source */
  const read = async (source) => (
    { source, record: await readRecord(source, { ...settings, json_style: 'readable' }, { maxBytes: textBytesMax }) });
  if (letter?.kind !== 'share_group') return read(address);
  try {
    const place = `${letter.topic}, partition ${letter.partition}, offset ${letter.offset}`;
    return { ...await read(letter), note: notice('info', `You are editing the original record: ${place}.`) };
  } catch (error) {
    if (!letter.has_copy || isAbort(error)) throw error;
    const note = notice('warning', 'You are editing the dead-letter copy, which lacks the original headers. ',
      `The original could not be read: ${messageOf(error)}`);
    return { ...await read(address), note };
  }
}

/** @param {Address} address @param {any} shown @param {Settings} settings @param {() => void} onProduced */
export async function editDialog(address, shown, settings, onProduced) {
  const letter = shown.dead_letter;
  const home = letter ?? address;
  const { source, record, note } = await loadForEditing(address, letter, settings);
  const editors = parts.filter((name) => !record[`${name}_info`]?.truncated)
    .map((name) => new PartEditor(home.topic, name, existingDraft(name, record, settings), false, address.topic));
  const editorOf = (/** @type {string} */ name) => editors.find((editor) => editor.name === name);
  const headers = headersEditor(record);
  formDialog({
    title: 'Edit and resend record',
    size: 'wide',
    submit: 'Resend',
    onSubmit(values) {
      const edits = editors.filter((editor) => editor.isChanged(values))
        .map((editor) => [editor.name, editor.read(values)]);
      return send(editors, onProduced, () => resend(source, values, {
        ...Object.fromEntries(edits), headers: headers.read(values), expected_timestamp: record.timestamp,
        proto_file: protoFileFor(address.topic, values),
      }));
    },
  },
  h('p', null, 'Produces a new record, and leaves the original in place. Parts that you do not edit are copied byte ',
    'for byte.'),
  note, uncommittedFields(record),
  parts.map((name) => {
    /** @type {Info | null} */
    const info = record[`${name}_info`];
    const advice = info?.malformed && info.format === 'json'
      && h('p', null, 'To encode it with the schema, select the format "JSON with a schema".');
    return [info?.fallback_reason && notice('warning', info.fallback_reason, advice), editorOf(name)?.element
      ?? notice('info', `The ${name} (${format.bytes(info?.size_bytes)}) is too large to edit. It will be copied.`)];
  }),
  headers.fields, targetFields(home, (values) => Boolean(editorOf('key')?.isChanged(values))),
  letter && source === address && cleanField());
}
