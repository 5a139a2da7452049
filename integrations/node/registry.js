// SPDX-License-Identifier: Apache-2.0
'use strict';

// A connection to a Tagbahn node, on the stock Thrift library and the generated code in ./gen
// (or wherever TAGBAHN_GEN points).

const path = require('node:path');
const thrift = require('thrift');

const gen = process.env.TAGBAHN_GEN || path.join(__dirname, 'gen');
const Registry = require(path.join(gen, 'Registry.js'));
const types = require(path.join(gen, 'tagbahn_types.js'));

/**
 * Connects to one node.
 *
 * A pending call of the stock library never settles when the connection closes, and has no time-out of its own:
 * call() gives it both.
 *
 * @param {{host?: string, port?: number, framed?: boolean, compact?: boolean, timeoutMillis?: number, tls?: object}} options
 *   tls: encrypts, with these options of tls.connect(): {} believes what Node.js does, { ca } an authority of your own
 */
function connect(options = {}) {
  const { host = '127.0.0.1', port = 21300, framed = true, compact = false, timeoutMillis = 5000, tls } = options;
  const connection = (tls ? thrift.createSSLConnection : thrift.createConnection)(host, port, {
    ...tls,
    transport: framed ? thrift.TFramedTransport : thrift.TBufferedTransport,
    protocol: compact ? thrift.TCompactProtocol : thrift.TBinaryProtocol,
    connect_timeout: timeoutMillis,
  });
  const client = thrift.createClient(Registry, connection);
  const pending = new Set();
  let broken;
  const failAll = (error) => {
    for (const fail of [...pending]) {
      fail(error);
    }
    pending.clear();
  };
  connection.on('error', failAll);
  connection.on('timeout', () => failAll(new Error(`timed out connecting to ${host}:${port}`)));
  connection.on('close', () => {
    broken = new Error(`the connection to ${host}:${port} was closed`);
    failAll(broken);
  });

  return {
    types,
    /** Calls a method of the IDL: call('tagDiscover', new types.TagDiscoveryQuery({...})). */
    call(method, ...args) {
      return new Promise((resolve, reject) => {
        if (broken) {
          throw broken;
        }
        const settle = (end) => (value) => {
          clearTimeout(timer);
          pending.delete(fail);
          end(value);
        };
        const fail = settle(reject);
        const timer = setTimeout(() => fail(new Error(`${method}: no response within ${timeoutMillis} ms`)), timeoutMillis);
        pending.add(fail);
        client[method](...args).then(settle(resolve), fail);
      });
    },
    close() {
      connection.end();
    },
  };
}

/** The address of a peer: its host name where it has one, else the numbers. */
function address(peer) {
  return `${peer.instance.host}:${peer.port}`;
}

module.exports = { connect, address, types };
