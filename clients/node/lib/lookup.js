// SPDX-License-Identifier: Apache-2.0
'use strict';

const { NoInstances, Unavailable } = require('./errors.js');
const { Result, canTakeCalls } = require('./result.js');
const { rowsOf } = require('./target.js');
const { types } = require('./wire.js');

/** @import { Instance, Locality } from '../api' */
/** @import { Nodes } from './nodes.js' */
/** @import { Target } from './target.js' */

/** One default lease, within which every live instance registers again. */
const GRACE_MILLIS = 30_000;
const WITHDRAWN_IDS_MAX = 1000;

/** @type {(rows: Instance[]) => Map<string, Instance>} */
const byId = (rows) => new Map(rows.map((row) => [row.id, row]));

/**
 * Returns the first instances up to a limit. If only later ones can take calls, it returns the first of those.
 *
 * @param {Instance[]} instances
 * @param {number} limit
 */
function limited(instances, limit) {
  const first = instances.slice(0, limit);
  return first.some(canTakeCalls) || !instances.some(canTakeCalls) ? first : instances.filter(canTakeCalls).slice(0, limit);
}

/**
 * Turns the registry's responses for one target into results, and keeps the last one to bridge outages.
 *
 * A restarted registry knows only the instances that have registered again. So an instance that is missing after a
 * failure, after a restart or from an incomplete response is retained for a while, unless it was deregistered.
 */
class Lookup {
  /** Whether the result can change although the response does not. */
  needsRecheck = false;
  #target;
  #nodes;
  #here;
  /** @type {Result | undefined} */
  #last;
  /** @type {Map<Instance, number>} */
  #retainedUntil = new Map();
  #incompleteSince = Infinity;
  #answeredAt = -Infinity;
  #failedAt = -Infinity;

  /**
   * @param {Target} target
   * @param {Nodes} nodes
   * @param {Locality} here
   */
  constructor(target, nodes, here) {
    this.#target = target;
    this.#nodes = nodes;
    this.#here = here;
  }

  async fetch() {
    const duringOutage = this.#nodes.isSilent && this.failed();
    if (duringOutage) {
      return duringOutage;
    }
    try {
      const response = await this.#nodes.call(this.#target.method, this.#target.request);
      return await this.accept(rowsOf(response), response);
    } catch (error) {
      if (error instanceof NoInstances) {
        return this.accept([], {});
      }
      const stale = this.failed();
      if (!stale || !(error instanceof Unavailable)) {
        throw error;
      }
      return stale;
    }
  }

  /** Failures keep a result recent throughout an outage, but do not make an old result recent again. */
  get #isRecent() {
    return performance.now() - Math.max(this.#answeredAt, this.#failedAt) <= 2 * GRACE_MILLIS;
  }

  /** Records a failed request, and returns the last result, marked as stale. */
  failed() {
    if (this.#isRecent) {
      this.#failedAt = performance.now();
    }
    return this.#last && new Result({ ...this.#last, stale: true }, this.#here);
  }

  /**
   * @param {Instance[]} rows
   * @param {any} response
   */
  async accept(rows, response) {
    const { service, query } = this.#target;
    let listed = byId(rows.filter((row) => !service || row.service === service));
    // A plain tag that is spelled like the service keeps the tag lookup from using the namespace's fallback list.
    const shadowed = rows.some((row) => !listed.has(row.id)) && ![...listed.values()].some(canTakeCalls);
    if (shadowed) {
      response = await this.#nodes.call('query', query);
      listed = byId(rowsOf(response));
    }
    const retained = await this.#retained(listed, response);
    this.#last = new Result({
      instances: limited([...listed.values(), ...retained.keys()], query.limit),
      stale: retained.size > 0,
      degraded: Boolean(response.degraded),
      diagnostics: response.diagnostics ?? [],
    }, this.#here);
    this.#retainedUntil = retained;
    this.#answeredAt = performance.now();
    this.needsRecheck = shadowed || retained.size > 0;
    return this.#last;
  }

  /**
   * Returns the missing instances to keep, each with the end of its grace period.
   *
   * @param {Map<string, Instance>} listed
   * @param {any} response
   */
  async #retained(listed, response) {
    const now = performance.now();
    /** @type {Map<Instance, number>} */
    const retained = new Map();
    const incomplete = response.degraded && response.degradedReason !== types.DegradedReason.EXPIRY_PAUSED;
    this.#incompleteSince = incomplete ? Math.min(this.#incompleteSince, now) : Infinity;
    if (!this.#last || !this.#isRecent) {
      return retained;
    }
    // A mark that lasts, as on a node without a majority, explains no new absence.
    const newlyIncomplete = incomplete && now - this.#incompleteSince < GRACE_MILLIS;
    const suspect = newlyIncomplete || Math.max(this.#failedAt, this.#nodes.nodeStartedAt) > this.#answeredAt;
    const [first] = listed.values();
    for (const instance of this.#last.instances) {
      const until = this.#retainedUntil.get(instance) ?? (suspect ? now + GRACE_MILLIS : now);
      if (!listed.has(instance.id) && until > now && (!first || first.namespace === instance.namespace)) {
        retained.set(instance, until);
      }
    }
    const withdrawn = await this.#withdrawn([...retained.keys()]);
    return new Map([...retained].filter(([instance]) => !withdrawn.has(instance.id)));
  }

  /**
   * Asks which of these instances of one namespace were deregistered or drained, rather than lost.
   *
   * @param {Instance[]} missing
   */
  async #withdrawn(missing) {
    /** @type {string[]} */
    const withdrawn = [];
    try {
      for (let start = 0; start < missing.length; start += WITHDRAWN_IDS_MAX) {
        const instanceIds = missing.slice(start, start + WITHDRAWN_IDS_MAX).map(({ id }) => id);
        withdrawn.push(...(await this.#nodes.call('findWithdrawn', { instanceIds }, { namespace: missing[0].namespace })));
      }
    } catch {
      // The instances stay until the next check, or until their grace period ends.
    }
    return new Set(withdrawn);
  }
}

exports.Lookup = Lookup;
