// SPDX-License-Identifier: Apache-2.0
'use strict';

const net = require('node:net');
const tls = require('node:tls');
const checks = require('./checks.js');
const { Unavailable, fromWire, messageOf } = require('./errors.js');
const { Discovery, thrift } = require('./wire.js');

const FRAME_BYTES_MAX = 16_384_000;
const PING_MILLIS = 1000;
const PING_TIMEOUT_MILLIS = 2000;

/**
 * Framed binary Thrift over one socket, which does not keep the process alive. The Thrift library only encodes, because
 * its connections have no deadlines. A timeout or a broken socket closes the connection and fails all of its calls.
 */
class Connection {
  #address;
  #socket;
  #client;
  /** @type {Set<(error: Error) => void>} */
  #pending = new Set();
  /** @type {Error | undefined} */
  #failure;
  /** @type {Promise<{id: string, startedAt: number}> | undefined} */
  #node;
  #knowsNamespaces = false;

  /**
   * @param {string} address
   * @param {tls.SecureContext | undefined} secureContext
   */
  constructor(address, secureContext) {
    const { host, port } = checks.address('address', address);
    this.#address = address;
    this.#socket = secureContext
      ? tls.connect({ host, port, secureContext, servername: net.isIP(host) ? undefined : host })
      : net.connect({ host, port });
    this.#socket.setNoDelay().unref();
    const output = new thrift.TFramedTransport(undefined, (/** @type {Buffer} */ frame) => this.#socket.write(frame));
    this.#client = new Discovery.Client(output, thrift.TBinaryProtocol);
    const receive = thrift.TFramedTransport.receiver((/** @type {unknown} */ frame) => {
      const input = new thrift.TBinaryProtocol(frame);
      const { fname, mtype, rseqid } = input.readMessageBegin();
      this.#client[`recv_${fname}`](input, mtype, rseqid);
    }, undefined, FRAME_BYTES_MAX);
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
   * Returns the node's id, and its start as a time of `performance.now`. This call sends no token.
   *
   * @param {number} deadline
   */
  identify(deadline) {
    this.#node ??= this.call('status', {}, deadline).then(
      (status) => ({ id: status.id, startedAt: performance.now() - Number(status.uptimeMillis) }),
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
    // A ping that times out closes the connection, which fails the poll.
    const ping = () => this.call('status', {}, performance.now() + PING_TIMEOUT_MILLIS).catch(() => {});
    const pings = setInterval(ping, PING_MILLIS).unref();
    try {
      return await this.call(method, request, deadline);
    } finally {
      clearInterval(pings);
    }
  }

  close(reason = 'the connection was closed') {
    const failure = (this.#failure ??= new Unavailable(`${this.#address}: ${reason}`));
    this.#socket.destroy();
    this.#pending.forEach((fail) => fail(failure));
  }
}

exports.Connection = Connection;
