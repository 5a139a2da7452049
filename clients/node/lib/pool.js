// SPDX-License-Identifier: Apache-2.0
'use strict';

const { Connection } = require('./connection.js');
const { Host } = require('./host.js');
const { backoff } = require('./retries.js');

/** @import { SecureContext } from 'node:tls' */

const RECONNECT_MILLIS_MAX = 1000;

/**
 * Opens the connections to one address, and keeps those that nobody uses.
 *
 * A call that times out leaves its handshake to the next call, and a failed handshake delays the next one. A node that is
 * short of CPU would otherwise spend it all on handshakes that its clients have abandoned.
 */
class Pool {
  host = new Host();
  #address;
  #tls;
  #loopbackOnly;
  /** @type {Connection[]} */
  #idle = [];
  #isClosed = false;
  #failures = 0;
  #connectAt = -Infinity;
  /** @type {unknown} */
  #failure;

  /**
   * @param {string} address
   * @param {() => SecureContext | undefined} tls
   * @param {boolean} loopbackOnly
   */
  constructor(address, tls, loopbackOnly) {
    this.#address = address;
    this.#tls = tls;
    this.#loopbackOnly = loopbackOnly;
  }

  /**
   * Returns a connection whose handshake may still be running.
   *
   * @param {number} deadline
   */
  acquire(deadline) {
    const open = this.#idle.filter(({ isOpen }) => isOpen);
    // Each IP address of the host gets a handshake, because some may lead to frozen nodes.
    const taken = open.find(({ isEstablished }) => isEstablished) ?? (open.length >= this.host.addressCount ? open[0] : undefined);
    this.#idle = open.filter((connection) => connection !== taken);
    return taken ?? this.#connect(deadline);
  }

  /** @param {Connection} connection */
  release(connection) {
    this.#idle.push(connection);
    if (this.#isClosed) {
      this.close();
    }
  }

  /** Lets running handshakes go on. */
  closeIdle() {
    this.#idle.filter(({ isEstablished }) => isEstablished).forEach((connection) => connection.close());
  }

  close() {
    this.#isClosed = true;
    this.#idle.splice(0).forEach((connection) => connection.close());
  }

  /** @param {number} deadline */
  #connect(deadline) {
    if (this.#connectAt >= deadline) {
      throw this.#failure;
    }
    const connection = new Connection(this.#address, this.host, this.#tls(), this.#loopbackOnly, this.#connectAt, deadline);
    connection.handshake.then(
      () => {
        this.#failures = 0;
        this.#connectAt = -Infinity;
      },
      (error) => {
        // A refused connection has cost the node nothing.
        if (connection.wasAccepted) {
          this.#failure = error;
          this.#connectAt = performance.now() + backoff(undefined, this.#failures++, RECONNECT_MILLIS_MAX);
        }
      },
    );
    return connection;
  }
}

exports.Pool = Pool;
