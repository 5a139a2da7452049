// SPDX-License-Identifier: Apache-2.0
// The conformance scenario's service on the npm package.
import { createInterface } from 'node:readline';
import { Client } from 'tagbahn';

/** @type {(kind: string, result: import('tagbahn').Result) => void} */
const report = (kind, { instances }) => console.log(kind, ...instances.map(({ id }) => id));

const [name, leaseSeconds] = process.argv.slice(2);
const registry = new Client({ locality: { zone: process.env.ZONE } });
await registry.register(name, '127.0.0.1:9001', { id: name, concepts: ['card-payment'], leaseMillis: 1000 * Number(leaseSeconds) });
await registry.watch({ concept: 'payment' }, (result) => report('watch', result));
createInterface(process.stdin)
  .on('line', async () => report('lookup', await registry.discover({ concept: 'payment' })))
  .on('close', () => registry.close());
