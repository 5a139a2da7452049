// SPDX-License-Identifier: Apache-2.0
'use strict';

// Checks of the caller's arguments. The registry checks their meaning; these make sure that they can be sent.

const { inspect, types } = require('node:util');
const { InvalidArgument } = require('./errors.js');

const ADDRESS = /^(?:\[([0-9A-Fa-f:.]+)\]|([\w.-]+)):(\d{1,5})$/;

/**
 * Names the type of a value without showing the value, which may be private.
 *
 * @type {(value: unknown) => string}
 */
function typeOf(value) {
  if (Array.isArray(value)) {
    return 'an array';
  }
  return value === null ? 'null' : typeof value === 'object' ? (value.constructor?.name ?? 'object') : typeof value;
}

/** @type {(field: string, value: unknown) => Record<string, unknown>} */
function object(field, value) {
  if (Object.prototype.toString.call(value) !== '[object Object]') {
    throw new InvalidArgument(field, `must be a plain object, got ${typeOf(value)}`);
  }
  return /** @type {Record<string, unknown>} */ (value);
}

/** @type {(field: string, value: unknown, known: string[]) => void} */
function options(field, value, known) {
  const unknown = Object.keys(object(field, value)).find((name) => !known.includes(name));
  if (unknown !== undefined) {
    throw new InvalidArgument(unknown, `unknown option; the options are ${known.join(', ')}`);
  }
}

/** @type {(field: string, value: unknown) => string} */
function text(field, value) {
  if (typeof value !== 'string') {
    throw new InvalidArgument(field, `must be a string, got ${typeOf(value)}`);
  }
  return value;
}

/** @type {(field: string, value: unknown) => string | undefined} */
const optionalText = (field, value) => (value === undefined ? undefined : text(field, value));

/** @type {(field: string, value: unknown) => Buffer} */
function document(field, value) {
  if (typeof value !== 'string' && !types.isUint8Array(value)) {
    throw new InvalidArgument(field, `must be the document itself, as a string or a Buffer, got ${typeOf(value)}`);
  }
  return Buffer.from(value);
}

/** @type {(field: string, values?: unknown) => string[]} */
function texts(field, values = []) {
  if (!Array.isArray(values)) {
    throw new InvalidArgument(field, `must be an array of strings, got ${inspect(values)}`);
  }
  return Array.from(values, (value, index) => text(`${field}[${index}]`, value));
}

/** @type {<Value>(field: string, values: unknown, check: (field: string, value: unknown) => Value) => Record<string, Value>} */
function mapping(field, values, check) {
  const entries = Object.entries(object(field, values ?? {}));
  return Object.fromEntries(entries.map(([key, value]) => [key, check(`${field}.${key}`, value)]));
}

/** @type {(field: string, value: unknown, least: number, most: number) => number} */
function integer(field, value, least, most) {
  if (typeof value !== 'number' || !Number.isInteger(value) || value < least || value > most) {
    throw new InvalidArgument(field, `must be an integer from ${least} to ${most}, got ${inspect(value)}`);
  }
  return value;
}

/** @type {(field: string, value: unknown) => boolean} */
function boolean(field, value) {
  if (typeof value !== 'boolean') {
    throw new InvalidArgument(field, `must be true or false, got ${inspect(value)}`);
  }
  return value;
}

/** @type {(field: string, value: unknown) => number} */
const port = (field, value) => integer(field, value, 1, 65535);

/** @type {(field: string, value: unknown) => number} */
const millis = (field, value) => integer(field, value, 1, 86_400_000);

/** @type {(field: string, value: unknown) => {host: string, port: number}} */
function address(field, value) {
  const parts = ADDRESS.exec(text(field, value).trim());
  if (!parts || Number(parts[3]) < 1 || Number(parts[3]) > 65535) {
    throw new InvalidArgument(field, `must be HOST:PORT with a port from 1 to 65535, got ${inspect(value)}`);
  }
  return { host: parts[1] ?? parts[2], port: Number(parts[3]) };
}

/** @type {(address: {host: string, port: number}) => string} */
const formatAddress = ({ host, port }) => (host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`);

module.exports = { address, boolean, document, formatAddress, integer, mapping, millis, optionalText, options, port, text, texts, typeOf };
