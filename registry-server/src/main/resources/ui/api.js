// SPDX-License-Identifier: Apache-2.0
// The node's HTTP API, as far as the console needs it.

import { keptToken } from './kept.js';

const ANSWER_MILLIS_MAX = 15_000;
/** A node gives itself a minute for a change that it checks for harm. */
const CHANGE_MILLIS_MAX = 75_000;
const PROBE_MILLIS_MAX = 3_000;
const SILENT_MILLIS_MAX = 45_000;
const POLL_MILLIS_MIN = 2_000;
const AGAIN_MILLIS_MIN = 2_000;
const AGAIN_MILLIS_MAX = 30_000;
const STATUS = '/v1/status';
/** Where the node is, with the path prefix of a reverse proxy, and without a login in the URL, which fetch refuses. */
const BASE = location.origin + new URL('..', import.meta.url).pathname.slice(0, -1);

/**
 * What goes on with the connection: `lost` and `back`, `denied` where a page needs a token, `token` where it has changed.
 */
export const connection = new EventTarget();

/** Something that a call came back with instead of an answer. */
export class Problem extends Error {
  /**
   * @param {number} status 0 if there was no response
   * @param {{ title?: string, detail?: string, type?: string, field?: string, signal?: string, retryAfterMillis?: number }} body
   */
  constructor(status, body) {
    super(body.detail ?? body.title ?? 'status ' + status);
    this.status = status;
    /** @type {any} */
    this.body = body;
    this.title = body.title ?? (status === 0 ? 'Cannot reach the node' : 'Status ' + status);
    this.type = (body.type ?? '').replace('urn:tagbahn:problem:', '');
    this.field = body.field;
    this.signal = body.signal;
    this.retryAfterMillis = body.retryAfterMillis;
  }
}

export const DEFAULT_NAMESPACE = 'default';

/** Returns the selected namespace. It is part of the page's address, so that links and the history keep it. */
export function namespace() {
  return new URLSearchParams(location.hash.replace(/^[^?]*/, '')).get('ns') || DEFAULT_NAMESPACE;
}

export function token() {
  return keptToken.get();
}

/** @param {string} text kept for as long as the tab is open; empty forgets it */
export function keepToken(text) {
  if (text === token()) {
    return;
  }
  keptToken.set(text);
  connection.dispatchEvent(new Event('token'));
}

/**
 * @typedef {Record<string, string | number | boolean | string[] | null | undefined>} Query
 * @typedef {{ query?: Query, json?: unknown, body?: BodyInit, type?: string, accept?: string, signal?: AbortSignal,
 *   headers?: Record<string, string> }} Options
 */

/**
 * @param {string} path
 * @param {Query} [query] what is empty is left out
 */
export function address(path, query) {
  const parameters = new URLSearchParams();
  for (const [name, value] of Object.entries(query ?? {})) {
    for (const each of Array.isArray(value) ? value : [value]) {
      if (each !== undefined && each !== null && each !== '' && each !== false) {
        parameters.append(name, String(each));
      }
    }
  }
  const text = parameters.toString();
  return BASE + (text ? path + (path.includes('?') ? '&' : '?') + text : path);
}

/**
 * @param {string} method
 * @param {string} path
 */
function reads(method, path) {
  return method === 'GET' || ['/v1/tags', '/v1/select', '/v1/sparql'].includes(path);
}

/**
 * @param {string} method
 * @param {string} path
 * @param {Options} options
 * @param {AbortSignal} signal
 * @returns {Promise<Response>}
 */
