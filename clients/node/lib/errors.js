// SPDX-License-Identifier: Apache-2.0
'use strict';

const { types } = require('./wire.js');

/** @import * as api from '../api' */

/** Also matches a token that was mistyped or cut short, as long as half of its secret is left. */
const TOKEN = /(tgb_[a-zA-Z0-9]{1,16}_)[a-zA-Z0-9]{16,}/g;

class RegistryError extends Error {
  name = this.constructor.name;

  /** @param {string} [message] may quote a token that was given in place of a file name, an address or another value */
  constructor(message) {
    super(message?.replace(TOKEN, '$1...'));
  }
}

/** @implements {api.InvalidArgument} */
class InvalidArgument extends RegistryError {
  /**
   * @param {string} field
   * @param {string} reason
   */
  constructor(field, reason) {
    super(`${field}: ${reason}`);
    this.field = field;
  }
}

/** @implements {api.Unauthorized} */
class Unauthorized extends RegistryError {
  /** @type {api.Unauthorized['denial']} */
  denial = 'NOT_ALLOWED';
}

class NotFound extends RegistryError {}

/** @implements {api.Unavailable} */
class Unavailable extends RegistryError {
  /** @type {api.Unavailable['signal']} */
  signal = 'TRY_ELSEWHERE';
  retryAfterMillis = 0;
}

class NoInstances extends RegistryError {}

/** The registry knows a newer registration of the instance. This error does not leave the package. */
class StaleGeneration extends RegistryError {
  current = 0;
}

/**
 * Converts what a generated method rejects with.
 *
 * @param {any} error
 * @returns {RegistryError}
 */
function fromWire(error) {
  /** @type {(constants: Record<string, number>, value: number) => string | undefined} */
  const nameOf = (constants, value) => Object.keys(constants).find((name) => constants[name] === value);
  const retryAfterMillis = Number(error.retryAfterMillis ?? 0);
  switch (error.constructor) {
    case types.NotFound:
      return new NotFound(error.message);
    case types.InvalidArgument:
      return error.field === 'context.ns' ? new NotFound(error.message) : new InvalidArgument(error.field, error.message);
    case types.InvalidServiceName:
      return new InvalidArgument('service', error.message);
    case types.NoPeersAvailable:
      return new NoInstances(error.message);
    case types.Unauthorized:
      return Object.assign(new Unauthorized(error.message), { denial: nameOf(types.Denial, error.denial) ?? 'NOT_ALLOWED' });
    case types.StaleGeneration:
      return Object.assign(new StaleGeneration(error.message), { current: Number(error.current) });
    case types.NotReady:
      return Object.assign(new Unavailable(error.message), { retryAfterMillis });
    case types.Overloaded: {
      const signal = nameOf(types.Signal, error.signal) ?? 'STOP';
      return Object.assign(new Unavailable(error.message ?? 'the registry is overloaded'), { signal, retryAfterMillis });
    }
    default:
      return new Unavailable(`the node cannot run the call: ${messageOf(error)}`);
  }
}

/** @param {unknown} error */
function messageOf(error) {
  const { message, code } = Object(error);
  // The error for a host name with several addresses has only a code.
  return String(message || code || error);
}

module.exports = {
  RegistryError,
  InvalidArgument,
  Unauthorized,
  NotFound,
  Unavailable,
  NoInstances,
  StaleGeneration,
  fromWire,
  messageOf,
};
