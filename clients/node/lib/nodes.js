// SPDX-License-Identifier: Apache-2.0
'use strict';

const { Timeout, Unencrypted } = require('./connection.js');
const { Dialer } = require('./dialer.js');
const { InvalidArgument, RegistryError, Unavailable } = require('./errors.js');
const { MajoritySearch, SEARCH_MILLIS } = require('./majority.js');
const { Pool } = require('./pool.js');
const { distance } = require('./result.js');
const { Wakeup, between, pause } = require('./retries.js');
const { types } = require('./wire.js');

/** @import { SecureContext } from 'node:tls' */
/** @import { Locality, Logger } from '../api' */
/** @import { Connection } from './connection.js' */

/**
 * @typedef {object} Settings
 * @property {string[]} seeds
 * @property {() => string | undefined} token
 * @property {() => SecureContext | undefined} tls
 * @property {boolean} loopbackOnly whether the client has a token, and TLS is neither on nor turned off
 * @property {string | undefined} namespace
 * @property {string | undefined} caller
 * @property {number} timeoutMillis
 * @property {Locality} here
 * @property {Logger} logger
 * @property {() => void} onRestart called when a node has started since the last response, or may have missed heartbeats
 */

/** @typedef {{id: string, address: string, state: number, locality?: Locality}} Member */

const ATTEMPTS_MIN = 3;
const NODES_MAX = 16;
const REFRESH_MILLIS_MIN = 2000;
const REFRESH_MILLIS_MAX = 30_000;
const LIVE_STATES = [types.MemberState.ALIVE, types.MemberState.SUSPECT];
const LEASE_METHODS = ['advertise', 'heartbeat', 'deregister'];

/** @type {<Item>(items: Item[]) => Item[]} */
const shuffled = (items) => items
  .map((item) => ({ item, order: Math.random() }))
  .sort((one, other) => one.order - other.order)
  .map(({ item }) => item);

/**
 * Calls to the registry as a whole: deadlines, failover, and learning the cluster's nodes. All calls go to one node,
 * because another node may lag behind. Each client has its own order of the nodes. It moves on if its node fails, and
 * returns once that node has recovered, so that the clients stay spread over the nodes. It also leaves a node without a
 * majority, if another node has one.
 */
class Nodes {
  /** The latest start of a node that this client has called. */
  nodeStartedAt = -Infinity;
  /** Whether a call has got no response from any node, and none has responded since. */
  isSilent = false;
  #settings;
  /**
   * The addresses that may not get the token.
   *
   * @type {Set<string>}
   */
  #unencrypted = new Set();
  /** The first one is in use. */
  #addresses;
  /** @type {Map<string, string>} */
  #nodeIds = new Map();
  /** @type {Map<string, Connection>} */
  #connections = new Map();
  /** @type {Map<string, Pool>} */
  #pools = new Map();
  /** @type {Map<string, Dialer>} */
  #dialers = new Map();
  /** @type {string | undefined} */
  #service;
  #responses = 0;
  #respondedAt = Infinity;
  #follower = new Wakeup();
  #following = false;
  #search = new MajoritySearch((address) => this.#hasMajority(address, SEARCH_MILLIS), (from, to) => this.#move(from, to));

