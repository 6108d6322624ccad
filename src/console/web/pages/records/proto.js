// A topic's .proto file, for Protobuf records without a schema ID. The browser stores it, because a URL is too short.
import {
  api, button, errorNotice, field, fill, formDialog, grid, h, isAbort, session, stack, toast,
} from '../../lib/kit.js';

/** @typedef {{ proto_file: string, key_message: string, value_message: string }} Proto */

const bytesMax = 256 * 1024;
/** The files that the browser's storage rejected. @type {Map<string, Proto | null>} */
const unsaved = new Map();

/** @param {string} topic */
const keyOf = (topic) => `jackdaw.proto.${session.cluster_id}.${topic}`;

/** @param {string} topic @returns {Proto | null} */
export function protoOf(topic) {
  if (unsaved.has(topic)) return unsaved.get(topic) ?? null;
  try {
    return JSON.parse(localStorage.getItem(keyOf(topic)) ?? 'null');
  } catch {
    return null;
  }
}

/** @param {string} topic @param {Proto | null} proto */
function save(topic, proto) {
  try {
    if (proto) localStorage.setItem(keyOf(topic), JSON.stringify(proto));
    else localStorage.removeItem(keyOf(topic));
    unsaved.delete(topic);
  } catch {
    unsaved.set(topic, proto);
    toast('The browser could not store the change. It applies until you reload the page.', { tone: 'warning' });
  }
}

/** @param {Element} wrapper The result of `field`. */
export const controlOf = (wrapper) => /** @type {HTMLInputElement} */ (wrapper.querySelector('[name]'));

/** @param {Element} wrapper A field with options. @param {string[]} names @param {string | null} [selected] */
export function listMessages(wrapper, names, selected) {
  fill(controlOf(wrapper), names.map((name) => h('option', { value: name, selected: name === selected }, name)));
}

/** @param {(text: string) => void} onText @param {(error: unknown) => void} onError */
function fileField(onText, onError) {
  return field({
    name: 'file', label: 'Choose a file', type: 'file',
    attributes: {
      accept: '.proto',
      onchange({ target: { files: [file] } }) {
        if (file?.size > bytesMax) onError(new Error('The file exceeds 256 KiB.'));
        else file?.text().then(onText, onError);
      },
    },
  });
}

/** @param {string} topic @param {() => void} onChange */
export function protoDialog(topic, onChange) {
  const stored = protoOf(topic);
  const problem = stack();
  const showError = (/** @type {unknown} */ error) => isAbort(error) || fill(problem, errorNotice(error));
  const selects = /** @type {const} */ (['value_message', 'key_message']).map((name) => ({
    name, element: field({ name, label: name === 'key_message' ? 'Key message' : 'Value message', options: [] }),
  }));
  let listed = '';
  let timer = 0;
  async function list() {
    const proto_file = controlOf(text).value;
    if (!proto_file) return [];
    const { value } = await api.query('topics/{topic}/records/schemas', { topic }, { proto_file });
    if (proto_file !== controlOf(text).value) return [];
    for (const { name, element } of selects) {
      listMessages(element, value.messages, controlOf(element).value || stored?.[name]);
    }
    listed = proto_file;
    fill(problem);
    return value.messages;
  }
  const text = field({
    name: 'proto_file', label: 'Or paste its text', type: 'textarea', value: stored?.proto_file, required: true,
    hint: `Stored in this browser for ${topic}. Links do not include it.`, attributes: { rows: 12 },
    onInput() {
      clearTimeout(timer);
      timer = setTimeout(() => list().catch(showError), 400);
    },
  });
  /** @param {Proto | null} proto */
  function finish(proto) {
    save(topic, proto);
    element.close();
    onChange();
  }
  const element = formDialog({
    title: 'Protobuf schema', size: 'wide', submit: 'Use schema', changes: false,
    buttons: stored && button('Remove schema', () => finish(null)),
    async onSubmit({ proto_file }) {
      clearTimeout(timer);
      fill(problem);
      if (proto_file !== listed && (await list()).length !== 1) throw new Error('Select the message of the records.');
      const [value_message, key_message] = selects.map((select) => controlOf(select.element).value);
      finish({ proto_file, key_message, value_message });
    },
  }, fileField((content) => {
    controlOf(text).value = content;
    list().catch(showError);
  }, showError), text, problem, grid(selects.map((select) => select.element)));
  list().catch(showError);
}
