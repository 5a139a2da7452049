// SPDX-License-Identifier: Apache-2.0
'use strict';

// A client of the whole wire API over several nodes: what a service needs besides single calls. It keeps a deadline, obeys
// what nodes say when they refuse, keeps leases, and watches.

const fs = require('node:fs');
const { connect, types } = require('./registry.js');

const ATTEMPTS_MAX = 3;
const BACKOFF_MAX_MILLIS = 5000;
const LOOKUPS_KEPT_MAX = 1000;
const WATCH_WAIT_MILLIS = 30000;

/** Ends early where the signal is given. */
const sleep = (millis, signal) => new Promise((resolve) => {
  const end = () => {
    clearTimeout(timer);
    signal.removeEventListener('abort', end);
    resolve();
  };
  const timer = setTimeout(end, signal.aborted ? 0 : millis);
  signal.addEventListener('abort', end, { once: true });
});

/** Full jitter: not all clients come back at the same moment. */
const jittered = (millis) => millis * Math.random();

/** What is to be done about an error: at another node, after a while, or nothing. */
function remedy(error) {
  if (error instanceof types.NotReady) {
    return { again: true, elsewhere: true, afterMillis: 0 };
  }
  if (error instanceof types.Overloaded) {
    switch (error.signal) {
      case types.Signal.TRY_ELSEWHERE: return { again: true, elsewhere: true, afterMillis: 0 };
      case types.Signal.RETRY_AFTER: return { again: true, elsewhere: false, afterMillis: Number(error.retryAfterMillis || 100) };
      default: return { again: false };
    }
  }
  const refused = [types.NoPeersAvailable, types.InvalidServiceName, types.InvalidArgument, types.NotFound,
    types.StaleGeneration, types.Unauthorized].some((type) => error instanceof type);
  // All else is the network's. Every call of the API may be repeated.
  return refused ? { again: false } : { again: true, elsewhere: true, reconnect: true, afterMillis: 0 };
}

class RegistryClient {
  /**
   * @param {{nodes?: string[], caller?: string, token?: string, timeoutMillis?: number, tls?: object, namespace?: string, tokenFile?: string}} options
   *   nodes: HOST:PORT of one or several; caller and token go into the context of every call; tls as for connect(); tokenFile is read for every call
   */
  constructor({ nodes = ['127.0.0.1:21300'], caller, token, timeoutMillis = 5000, tls, namespace, tokenFile, ...unknown } = {}) {
    refuseUnknown(unknown);
    if (token !== undefined && tokenFile !== undefined) {
      throw new TypeError('token cannot be used together with tokenFile');
    }
    this.nodes = nodes;
    this.caller = caller;
    this.token = tokenFile === undefined ? token : readToken(tokenFile);
    this.tokenFile = tokenFile;
    this.namespace = namespace;
    this.tls = tls;
    this.timeoutMillis = timeoutMillis;
    this.connections = new Map();
    this.place = Math.floor(Math.random() * nodes.length);
    this.ended = new AbortController();
    this.lastGood = new Map();
    this.leases = new Set();
    this.watching = new Set();
    this.watches = 0;
  }

  /** The context of a call: how long the caller still waits, who it is, and which attempt this is. */
  context(deadlineMillis, attempt) {
    if (this.tokenFile !== undefined) {
      try {
        this.token = readToken(this.tokenFile);
      } catch {
        // The file may be in the middle of being replaced.
      }
    }
    return new types.CallContext({
      deadlineMillis: Math.max(1, Math.floor(deadlineMillis)),
      criticality: types.Criticality.NORMAL,
      caller: this.caller,
      token: this.token,
      attempt,
      ns: this.namespace,
    });
  }

  /** A watch waits at the node: it has a connection of its own, so that it holds up no other call. */
  connection(node, kind) {
    const key = `${kind} ${node}`;
    if (!this.connections.has(key)) {
      const colon = node.lastIndexOf(':');
      const host = node.slice(0, colon).replace(/^\[|\]$/g, '');
      const port = Number(node.slice(colon + 1));
      this.connections.set(key, connect({ host, port, tls: this.tls, timeoutMillis: WATCH_WAIT_MILLIS + 10000 }));
    }
    return this.connections.get(key);
  }