async function send(method, path, options, signal) {
  /** @type {Record<string, string>} */
  const headers = { accept: options.accept ?? 'application/json', 'tagbahn-caller': 'console', 'tagbahn-caller-kind': 'person', ...options.headers };
  if (reads(method, path)) {
    // Looking on must not be what overloads a registry.
    headers['tagbahn-criticality'] = 'sheddable';
  }
  // Authorization is left to a proxy's login. Even an empty token keeps the node from answering 401, after which the
  // browser would forget that login.
  headers['tagbahn-token'] = token();
  // The list of namespaces must load even if the selected one is wrong. Tokens and ontologies are changed for all namespaces.
  const listsNamespaces = path === '/v1/namespaces';
  let query = options.query;
  if (!query?.ns && (reads(method, path) ? !listsNamespaces : path.startsWith('/v1/instances'))) {
    if (namespace() === DEFAULT_NAMESPACE) {
      // A node without namespaces ignores the header, and rejects the parameter.
      headers['tagbahn-namespace'] = DEFAULT_NAMESPACE;
    } else {
      query = { ...query, ns: namespace() };
    }
  }
  let body = options.body;
  if (options.json !== undefined) {
    headers['content-type'] = 'application/json';
    body = JSON.stringify(options.json);
  } else if (options.type) {
    headers['content-type'] = options.type;
  }
  let response;
  try {
    response = await fetch(address(path, query), { method, headers, body, signal, cache: 'no-store', redirect: 'error', credentials: 'same-origin' });
  } catch (error) {
    if (options.signal?.aborted) {
      throw error;
    }
    // One request can also fail because it is slow or too large, or because its file cannot be read.
    if (path !== STATUS && await isReachable()) {
      throw new Problem(0, { title: 'The request failed', detail: `The node is reachable, but ${signal.aborted ? 'did not respond in time' : 'this request got no response'}.` });
    }
    connection.dispatchEvent(new Event('lost'));
    throw new Problem(0, { detail: 'no response from ' + location.host });
  }
  const failure = response.ok ? null : await problem(response);
  // A gateway error without problem details comes from a proxy that cannot reach the node.
  connection.dispatchEvent(new Event(failure && !failure.type && response.status >= 502 ? 'lost' : 'back'));
  if (failure) {
    // A denied change is reported in its dialog, which keeps what was typed.
    const pageNeedsToken = reads(method, path) && !listsNamespaces && ['unauthorized', 'bad-token'].includes(failure.type);
    if (pageNeedsToken && headers['tagbahn-token'] === token()) {
      connection.dispatchEvent(new Event('denied'));
    }
    throw failure;
  }
  return response;
}

function isReachable() {
  return send('GET', STATUS, {}, AbortSignal.timeout(PROBE_MILLIS_MAX)).then(() => true, error => error.status > 0);
}

/** @param {Response} response */
async function problem(response) {
  const isProblem = (response.headers.get('content-type') ?? '').startsWith('application/problem+json');
  return new Problem(response.status, isProblem ? await response.json().catch(() => ({})) : {});
}

/**
 * Calls, and gives the answer's text.
 * @param {string} method
 * @param {string} path
 * @param {Options} [options]
 * @returns {Promise<string>}
 */
export async function text(method, path, options = {}) {
  const ended = new AbortController();
  const end = () => ended.abort();
  const late = setTimeout(end, reads(method, path) ? ANSWER_MILLIS_MAX : CHANGE_MILLIS_MAX);
  options.signal?.addEventListener('abort', end);
  try {
    const response = await send(method, path, options, ended.signal);
    return await response.text();
  } catch (error) {
    if (error instanceof Problem || options.signal?.aborted) {
      throw error;
    }
    throw new Problem(0, { title: 'The request failed', detail: 'The response was interrupted.' });
  } finally {
    clearTimeout(late);
    options.signal?.removeEventListener('abort', end);
  }
}

/**
 * Calls, and gives the answer; null where it is empty.
 * @param {string} method
 * @param {string} path
 * @param {Options} [options]
 * @returns {Promise<any>}
 */
export async function call(method, path, options = {}) {
  const answer = await text(method, path, options);
  return answer ? JSON.parse(answer) : null;
}

/**
 * @param {string} path
 * @param {Query} [query]
 * @param {AbortSignal} [signal]
 */
export function get(path, query, signal) {
  return call('GET', path, { query, signal });
}

/**
 * @param {number} millis
 * @param {AbortSignal} signal ends it early
 * @returns {Promise<void>}
 */
export function pause(millis, signal) {
  return new Promise(resolve => {
    const timer = setTimeout(done, millis);
    function done() {
      clearTimeout(timer);
      signal.removeEventListener('abort', done);
      resolve();
    }
    signal.addEventListener('abort', done);
    if (signal.aborted) {
      done();
    }
  });
}

/** @param {AbortSignal} signal */
function seen(signal) {
  return new Promise(resolve => {
    const check = () => {
      if (!document.hidden || signal.aborted) {
        document.removeEventListener('visibilitychange', check);
        signal.removeEventListener('abort', check);
        resolve(undefined);
      }
    };
    document.addEventListener('visibilitychange', check);
    signal.addEventListener('abort', check);
    check();
  });
}

