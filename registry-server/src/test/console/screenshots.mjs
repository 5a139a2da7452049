// SPDX-License-Identifier: Apache-2.0
// Starts the tutorial's shop, and writes the screenshots of docs/guides/console.md to docs/images.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { TestingNode } from './testing-node.mjs';

const { chromium } = createRequire(resolve(process.env.CONSOLE_TOOLS ?? '.') + '/')('playwright-core');

const ROOT = new URL('../../../../', import.meta.url);
/** The tutorial's instances, and a second version of the wallet. */
const INSTANCES = ['cards-1', 'wallet-1', 'invoices-1', 'parcels-1', 'express-1', 'catalog-1', 'wallet-2'];

const node = await TestingNode.start('dns.listen=off');
const servers = [];
let browser;
try {
  for (const id of INSTANCES) {
    const [service, version] = id.split('-');
    const server = createServer((request, response) => response.writeHead(id === 'wallet-1' ? 404 : 200).end()).listen(0, '127.0.0.1');
    servers.push(server);
    await once(server, 'listening');
    await node.register(id, {
      service, host: '127.0.0.1', port: server.address().port, leaseMillis: 3_600_000, metadata: { version },
      check: { kind: 'http', path: '/ready', intervalMillis: 2_000 },
    });
  }
  const stored = await node.call('PUT', '/v1/ontologies/' + encodeURIComponent('https://shop.example/ns'),
    await readFile(new URL('examples/shop/shop.yaml', ROOT), 'utf8'), { 'content-type': 'application/yaml' });
  assert.equal(stored.status, 200);

  browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', args: ['--no-sandbox'] });
  const page = await browser.newPage({ viewport: { width: 1280, height: 470 } });
  page.setDefaultTimeout(60_000);
  const save = (target, name) => target.screenshot({ path: fileURLToPath(new URL(`docs/images/console-${name}.png`, ROOT)) });

  await page.goto(node.url + '#/services?service=wallet');
  await page.locator('.pill.failing').waitFor();
  await page.locator('.offers a').waitFor();
  await save(page, 'service');

  await page.setViewportSize({ width: 1280, height: 860 });
  await page.goto(node.url + '#/query?all=payment&rank=relevance');
  await page.locator('svg.graph').waitFor();
  await save(page, 'query');

  const example = name => readFile(new URL('examples/payments/' + name, ROOT), 'utf8');
  for (const id of INSTANCES) {
    await node.call('DELETE', '/v1/instances/' + id);
  }
  for (const [i, service] of ['acme', 'globex'].entries()) {
    const { body } = await node.call('POST', '/v1/tags', await example(service + '.ttl'), { 'content-type': 'text/turtle' });
    await node.register(service + '-1', { service, host: '127.0.0.1', port: 9101 + i, tags: body.tags });
  }
  await page.setViewportSize({ width: 1280, height: 770 });
  await page.goto(`${node.url}#/select?${new URLSearchParams({ query: (await example('cheapest.rq')).replace(/^.*\n/, '') })}`);
  await page.getByLabel('?currency').fill(':USD');
  await page.getByRole('button', { name: 'Select', exact: true }).click();
  await page.getByText('it is backup 1').waitFor();
  await page.locator('[aria-label=Properties] dl').waitFor();
  await save(page, 'select');
} finally {
  await browser?.close();
  await node.stop();
  servers.forEach(server => server.close());
}
