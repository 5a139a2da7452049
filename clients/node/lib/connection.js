// SPDX-License-Identifier: Apache-2.0
'use strict';

const net = require('node:net');
const tls = require('node:tls');
const checks = require('./checks.js');
const { Unavailable, fromWire, messageOf } = require('./errors.js');
const { MessageWriter, frameDecoder } = require('./protocol.js');
const { Discovery } = require('./wire.js');

/** @import { Host } from './host.js' */

/**
 * Framed binary Thrift over one socket, which does not keep the process alive. A timeout or a broken socket closes the
 * connection and fails all of its calls.
 */
class Connection {
  #address;
  #host;
  /** @type {string | undefined} */
  #ipAddress;
  #socket;
  #client;
  /** @type {Set<(error: Error) => void>} */
  #pending = new Set();
  /** @type {Error | undefined} */
  #failure;
  /** @type {Promise<{id: string, isReady: boolean, startedAt: number}> | undefined} */
  #node;
  #knowsNamespaces = false;

  /**
   * @param {string} address
   * @param {Host} host the IP addresses of its name
   * @param {tls.SecureContext | undefined} secureContext
   */
  constructor(address, host, secureContext) {
    const target = { ...checks.address('address', address), lookup: host.lookup };
    this.#address = address;
    this.#host = host;
    this.#socket = secureContext
      ? tls.connect({ ...target, secureContext, servername: net.isIP(target.host) ? undefined : target.host })
      : net.connect(target);
    this.#socket.setNoDelay().unref();
    this.#socket.on('connect', () => {
      this.#ipAddress = this.#socket.remoteAddress;
    });
    const output = { write: (/** @type {Buffer} */ frame) => this.#socket.write(frame), flush() {} };
    this.#client = new Discovery.Client(output, MessageWriter);
    const receive = frameDecoder((input) => {
      const { fname, mtype, rseqid } = input.readMessageBegin();
      this.#client[`recv_${fname}`](input, mtype, rseqid);
    });
    this.#socket.on('data', (data) => {
      try {
        receive(data);
      } catch {
        this.close('the response is not a Thrift message; check the port and the TLS settings');
      }
    });
    this.#socket.on('error', (error) => this.close(messageOf(error)));
    this.#socket.on('close', () => {
      const hint = secureContext || this.#socket.bytesRead > 0 ? '' : ' (if it uses TLS, set tlsCa or TAGBAHN_TLS_CA)';
      this.close(`the node closed the connection${hint}`);
    });
  }

  get isOpen() {
    return !this.#failure;
  }

  /**
   * Returns the node's id, its readiness, and its start as a time of `performance.now`. This call sends no token.
   *
   * @param {number} deadline
   */
  identify(deadline) {
    this.#node ??= this.#ping(deadline).then(
      (status) => ({ id: status.id, isReady: status.ready, startedAt: performance.now() - status.uptimeMillis }),
      (error) => {
        this.close();
        throw error;
      },
    );
    return this.#node;
  }

  /**
   * Fails for a node of a release without namespaces, which would ignore the namespace and use `default`.
   *
   * @param {{ns?: string}} context
   * @param {number} deadline
   */
  async checkNamespaces(context, deadline) {
    if (context.ns && context.ns !== 'default' && !this.#knowsNamespaces) {
      await this.call('listNamespaces', { context }, deadline).catch((error) => {
        // Only a node that has the method can refuse the token.
        if (error instanceof Unavailable) {
          throw error;
        }
      });
      this.#knowsNamespaces = true;
    }
  }

  /**
   * @param {string} method
   * @param {object} request
   * @param {number} deadline a time of `performance.now`
   * @returns {Promise<any>}
   */
  call(method, request, deadline) {
    return new Promise((resolve, reject) => {
      if (this.#failure) {
        throw this.#failure;
      }
      const timer = setTimeout(() => this.close('timed out'), Math.max(1, deadline - performance.now())).unref();
      /** @type {(finish: (value: any) => void) => (value: unknown) => void} */
      const settling = (finish) => (value) => {
        clearTimeout(timer);
        this.#pending.delete(fail);
        finish(value);
      };
      const fail = settling(reject);
      this.#pending.add(fail);
      this.#client[method](request).then(settling(resolve), (/** @type {unknown} */ error) => fail(fromWire(error)));
    });
  }

  /**
   * Makes a long poll. A frozen node looks like one with nothing to report, so the node is pinged meanwhile.
   *
   * @param {string} method
   * @param {object} request
   * @param {number} deadline
   */
  async poll(method, request, deadline) {
    const { pace } = this.#host;
    const ping = () => {
      // A ping that times out closes the connection, which fails the poll.
      this.#ping(performance.now() + pace.timeoutMillis).catch(() => {});
      timer = setTimeout(ping, pace.intervalMillis).unref();
    };
    let timer = setTimeout(ping, pace.intervalMillis).unref();
    try {
      return await this.call(method, request, deadline);
    } finally {
      clearTimeout(timer);
    }
  }

  /** @param {number} deadline */
  async #ping(deadline) {
    const sentAt = performance.now();
    try {
      const status = await this.call('status', {}, deadline);
      this.#host.pace.responded(performance.now() - sentAt, Number(status.pingMillis ?? 0));
      return status;
    } catch (error) {
      this.#host.pace.failed(performance.now() - sentAt);
      throw error;
    }
  }

  /** Makes the next connection try the host's other IP addresses first, if it has any. */
  failed() {
    if (this.#ipAddress && this.#host.hasSeveralAddresses) {
      this.#host.failed(this.#ipAddress);
      this.close();
    }
  }

  close(reason = 'the connection was closed') {
    const failure = (this.#failure ??= new Unavailable(`${this.#address}: ${reason}`));
    this.#socket.destroy();
    this.#pending.forEach((fail) => fail(failure));
  }
}

exports.Connection = Connection;
