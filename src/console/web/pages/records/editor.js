// The editor of a key or value, for producing and for resending.
import { api, button, field, fill, h, isAbort, messageOf, notice, stack, toolbar, when } from '../../lib/kit.js';
import { plainFormats, protoFormat, windowOptions } from './content.js';
import { indentJson, locateField } from './json.js';
import { controlOf, listMessages, protoOf } from './proto.js';

/** @import { Values } from '../../lib/kit.js' */
/**
 * @typedef {object} Draft
 * @property {string} format An input format, "null" or "empty".
 * @property {string} text
 * @property {boolean} [usesCrlf]
 * @property {number | null} [schemaId]
 * @property {string | null} [message]
 * @property {string} [window]
 */

/** A textarea turns every line break into LF. CRLF is restored later, and other uses of CR are edited as hex.
 * @param {string} format @param {string} text @returns {Draft} */
export function draftOf(format, text) {
  if (format !== 'text' || !text.includes('\r')) return { format, text };
  if (!/\r(?!\n)|(?<!\r)\n/.test(text)) return { format, text: text.replaceAll('\r', ''), usesCrlf: true };
  const bytes = [...new TextEncoder().encode(text)];
  return { format: 'hex', text: bytes.map((byte) => byte.toString(16).padStart(2, '0')).join('') };
}

/** @param {Draft} draft @param {string} format @param {string} text */
export const withLineBreaks = (draft, format, text) => (
  draft.usesCrlf && format === 'text' ? text.replace(/\r?\n/g, '\r\n') : text);

/** @param {string} format */
const hasSchema = (format) => format === 'registry' || format === 'protobuf';

/** @param {HTMLElement & { value: string }} editor @param {number} position */
function scrollToPosition(editor, position) {
  // A copy that ends at the position measures wrapped lines too.
  const copy = h('textarea', { rows: 1 }, editor.value.slice(0, position));
  editor.after(copy);
  editor.scrollTop = copy.scrollHeight - editor.clientHeight / 2;
  copy.remove();
}

export class PartEditor {
  #lookups = 0;
  #template = '';
  #problem = stack();
  #error = h('small', { class: 'toned danger record-error', role: 'alert', hidden: true });

