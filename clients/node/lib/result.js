// SPDX-License-Identifier: Apache-2.0
'use strict';

const { formatAddress } = require('./checks.js');
const { NoInstances } = require('./errors.js');

/** @import * as api from '../api' */

/** @implements {api.Result} */
class Result {
  #here;
  /** @type {ReturnType<typeof choiceOf> | undefined} */
  #choice;

  /**
   * @param {Partial<Omit<api.Result, 'pick'>>} fields
   * @param {api.Locality} here
   */
  constructor({ instances = [], stale = false, degraded = false, diagnostics = [] }, here) {
    this.instances = Object.freeze(instances);
    this.stale = stale;
    this.degraded = degraded;
    this.diagnostics = Object.freeze(diagnostics);
    this.#here = here;
    Object.freeze(this);
  }

  pick() {
    const { candidates, weightSums } = (this.#choice ??= choiceOf(bestOf(this.instances, this.#here)));
    if (candidates.length === 0) {
      throw new NoInstances(['no instance is available', ...this.diagnostics].join('; '));
    }
    let low = 0;
    let high = candidates.length - 1;
    const point = Math.random() * weightSums[high];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (weightSums[middle] > point) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return candidates[low];
  }
}

/**
 * Adds the running totals of the weights, so that a pick is a binary search.
 *
 * @param {api.Instance[]} candidates
 */
function choiceOf(candidates) {
  let sum = 0;
  return { candidates, weightSums: candidates.map(({ weight }) => (sum += weight)) };
}

/**
 * Lookups return only instances that are up and pass their checks, so the weight decides.
 *
 * @param {api.Instance} instance
 */
function canTakeCalls({ weight }) {
  return weight > 0;
}

/** @type {(instances: readonly api.Instance[], here: api.Locality) => api.Instance[]} */
function bestOf(instances, here) {
  /** @type {(one: api.Instance, other: api.Instance) => number} */
  const compare = (one, other) =>
    other.preferred - one.preferred || distance(here, one.locality) - distance(here, other.locality);
  const ranked = instances.filter(canTakeCalls).sort(compare);
  return ranked.filter((instance) => compare(instance, ranked[0]) === 0);
}

/**
 * Returns 0 for the same node, 1 for the same zone, 2 for the same region, and otherwise 3.
 *
 * @param {api.Locality} here
 * @param {api.Locality} there
 */
function distance(here, there) {
  let nearest = 3;
  for (const [level, part] of /** @type {const} */ ([[2, 'region'], [1, 'zone'], [0, 'node']])) {
    if (here[part] && there[part]) {
      if (here[part] !== there[part]) {
        break;
      }
      nearest = level;
    }
  }
  return nearest;
}

/** @type {(peer: any, preferred?: number) => api.Instance} */
function instanceFromWire({ instance }, preferred = 0) {
  return Object.freeze({
    id: instance.id,
    service: instance.serviceName,
    namespace: instance.ns ?? 'default',
    host: instance.host,
    port: instance.port,
    address: formatAddress(instance),
    weight: instance.weight ?? 100,
    locality: Object.freeze(Object.fromEntries(Object.entries(instance.locality ?? {}).filter(([, name]) => name))),
    namedPorts: Object.freeze(instance.namedPorts ?? {}),
    metadata: Object.freeze(instance.metadata ?? {}),
    preferred,
  });
}

exports.Result = Result;
exports.canTakeCalls = canTakeCalls;
exports.distance = distance;
exports.instanceFromWire = instanceFromWire;
