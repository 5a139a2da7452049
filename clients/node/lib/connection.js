// SPDX-License-Identifier: Apache-2.0
'use strict';

const net = require('node:net');
const tls = require('node:tls');
const checks = require('./checks.js');
const { Unavailable, fromWire, messageOf } = require('./errors.js');
const { MessageWriter, frameDecoder } = require('./protocol.js');
const { pause } = require('./retries.js');
const { Discovery } = require('./wire.js');

/** @import { Host } from './host.js' */

/** The time that a node allows for a handshake by default. */
const HANDSHAKE_MILLIS = 10_000;
const DRAIN_MILLIS = 1000;
const LOOPBACK = /^(::1$|(::ffff:)?127\.)/;

/** A call has got no response in time, but its connection stays open. */
class Timeout extends Unavailable {
  name = 'Unavailable';
}

/** The token may not be sent to this node. */
class Unencrypted extends Unavailable {
  name = 'Unavailable';
}

/**
 * Framed binary Thrift over one socket, which does not keep the process alive. A broken socket closes the connection and
 * fails all of its calls. So does a call's timeout, unless the handshake is still running or the node is known to be busy.
 */
class Connection {
  /** Whether the handshake has succeeded. */
  isEstablished = false;
  nodeIsReady = false;
  nodeHasMajority = true;
  #address;
  #host;
  #loopbackOnly;
  /** @type {string | undefined} */
  #ipAddress;
  /** @type {net.Socket | undefined} */
  #socket;
  #client;
  /** @type {Set<(error: Error) => void>} */
  #pending = new Set();
  /** @type {Error | undefined} */
  #failure;
  #statusAt = -Infinity;
  #unansweredSince = Infinity;
  /** @type {Promise<unknown> | undefined} */
  #refresh;

  /**
   * @param {string} address
   * @param {Host} host the IP addresses of its name
   * @param {tls.SecureContext | undefined} secureContext
   * @param {boolean} loopbackOnly whether a peer beyond loopback fails the handshake
   * @param {number} connectAt the end of the backoff
   * @param {number} deadline that of the first call
   */
  constructor(address, host, secureContext, loopbackOnly, connectAt, deadline) {
    this.#address = address;
    this.#host = host;
    this.#loopbackOnly = loopbackOnly;
    const output = { write: (/** @type {Buffer} */ frame) => this.#socket?.write(frame), flush() {} };
    this.#client = new Discovery.Client(output, MessageWriter);
    /** Gives the node's id, and its start as a time of `performance.now`. It sends no token. */
    this.handshake = this.#establish(secureContext, connectAt, deadline);
  }

  /**
   * @param {tls.SecureContext | undefined} secureContext
   * @param {number} connectAt
   * @param {number} deadline
   * @returns {Promise<{id: string, startedAt: number}>}
   */
  async #establish(secureContext, connectAt, deadline) {
    try {
      if (connectAt > performance.now()) {
        await pause(Math.max(1, connectAt - performance.now()));
      }
      if (this.isOpen) {
        this.#openSocket(secureContext);
      }
      const status = await this.#ping(Math.max(deadline, performance.now() + HANDSHAKE_MILLIS));
      this.isEstablished = true;
      return { id: status.id, startedAt: performance.now() - status.uptimeMillis };
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** @param {tls.SecureContext | undefined} secureContext */
  #openSocket(secureContext) {
    const target = { ...checks.address('address', this.#address), lookup: this.#host.lookup };
    const socket = secureContext
      ? tls.connect({ ...target, secureContext, servername: net.isIP(target.host) ? undefined : target.host })
      : net.connect(target);
    this.#socket = socket.setNoDelay().unref();
    socket.on('connect', () => {
      this.#ipAddress = socket.remoteAddress ?? '';
      if (this.#loopbackOnly && !LOOPBACK.test(this.#ipAddress)) {
        this.#failure ??= new Unencrypted(`${this.#address}: the connection is unencrypted, so others on the network could read the token;`
          + ' use TLS (tlsCa or TAGBAHN_TLS_CA), or turn it off explicitly with tls: false or TAGBAHN_TLS=false');
        this.close();
      }
    });
    const receive = frameDecoder((input) => {
      const { fname, mtype, rseqid } = input.readMessageBegin();
      this.#client[`recv_${fname}`](input, mtype, rseqid);
    });
    socket.on('data', (data) => {
      this.#unansweredSince = Infinity;
      try {
        receive(/** @type {Buffer} */ (data));
      } catch {
        this.close('the response is not a Thrift message; check the port and the TLS settings');
      }
    });
    socket.on('error', (error) => this.close(messageOf(error)));
    socket.on('close', () => {
      const hint = secureContext || socket.bytesRead > 0 ? '' : ' (if it uses TLS, set tlsCa or TAGBAHN_TLS_CA)';
      this.close(`the node closed the connection${hint}`);
    });
  }

  get isOpen() {
    return !this.#failure;
  }

  get wasAccepted() {
    return this.#ipAddress !== undefined;
  }

  /**
   * Waits for the handshake, which goes on after the deadline if the node has accepted the socket.
   *
   * @param {number} deadline
   * @returns {Promise<{id: string, startedAt: number}>}
   */
  identify(deadline) {
    return this.isEstablished ? this.handshake : this.#within(deadline, () => this.handshake, () => this.wasAccepted);
  }

  /**
   * Asks for the node's status, unless it has sent one since that time.
   *
   * @param {number} deadline
   * @param {number} since
   */
  async refreshStatus(deadline, since) {
    if (this.#statusAt < since && this.isOpen) {
      // Concurrent calls share one request.
      const refresh = (this.#refresh ??= this.#ping(deadline).finally(() => {
        this.#refresh = undefined;
      }));
      await this.#within(deadline, () => refresh, () => this.#nodeMayBeBusy());
    }
  }