  drop(node, kind) {
    const key = `${kind} ${node}`;
    this.connections.get(key)?.close();
    this.connections.delete(key);
  }

  /**
   * Calls a method, again where that can help, within one deadline.
   *
   * @param {(context) => unknown} argument what the method takes, made for each attempt with its context; an array where it takes several
   */
  async call(method, argument, { timeoutMillis = this.timeoutMillis, kind = 'call', attemptsMax = ATTEMPTS_MAX } = {}) {
    const end = Date.now() + timeoutMillis;
    for (let attempt = 0; ; attempt++) {
      const left = end - Date.now();
      const node = this.nodes[this.place % this.nodes.length];
      // While other attempts may follow, one gets half of what is left.
      const share = attempt + 1 < attemptsMax && kind === 'call' ? left / 2 : left;
      try {
        const args = [argument(this.context(share, attempt))].flat();
        return await within(share, method, this.send(this.connection(node, kind), share, method, args));
      } catch (error) {
        const next = remedy(error);
        if (next.reconnect) {
          this.drop(node, kind);
        }
        const wait = next.afterMillis > 0
          ? next.afterMillis + jittered(next.afterMillis / 2)
          : jittered(50 * 2 ** attempt);
        if (!next.again || attempt + 1 >= attemptsMax || Date.now() + wait >= end || this.ended.signal.aborted) {
          throw error;
        }
        if (next.elsewhere) {
          this.place++;
        }
        await sleep(wait, this.ended.signal);
      }
    }
  }

  /** Fails for a node of a release without namespaces, which would ignore the namespace and use `default`. */
  async send(connection, deadlineMillis, method, args) {
    if (this.namespace && this.namespace !== 'default' && !connection.knowsNamespaces) {
      await connection.call('listNamespaces', new types.ListNamespacesQuery({ context: this.context(deadlineMillis, 0) }));
      connection.knowsNamespaces = true;
    }
    return connection.call(method, ...args);
  }

  /** During an outage, returns the last result of the same lookup, with `stale` set. */
  async lookUp(method, argument) {
    const key = `${method} ${JSON.stringify(argument())}`;
    try {
      const result = await this.call(method, argument);
      this.lastGood.delete(key);
      this.lastGood.set(key, new result.constructor(result));
      if (this.lastGood.size > LOOKUPS_KEPT_MAX) {
        this.lastGood.delete(this.lastGood.keys().next().value);
      }
      return result;
    } catch (error) {
      if (!remedy(error).again && !(error instanceof types.Overloaded)) {
        this.lastGood.delete(key);
      }
      const last = this.lastGood.get(key);
      if (!last) {
        throw error;
      }
      return Object.assign(new last.constructor(last), { stale: true });
    }
  }

  /**
   * Registers an instance once; nobody renews its lease, as keepRegistered does.
   *
   * @param {{leaseMillis?: number, generation?: number, mode?: number}} more
   */
  advertise(instance, serviceTags, more = {}) {
    return this.call('advertise', (context) => new types.RegisterQuery({
      instance: new types.Instance(instance), serviceTags, ...more, context: critical(context),
    }));
  }

  /** Renews leases, each an { instanceId, generation } as a grant is; answers which are unknown and which superseded. */
  heartbeat(leases) {
    return this.call('heartbeat', (context) => new types.HeartbeatQuery({
      leases: leases.map((lease) => new types.LeaseRef(lease)), context: critical(context),
    }));
  }

  /** @param {{instanceId: string, generation?: number}} lease without a generation, whichever is there */
  deregister({ instanceId, generation = 0 }) {
    return this.call('deregister', (context) => new types.DeregisterQuery({
      lease: new types.LeaseRef({ instanceId, generation }), context: critical(context),
    }));
  }

  discover(serviceName) {
    return this.lookUp('discover', (context) => new types.DiscoveryQuery({ serviceName, context }));
  }

  tagDiscover(serviceTags) {
    return this.lookUp('tagDiscover', (context) => new types.TagDiscoveryQuery({ serviceTags, context }));
  }

  /** @param {{mode?: number, explain?: boolean, limit?: number, subjects?: boolean, near?: object}} more */
  semanticDiscover(pattern, more = {}) {
    return this.lookUp('semanticDiscover', (context) => new types.SemanticQuery({ pattern, ...more, context }));
  }

