// SPDX-License-Identifier: Apache-2.0
// Jest runs this with its own CommonJS loader, and without any configuration.
/* global expect, test */
const { Client } = require('tagbahn');

test('registers a service and finds it by concept', async () => {
  const registry = new Client({ timeoutMillis: 30_000 });
  await registry.register('jest', '127.0.0.1:9001', { concepts: ['card-payment'], metadata: { version: '7' } });
  const { instances } = await registry.discover({ concept: 'payment' });
  await registry.close();
  expect(instances).toMatchObject([{ service: 'jest', metadata: { version: '7' } }]);
}, 120_000);