  /**
   * @param {string} method
   * @param {object} request
   * @param {number} deadline a time of `performance.now`
   * @returns {Promise<any>}
   */
  call(method, request, deadline) {
    this.#unansweredSince = Math.min(this.#unansweredSince, performance.now());
    const send = () => this.#client[method](request).catch((/** @type {unknown} */ error) => Promise.reject(fromWire(error)));
    return this.#within(deadline, send, () => this.#nodeMayBeBusy());
  }

  /** Whether the node's load explains a timeout. A new connection would then only add to that load. */
  #nodeMayBeBusy() {
    return Math.max(0, performance.now() - this.#unansweredSince) < this.#host.pace.busySilenceMillis;
  }

  /**
   * Starts some work, and waits for it until the deadline or the end of the connection.
   *
   * @param {number} deadline
   * @param {() => Promise<any>} start
   * @param {() => boolean} survivesTimeout whether the connection stays open after the deadline
   * @returns {Promise<any>}
   */
  #within(deadline, start, survivesTimeout) {
    return new Promise((resolve, reject) => {
      if (this.#failure) {
        throw this.#failure;
      }
      const expire = () => (survivesTimeout() ? fail(new Timeout(`${this.#address}: timed out`)) : this.close('timed out'));
      const timer = setTimeout(expire, Math.max(1, deadline - performance.now())).unref();
      /** @type {(finish: (value: any) => void) => (value: unknown) => void} */
      const settling = (finish) => (value) => {
        clearTimeout(timer);
        this.#pending.delete(fail);
        finish(value);
      };
      const fail = settling(reject);
      this.#pending.add(fail);
      start().then(settling(resolve), fail);
    });
  }

  /**
   * Makes a long poll. A frozen node looks like one with nothing to report, so the node is pinged meanwhile.
   *
   * @param {string} method
   * @param {object} request
   * @param {number} deadline
   * @param {() => Promise<boolean>} hasMoved asked after each ping
   */
  async poll(method, request, deadline, hasMoved) {
    const { pace } = this.#host;
    const ping = () => {
      // A ping that times out closes the connection, which fails the poll.
      this.#ping(performance.now() + pace.timeoutMillis).then(
        async () => await hasMoved() && this.close('the node reaches no majority of its cluster'),
        (error) => error instanceof Timeout && this.close('timed out'),
      );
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
      this.#statusAt = performance.now();
      this.nodeIsReady = status.ready;
      this.nodeHasMajority = status.hasMajority ?? true; // Earlier releases do not tell.
      return status;
    } catch (error) {
      this.#host.pace.failed(performance.now() - sentAt);
      throw error;
    }
  }

  /** Makes the next connection try the host's other IP addresses first. */
  avoidIpAddress() {
    if (this.#ipAddress) {
      this.#host.failed(this.#ipAddress);
    }
  }

  /** Lets the calls in flight finish. */
  async closeWhenIdle() {
    do {
      await pause(DRAIN_MILLIS);
    } while (this.#pending.size > 0);
    this.close();
  }

  /** Gives way to a connection to another IP address of the host, if it has any. */
  failed() {
    if (this.#ipAddress && this.#host.addressCount > 1) {
      this.avoidIpAddress();
      if (this.isEstablished) {
        this.close();
      }
    }
  }

  close(reason = 'the connection was closed') {
    const failure = (this.#failure ??= new Unavailable(`${this.#address}: ${reason}`));
    this.#socket?.destroy();
    this.#pending.forEach((fail) => fail(failure));
  }
}

exports.Connection = Connection;
exports.Timeout = Timeout;
exports.Unencrypted = Unencrypted;
