// SPDX-License-Identifier: Apache-2.0
'use strict';

const timers = require('node:timers/promises');
const { Unavailable, messageOf } = require('./errors.js');

/** @import { Logger } from '../api' */

const BACKOFF_MILLIS_MAX = 5000;

/** @type {(least: number, most: number) => number} */
const between = (least, most) => least + Math.random() * (most - least);

/**
 * Waits without keeping the process alive. Returns false if the signal ended the wait.
 *
 * @param {number} millis
 * @param {AbortSignal} [signal]
 */
function pause(millis, signal) {
  return timers.setTimeout(millis, true, { ref: false, signal }).catch(() => false);
}

/** Lets one background task wait until its time is over, or until it is woken or stopped. */
class Wakeup {
  isStopped = false;
  #woken = new AbortController();

  wake() {
    this.#woken.abort();
  }

  stop() {
    this.isStopped = true;
    this.wake();
  }

  /**
   * Returns false once it is stopped.
   *
   * @param {number} millis
   */
  async wait(millis) {
    if (!(await pause(millis, this.#woken.signal)) && !this.isStopped) {
      this.#woken = new AbortController();
    }
    return !this.isStopped;
  }
}

/**
 * Keeps the process alive while the application waits for a call. The client's own sockets and timers never do.
 *
 * @type {<Value>(call: Promise<Value>) => Promise<Value>}
 */
function keepingAlive(call) {
  const timer = setInterval(() => {}, 60_000);
  return call.finally(() => clearInterval(timer));
}

/**
 * Returns an exponential backoff with jitter, on top of the time that the registry asked for.
 *
 * @param {unknown} error
 * @param {number} failures
 */
function backoff(error, failures, millisMax = BACKOFF_MILLIS_MAX) {
  const millis = Math.min(millisMax, 50 * 2 ** failures);
  return (error instanceof Unavailable ? error.retryAfterMillis : 0) + between(millis / 2, millis);
}

/** Paces the retries of one background task, and logs each new reason for them once. */
class Retries {
  #task;
  #logger;
  #failures = 0;
  #reason = '';

  /**
   * @param {string} task
   * @param {Logger} logger
   */
  constructor(task, logger) {
    this.#task = task;
    this.#logger = logger;
  }

  /**
   * Returns the milliseconds to wait before the next attempt.
   *
   * @param {unknown} error
   */
  failed(error, pauseMillisMax = BACKOFF_MILLIS_MAX) {
    // During an outage, each node fails with another message.
    const reason = error instanceof Unavailable ? 'unavailable' : messageOf(error);
    if (reason !== this.#reason) {
      this.#logger.warn(`cannot ${this.#task}; retrying: ${messageOf(error)}`);
    }
    this.#reason = reason;
    return backoff(error, ++this.#failures, pauseMillisMax);
  }

  succeeded() {
    if (this.#failures > 0) {
      this.#logger.info(`can ${this.#task} again`);
    }
    this.#failures = 0;
    this.#reason = '';
  }
}

module.exports = { Retries, Wakeup, backoff, between, keepingAlive, pause };
