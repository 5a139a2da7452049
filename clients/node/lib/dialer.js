// SPDX-License-Identifier: Apache-2.0
'use strict';

const { SEARCH_MILLIS } = require('./majority.js');
const { Wakeup, between, pause } = require('./retries.js');

/** @import { Connection } from './connection.js' */
/** @import { Pool } from './pool.js' */

/** @typedef {Map<string, Connection>} Connections Those of the ordinary calls or of one watch, by address. */
/** @typedef {{wakeup: InstanceType<typeof Wakeup>, firstRound: Promise<unknown> | undefined}} Search */

const FIRST_ROUND_CONNECTIONS = 3;
const FIRST_ROUND_MILLIS_MAX = 1000;
const PAUSE_MILLIS_MIN = 1000;
const PAUSE_MILLIS_MAX = 30_000;

/**
 * Replaces the connections to one address whose node has no majority. Behind a load balancer, another connection may lead to
 * another node.
 *
 * A search opens one connection at a time, however many watches need one. After a short first round it backs off, because the
 * node may be the last survivor.
 */
class Dialer {
  /** A status from before this time may come from the node that another connection has left. */
  movedAt = -Infinity;
  #address;
  #pool;
  #shared;
  #onMoved;
  /** @type {Set<Connections>} */
  #stranded = new Set();
  /** @type {Search | undefined} */
  #search;

  /**
   * @param {string} address
   * @param {Pool} pool
   * @param {Connections} shared those of the heartbeats, which move first
   * @param {(nodeId: string) => void} onMoved
   */
  constructor(address, pool, shared, onMoved) {
    this.#address = address;
    this.#pool = pool;
    this.#shared = shared;
    this.#onMoved = onMoved;
  }

  /**
   * Starts a search if the connection's node has no majority, and waits only for its first round.
   *
   * @param {Connections} connections
   * @param {number} waitMillis
   */
  async seekMajority(connections, waitMillis) {
    if (this.#isStranded(connections)) {
      this.#stranded.add(connections);
      if (!this.#search) {
        this.#run();
      }
      if (this.#search?.firstRound) {
        await Promise.race([this.#search.firstRound, pause(Math.max(1, waitMillis))]);
      }
    } else if (this.#stranded.delete(connections)) {
      this.#search?.wakeup.wake(); // The majority may be back, so the backoff ends.
    }
  }

  /** @param {Connections} connections */
  #isStranded(connections) {
    const connection = connections.get(this.#address);
    return connection?.isOpen && connection.nodeIsReady && !connection.nodeHasMajority;
  }

  /** Forgets the connections that have moved or closed, and returns those to move next. */
  #next() {
    const left = [...this.#stranded].filter((connections) => this.#isStranded(connections));
    this.#stranded = new Set(left);
    return this.#stranded.has(this.#shared) ? this.#shared : left.at(0);
  }

  async #run() {
    const round = new AbortController();
    const firstRound = pause(FIRST_ROUND_MILLIS_MAX, round.signal).then(() => {
      search.firstRound = undefined;
    });
    /** @type {Search} */
    const search = { wakeup: new Wakeup(), firstRound };
    this.#search = search;
    this.#next()?.get(this.#address)?.avoidIpAddress();
    let misses = 0;
    let pauseMillis = PAUSE_MILLIS_MIN;
    let hasMoved = false;
    while (this.#next()) {
      if (await this.#dial()) {
        [misses, pauseMillis, hasMoved] = [0, PAUSE_MILLIS_MIN, true];
      } else if (++misses >= FIRST_ROUND_CONNECTIONS || !(search.firstRound || hasMoved)) {
        round.abort();
        await search.wakeup.wait(between(pauseMillis / 2, pauseMillis));
        pauseMillis = Math.min(PAUSE_MILLIS_MAX, 2 * pauseMillis);
      }
    }
    round.abort();
    this.#search = undefined;
  }

  /** Opens a connection, and returns true if it has replaced another one. */
  async #dial() {
    const began = performance.now();
    let candidate;
    try {
      candidate = this.#pool.acquire(began + SEARCH_MILLIS);
      const { id } = await candidate.identify(began + SEARCH_MILLIS);
      await candidate.refreshStatus(began + SEARCH_MILLIS, began);
      const connections = this.#next();
      if (connections && candidate.nodeIsReady && candidate.nodeHasMajority) {
        connections.get(this.#address)?.closeWhenIdle();
        connections.set(this.#address, candidate);
        this.movedAt = performance.now();
        this.#onMoved(id);
        return true;
      }
      candidate.close();
    } catch {
      if (candidate?.isOpen) {
        this.#pool.release(candidate); // Its handshake may just be slow.
      }
    }
    candidate?.avoidIpAddress();
    return false;
  }
}

exports.Dialer = Dialer;
