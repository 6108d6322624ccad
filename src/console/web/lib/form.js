// Fields, forms and dialogs.
import { button, readOnlyReason, refresh, showToasts, toast, toastArea, whileBusy } from './actions.js';
import { isAbort, messageOf } from './api.js';
import { fill, h, stateful, uniqueId } from './dom.js';
import { stack } from './layout.js';
import { errorNotice } from './load.js';
import { currentPage } from './route.js';

/** @import { Attributes, Child, Scalar } from './dom.js' */
/** @typedef {Record<string, string>} Values By field name. A checkbox is "true" or absent. */
/**
 * @typedef {object} FieldOptions
 * @property {string} name
 * @property {string} label
 * @property {string} [type] An input type, "textarea", or "integer" for 64-bit values.
 * @property {Scalar} [value]
 * @property {(string | string[])[]} [options] Makes a select. Each is a value, or a value and its label.
 * @property {string[]} [suggestions]
 * @property {Child} [hint]
 * @property {string} [placeholder]
 * @property {boolean} [required]
 * @property {boolean} [hideLabel]
 * @property {(value: string) => unknown} [onInput]
 * @property {Attributes} [attributes] Of the control, such as min, max and rows.
 */

/** @param {FieldOptions} options @param {Attributes} common */
function control({ type = 'text', value, options }, common) {
  if (options) {
    return h('select', common, options.map((option) => {
      const [key, text = key] = [option].flat();
      return h('option', { value: key, selected: key === String(value ?? '') }, text);
    }));
  }
  if (type === 'textarea') return h('textarea', { rows: 6, ...common }, value);
  if (type === 'checkbox') return h('input', { type, value: 'true', checked: String(value) === 'true', ...common });
  if (type === 'integer') return h('input', { value, pattern: '-?\\d+', title: 'An integer', ...common });
  return h('input', { type, value, ...common });
}

/** @param {FieldOptions} options */
export function field(options) {
  const { name, label, type, hint, suggestions, placeholder, required, hideLabel, onInput, attributes } = options;
  const id = uniqueId();
  return h('div', { class: `field ${type ?? ''}`, key: name },
    h('label', { for: id, class: hideLabel && 'visually-hidden' }, label),
    control(options, {
      id, name, placeholder, required, autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false',
      list: suggestions && `${id}-list`,
      'aria-describedby': hint ? `${id}-hint` : null,
      oninput: ({ target }) => onInput?.(type === 'checkbox' && !target.checked ? '' : target.value),
      ...attributes,
    }),
    suggestions && h('datalist', { id: `${id}-list` }, suggestions.map((value) => h('option', { value }))),
    hint && h('small', { id: `${id}-hint` }, hint));
}

/** @type {WeakMap<Element, (values: Values) => unknown>} */
const conditions = new WeakMap();

/** Fields that are part of their form only while `condition` holds.
 * @param {(values: Values) => unknown} condition @param {Child[]} fields */
export function when(condition, ...fields) {
  const element = h('fieldset', null, fields);
  conditions.set(element, condition);
  return element;
}

/** @param {HTMLFormElement} element */
export const valuesOf = (element) => /** @type {Values} */ (Object.fromEntries(new FormData(element)));

/** @param {HTMLFormElement} element */
function applyConditions(element) {
  let values = valuesOf(element);
  for (const group of element.querySelectorAll('fieldset')) {
    const condition = conditions.get(group);
    if (!condition || group.disabled === !condition(values)) continue;
    group.hidden = group.disabled = !group.disabled;
    // Later conditions can depend on this group's fields.
    values = valuesOf(element);
  }
}

/**
 * @typedef {object} FormOptions
 * @property {string} submit The label of the submit button.
 * @property {(values: Values) => unknown} onSubmit What it throws is shown in the form.
 * @property {(values: Values) => Promise<Child>} [preview] A required first step, repeated after each edit.
 * @property {Child} [buttons] Additional buttons.
 * @property {boolean} [danger]
 * @property {boolean} [changes] Disables submission in read-only mode.
 * @property {boolean} [inline] Lays the fields out as a toolbar.
 */

