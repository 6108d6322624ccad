// Buttons, toasts and the clipboard.
import { isAbort, messageOf, session } from './api.js';
import { h, uniqueId } from './dom.js';
import { icon } from './icons.js';
import { notice, prose } from './layout.js';
import { checkedDenialOf, denialOf } from './permissions.js';
import { currentPage } from './route.js';

/** @import { Child } from './dom.js' */
/**
 * @typedef {object} ButtonOptions
 * @property {'primary' | 'danger' | 'quiet'} [kind]
 * @property {import('./icons.js').IconName} [icon]
 * @property {boolean} [iconOnly]
 * @property {string} [name] A fuller accessible name, such as "Delete alice" for a row's "Delete".
 * @property {boolean | string} [disabled] A string gives the reason.
 * @property {boolean} [pressed]
 */

export const readOnlyReason = () => session.read_only && 'The console is in read-only mode.';

/** Reloads every `load` and `pagedTable` of the page. */
export const refresh = () => dispatchEvent(new Event('refresh'));

/** Runs `work` unless the control is disabled or busy. @param {Element} control @param {() => unknown} work */
export async function whileBusy(control, work) {
  if (control.ariaBusy || control.ariaDisabled) return;
  control.ariaBusy = 'true';
  try {
    await work();
  } finally {
    control.ariaBusy = null;
  }
}

/**
 * The button is busy until `onClick` completes, and shows a failure as a toast. Without `onClick`, it submits its form.
 * @param {string} label @param {(() => unknown) | null} onClick @param {ButtonOptions} [options]
 */
export function button(label, onClick, { kind, icon: iconName, iconOnly, name, disabled, pressed } = {}) {
  const accessibleName = name ?? (iconOnly ? label : null);
  return h('button', {
    type: onClick ? 'button' : 'submit',
    class: `button ${kind ?? ''} ${iconOnly ? 'square' : ''}`,
    title: typeof disabled === 'string' ? disabled : accessibleName,
    'aria-label': accessibleName,
    'aria-pressed': pressed,
    // Unlike `disabled`, this keeps the button focusable, so that keyboard users can find the reason.
    'aria-disabled': disabled ? true : null,
    onclick: ({ currentTarget: control }) => {
      // Browsers show a title only to mouse users.
      if (control.ariaDisabled && control.title && control.title !== accessibleName) showReason(control.title);
      return onClick && whileBusy(control, onClick).catch((error) => {
        if (!isAbort(error)) toast(prose(messageOf(error)), { tone: 'danger' });
      });
    },
  }, iconName && icon(iconName), !iconOnly && label);
}

/** @param {string} reason */
const showReason = (reason) => toast(reason, { tone: 'info' });

/**
 * A button or menu item that changes the cluster, or opens a dialog that does. It is disabled in read-only mode, and if
 * the user lacks a permission in `needs`, such as `onTopic('WRITE', topic)`. Unknown permissions leave it enabled.
 * @param {string} label @param {() => unknown} onClick
 * @param {ButtonOptions & { needs?: import('./permissions.js').Needs }} [options]
 */
export function actionButton(label, onClick, { needs, ...options } = {}) {
  const disabled = readOnlyReason() || options.disabled;
  const checked = !disabled && session.authorizer_enabled && needs;
  const element = button(label, async () => {
    if (checked) {
      const { signal } = currentPage;
      const denial = await checkedDenialOf(checked);
      signal.throwIfAborted();
      if (denial) return showReason(denial);
    }
    const result = onClick();
    if (result instanceof Promise) await result.finally(refresh);
  }, { ...options, disabled });
  if (checked) {
    // An attribute reaches the displayed button even if `patch` discards this element.
    element.dataset.needs = JSON.stringify(checked);
    showDenial(element);
  }
  return element;
}

/** @param {Element} control */
function showDenial(control) {
  const denial = denialOf(JSON.parse(control.getAttribute('data-needs') ?? '[]'));
  const title = denial || control.ariaLabel;
  control.ariaDisabled = denial ? 'true' : null;
  if (title) control.setAttribute('title', title);
  else control.removeAttribute('title');
}

addEventListener('permissions', () => document.querySelectorAll('[data-needs]').forEach(showDenial));

/** A drop-down list of less common buttons. @param {string} label @param {Child[]} buttons */
export function menu(label, ...buttons) {
  const id = uniqueId();
  /** @param {{ currentTarget: HTMLElement }} event */
  const position = ({ currentTarget: opener }) => {
    const { right, bottom } = opener.getBoundingClientRect();
    document.body.style.setProperty('--menu-right', `${right}px`);
    document.body.style.setProperty('--menu-top', `${bottom + scrollY}px`);
  };
  return [h('button', { type: 'button', class: 'button', popovertarget: id, onclick: position }, label, icon('down')),
    h('div', { id, class: 'menu', popover: true, onclick: (event) => event.currentTarget.hidePopover() }, buttons)];
}

/** The page and each dialog have one, because everything behind a dialog is inert. */
export const toastArea = () => h('div', { class: 'toasts', 'aria-live': 'polite' });

/** @param {Iterable<Element>} elements */
export function showToasts(elements) {
  const area = [...document.querySelectorAll(':is(body, dialog[open]) > .toasts')].at(-1);
  area?.append(...elements);
  while (area && area.childElementCount > 3) area.firstChild?.remove();
}

/**
 * An error stays until it is dismissed or displaced by newer toasts.
 * @param {Child} message
 * @param {{ tone?: import('./layout.js').Tone, action?: { label: string, run: () => unknown } }} [options]
 */
export function toast(message, { tone = 'ok', action } = {}) {
  const element = notice(tone, message);
  const dismiss = () => element.remove();
  if (action) {
    element.append(button(action.label, async () => {
      await action.run();
      dismiss();
      refresh();
    }));
  }
  /** @returns {unknown} */
  const expire = () => (element.matches(':hover, :focus-within') ? setTimeout(expire, 2000) : dismiss());
  if (tone !== 'danger') setTimeout(expire, action ? 30_000 : 5000);
  element.append(button('Dismiss', dismiss, { kind: 'quiet', icon: 'close', iconOnly: true }));
  showToasts([element]);
}

/** @param {string} text */
async function copy(text) {
  if (navigator.clipboard) return navigator.clipboard.writeText(text);
  // Plain-HTTP origins have no Clipboard API.
  /** @param {ClipboardEvent} event */
  const supply = (event) => {
    event.clipboardData?.setData('text/plain', text);
    event.preventDefault();
  };
  document.addEventListener('copy', supply);
  const copied = document.execCommand('copy');
  document.removeEventListener('copy', supply);
  if (!copied) throw new Error('The browser denied access to the clipboard.');
}

/** @param {string} text */
export function copyButton(text, label = 'Copy') {
  return button(label, () => copy(text).then(() => toast('Copied')), { kind: 'quiet', icon: 'copy', iconOnly: true });
}

/** @param {string} text @param {{ content?: Child, wrap?: boolean }} [options] `content` is shown instead. */
export function codeBlock(text, { content = text, wrap = true } = {}) {
  return h('div', { class: 'code' }, h('pre', { class: wrap && 'wrap', tabindex: 0 }, content), copyButton(text));
}