  serviceNames(prefix, cursor) {
    return this.call('serviceNames', (context) => new types.ServiceNamesQuery({ prefix, cursor, context }));
  }

  /** A page of all entries, or of what has changed since a page's token; waits for a change, 30 s at most, where told to. */
  catalog({ token, limit, waitMillis = 0 } = {}) {
    const wait = Math.min(waitMillis, WATCH_WAIT_MILLIS);
    return this.call('catalog', (context) => new types.CatalogQuery({ token, limit, waitMillis: wait, context }), {
      timeoutMillis: this.timeoutMillis + wait, kind: wait > 0 ? 'catalog' : 'call',
    });
  }

  /** @param {{iri: string, document: Buffer, mediaType: string, dryRun?: boolean}} query */
  putOntology(query) {
    return this.call('putOntology', (context) => new types.PutOntologyQuery({ ...query, context }), { timeoutMillis: 60000 });
  }

  getOntology(iri) {
    return this.call('getOntology', (context) => new types.OntologyQuery({ iri, context }));
  }

  listOntologies() {
    return this.call('listOntologies', (context) => context);
  }

  removeOntology(iri) {
    return this.call('removeOntology', (context) => new types.OntologyQuery({ iri, context }));
  }

  setStatus(instanceId, status, reason) {
    return this.call('setStatus', (context) => new types.StatusQuery({ instanceId, status, reason, context }));
  }

  members() {
    return this.call('members', (context) => context);
  }

  owners(tag) {
    return this.call('owners', (context) => [tag, context]);
  }

  status() {
    return this.call('status', (context) => context);
  }

  /**
   * An attempt whose answer is lost may leave a token behind whose secret nobody has.
   *
   * @param {number[]} scopes of types.Scope
   * @param {{limits?: object, ttlMillis?: number, note?: string}} more
   */
  createToken(scopes, more = {}) {
    return this.call('createToken', (context) => new types.TokenQuery({ scopes, ...more, context }));
  }

  listTokens() {
    return this.call('listTokens', (context) => context);
  }

  revokeToken(id) {
    return this.call('revokeToken', (context) => new types.TokenIdQuery({ id, context }));
  }

  /**
   * Registers an instance and keeps it registered. The first registration has to succeed; after that, whatever happens is
   * dealt with: a lease that the registry lost is registered again, a superseded one ends.
   *
   * @param {object} instance fields of types.Instance
   * @param {string[]} serviceTags
   * @param {{leaseMillis?: number, onEvent?: (event: string) => void}} options
   */
  async keepRegistered(instance, serviceTags, { leaseMillis = 30000, onEvent = () => {}, ...unknown } = {}) {
    refuseUnknown(unknown);
    const lease = new KeptLease(this, instance, serviceTags, leaseMillis, onEvent);
    await lease.register();
    this.leases.add(lease);
    lease.running = lease.run();
    return lease;
  }

  /**
   * Tells a listener the present answer and each that differs, until the watch is stopped.
   *
   * @param {object} target { serviceTags: [...] } or { semantic: new types.SemanticQuery({...}) }
   * @param {(answer: {tags?: object, semantic?: object}) => void} listener
   * @param {(error: Error) => void} onError the registry can't be asked at the moment; the watch goes on
   */
  watch(target, listener, onError = () => {}) {
    const stop = new AbortController();
    const kind = `watch-${++this.watches}`;
    this.watching.add(stop);
    const loop = async () => {
      let token;
      for (let failures = 0; !stop.signal.aborted;) {
        try {
          const answer = await this.call('watch', (context) => new types.WatchQuery({
            target: new types.WatchTarget(target), token, waitMillis: WATCH_WAIT_MILLIS, context,
          }), { timeoutMillis: WATCH_WAIT_MILLIS + 5000, kind, attemptsMax: 1 });
          token = answer.token;
          failures = 0;
          if (answer.changed && !stop.signal.aborted) {
            listener({ tags: answer.tags, semantic: answer.semantic });
          }
        } catch (error) {
          if (stop.signal.aborted) {
            break;
          }
          onError(error);
          if (error instanceof types.InvalidArgument && /^(target|serviceTags)/.test(error.field)) {
            break; // other refusals may pass: a token is rotated, or a concept is loaded
          }
          // What a token means is known to the node that gave it; another one begins with its present answer.
          this.place++;
          await sleep(jittered(Math.min(BACKOFF_MAX_MILLIS, 100 * 2 ** failures++)) + (remedy(error).afterMillis || 0), stop.signal);
        }
      }
    };
    loop();
    return {
      stop: () => {
        stop.abort();
        this.watching.delete(stop);
        [...this.connections.keys()].filter((key) => key.startsWith(`${kind} `)).forEach((key) => this.drop(key.slice(kind.length + 1), kind));
      },
    };
  }

