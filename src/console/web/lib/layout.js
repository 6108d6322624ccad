// Stateless building blocks.
import { h } from './dom.js';
import * as format from './format.js';
import { icon } from './icons.js';

/** @import { Child } from './dom.js' */
/** @typedef {'ok' | 'info' | 'warning' | 'danger' | 'neutral'} Tone */
/** @typedef {{ label: string, href: string, current?: boolean }} Link */

/** @type {(className: string) => (...children: Child[]) => HTMLElement} */
const container = (className) => (...children) => h('div', { class: className }, children);

export const stack = container('stack');
export const row = container('row');
/** Equal columns that wrap, for cards or fields. */
export const grid = container('grid');
export const toolbar = container('toolbar');
export const stats = container('stats');

/** @param {Child[]} children */
export const muted = (...children) => h('span', { class: 'muted' }, children);
/** @param {Child[]} children */
export const mono = (...children) => h('span', { class: 'mono' }, children);
/** @param {string} href @param {Child[]} children */
export const link = (href, ...children) => h('a', { href }, children);
/** @param {Child} text @param {Tone} [tone] @param {string} [title] */
export const badge = (text, tone = 'neutral', title) => h('span', { class: `badge ${tone}`, title }, text);
/** @param {format.Numeric} ms */
export const timeAgo = (ms) => h('span', { class: 'nowrap', title: format.time(ms) }, format.ago(ms));
/** @param {Child} summary @param {Child[]} children */
export const disclosure = (summary, ...children) => h('details', null, h('summary', null, summary), stack(children));

/**
 * The first element of every page. It also sets the document title.
 * @param {{ title: string, breadcrumbs?: Link[], badges?: Child, description?: Child, actions?: Child }} options
 */
export function pageHeader({ title, breadcrumbs = [], badges, description, actions }) {
  document.title = [title, ...breadcrumbs.map((crumb) => crumb.label), 'Jackdaw'].join(' · ');
  return h('header', { class: 'page-header' },
    breadcrumbs.length > 0 && h('nav', { class: 'breadcrumbs', 'aria-label': 'Breadcrumbs' },
      breadcrumbs.map((crumb) => [link(crumb.href, crumb.label), icon('right')])),
    h('div', null, row(h('h1', null, title), badges), description && h('p', { class: 'muted' }, description)),
    actions && row(actions));
}

/** Each tab is a view with its own URL. @param {Link[]} items */
export function tabs(items) {
  return h('nav', { class: 'tabs', 'aria-label': 'Views' },
    items.map(({ label, href, current }) => h('a', { href, 'aria-current': current ? 'page' : null }, label)));
}

/** @param {{ title?: string, description?: Child, actions?: Child }} options @param {Child[]} children */
export function card({ title, description, actions }, ...children) {
  return h('section', { class: 'card', key: title },
    title && h('header', null,
      h('div', null, h('h2', null, title), description && h('p', { class: 'muted' }, description)),
      actions && row(actions)),
    stack(children));
}

/** A tile in `stats`. @param {{ label: string, value: Child, hint?: Child, tone?: Tone, href?: string }} options */
export function stat({ label, value, hint, tone, href }) {
  return h(href ? 'a' : 'div', { class: `stat ${tone ?? ''}`, key: label, href },
    muted(label), h('strong', null, value), hint && h('small', null, hint));
}

/** @param {{ label: string, value: number | null, text?: Child, tone?: Tone }} options `value` is from 0 to 1. */
export function progress({ label, value, text = format.percent(value), tone = 'info' }) {
  return h('div', { class: `progress ${tone}` }, h('progress', { 'aria-label': label, value }), muted(text));
}

/** @param {(Child[] | false | null | undefined)[]} entries Pairs of name and value. */
export function keyValues(entries) {
  return h('dl', null,
    entries.map((entry) => entry && [h('dt', null, entry[0]), h('dd', null, entry[1] ?? format.unknown)]));
}

/** @param {Tone} tone @param {Child[]} children */
export function notice(tone, ...children) {
  return h('div', { class: `notice ${tone}` }, icon(tone === 'neutral' ? 'info' : tone), h('div', null, children));
}

/** A message from the server, with its `quoted` parts and commands as code. @param {string} text */
export function prose(text) {
  return text.split(/`([^`]+)`|(?<=^|: )(jackdaw [a-z].*?)(?=[.;,] |\.?$)/m)
    .map((part, index) => (part && index % 3 ? h('code', null, part) : part));
}

/**
 * A diagnosis: what is wrong, why, and how to fix it. If `why` is `untrusted`, none of it is styled as a command.
 * @param {{ what: string, why?: string | null, fix?: string | null, tone?: Tone, untrusted?: boolean }} options
 * @param {Child[]} details
 */
export function finding({ what, why, fix, tone = 'warning', untrusted = false }, ...details) {
  const cause = why && format.sentence(why);
  return notice(tone, h('strong', null, prose(format.sentence(what))),
    cause && h('p', null, untrusted ? cause : prose(cause)),
    fix && h('p', null, h('strong', null, 'Fix: '), prose(fix)), details.length > 0 && stack(details));
}

/** @param {{ title: string, text?: Child, action?: Child, icon?: import('./icons.js').IconName }} options */
export function emptyState({ title, text, action, icon: name = 'empty' }) {
  return h('div', { class: 'state' }, icon(name), h('strong', null, title), text && h('p', null, text), action);
}

export function notFound() {
  return [pageHeader({ title: 'Page not found' }),
    emptyState({ icon: 'search', title: 'There is no view at this URL', action: link('#/', 'Go to the overview') })];
}
