// SPDX-License-Identifier: Apache-2.0
'use strict';

// The token and the TLS settings, which come from options or the environment, and follow changes to their files.

const { X509Certificate } = require('node:crypto');
const fs = require('node:fs');
const path = require('node:path');
const { createSecureContext } = require('node:tls');
const checks = require('./checks.js');
const { InvalidArgument, messageOf } = require('./errors.js');

/** @import { SecureContext } from 'node:tls' */
/** @import { ClientOptions, Logger } from '../api' */

const TOKEN_FILE_BYTES_MAX = 64 * 1024;
const RELOAD_MILLIS = 1000;

/**
 * Reads TAGBAHN_<name>. An empty value counts as unset.
 *
 * @param {string} name
 */
const variable = (name) => process.env[`TAGBAHN_${name}`]?.trim() || undefined;

/**
 * A token file is read again at most once a second. If that fails, the previous token stays in use.
 *
 * @param {ClientOptions} options
 * @returns {() => string | undefined}
 */
function tokenSource({ token, tokenFile }) {
  if (token !== undefined && tokenFile !== undefined) {
    throw new InvalidArgument('token', 'cannot be used together with tokenFile');
  }
  if (token === undefined && tokenFile === undefined) {
    token = variable('TOKEN');
    tokenFile = token ? undefined : variable('TOKEN_FILE');
  }
  if (tokenFile === undefined) {
    const fixed = checks.optionalText('token', token)?.trim() || undefined;
    return () => fixed;
  }
  const file = path.resolve(checks.text('tokenFile', tokenFile));
  let current = readToken(file);
  let readAt = -Infinity;
  return () => {
    if (performance.now() - readAt >= RELOAD_MILLIS) {
      readAt = performance.now();
      try {
        current = readToken(file);
      } catch {
        // The file may be in the middle of being replaced.
      }
    }
    return current;
  };
}

/** @param {string} file */
function readToken(file) {
  const content = reading('tokenFile', file, () =>
    (fs.statSync(file).size > TOKEN_FILE_BYTES_MAX ? '' : fs.readFileSync(file, 'utf8')));
  const tokens = content.split('\n').map((line) => line.trim()).filter((line) => line && !line.startsWith('#'));
  if (tokens.length !== 1 || !/^[!-~]+$/.test(tokens[0])) {
    throw new InvalidArgument('tokenFile', `${file} must hold exactly one token, in at most 64 KiB`);
  }
  return tokens[0];
}

/**
 * The TLS files are read again for each new connection. If that fails, the previous certificates stay in use.
 *
 * @param {ClientOptions} options
 * @param {Logger} logger
 * @returns {() => SecureContext | undefined}
 */
function tlsSource({ tls, tlsCa, tlsCert, tlsKey }, logger) {
  if (tls !== undefined && typeof tls !== 'boolean') {
    throw new InvalidArgument('tls', `must be true or false, got ${typeof tls}; pass files as tlsCa, tlsCert and tlsKey`);
  }
  if ((tlsCert === undefined) !== (tlsKey === undefined)) {
    throw new InvalidArgument('tlsCert', 'must be given together with tlsKey');
  }
  if (tls === false && (tlsCa || tlsCert)) {
    throw new InvalidArgument('tls', 'cannot be false together with tlsCa or tlsCert');
  }
  const [ca, cert, key] = Object.entries({ tlsCa: tlsCa || variable('TLS_CA'), tlsCert, tlsKey })
    .map(([field, file]) => file && path.resolve(checks.text(field, file)));
  if (!(tls ?? (ca || cert || tlsVariable()))) {
    return () => undefined;
  }
  let current = readTls(ca, cert, key);
  return () => {
    try {
      current = readTls(ca, cert, key);
    } catch (error) {
      logger.warn(`keeping the previous certificates: ${messageOf(error)}`);
    }
    return current;
  };
}

/** Refuses other words, because taking one for "off" would send the token unencrypted. */
function tlsVariable() {
  const word = (variable('TLS') ?? 'false').toLowerCase();
  if (!/^(true|yes|on|1|false|no|off|0)$/.test(word)) {
    throw new InvalidArgument('TAGBAHN_TLS', `must be true or false, got '${word}'`);
  }
  return /^(true|yes|on|1)$/.test(word);
}

/** @type {(caFile?: string, certFile?: string, keyFile?: string) => SecureContext} */
function readTls(caFile, certFile, keyFile) {
  const ca = caFile && reading('tlsCa', caFile, () => {
    const pem = fs.readFileSync(caFile);
    new X509Certificate(pem); // createSecureContext accepts a file without certificates.
    return pem;
  });
  if (!certFile || !keyFile) {
    return createSecureContext({ ca });
  }
  return reading('tlsCert', `${certFile} with ${keyFile}`, () =>
    createSecureContext({ ca, cert: fs.readFileSync(certFile), key: fs.readFileSync(keyFile) }));
}

/** @type {<Value>(field: string, file: string, read: () => Value) => Value} */
function reading(field, file, read) {
  try {
    return read();
  } catch (error) {
    throw new InvalidArgument(field, `cannot read ${file}: ${messageOf(error)}`);
  }
}

module.exports = { tlsSource, tokenSource, variable };
