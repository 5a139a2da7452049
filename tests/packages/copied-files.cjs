// SPDX-License-Identifier: Apache-2.0
// The conformance scenario's service on the two files of integrations/node.
const assert = require('node:assert');
const fs = require('node:fs');
const { createInterface } = require('node:readline');
const { RegistryClient } = require('./client.js');

const report = (kind, { matches }) => console.log(kind, ...matches.flatMap(({ peers }) => peers.map(({ instance }) => instance.id)));

assert.throws(() => new RegistryClient({ namepsace: 'prod' }), /unknown option 'namepsace'/);
const [name, leaseSeconds] = process.argv.slice(2);
const registry = new RegistryClient({
  nodes: [process.env.TAGBAHN_REGISTRY],
  namespace: process.env.TAGBAHN_NAMESPACE,
  tokenFile: process.env.TAGBAHN_TOKEN_FILE,
  tls: { ca: fs.readFileSync(process.env.TAGBAHN_TLS_CA) },
});
registry.watch({ semantic: { pattern: 'payment' } }, ({ semantic }) => report('watch', semantic));
const instance = { id: name, serviceName: name, host: '127.0.0.1', port: 9001 };
registry.keepRegistered(instance, ['https://shop.example/ns#card-payment'], { leaseMillis: 1000 * leaseSeconds });
createInterface(process.stdin)
  .on('line', async () => report('lookup', await registry.semanticDiscover('payment')))
  .on('close', () => registry.close());