/**
 * Does something again and again while the page is seen; waits as long as a node says that it should be left alone.
 * @param {AbortSignal} signal ends it
 * @param {number} millis between the end of one and the begin of the next
 * @param {() => Promise<void>} job
 * @param {(problem: Problem | null) => void} told what came of it
 */
export async function poll(signal, millis, job, told) {
  while (!signal.aborted) {
    let wait = Math.max(POLL_MILLIS_MIN, millis);
    try {
      await job();
      if (!signal.aborted) {
        told(null);
      }
    } catch (error) {
      if (signal.aborted) {
        return;
      }
      if (!(error instanceof Problem)) {
        throw error;
      }
      wait = Math.max(wait, error.retryAfterMillis ?? 0);
      told(error);
    }
    await pause(wait, signal);
    await seen(signal);
  }
}

/**
 * Follows a stream of events; comes back by itself, with the last token, where it breaks off.
 * @param {string} path
 * @param {Query} query
 * @param {AbortSignal} signal ends it
 * @param {(data: any) => void} changed
 * @param {(problem: Problem | null) => void} told null when the stream is open
 */
export async function follow(path, query, signal, changed, told) {
  let last = '';
  let wait = AGAIN_MILLIS_MIN;
  while (!signal.aborted) {
    try {
      await stream(path, query, signal, last, event => {
        if (event.id) {
          last = event.id;
        }
        if (event.name === 'problem') {
          const body = JSON.parse(event.data);
          throw new Problem(body.status, body);
        }
        wait = AGAIN_MILLIS_MIN;
        changed(JSON.parse(event.data));
      }, () => told(null));
      told(new Problem(0, { title: 'The stream ended', detail: 'reconnecting' }));
    } catch (error) {
      if (signal.aborted) {
        return;
      }
      if (!(error instanceof Problem)) {
        throw error;
      }
      told(error);
      if (error.status === 400 && !last) {
        return; // a question that is no question won't become one
      }
      if (error.status === 400) {
        last = '';
      }
      wait = Math.max(wait, error.retryAfterMillis ?? 0);
    }
    await pause(wait, signal);
    wait = Math.min(AGAIN_MILLIS_MAX, wait * 2);
    await seen(signal);
  }
}

/**
 * @param {string} path
 * @param {Query} query
 * @param {AbortSignal} signal
 * @param {string} last
 * @param {(event: { id: string, name: string, data: string }) => void} came
 * @param {() => void} opened
 */
async function stream(path, query, signal, last, came, opened) {
  const ended = new AbortController();
  const end = () => ended.abort();
  signal.addEventListener('abort', end);
  let silence = setTimeout(end, SILENT_MILLIS_MAX);
  try {
    /** @type {Record<string, string>} */
    const headers = last ? { 'last-event-id': last } : {};
    const response = await send('GET', path, { query, accept: 'text/event-stream', signal, headers }, ended.signal);
    opened();
    const reader = /** @type {ReadableStream<Uint8Array>} */ (response.body).pipeThrough(
      /** @type {ReadableWritablePair<string, Uint8Array>} */ (/** @type {unknown} */ (new TextDecoderStream()))).getReader();
    let rest = '';
    let event = { id: '', name: '', data: '' };
    for (;;) {
      const { value, done } = await reader.read();
      if (done) {
        return;
      }
      clearTimeout(silence);
      silence = setTimeout(end, SILENT_MILLIS_MAX);
      const lines = (rest + value).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) {
        if (line === '') {
          if (event.data) {
            came(event);
          }
          event = { id: '', name: '', data: '' };
        } else if (line.startsWith('id:')) {
          event.id = line.slice(3).trim();
        } else if (line.startsWith('event:')) {
          event.name = line.slice(6).trim();
        } else if (line.startsWith('data:')) {
          event.data += line.slice(5).trimStart();
        }
      }
    }
  } catch (error) {
    if (error instanceof Problem || signal.aborted || !(error instanceof TypeError || error instanceof DOMException)) {
      throw error;
    }
    throw new Problem(0, { title: 'The stream was interrupted', detail: 'reconnecting' });
  } finally {
    clearTimeout(silence);
    signal.removeEventListener('abort', end);
    ended.abort();
  }
}
