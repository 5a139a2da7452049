// SPDX-License-Identifier: Apache-2.0
'use strict';

// Selectors that a node runs: their values as Turtle terms, and their results.

const { types: kinds } = require('node:util');
const checks = require('./checks.js');
const { InvalidArgument } = require('./errors.js');
const { Result, instanceFromWire } = require('./result.js');
const { types } = require('./wire.js');

/** @import * as api from '../api' */

const NOT_IN_IRI = /[\p{Cc} <>"{}|^`\\]/u;

/** @implements {api.Iri} */
class Iri {
  /** @param {string} value */
  constructor(value) {
    this.value = value;
    Object.freeze(this);
  }
}

/**
 * Returns one Turtle term. Errors do not show the value, which may be private.
 *
 * @type {(field: string, value: unknown) => string}
 */
function turtle(field, value) {
  if (value instanceof Iri) {
    if (NOT_IN_IRI.test(checks.text(field, value.value))) {
      throw new InvalidArgument(field, 'has a character that no IRI may have; percent-encode it');
    }
    return `<${value.value}>`;
  }
  if (typeof value === 'string') {
    if (!value.isWellFormed()) {
      throw new InvalidArgument(field, 'must be valid Unicode');
    }
    return JSON.stringify(value); // Turtle has all of JSON's escapes.
  }
  if (typeof value === 'boolean' || typeof value === 'bigint' || Number.isFinite(value)) {
    return String(value);
  }
  if (kinds.isDate(value) && !Number.isNaN(value.getTime())) {
    return `"${value.toISOString()}"^^<http://www.w3.org/2001/XMLSchema#dateTime>`;
  }
  throw new InvalidArgument(field, `must be an Iri, a string, a finite number, a boolean or a valid Date, got ${checks.typeOf(value)}`);
}

/** @type {(query: string, values: unknown, options: api.SelectOptions) => object} */
function requestOf(query, values, options) {
  checks.options('options', options, ['withTies', 'why']);
  return new types.SelectQuery({
    query: checks.text('query', query),
    values: checks.mapping('values', values, turtle),
    withTies: checks.boolean('withTies', options.withTies ?? false),
    why: checks.optionalText('why', options.why),
  });
}

/** @type {(wire: any, here: api.Locality) => api.Provider} */
function providerFromWire({ row, backup, instances }, here) {
  const result = new Result({ instances: instances.map((/** @type {any} */ instance) => instanceFromWire({ instance })) }, here);
  return Object.freeze({ row: Object.freeze(row), backup, instances: result.instances, pick: () => result.pick() });
}

/** @type {(response: any, here: api.Locality) => api.Selection} */
function selectionFromWire({ degraded, diagnostics, explanation, providers: found }, here) {
  /** @type {api.Provider[]} */
  const providers = found.map((/** @type {any} */ each) => providerFromWire(each, here));
  const instances = providers.filter(({ backup }) => !backup).flatMap((provider) => provider.instances);
  const selected = new Result({ instances, diagnostics }, here);
  return Object.freeze({
    providers: Object.freeze(providers),
    degraded,
    diagnostics: selected.diagnostics,
    explanation: Object.freeze(explanation),
    pick: () => selected.pick(),
  });
}

module.exports = { Iri, requestOf, selectionFromWire };
