// SPDX-License-Identifier: Apache-2.0
'use strict';

const { pause } = require('./retries.js');

/** How long each node has to respond, and how often the nodes are asked. */
const SEARCH_MILLIS = 2000;

/**
 * Looks for a node that reaches a majority of its cluster, after the node in use has lost its own. It asks all other nodes
 * at once, because some may be silent. Calls wait only for the first round, because the node in use may be the last survivor.
 */
class MajoritySearch {
  #hasMajority;
  #onFound;
  #startedAt = -Infinity;
  /** @type {Promise<unknown> | undefined} */
  #awaited;

  /**
   * @param {(address: string) => Promise<boolean>} hasMajority
   * @param {(address: string, replacement: string) => void} onFound
   */
  constructor(hasMajority, onFound) {
    this.#hasMajority = hasMajority;
    this.#onFound = onFound;
  }

  /**
   * @param {string} address
   * @param {string[]} others
   * @param {number} waitMillis
   */
  async lookForReplacement(address, others, waitMillis) {
    if (performance.now() - this.#startedAt >= SEARCH_MILLIS) {
      const round = this.#ask(address, others);
      this.#awaited = this.#startedAt === -Infinity ? round : undefined;
      this.#startedAt = performance.now();
    }
    if (this.#awaited) {
      await Promise.race([this.#awaited, pause(Math.max(1, waitMillis))]);
    }
  }

  end() {
    this.#startedAt = -Infinity;
  }

  /**
   * @param {string} address
   * @param {string[]} others
   */
  async #ask(address, others) {
    const answers = others.map(async (other) => (await this.#hasMajority(other) ? other : Promise.reject(new Error('no majority'))));
    const found = await Promise.any(answers).catch(() => undefined);
    if (found) {
      this.#onFound(address, found);
      this.end();
    }
  }
}

module.exports = { MajoritySearch, SEARCH_MILLIS };
