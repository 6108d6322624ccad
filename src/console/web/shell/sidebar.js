// Navigation, the cluster and user, and the theme switch. At phone width it is a bar with a menu.
import { api, badge, button, format, h, icon, muted, patch, session } from '../lib/kit.js';
import { notifyTabs } from './session-watch.js';

const names = /** @type {const} */ ([
  'overview', 'topics', 'groups', 'schemas', 'security', 'cluster', 'links', 'events',
]);
const themes = /** @type {const} */ (['system', 'light', 'dark']);
const themeKey = 'jackdaw.theme';
const root = document.documentElement;
let current = '';
let expanded = false;

/** Each section is rendered by pages/NAME.js. */
export const sections = names.map((name, index) => ({ name, label: format.label(name), path: index ? name : '' }));
export const sidebar = h('header', { class: 'sidebar' });

/** @param {string} [theme] By default, the stored one. */
function applyTheme(theme) {
  try {
    if (theme) localStorage.setItem(themeKey, theme);
    theme ??= localStorage[themeKey];
  } catch {
    // If the browser blocks storage, the choice lasts until the next reload.
  }
  root.dataset.theme = theme ?? 'system';
  dispatchEvent(new Event('themechange'));
}

function toggleMenu() {
  expanded = !expanded;
  patch(sidebar, render);
}

async function signOut() {
  const ended = await api.delete('session');
  notifyTabs('signed-out');
  if (ended.revocation_pending) location.search = 'revocation_pending';
  else location.reload();
}

function groups() {
  if (!session.groups?.length) return null;
  return h('details', null, h('summary', null, h('small', null, `Groups with ACLs (${session.groups.length})`)),
    h('ul', { tabindex: 0, 'aria-label': 'Your groups' }, session.groups.map((group) => h('li', null, group))));
}

function footer() {
  const user = session.signed_in ? session.principal.replace(/^User:/, '') : 'Anonymous';
  return h('div', { class: 'sidebar-footer' },
    h('div', null, icon('user'), h('span', { title: session.principal }, user),
      session.expires_at_ms && button('Sign out', signOut, { kind: 'quiet', icon: 'exit', iconOnly: true })),
    groups(),
    h('div', null, muted(h('small', { title: session.version }, `Node ${session.node_id} · ${session.version}`)),
      h('div', { class: 'nowrap' }, themes.map((theme) => button(`${format.label(theme)} theme`, () => {
        applyTheme(theme);
        patch(sidebar, render);
      }, { kind: 'quiet', icon: theme, iconOnly: true, pressed: theme === root.dataset.theme })))));
}

function render() {
  return [
    h('a', { class: 'brand', href: '#/' }, h('img', { src: 'logo.svg', alt: '', width: 32, height: 32 }),
      h('div', null, h('strong', null, 'Jackdaw'),
        h('small', { title: `Cluster ID: ${session.cluster_id}` }, session.cluster_id))),
    session.read_only && badge('Read-only', 'warning', 'This console rejects all changes.'),
    h('button', { class: 'button square', 'aria-label': 'Menu', 'aria-expanded': expanded, onclick: toggleMenu },
      icon('menu')),
    h('nav', { 'aria-label': 'Main', onclick: () => expanded && toggleMenu() },
      sections.map(({ name, label, path }) => (
        h('a', { href: `#/${path}`, 'aria-current': path === current ? 'page' : null }, icon(name), label)))),
    footer(),
  ];
}

/** @param {string} path */
export function showSection(path) {
  current = path;
  expanded = false;
  patch(sidebar, render);
}

applyTheme();
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => dispatchEvent(new Event('themechange')));