/** @param {FormOptions} options @param {Child[]} fields */
export function form({ submit, onSubmit, preview, buttons, danger, changes, inline }, ...fields) {
  const outcome = h('div', { class: 'stack outcome', 'aria-live': 'polite' });
  const submitButton = button(submit, null, { kind: 'primary', disabled: changes && readOnlyReason() });
  submitButton.classList.toggle('danger', Boolean(danger));
  let needsPreview = false;
  let edits = 0;

  /** @param {boolean} previewed @param {Child} [content] */
  function show(previewed, content) {
    needsPreview = Boolean(preview) && !previewed;
    fill(submitButton, needsPreview ? 'Preview' : submit);
    fill(outcome, content);
    if (content) outcome.scrollIntoView({ block: 'nearest' });
  }

  async function run() {
    const editsBefore = edits;
    try {
      if (needsPreview) {
        const content = await preview?.(valuesOf(element));
        if (edits === editsBefore) show(true, content);
      } else {
        if (!preview) fill(outcome);
        await onSubmit(valuesOf(element));
      }
    } catch (error) {
      if (!isAbort(error)) show(false, h('div', { role: 'alert' }, errorNotice(error)));
    }
  }

  const element = h('form', {
    class: inline ? 'toolbar' : 'stack',
    // A double click or a held Enter key must not confirm the preview that it requested.
    onkeydown: (event) => preview && event.repeat && event.key === 'Enter' && event.preventDefault(),
    onclick: (event) => event.target === submitButton && event.detail > 1 && event.preventDefault(),
    onsubmit(event) {
      event.preventDefault();
      whileBusy(submitButton, run);
    },
    oninput(event) {
      if (outcome.contains(event.target)) return;
      edits++;
      applyConditions(element);
      if (preview && !needsPreview) show(false);
    },
  }, fields, outcome, h('div', { class: 'row form-buttons' }, buttons, submitButton));
  applyConditions(element);
  show(false);
  return stateful(element);
}

/**
 * Opens a modal dialog, which closes on navigation. A drawer is a full-height panel for details.
 * @typedef {{ title: string, size?: 'wide' | 'drawer', onClose?: () => unknown }} DialogOptions
 * @param {DialogOptions} options @param {Child[]} children
 */
export function dialog({ title, size, onClose }, ...children) {
  const { signal } = currentPage;
  const toasts = toastArea();
  const close = () => element.close();
  // Closing the menu first makes the focus return to its button afterwards.
  /** @type {HTMLElement | null} */ (document.querySelector(':popover-open'))?.hidePopover();
  /** @type {HTMLDialogElement} */
  const element = h('dialog', {
    class: size,
    closedby: size === 'drawer' && 'any',
    'aria-label': title,
    onclose() {
      showToasts(toasts.children);
      element.remove();
      signal.removeEventListener('abort', close);
      if (!signal.aborted) onClose?.();
    },
  }, h('header', { role: 'none' }, h('h2', null, title),
    button('Close', close, { kind: 'quiet', icon: 'close', iconOnly: true })),
  stack(children), toasts);
  signal.addEventListener('abort', close);
  document.body.appendChild(element).showModal();
  /** @type {HTMLElement | null} */ (element.querySelector('form .field > :enabled:not([readonly])'))?.focus();
  return element;
}

/**
 * A dialog for a change. On success it refreshes the page and closes, unless `onSubmit` returns false.
 * @param {DialogOptions & FormOptions} options @param {Child[]} fields
 * @returns {HTMLDialogElement}
 */
export function formDialog(options, ...fields) {
  const element = dialog(options, form({
    changes: true,
    ...options,
    buttons: [button('Cancel', () => element.close()), options.buttons],
    async onSubmit(values) {
      try {
        if ((await options.onSubmit(values)) !== false) element.close();
      } catch (error) {
        if (element.open || isAbort(error)) throw error;
        toast(`${options.title}: ${messageOf(error)}`, { tone: 'danger' });
      }
      refresh();
    },
  }, fields));
  return element;
}

/**
 * Confirms a destructive change. For an irreversible one, pass the `name` that the user has to type.
 * @param {DialogOptions & FormOptions & { name?: string }} options @param {Child[]} consequences
 */
export function confirmDialog({ name, ...options }, ...consequences) {
  return formDialog({
    danger: true,
    ...options,
    onSubmit(values) {
      // An input cannot hold line breaks, but a group ID can.
      if (name && values.confirmation !== name.replace(/[\r\n]/g, '')) throw new Error('The name does not match.');
      return options.onSubmit(values);
    },
  }, consequences.map((part) => (typeof part === 'string' ? h('p', null, part) : part)),
  name && field({ name: 'confirmation', label: `Type ${name} to confirm`, required: true }));
}
