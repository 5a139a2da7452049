// SPDX-License-Identifier: Apache-2.0
'use strict';

const checks = require('./checks.js');
const { InvalidArgument } = require('./errors.js');
const { instanceFromWire } = require('./result.js');
const { types } = require('./wire.js');

/** @import { Conditions, Instance } from '../api' */

const LIMIT_MAX = 100_000;
const CONDITIONS = ['service', 'concept', 'allOf', 'anyOf', 'noneOf', 'prefer', 'where', 'limit'];

/** What a lookup or watch asks for, and its three forms on the wire: a tag, a concept or a query. */
class Target {
  /** @param {string | Conditions} given */
  constructor(given) {
    const conditions = typeof given === 'string' ? { service: given } : given;
    checks.options('target', conditions, CONDITIONS);
    const service = checks.optionalText('service', conditions.service);
    const concept = checks.optionalText('concept', conditions.concept);
    const allOf = checks.texts('allOf', conditions.allOf);
    const where = checks.mapping('where', conditions.where, checks.text);
    /** The target as a query, which can express every target. */
    this.query = {
      allOf: [...allOf, ...[service, concept].filter((term) => term !== undefined)],
      anyOf: checks.texts('anyOf', conditions.anyOf),
      noneOf: checks.texts('noneOf', conditions.noneOf),
      prefer: checks.texts('prefer', conditions.prefer),
      where: service ? { ...where, service } : where,
      limit: checks.integer('limit', conditions.limit ?? LIMIT_MAX, 1, LIMIT_MAX),
    };
    if (!service && !concept && allOf.length + this.query.anyOf.length === 0) {
      throw new InvalidArgument('service', 'a lookup needs a service, a concept, allOf or anyOf');
    }
    if (service !== undefined && 'service' in where) {
      throw new InvalidArgument('where.service', 'cannot be used together with service');
    }
    this.service = service;

    const { anyOf, noneOf, prefer, limit } = this.query;
    const parts = [this.query.allOf, anyOf, noneOf, prefer, Object.keys(where)].flat();
    const isSimple = parts.length === 1 && limit === LIMIT_MAX;
    if (isSimple && service) {
      this.method = 'tagDiscover';
      this.request = { serviceTags: [service] };
      this.watchTarget = this.request;
    } else if (isSimple && concept) {
      this.method = 'semanticDiscover';
      this.request = { pattern: concept, limit };
      this.watchTarget = { semantic: this.request };
    } else {
      this.method = 'query';
      this.request = this.query;
      this.watchTarget = { query: this.request };
    }
  }

  toString() {
    return [...this.query.allOf, ...this.query.anyOf].join(', ');
  }
}

/**
 * Flattens the response to any of the three forms. An instance has one row for each tag under which it matches.
 *
 * @param {any} response
 * @returns {Instance[]}
 */
function rowsOf(response) {
  if (response instanceof types.QueryResult) {
    return response.instances.map((/** @type {any} */ ranked) => instanceFromWire(ranked.peer, ranked.preferred));
  }
  /** @type {unknown[][]} */
  const lists = response.matches?.map((/** @type {any} */ match) => match.peers) ?? Object.values(response.peers);
  return lists.flat().map((peer) => instanceFromWire(peer));
}

exports.Target = Target;
exports.rowsOf = rowsOf;