  /** Deregisters what is kept, then closes the connections. */
  async close() {
    await Promise.allSettled([...this.leases].map((lease) => lease.close()));
    this.ended.abort();
    this.watching.forEach((stop) => stop.abort());
    for (const connection of this.connections.values()) {
      connection.close();
    }
    this.connections.clear();
  }
}

/** An instance that is kept registered. */
class KeptLease {
  constructor(client, instance, serviceTags, leaseMillis, onEvent) {
    Object.assign(this, { client, instance, serviceTags, leaseMillis, onEvent });
    this.stopped = new AbortController();
    this.generation = 0;
  }

  async register() {
    // Grows with every registration of the instance, also over restarts of this process.
    this.generation = Math.max(Date.now(), this.generation + 1);
    this.grant = await this.client.call('register', (context) => new types.RegisterQuery({
      instance: new types.Instance(this.instance),
      serviceTags: this.serviceTags,
      leaseMillis: this.leaseMillis,
      generation: this.generation,
      context: critical(context),
    }), { timeoutMillis: 10000 });
    this.onEvent('registered');
  }

  ref() {
    return new types.LeaseRef({ instanceId: this.grant.instanceId, generation: this.generation });
  }

  async run() {
    for (let failures = 0; !this.stopped.signal.aborted;) {
      const every = Number(this.grant.heartbeatMillis);
      // Not all clients beat at the same moment; after a failure sooner.
      await sleep(failures > 0 ? jittered(every / 2) : every * (0.8 + 0.2 * Math.random()), this.stopped.signal);
      if (this.stopped.signal.aborted) {
        return;
      }
      try {
        const answer = await this.client.heartbeat([this.ref()]);
        failures = 0;
        if ((answer.superseded || []).length > 0) {
          this.onEvent('superseded');
          this.stopped.abort(); // another process has taken its place, and is not fought
          return;
        }
        if (answer.unknown.length > 0 && !this.stopped.signal.aborted) {
          this.onEvent('lost');
          await sleep(jittered(every * 0.8), this.stopped.signal);
          if (!this.stopped.signal.aborted) {
            await this.register();
          }
        }
      } catch (error) {
        failures++;
        this.onEvent('failed');
        if (error instanceof types.StaleGeneration) {
          this.onEvent('refused');
          this.stopped.abort();
        }
      }
    }
  }

  /** Ends the loop, then deregisters: no heartbeat or registration of it comes after. */
  async close() {
    const ended = this.stopped.signal.aborted;
    this.stopped.abort();
    this.client.leases.delete(this);
    await this.running;
    if (!ended) {
      await this.client.deregister(this.ref());
    }
  }
}

/** Leases go before lookups where the registry has to choose. */
function critical(context) {
  context.criticality = types.Criticality.CRITICAL;
  return context;
}

function refuseUnknown(options) {
  const [name] = Object.keys(options);
  if (name !== undefined) {
    throw new TypeError(`unknown option '${name}'`);
  }
}

function readToken(file) {
  const tokens = fs.readFileSync(file, 'utf8').split('\n').map((line) => line.trim()).filter((line) => line && !line.startsWith('#'));
  if (tokens.length !== 1) {
    throw new Error(`${file} must hold exactly one token`);
  }
  return tokens[0];
}

function within(millis, method, promise) {
  let timer;
  const late = new Promise((_, reject) => {
    timer = setTimeout(() => reject(new Error(`${method}: no response within ${Math.floor(millis)} ms`)), millis);
  });
  return Promise.race([promise, late]).finally(() => clearTimeout(timer));
}

module.exports = { RegistryClient, remedy, types };