  /**
   * @param {string} topic Its subjects provide the schemas. @param {'key' | 'value'} name @param {Draft} draft
   * @param {boolean} isNew Starts from the schema's template. An existing record keeps its text.
   * @param {string} [protoTopic] The topic whose .proto file applies.
   */
  constructor(topic, name, draft, isNew, protoTopic = topic) {
    this.topic = topic;
    this.proto = protoOf(protoTopic);
    this.name = name;
    this.draft = draft;
    this.isNew = isNew;
    const label = name === 'key' ? 'Key' : 'Value';
    const attributes = { onchange: () => this.#loadSchema() };
    const options = [...plainFormats, ['registry', 'JSON with a schema'], ...(this.proto ? [protoFormat] : []),
      ['empty', 'Empty'], ['null', 'Null']];
    /** @param {string} suffix @param {string} title @param {Partial<Parameters<typeof field>[0]>} more */
    const setting = (suffix, title, more) => field({
      name: `${name}_${suffix}`, label: `${label} ${title}`, attributes, ...more,
    });
    this.format = setting('format', 'format', { options, value: draft.format });
    this.schemaId = setting('schema_id', 'schema ID',
      { type: 'integer', value: draft.schemaId, placeholder: 'Latest' });
    this.message = setting('message', 'message', { options: draft.message ? [draft.message] : [] });
    this.message.hidden = !draft.message;
    this.window = draft.window && setting('window', 'window', { options: windowOptions, value: draft.window });
    this.text = field({
      name, label, type: 'textarea', value: draft.text, placeholder: name === 'key' ? 'null' : '',
      attributes: { rows: name === 'key' ? Math.min(6, draft.text.split('\n').length) : 10 },
      onInput: () => this.clearError(),
    });
    this.text.append(this.#error);
    const formatIn = (/** @type {Values} */ values) => values[`${name}_format`];
    this.element = h('div', { class: 'stack record-editor' },
      toolbar(this.format, when((values) => formatIn(values) === 'registry', this.schemaId),
        when((values) => hasSchema(formatIn(values)), this.message,
          button('Reset to template', () => this.#loadSchema(true), { name: `Reset to template: ${name}` })),
        this.window),
      this.#problem, when((values) => !['null', 'empty'].includes(formatIn(values)), this.text),
      name === 'value' && when((values) => formatIn(values) === 'null',
        notice('warning', 'A null value is a tombstone. In a compacted topic, it deletes the key.')));
    this.#loadSchema();
  }

  /** @param {string} format */
  async #lookUp(format) {
    const { topic, name } = this;
    const id = controlOf(this.schemaId).value;
    const proto = format === 'protobuf' ? this.proto : null;
    const source = proto ? { proto_file: proto.proto_file } : { [`${name}_schema_id`]: id ? Number(id) : null };
    /** @param {object} body */
    const read = async (body) => (await api.query('topics/{topic}/records/schemas', { topic }, body))[name];
    // The selected message may belong to the previous schema, and the server rejects an unknown one.
    const schema = await read(source);
    const wanted = controlOf(this.message).value || proto?.[`${name}_message`];
    const isOther = wanted !== schema.message && schema.messages.includes(wanted);
    return isOther ? read({ ...source, [`${name}_message`]: wanted }) : schema;
  }

  /** Text that the user has edited is replaced only on request. @param {boolean} [replaces] */
  async #loadSchema(replaces = false) {
    const lookup = ++this.#lookups;
    const format = controlOf(this.format).value;
    fill(this.#problem);
    if (!hasSchema(format)) return this.#useTemplate('', false);
    try {
      const schema = await this.#lookUp(format);
      if (lookup !== this.#lookups) return;
      if (schema.state !== 'present') {
        throw new Error(schema.error ?? `Subject ${schema.subject} does not exist. Enter a schema ID.`);
      }
      listMessages(this.message, schema.messages, schema.message);
      this.message.hidden = !schema.messages.length;
      if (schema.error && (this.isNew || replaces)) throw new Error(`There is no template: ${schema.error}`);
      this.#useTemplate(schema.template ?? '', replaces);
    } catch (error) {
      if (lookup === this.#lookups && !isAbort(error)) fill(this.#problem, notice('warning', messageOf(error)));
    }
  }

  /** @param {string} json @param {boolean} replaces */
  #useTemplate(json, replaces) {
    const editor = controlOf(this.text);
    if (!replaces && (!this.isNew || (editor.value && editor.value !== this.#template))) return;
    const window = this.window ? controlOf(this.window).value : 'none';
    const now = JSON.stringify(new Date());
    const end = window === 'session' ? `,"end":${now}` : '';
    this.#template = indentJson(window === 'none' ? json : `{"key":${json || '""'},"start":${now}${end}}`);
    editor.value = this.#template;
    if (this.name === 'key') editor.setAttribute('rows', String(Math.min(6, this.#template.split('\n').length)));
    editor.dispatchEvent(new Event('input', { bubbles: true }));
  }

  /** The RecordReplacement of the API. @param {Values} values */
  read(values) {
    const { name, draft } = this;
    const format = values[`${name}_format`];
    if (format === 'null' || (name === 'key' && values.key === '')) return { text: null };
    if (format === 'empty') return { text: '', format: 'text' };
    const id = values[`${name}_schema_id`];
    return {
      text: withLineBreaks(draft, format, values[name]), format, json_style: 'readable',
      schema_id: id ? Number(id) : null, message: values[`${name}_message`], window: values[`${name}_window`],
    };
  }

  /** @param {Values} values */
  isChanged(values) {
    const { name, draft } = this;
    const original = {
      '': draft.text, _format: draft.format, _schema_id: draft.schemaId, _message: draft.message, _window: draft.window,
    };
    return Object.entries(original).some(([suffix, value]) => name + suffix in values
      && values[name + suffix] !== String(value ?? ''));
  }

  clearError() {
    this.#error.hidden = true;
    controlOf(this.text).ariaInvalid = null;
  }

  /** Selects the field. Returns false if it is in another part, or if the editor is not visible.
   * @param {string} path Such as value.items.0.price. @param {string} text */
  showError(path, text) {
    const editor = controlOf(this.text);
    if (!`${path}.`.startsWith(`${this.name}.`) || !editor.offsetParent) return false;
    fill(this.#error, text);
    this.#error.hidden = false;
    editor.ariaInvalid = 'true';
    editor.focus();
    const range = locateField(editor.value, path.slice(this.name.length + 1));
    if (range) {
      editor.setSelectionRange(range.start, range.end);
      scrollToPosition(editor, range.start);
    }
    this.text.scrollIntoView({ block: 'nearest' });
    return true;
  }
}