  /** @param {Settings} settings */
  constructor(settings) {
    this.#settings = settings;
    this.#addresses = [...settings.seeds].sort((one, other) => this.#pool(one).host.rank - this.#pool(other).host.rank);
    for (const seed of settings.seeds) {
      this.#dialers.set(seed, new Dialer(seed, this.#pool(seed), this.#connections, (nodeId) => {
        settings.logger.info(`moving a connection to ${seed} to node ${nodeId}, which has a majority`);
        settings.onRestart();
      }));
    }
  }

  get timeoutMillis() {
    return this.#settings.timeoutMillis;
  }

  /**
   * Calls a method, and retries within one deadline while another attempt can help.
   *
   * @param {string} method
   * @param {object | undefined} request without one, the context is the method's argument
   * @param {{timeoutMillis?: number, namespace?: string}} options
   */
  async call(method, request, { timeoutMillis = Infinity, namespace } = {}) {
    const deadline = performance.now() + Math.min(timeoutMillis, this.#settings.timeoutMillis);
    const attempts = Math.max(ATTEMPTS_MIN, this.#addresses.length);
    const responsesBefore = this.#responses;
    /** @type {string[]} */
    const reasons = [];
    /** @type {Set<string>} */
    const failed = new Set();
    for (let attempt = 0; ; attempt++) {
      const isLast = attempt + 1 === attempts;
      // An attempt leaves half of the time to the next ones, in case its node is frozen.
      const millis = (deadline - performance.now()) / (isLast ? 1 : 2);
      const context = this.#context(method, millis, attempt, namespace);
      try {
        return await this.#attempt(this.#connections, 'call', method, request, context, failed);
      } catch (error) {
        if (!(error instanceof Unavailable)) {
          throw error;
        }
        const pauseMillis = between(0, 50) + (error.signal === 'RETRY_AFTER' ? error.retryAfterMillis : 0);
        if (isLast || error.signal === 'STOP' || performance.now() + pauseMillis >= deadline) {
          if (this.#responses === responsesBefore && !this.isSilent) {
            this.isSilent = true;
            this.#follower.wake();
          }
          // The last node may be dead, while another one has said why it is not ready. Other calls may share the error.
          throw Object.assign(new Unavailable([...new Set([error.message, ...reasons])].join('; ')), error);
        }
        reasons.push(error.message);
        await pause(pauseMillis);
      }
    }
  }

  /**
   * Makes one attempt at a watch's long poll. Each watch has its own connection, because a node keeps a poll until its
   * connection closes, and limits the calls in flight on a connection.
   *
   * @param {{waitMillis: number}} request
   * @param {Map<string, Connection>} connections the watch's own
   */
  poll(request, connections) {
    const millis = request.waitMillis + this.#settings.timeoutMillis;
    closeExcept(connections, [this.#addresses[0]]);
    return this.#attempt(connections, 'poll', 'watch', request, this.#context('watch', millis, 0), new Set());
  }

  /**
   * Names the calls after the first service that the client registers, unless it was given a name.
   *
   * @param {string} service
   */
  identifyAs(service) {
    this.#service ??= service;
  }

  checkUsable() {
    if (this.#follower.isStopped) {
      throw new RegistryError('the client is closed');
    }
  }

  close() {
    this.#follower.stop();
    closeExcept(this.#connections, []);
    this.#pools.forEach((pool) => pool.close());
  }

  /**
   * @param {string} method
   * @param {number} millis
   * @param {number} attempt
   */
  #context(method, millis, attempt, namespace = this.#settings.namespace) {
    return {
      deadlineMillis: Math.max(1, Math.floor(millis)),
      criticality: LEASE_METHODS.includes(method) ? types.Criticality.CRITICAL : types.Criticality.NORMAL,
      caller: this.#settings.caller ?? this.#service,
      callerKind: this.#service && !this.#settings.caller ? types.CallerKind.AUTOMATIC : undefined,
      token: this.#settings.token(),
      attempt,
      ns: namespace,
    };
  }

  /**
   * @param {Map<string, Connection>} connections
   * @param {'call' | 'poll'} kind
   * @param {string} method
   * @param {object | undefined} request
   * @param {{deadlineMillis: number, ns?: string}} context
   * @param {Set<string>} failed collects the nodes that have failed this call. They come last, because other calls move the client too.
   * @returns {Promise<any>}
   */
  async #attempt(connections, kind, method, request, context, failed, mayMove = true) {
    this.checkUsable();
    const deadline = performance.now() + context.deadlineMillis;
    const address = (mayMove && this.#addresses.find((each) => !failed.has(each))) || this.#addresses[0];
    // No ping reveals a frozen node before a long poll has begun, so the calls before it get the usual time.
    const readyMillis = Math.max(this.timeoutMillis / 2, this.#pool(address).host.pace.busySilenceMillis);
    const readyBy = kind === 'poll' ? performance.now() + readyMillis : deadline;
    /** @type {Connection | undefined} */
    let connection;
    try {
      const current = connections.get(address);
      connection = current?.isOpen ? current : this.#pool(address).acquire(readyBy);
      connections.set(address, connection);
      const node = await connection.identify(readyBy);
      this.#nodeIds.set(address, node.id);
      if (node.startedAt > this.#respondedAt) {
        this.#respondedAt = performance.now();
        this.#settings.onRestart();
      }
      this.nodeStartedAt = Math.max(this.nodeStartedAt, node.startedAt);
      if (!this.#following) {
        this.#following = true;
        this.#followMembers();
      }
      const hasMoved = this.#moves.bind(this, connections, address, connection);
      if (mayMove) {
        const movedAt = this.#dialers.get(address)?.movedAt ?? -Infinity;
        await connection.refreshStatus(readyBy, Math.max(movedAt, performance.now() - this.#pool(address).host.pace.intervalMillis));
        // A watch that was closed meanwhile must open no other connection.
        if (await hasMoved((readyBy - performance.now()) / 2) && connections.get(address)?.isOpen) {
          const deadlineMillis = Math.max(1, Math.floor(deadline - performance.now()));
          // Without `await`, because a failure of that attempt is not this node's.
          return this.#attempt(connections, kind, method, request, { ...context, deadlineMillis }, failed, false);
        }
      }
      const response = await connection[kind](method, request ? { ...request, context } : context, deadline, hasMoved);
      this.#responded();
      return response;
    } catch (error) {
      if (connection?.isOpen && !(error instanceof Timeout)) {
        this.#responded();
      }
      // A connection that this client has closed and removed is not the node's fault.
      const isInUse = !connection || connections.get(address) === connection;
      if (error instanceof Unavailable && error.signal === 'TRY_ELSEWHERE' && isInUse) {
        failed.add(address);
        connection?.failed();
        if (connection?.isOpen && !connection.isEstablished) {
          connections.delete(address);
          this.#pool(address).release(connection);
        }
        if (this.#addresses[0] === address) {
          this.#addresses = [...this.#addresses.slice(1), address];
        }
      }
      if (error instanceof Unencrypted) {
        this.#unencrypted.add(address);
        if (this.#settings.seeds.every((seed) => this.#unencrypted.has(seed))) {
          throw new InvalidArgument('tls', error.message);
        }
      }
      throw error;
    }
  }

  /**
   * Returns true if the client has left the connection for another address, or for another connection to the same address.
   *
   * @param {Map<string, Connection>} connections
   * @param {string} address
   * @param {Connection} connection
   */
  async #moves(connections, address, connection, waitMillis = SEARCH_MILLIS) {
    const waitUntil = performance.now() + waitMillis;
    if (connections.get(address) !== connection || await this.#leaves(address, connection, waitMillis)) {
      return true;
    }
    await this.#dialers.get(address)?.seekMajority(connections, waitUntil - performance.now());
    return connections.get(address) !== connection;
  }

  /**
   * Returns true if the connection's node has no majority, and the client has moved to another one.
   *
   * @param {string} address
   * @param {Connection} connection
   * @param {number} waitMillis
   */
  async #leaves(address, connection, waitMillis) {
    const [first, ...others] = this.#addresses;
    if (first === address && connection.nodeHasMajority) {
      this.#search.end();
    } else if (first === address && others.length > 0) {
      await this.#search.lookForReplacement(address, others, waitMillis);
    }
    return !connection.nodeHasMajority && this.#addresses[0] !== address;
  }

  /** @param {string} address */
  async #hasMajority(address, millis = this.timeoutMillis) {
    const probed = await this.#probe(address, millis);
    return probed !== undefined && probed.nodeIsReady && probed.nodeHasMajority;
  }

  /**
   * @param {string} address
   * @param {string} replacement
   */
  #move(address, replacement) {
    const [first, ...others] = this.#addresses;
    if (first === address) {
      this.#settings.logger.info(`registry node ${address} reaches no majority of its cluster; moving to ${replacement}`);
      this.#addresses = [replacement, ...others.filter((other) => other !== replacement), address];
      this.#settings.onRestart();
    }
  }

  /** @param {string} address */
  #pool(address) {
    const pool = this.#pools.get(address) ?? new Pool(address, this.#settings.tls, this.#settings.loopbackOnly);
    this.#pools.set(address, pool);
    return pool;
  }

  #responded() {
    this.#responses++;
    this.#respondedAt = performance.now();
    this.isSilent = false;
  }

  /** Learns the cluster's nodes. During an outage, its calls also find out when a node responds again. */
  async #followMembers() {
    let pauseMillis;
    do {
      try {
        const [source] = this.#addresses;
        await this.#learn(await this.call('members', undefined), source);
        // A node that has just started may not have met the others yet.
        pauseMillis = Math.min(REFRESH_MILLIS_MAX, Math.max(REFRESH_MILLIS_MIN, performance.now() - this.nodeStartedAt));
      } catch {
        pauseMillis = this.isSilent ? REFRESH_MILLIS_MIN : 2 * REFRESH_MILLIS_MIN;
      }
    } while (await this.#follower.wait(between(pauseMillis / 2, pauseMillis)));
  }

  /**
   * Only a node that has a majority can tell that a member is gone. After a failover, the source is unknown.
   *
   * @param {Member[]} members
   * @param {string} source
   */
  async #learn(members, source) {
    const isTrusted = source === this.#addresses[0] && await this.#hasMajority(source);
    const wanted = new Set(isTrusted ? this.#settings.seeds : this.#addresses);
    const states = isTrusted ? LIVE_STATES : [...LIVE_STATES, types.MemberState.DEAD];
    const seedIds = this.#settings.seeds.map((seed) => this.#nodeIds.get(seed));
    for (const { id, address, state } of shuffled(members)) {
      if (states.includes(state) && !seedIds.includes(id) && wanted.size < NODES_MAX && (await this.#leadsTo(address, id))) {
        wanted.add(address);
      }
    }
    this.#addresses = [...new Set([...this.#addresses, ...wanted])].filter((address) => wanted.has(address));
    this.#nodeIds = new Map([...this.#nodeIds].filter(([address]) => wanted.has(address)));
    closeExcept(this.#connections, this.#addresses);
    await this.#returnToFavourite(members.filter(({ state }) => state === types.MemberState.ALIVE));
    for (const [address, pool] of this.#pools) {
      if (!wanted.has(address) && !members.some((member) => member.address === address)) {
        this.#pools.delete(address);
        pool.close();
      } else if (address !== this.#addresses[0] || this.#connections.get(address)?.isOpen) {
        pool.closeIdle();
      }
    }
  }

  /**
   * Moves to the nearest node that is ready and has a majority, and among those to the first in this client's order.
   *
   * @param {Member[]} alive
   */
  async #returnToFavourite(alive) {
    /** @type {(id: string | undefined) => Member | undefined} */
    const member = (id) => alive.find((each) => each.id === id);
    // A rank is below 1, so it only orders equally near nodes.
    /** @type {(address: string) => number} */
    const order = (address) => distance(this.#settings.here, member(this.#nodeIds.get(address))?.locality ?? {}) + this.#pool(address).host.rank;
    const ordered = [...this.#addresses].sort((one, other) => order(one) - order(other));
    for (const address of ordered) {
      if (address === this.#addresses[0] || (await this.#hasMajority(address) && member(this.#nodeIds.get(address)))) {
        this.#addresses = [address, ...ordered.filter((other) => other !== address)];
        return;
      }
    }
  }

  /**
   * An advertised address may be unreachable from here, or lead to another host. The check sends no token.
   *
   * @param {string} address
   * @param {string} nodeId
   */
  async #leadsTo(address, nodeId) {
    if (this.#nodeIds.get(address) !== nodeId) {
      await this.#probe(address, this.timeoutMillis);
    }
    return this.#nodeIds.get(address) === nodeId;
  }

  /**
   * Returns a connection from which to read the node's current status, or undefined if the node does not respond.
   *
   * @param {string} address
   * @param {number} millis
   */
  async #probe(address, millis) {
    const began = performance.now();
    const deadline = began + millis;
    const shared = this.#connections.get(address);
    const pool = this.#pool(address);
    let connection;
    try {
      this.checkUsable();
      connection = shared?.isOpen ? shared : pool.acquire(deadline);
      const { id } = await connection.identify(deadline);
      await connection.refreshStatus(deadline, began);
      this.#nodeIds.set(address, id);
      return connection;
    } catch {
      return undefined;
    } finally {
      if (connection && connection !== shared) {
        pool.release(connection);
      }
    }
  }
}

/**
 * @param {Map<string, Connection>} connections
 * @param {string[]} keptAddresses
 */
function closeExcept(connections, keptAddresses) {
  for (const [address, connection] of connections) {
    if (!keptAddresses.includes(address)) {
      connections.delete(address);
      connection.close();
    }
  }
}

exports.Nodes = Nodes;
exports.closeExcept = closeExcept;
