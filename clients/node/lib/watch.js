// SPDX-License-Identifier: Apache-2.0
'use strict';

const { inspect, isDeepStrictEqual } = require('node:util');
const { InvalidArgument, Unavailable, messageOf } = require('./errors.js');
const { Lookup } = require('./lookup.js');
const { closeExcept } = require('./nodes.js');
const { Result } = require('./result.js');
const { Retries, Wakeup, backoff } = require('./retries.js');
const { rowsOf } = require('./target.js');

/** @import * as api from '../api' */
/** @import { Shared } from './client.js' */
/** @import { Connection } from './connection.js' */
/** @import { Target } from './target.js' */

const WAIT_MILLIS = 30_000;
const RECHECK_MILLIS = 1000;
/** The shortest time between polls. Changes within it arrive together. */
const PAUSE_MILLIS = 50;
/** The fields that the registry refuses while an ontology is not loaded yet. */
const TERM_FIELD = /^(pattern|(all|any|not|prefer)\[\d+\])$/;

/**
 * Keeps the result of a lookup current with long polls.
 *
 * @implements {api.Watch}
 */
class Watch {
  #shared;
  #target;
  #onChange;
  #lookup;
  #retries;
  #wakeup = new Wakeup();
  /** @type {Map<string, Connection>} */
  #connections = new Map();
  #result;
  /** @type {Result | undefined} */
  #delivered;
  #delivering = false;
  #healthy = false;
  #failedPolls = 0;
  #wantsDelta = true;
  /** @type {string | undefined} */
  #token;
  /** @type {api.Instance[]} */
  #rows = [];
  /** @type {unknown} */
  #response;

  /**
   * @param {Shared} shared
   * @param {Target} target
   * @param {((result: api.Result) => unknown) | undefined} onChange
   */
  constructor(shared, target, onChange) {
    this.#shared = shared;
    this.#target = target;
    this.#onChange = onChange;
    this.#lookup = new Lookup(target, shared.nodes, shared.here);
    this.#retries = new Retries(`watch ${target}`, shared.logger);
    this.#result = new Result({ stale: true }, shared.here);
  }

  get result() {
    return this.#wakeup.isStopped ? new Result({ ...this.#result, stale: true }, this.#shared.here) : this.#result;
  }

  pick() {
    return this.#result.pick();
  }

  close() {
    this.#wakeup.stop();
    this.#shared.open.delete(this);
    closeExcept(this.#connections, []);
  }

  /** Ends the pause after a failure. */
  restarted() {
    this.#wakeup.wake();
  }

  async start() {
    this.#run(await this.#poll().catch((error) => {
      if (error instanceof InvalidArgument && !TERM_FIELD.test(error.field)) {
        throw error;
      }
      return this.#failed(error);
    }));
  }

  /** @param {number} pauseMillis */
  async #run(pauseMillis) {
    // The caller gets the watch before its listener gets the first result.
    await new Promise(setImmediate);
    this.#deliver();
    while (await this.#wakeup.wait(pauseMillis)) {
      pauseMillis = await this.#poll().catch((error) => (this.#wakeup.isStopped ? 0 : this.#failed(error)));
      this.#deliver();
    }
  }

  /** Polls once, and returns the pause before the next poll. */
  async #poll() {
    const request = { target: this.#target.watchTarget, token: this.#token, waitMillis: 0, delta: this.#wantsDelta };
    let update;
    if (this.#healthy) {
      request.waitMillis = this.#lookup.needsRecheck ? RECHECK_MILLIS : WAIT_MILLIS;
      update = await this.#shared.nodes.poll(request, this.#connections);
      this.#failedPolls = 0;
    } else {
      // The node answers at once, so that the recovery is known even if nothing has changed.
      update = await this.#shared.nodes.call('watch', request);
    }
    if (update.changed) {
      const response = update.tags ?? update.semantic ?? update.query;
      this.#rows = update.delta ? this.#apply(update.delta, rowsOf(response)) : rowsOf(response);
      this.#response = response;
    }
    this.#token = update.token;
    this.#wantsDelta = true;
    this.#result = await this.#lookup.accept(this.#rows, this.#response);
    this.#healthy = true;
    this.#retries.succeeded();
    return PAUSE_MILLIS;
  }

  /**
   * A delta describes the new result as ranges of the old rows, followed by the changed ones.
   *
   * @param {{base: string, baseRows: number, ranges: {start: number, count: number}[]}} delta
   * @param {api.Instance[]} changedRows
   */
  #apply({ base, baseRows, ranges }, changedRows) {
    const pool = this.#rows.concat(changedRows);
    const fits = ranges.every(({ start, count }) => start >= 0 && count > 0 && start + count <= pool.length);
    if (!fits || base !== this.#token || baseRows !== this.#rows.length) {
      this.#wantsDelta = false;
      throw new Unavailable('the node sent changes to another result');
    }
    return ranges.flatMap(({ start, count }) => pool.slice(start, start + count));
  }

  /** @param {unknown} error */
  #failed(error) {
    const stale = this.#lookup.failed();
    if (this.#healthy) {
      // The loss of one node is no outage, so try the others before reporting it.
      this.#healthy = false;
      return backoff(error, ++this.#failedPolls);
    }
    // During an outage, each node fails with another message, which should not wake the listener.
    const reason = stale && error instanceof Unavailable ? 'the registry is unavailable' : messageOf(error);
    const diagnostics = [...(stale?.diagnostics ?? []), reason];
    this.#result = new Result({ ...stale, stale: true, diagnostics }, this.#shared.here);
    return this.#retries.failed(error);
  }

  /** Calls the listener with one result at a time. A slow listener skips to the latest result. */
  async #deliver() {
    if (this.#delivering) {
      return;
    }
    this.#delivering = true;
    const onChange = this.#onChange;
    while (onChange && this.#token && !this.#wakeup.isStopped && !isDeepStrictEqual(this.#result, this.#delivered)) {
      this.#delivered = this.#result;
      try {
        await onChange(this.#result);
      } catch (error) {
        this.#shared.logger.warn(`the listener of the watch of ${this.#target} failed: ${inspect(error)}`);
      }
    }
    this.#delivering = false;
  }
}

exports.Watch = Watch;
