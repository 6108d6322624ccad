// The permissions that actions need, and the ones that the user has. The brokers still authorize every request.
import { api, session, sleep } from './api.js';
import { currentPage } from './route.js';

/** @typedef {{ resource_type: string, resource_name: string }} Resource */
/** @typedef {{ anyOf: { operation: string, resource: Resource }[] }} Need Met by any one of its permissions. */
/** @typedef {Need | Need[]} Needs All of them are required. */

const resourcesPerRequest = 100;
const waitMs = 2000;

/** @type {(type: string) => (operation: string, name: string) => Need} */
const on = (type) => (operation, name) => (
  { anyOf: [{ operation, resource: { resource_type: type, resource_name: name } }] });

export const onTopic = on('TOPIC');
export const onGroup = on('GROUP');
/** @param {string} operation */
export const onCluster = (operation) => on('CLUSTER')(operation, 'kafka-cluster');
/** @param {Need[]} needs @returns {Need} */
export const anyOf = (...needs) => ({ anyOf: needs.flatMap((need) => need.anyOf) });

/** @param {Resource} resource */
const keyOf = (resource) => `${resource.resource_type} ${resource.resource_name}`;

/** @param {Resource} resource */
const nameOf = ({ resource_type: type, resource_name: name }) => (
  type === 'CLUSTER' ? 'the cluster' : `${type.toLowerCase()} ${name}`);

/** The authorized operations on the resources of one view. A resource without an entry is unknown. */
class Permissions {
  /** @type {Map<string, string[]>} */
  operations = new Map();
  /** @type {Map<string, Resource>} */
  resources = new Map();
  /** @type {Resource[]} */
  queued = [];
  loaded = Promise.resolve();
  signal = currentPage.signal;

  constructor() {
    // The ACLs may have changed, in this view or in another window.
    const reload = () => this.queue([...this.resources.values()]);
    for (const type of ['refresh', 'focus']) addEventListener(type, reload, { signal: this.signal });
  }

  /** @param {Resource} resource */
  get(resource) {
    if (!this.resources.has(keyOf(resource))) {
      this.resources.set(keyOf(resource), resource);
      this.queue([resource]);
    }
    return this.operations.get(keyOf(resource));
  }

  /** All buttons of one rendering share a request. @param {Resource[]} resources */
  queue(resources) {
    this.queued.push(...resources);
    this.loaded = this.loaded.then(() => this.load());
  }

  async load() {
    while (this.queued.length && !this.signal.aborted) {
      const resources = this.queued.splice(0, resourcesPerRequest);
      const report = await api.query('authorized-operations', {}, { resources }, this.signal).catch(() => null);
      for (const resource of resources) this.operations.delete(keyOf(resource));
      for (const row of report?.resources ?? []) this.operations.set(keyOf(row), row.operations);
      dispatchEvent(new Event('permissions'));
    }
  }
}

/** @type {Permissions | undefined} */
let current;

function permissions() {
  if (current?.signal !== currentPage.signal) current = new Permissions();
  return current;
}

/**
 * The reason why the user is not authorized, or '' if that is not known. Starts to load unknown permissions; the event
 * `permissions` follows. @param {Needs} needs
 */
export function denialOf(needs) {
  if (!session.authorizer_enabled) return '';
  const missing = [needs].flat().filter((need) => !need.anyOf
    .map(({ operation, resource }) => permissions().get(resource)?.includes(operation) ?? true).includes(true));
  const names = missing.map((need) => need.anyOf.map((p) => `${p.operation} on ${nameOf(p.resource)}`).join(' or '));
  return names.length ? `Not authorized: requires ${[...new Set(names)].join(', and ')}.` : '';
}

/** Like `denialOf`, but waits briefly for the permissions. @param {Needs} needs */
export async function checkedDenialOf(needs) {
  denialOf(needs);
  await Promise.race([current?.loaded, sleep(waitMs)]);
  return denialOf(needs);
}
