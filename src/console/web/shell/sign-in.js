// The sign-in form covers the current view, so an expired session loses neither the URL nor a half-filled form.
import { api, button, field, fill, form, h, muted, notice, session } from '../lib/kit.js';

/** @type {Promise<void> | undefined} */
let pending;

/** The broker reports only a code, so that a link cannot put its own text into the form. */
const oidcErrors = new Map([
  ['invalid_state', 'The sign-in has expired, or was started in another tab or browser. Try again.'],
  ['denied', 'The identity provider denied the sign-in.'],
  ['unavailable', 'The identity provider is unavailable. Try again later.'],
  ['rejected', 'The broker rejected the sign-in. Its server log has the cause.'],
]);
let oidcError = oidcErrors.get(new URLSearchParams(location.search).get('sign_in_error') ?? '');
let revocationPending = new URLSearchParams(location.search).has('revocation_pending');
if (oidcError || revocationPending) history.replaceState(null, '', location.pathname + location.hash);

/** Leaves the page. The provider sends the browser back to the current view. */
async function startOidc() {
  const started = await api.post('oidc-sign-in', {}, { return_to: location.hash.length <= 1024 ? location.hash : '' });
  location.assign(started.authorization_url);
}

/** @param {string} method */
function fields(method) {
  const secret = { type: 'password', required: true };
  if (method === 'token') return field({ name: 'token', label: 'Bearer token', ...secret });
  return [field({ name: 'username', label: 'Username', required: true, attributes: { autocomplete: 'username' } }),
    field({ name: 'password', label: 'Password', ...secret, attributes: { autocomplete: 'current-password' } })];
}

/**
 * Reopening the form after Escape is not enough: until the close event arrives, keys go to the view behind it, and a
 * second Escape closes that view's dialog. The cancel event cannot be prevented twice in a row.
 * @param {KeyboardEvent} event
 */
function ignoreEscape(event) {
  if (event.key === 'Escape') event.preventDefault();
}

/** @param {string} cause The message of the 401 response, if any. @param {() => void} done */
function open(cause, done) {
  const { title } = document;
  const methods = ['password', 'token'].filter((method) => session.methods.includes(method));
  const hasOidc = session.methods.includes('oidc');
  const panel = h('div', { class: 'stack' });
  /** @type {HTMLDialogElement} */
  const cover = h('dialog', {
    class: 'sign-in',
    'aria-label': 'Sign in',
    // For other close requests, such as Android's back gesture.
    onclose: () => cover.isConnected && cover.showModal(),
  }, panel);

  /** @param {import('../lib/kit.js').Values} credentials */
  async function onSubmit(credentials) {
    if (credentials.token) credentials.token = credentials.token.trim().replace(/^Bearer +/i, '');
    const renewed = await api.post('session', {}, credentials);
    // Another user must neither see this view nor complete its pending requests.
    if (session.principal && renewed.principal !== session.principal) return location.reload();
    if (!(await api.get('session')).signed_in) throw new Error('The browser rejected the session cookie.');
    Object.assign(session, renewed);
    removeEventListener('keydown', ignoreEscape);
    cover.close();
    cover.remove();
    document.title = title;
    pending = oidcError = undefined;
    revocationPending = false;
    done();
  }

  /** @param {string} [method] */
  function show(method) {
    const other = methods.find((candidate) => candidate !== method);
    const hint = hasOidc ? 'Use your company account.' : 'Use the same credentials as your Kafka clients.';
    const ended = cause.startsWith('Session rejected') ? `${cause}.` : 'Your session has expired.';
    fill(panel, h('img', { src: 'logo.svg', alt: '', width: 44, height: 44 }),
      h('div', null, h('h1', null, 'Sign in to Jackdaw'),
        muted(session.principal ? ended : hint)),
      oidcError && h('div', { role: 'alert' }, notice('danger', oidcError)),
      revocationPending && h('div', { role: 'alert' }, notice('warning', 'This browser is signed out, but other '
        + 'brokers may still accept a copy of its session cookie. If it may have been stolen, tell an administrator.')),
      hasOidc && form({ submit: 'Sign in with SSO', onSubmit: startOidc }),
      hasOidc && method && muted('Or use the same credentials as your Kafka clients.'),
      method && form({ submit: 'Sign in', onSubmit }, fields(method)),
      !method && !hasOidc
        && notice('info', 'This cluster requires a client certificate. Add one to your browser and reload the page.'),
      other && button(`Use a ${other}`, () => show(other), { kind: 'quiet' }));
    panel.querySelector(hasOidc ? 'button' : 'input')?.focus();
  }

  document.title = 'Sign in · Jackdaw';
  addEventListener('keydown', ignoreEscape);
  document.body.appendChild(cover).showModal();
  show(methods.find((method) => method === session.authenticated_by) ?? methods[0]);
}

/** Resolves once the user has signed in. Concurrent callers share one form. */
export const signIn = (cause = '') => (pending ??= new Promise((done) => open(cause, () => done(undefined))));
