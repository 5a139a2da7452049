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
/** @typedef {{ context: SecureContext, chain: string }} LoadedTls */

const TOKEN_FILE_BYTES_MAX = 64 * 1024;
const RELOAD_MILLIS = 1000;
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/**
 * Reads TAGBAHN_<name>. An empty value counts as unset.
 *
 * @param {string} name
 */
const variable = (name) => process.env[`TAGBAHN_${name}`]?.trim() || undefined;

/**
 * Returns the source of a value from files. If a reload fails, it keeps the last good value, logs the cause once and tries again.
 *
 * @template Value
 * @param {string} name
 * @param {(current?: Value) => Value} read
 * @param {number} intervalMillis
 * @param {Logger} logger
 */
function reloaded(name, read, intervalMillis, logger) {
  let current = read();
  let readAt = -Infinity;
  let failure = '';
  return () => {
    if (performance.now() - readAt >= intervalMillis) {
      readAt = performance.now();
      try {
        current = read(current);
        failure = '';
      } catch (error) {
        if (messageOf(error) !== failure) {
          failure = messageOf(error);
          logger.warn(`cannot reload ${name}; keeping the last good version and retrying: ${failure}`);
        }
      }
    }
    return current;
  };
}

/**
 * A token file is read again at most once a second.
 *
 * @param {ClientOptions} options
 * @param {Logger} logger
 * @returns {() => string | undefined}
 */
function tokenSource({ token, tokenFile }, logger) {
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
  return reloaded('the token', () => readToken(file), RELOAD_MILLIS, logger);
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
 * The TLS files are read again for each new connection. Only a valid certificate replaces a valid one.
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
  /** @type {() => LoadedTls} */
  const loaded = reloaded('the TLS files', (current) => readTls(ca, cert, key, current), 0, logger);
  return () => loaded().context;
}

/**
 * Whether the user has turned TLS off explicitly. It is asked only if TLS is not in use.
 *
 * @param {ClientOptions} options
 */
const isTlsOff = ({ tls }) => (tls ?? tlsVariable()) === false;

/** Refuses other words, because taking one for "off" would send the token unencrypted. */
function tlsVariable() {
  const word = variable('TLS')?.toLowerCase();
  if (!word) {
    return undefined;
  }
  if (!/^(true|yes|on|1|false|no|off|0)$/.test(word)) {
    throw new InvalidArgument('TAGBAHN_TLS', `must be true or false, got '${word}'`);
  }
  return /^(true|yes|on|1)$/.test(word);
}

/** @type {(caFile?: string, certFile?: string, keyFile?: string, current?: LoadedTls) => LoadedTls} */
function readTls(caFile, certFile, keyFile, current) {
  const ca = caFile && reading('tlsCa', caFile, () => {
    const pem = fs.readFileSync(caFile);
    new X509Certificate(pem); // createSecureContext accepts a file without certificates.
    return pem;
  });
  if (!certFile || !keyFile) {
    return { context: createSecureContext({ ca }), chain: '' };
  }
  return reading('tlsCert', `${certFile} with ${keyFile}`, () => {
    const chain = fs.readFileSync(certFile, 'utf8');
    if (current && isValidNow(current.chain) && !isValidNow(chain)) {
      throw new Error('a certificate has expired or is not valid yet');
    }
    return { context: createSecureContext({ ca, cert: chain, key: fs.readFileSync(keyFile) }), chain };
  });
}

/** @param {string} chain */
function isValidNow(chain) {
  return Array.from(chain.matchAll(CERTIFICATE), ([pem]) => new X509Certificate(pem))
    .every(({ validFrom, validTo }) => Date.parse(validFrom) <= Date.now() && Date.now() <= Date.parse(validTo));
}

/** @type {<Value>(field: string, file: string, read: () => Value) => Value} */
function reading(field, file, read) {
  try {
    return read();
  } catch (error) {
    throw new InvalidArgument(field, `cannot read ${file}: ${messageOf(error)}`);
  }
}

module.exports = { isTlsOff, tlsSource, tokenSource, variable };
