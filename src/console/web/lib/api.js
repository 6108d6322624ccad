// The client of /api/v1. A path is a template, such as 'topics/{topic}'; other parameters go into the query string.
import { parseJson, stringifyJson } from './json.js';
import { currentPage } from './route.js';

/** @typedef {import('./route.js').Query} Params */
/** @typedef {{ node: number | null, reason: string }} Omission */

const timeoutMs = 30_000;
const retryDelaysMs = [250, 750, 2000];

export class ApiError extends Error {
  /** @param {number} status 0 if there was no response. @param {string} code @param {string} message */
  constructor(status, code, message) {
    super(message);
    this.status = status;
    this.code = code;
    /** @type {Params} */
    this.params = {};
    /** @type {string | undefined} The path of the invalid field in a rejected record. */
    this.field = undefined;
  }
}

/** The response of GET /session. */
export const session = {
  authentication_required: false, signed_in: false, methods: ['password'], principal: '', expires_at_ms: 0,
  authenticated_by: '', read_only: false, node_id: 0, cluster_id: '', version: '', authorizer_enabled: false,
  groups: /** @type {string[]} */ ([]),
};

/** The subject of a sentence about the node that serves the console. */
export const servingNode = () => (session.cluster_id ? `Node ${session.node_id}` : 'The node');

/** Set by the shell. */
export const hooks = {
  /** @type {(cause: string) => Promise<void>} */
  signIn: async () => {},
  /** @type {() => Promise<void>} */
  checkUser: async () => {},
  /** @type {(path: string, omitted: Omission[]) => void} */
  omitted: () => {},
  /** @type {(view: Element, failure?: { since: number, message: string }) => void} */
  stale: () => {},
};

/** @param {unknown} error */
export const isAbort = (error) => error instanceof DOMException && error.name === 'AbortError';

/** @param {unknown} error */
export const messageOf = (error) => (error instanceof Error ? error.message : String(error));

/** @param {number} ms */
export const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/** @param {string} path @param {Params} [params] */
function url(path, params = {}) {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(params)) if (value != null && value !== '') query.set(name, String(value));
  const filled = path.replace(/^\//, '').replace(/\{(\w+)\}/g, (_, name) => {
    const value = String(params[name]);
    // Browsers and proxies normalize these segments, even when they are percent-encoded.
    if (/^(\.{0,2}|-)$|\//.test(value)) {
      query.set(name, value);
      return '-';
    }
    query.delete(name);
    return encodeURIComponent(value);
  });
  return `api/v1/${filled}${query.size ? `?${query}` : ''}`;
}

/** The node rejects the request if another tab has signed in as another user. @returns {Record<string, string>} */
function principalHeader() {
  const hex = Array.from(new TextEncoder().encode(session.principal), (byte) => byte.toString(16).padStart(2, '0'));
  return hex.length ? { 'Jackdaw-Principal': hex.join('') } : {};
}

/** @param {string} method @param {string} target @param {unknown} body @param {AbortSignal} [signal] Of a read. */
async function exchange(method, target, body, signal) {
  const timeout = AbortSignal.timeout(timeoutMs);
  let response, data;
  try {
    response = await fetch(target, {
      method,
      signal: signal ? AbortSignal.any([signal, timeout]) : timeout,
      headers: { ...principalHeader(), ...(body !== undefined && { 'Content-Type': 'application/json' }) },
      ...(body !== undefined && { body: stringifyJson(body) }),
    });
    data = response.status === 204 ? {} : parseJson(await response.text());
  } catch {
    signal?.throwIfAborted();
    const cause = response ? `Invalid response (HTTP ${response.status}).` : `${servingNode()} is unreachable.`;
    throw new ApiError(response?.status ?? 0, 'NETWORK_EXCEPTION',
      signal ? cause : `${cause} Check whether the change was applied before you retry.`);
  }
  signal?.throwIfAborted();
  if (response.ok) return data;
  const error = new ApiError(response.status, data?.error, data?.message ?? `HTTP ${response.status}`);
  error.field = data?.field;
  throw error;
}

/**
 * @param {string} method @param {string} path @param {Params} [params] @param {unknown} [body]
 * @param {AbortSignal} [signal] Only reads have one. A change is neither aborted nor retried after a 429.
 * @returns {Promise<any>}
 */
export async function request(method, path, params = {}, body, signal) {
  for (let retries = 0; ; ) {
    try {
      const data = await exchange(method, url(path, params), body, signal);
      hooks.omitted(path, data.omitted ?? []);
      return data;
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      error.params = params;
      if (error.code === 'PRINCIPAL_MISMATCH') await hooks.checkUser();
      if (error.status === 401 && path !== 'session') await hooks.signIn(error.message);
      else if (error.status === 429 && signal && retries < retryDelaysMs.length) await sleep(retryDelaysMs[retries++]);
      else throw error;
    }
  }
}

/** @type {(method: string) => (path: string, params?: Params, body?: unknown) => Promise<any>} */
const change = (method) => (path, params, body) => request(method, path, params, body);

export const api = {
  url,
  /** @param {string} path @param {Params} [params] */
  get: (path, params, signal = currentPage.signal) => request('GET', path, params, undefined, signal),
  /** A POST that changes nothing. @param {string} path @param {Params} params @param {unknown} body */
  query: (path, params, body, signal = currentPage.signal) => request('POST', path, params, body, signal),
  post: change('POST'),
  put: change('PUT'),
  patch: change('PATCH'),
  delete: change('DELETE'),
};
