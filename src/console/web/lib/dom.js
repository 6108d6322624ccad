// Builds and updates elements. A string always becomes a text node or an attribute value, never markup.

/** @typedef {Node | string | number | bigint | boolean | null | undefined | Children} Child */
/** @typedef {{ length: number, [index: number]: Child }} Children An array. */
/** @typedef {string | number | bigint | boolean | null | undefined} Scalar */
/** @typedef {Record<string, Scalar | ((event: any) => unknown)>} Attributes */

/** @type {WeakMap<object, Attributes>} */
const attributesOf = new WeakMap();
/** @type {WeakMap<Node, Node>} */
const placeholders = new WeakMap();
const statefulNodes = new WeakSet();
const runtimeAttributes = new Set(['open', 'aria-busy']);
/** @type {Element | undefined} */
let patching;
let lastId = 0;

export const uniqueId = () => `id${++lastId}`;

/**
 * `onclick` and the like are listeners, and `key` identifies an element among its siblings for `patch`.
 * Attributes and children that are null, undefined or false are skipped.
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag @param {Attributes | null} [attributes] @param {Child[]} children
 */
export function h(tag, attributes, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes ?? {})) {
    if (name === 'key' || name.startsWith('on') || value == null) continue;
    if (typeof value !== 'boolean' || name.startsWith('aria-')) element.setAttribute(name, String(value));
    else element.toggleAttribute(name, value);
  }
  listen(element, attributes ?? {});
  for (const node of toNodes(children)) element.append(node);
  return element;
}

/** Marks an element that code holds on to, so that `patch` never merges it. @template {Node} T @param {T} node */
export function stateful(node) {
  statefulNodes.add(node);
  return node;
}

/** Replaces the children. @param {Element} parent @param {Child[]} children */
export function fill(parent, ...children) {
  stateful(parent).replaceChildren(...toNodes(children).map(resolve));
}

/**
 * Makes the children equal to the result of `render` by changing only what differs, which preserves focus, selection
 * and scroll positions. The new elements may be discarded: listeners must use `event.currentTarget` to reach them.
 * @param {Element} parent @param {() => Child} render
 */
export function patch(parent, render) {
  const outer = patching;
  patching = stateful(parent);
  try {
    mergeChildren(parent, toNodes(render()));
  } finally {
    patching = outer;
  }
}

/** @param {Child} child @returns {Node[]} */
function toNodes(child) {
  if (Array.isArray(child)) return child.flatMap(toNodes);
  if (child == null || child === '' || typeof child === 'boolean') return [];
  if (!(child instanceof Node)) return [new Text(String(child))];
  if (!patching?.contains(child)) return [child];
  // Moving a displayed element into the new tree would take the focus from it.
  const placeholder = new Comment();
  placeholders.set(placeholder, stateful(child));
  return [placeholder];
}

/** Replaces all placeholders in a new tree. @param {Node} node @returns {Node} */
function resolve(node) {
  for (const child of [...node.childNodes]) {
    const actual = resolve(child);
    if (actual !== child) child.replaceWith(actual);
  }
  return placeholders.get(node) ?? node;
}

/** @this {Element} @param {Event} event */
function dispatch(event) {
  const listener = attributesOf.get(this)?.[`on${event.type}`];
  if (typeof listener === 'function') listener(event);
}

/** @param {Element} element @param {Attributes} attributes */
function listen(element, attributes) {
  attributesOf.set(element, attributes);
  for (const name in attributes) if (name.startsWith('on')) element.addEventListener(name.slice(2), dispatch);
}

/** @param {Node} node */
function identity(node) {
  const attributes = attributesOf.get(node);
  return `${node.nodeName} ${attributes?.key ?? attributes?.class}`;
}

/** @param {Element} parent @param {Node[]} wanted */
function mergeChildren(parent, wanted) {
  const reusable = Map.groupBy([...parent.childNodes].filter((node) => !statefulNodes.has(node)).reverse(), identity);
  const result = new Set(wanted.map((node) => {
    const old = !statefulNodes.has(node) && reusable.get(identity(node))?.pop();
    return old ? merge(old, node) : resolve(node);
  }));
  for (const node of [...parent.childNodes]) if (!result.has(node)) node.remove();
  let next = parent.firstChild;
  for (const node of result) {
    // The focused node stays in place, and its siblings move around it.
    if (node === next || (node.parentNode === parent && node.contains(document.activeElement))) next = node.nextSibling;
    else parent.insertBefore(node, next);
  }
}

/** @param {Node} old @param {Node} node */
function merge(old, node) {
  if (old instanceof Element && node instanceof Element) {
    for (const name of new Set([...old.getAttributeNames(), ...node.getAttributeNames()])) {
      const value = node.getAttribute(name);
      if (runtimeAttributes.has(name) || value === old.getAttribute(name)) continue;
      if (value === null) old.removeAttribute(name);
      else old.setAttribute(name, value);
    }
    listen(old, attributesOf.get(node) ?? {});
    mergeChildren(old, [...node.childNodes]);
  } else if (old.nodeValue !== node.nodeValue) {
    old.nodeValue = node.nodeValue;
  }
  return old;
}
