// SPDX-License-Identifier: Apache-2.0
// The providers of the payments example, and a real caller that binds many values to its query.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { copyFile, readFile, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { after, afterEach, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { visit } from './navigation.mjs';
import { TestingNode, freePort, startTagbahn } from './testing-node.mjs';

const require = createRequire(resolve(process.env.CONSOLE_TOOLS ?? '.') + '/');
const { chromium } = require('playwright-core');
const axe = require('axe-core');

const EXAMPLE = new URL('../../../../examples/payments/', import.meta.url);
const PREFIX = 'PREFIX : <https://shop.example/ns#> ';
const TAGS = 'table[aria-label=Tags]';

/** More than get a row of their own in the registry. */
const VALUES = 110;

let node;
let browser;
let page;
const errors = [];

const example = name => readFile(new URL(name, EXAMPLE), 'utf8');
const texts = async selector => (await page.locator(selector).allTextContents()).sort();

async function register(service, turtle) {
  const { body } = await node.call('POST', '/v1/tags', turtle, { 'content-type': 'text/turtle' });
  await node.register(service + '-1', { service, host: '127.0.0.1', port: await freePort(), tags: body.tags });
}

before(async () => {
  node = await TestingNode.start('dns.listen=off', 'admission.mode=observe');
  await node.call('PUT', '/v1/ontologies/' + encodeURIComponent('https://shop.example/ns'), await example('taxonomy.yaml'), { 'content-type': 'application/yaml' });
  await register('acme', await example('acme.ttl'));
  await register('globex', await example('globex.ttl'));
  browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', args: ['--no-sandbox'] });
  page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  page.setDefaultTimeout(60_000);
  page.on('pageerror', error => errors.push(String(error)));
}, { timeout: 300_000 });

after(async () => {
  await browser?.close();
  await node?.stop();
});

afterEach(async () => {
  await page.evaluate(axe.source);
  const { violations } = await page.evaluate('axe.run()');
  assert.deepEqual([...errors.splice(0), ...violations.map(each => each.id), ...await page.locator('.banner.failed, main img').all()], []);
  await page.goto('about:blank');
});

test('the list of tags shows each description once, as Turtle', async () => {
  await visit(page, node.url + '#/query');
  await page.locator(TAGS).waitFor();
  assert.deepEqual(await texts(`${TAGS} summary`), ['Description of acme-pay', 'Description of globex-pay']);
  assert.match(await page.locator(`${TAGS} pre`, { hasText: ':acme-pay a :card-payment' }).textContent(), /@prefix : <https:\/\/shop.example\/ns#>.*\[\s+:currency :EUR ;\s+:fee 0.25\s+\]/s);
  assert.doesNotMatch(await page.locator(TAGS).textContent(), /~d/);

  await page.getByRole('link', { name: 'Find its instances' }).first().click();
  await page.getByRole('button', { name: 'acme-1', exact: true }).waitFor();
});

test('a matching statement shows its number as it was written', async () => {
  await visit(page, `${node.url}#/query?all=${encodeURIComponent('* <https://shop.example/ns#settlementDays> *')}`);
  await page.locator('table[aria-label=Matches]').waitFor();
  assert.deepEqual(await texts('table[aria-label=Matches] a'), ['acme-pay settlementDays 1', 'globex-pay settlementDays 5']);
});

test('a query has one box and one row, however many values it has', { timeout: 300_000 }, async t => {
  await copyFile(new URL('cheapest.rq', EXAMPLE), join(node.folder, 'cheapest.rq'));
  await writeFile(join(node.folder, 'within.rq'), PREFIX + 'SELECT ?provider { ?provider :settlementDays ?days FILTER (?days <= ?most) }');
  const targets = [...[':EUR', ':USD'].map(currency => ({ sparql: 'cheapest.rq', bind: { currency } })),
    ...Array.from({ length: VALUES }, (_, i) => ({ sparql: 'within.rq', bind: { most: String(i + 1) } }))];
  const routes = join(node.folder, 'routes.yaml');
  await writeFile(routes, JSON.stringify({ routes: targets.map((to, i) => ({ match: { prefix: `/${i}/` }, to })) }));
  const router = startTagbahn('route', '--registry', node.rpc, '--listen', '127.0.0.1:0', '--routes', routes);
  const ended = once(router, 'close');
  try {
    const isReported = ({ body }) => [':EUR', ':USD', '(other values)'].every(values => body.callers.some(row => row.query.endsWith(values)));
    while (!isReported(await node.call('GET', '/v1/callers'))) {
      assert.equal(router.exitCode, null);
      await sleep(200, null, { signal: t.signal });
    }
  } finally {
    router.kill('SIGKILL');
    await ended;
  }

  await visit(page, node.url + '#/dependencies');
  await page.locator('svg.graph').waitFor();
  assert.deepEqual(await texts('svg.graph .term text'), ['cheapest.rq', 'within.rq']);
  assert.equal(await page.locator('svg.graph .line-axiom').count(), 6);

  await visit(page, node.url + '#/services?service=acme');
  const rows = page.locator('table[aria-label=Callers] tr', { hasText: 'infers with Jena' });
  await rows.first().getByText('Values', { exact: true }).click();
  assert.equal(await rows.count(), 2);
  assert.deepEqual(await rows.first().locator('li .code').allTextContents(), ['--bind currency=:EUR', '--bind currency=:USD']);
});

test('a search shows each matching version whole, and reads further descriptions when they are opened', async () => {
  for (let version = 0; version < 12; version++) {
    await register('initech' + version, `${PREFIX} <> a :payment ; :version ${version} ; :note "<img src=x>" .`);
  }
  await visit(page, node.url + '#/query?search=version');
  await page.locator(TAGS).waitFor();
  assert.equal(await page.locator(`${TAGS} details`).count(), 12);
  const last = page.locator(`${TAGS} details`).last();
  assert.equal(await last.locator('pre').count(), 0);
  await last.locator('summary').click();
  assert.match(await last.locator('pre').textContent(), /<> a :payment ;\s+:note "<img src=x>"/);
});

test('an upload lists the descriptions that its shapes would refuse, and a registration shows its violation', async () => {
  const inCents = `${PREFIX} :hooli-pay a :card-payment ; :offers [ :currency :EUR ; :fee 25 ] .`;
  const button = name => page.getByRole('button', { name, exact: true });
  const dialog = text => page.locator('dialog[open]', { hasText: text }).waitFor();
  await register('hooli', inCents);
  await visit(page, node.url + '#/ontologies');
  await page.locator('#content').fill(await example('shapes.ttl'));
  await button('Upload…').click();
  await dialog(/This change is breaking.*hooli-pay.*not in cents/s);
  assert.doesNotMatch(await page.locator('dialog[open]').textContent(), /acme|~d|--yes/);
  await button('Upload').click();
  await button('Upload anyway').click();
  await page.getByText('Upload result').waitFor();

  await visit(page, node.url + '#/services');
  await button('Register…').click();
  const field = name => page.locator(`dialog[open] [name=${name}]`);
  for (const [name, value] of Object.entries({ service: 'hooli', host: '127.0.0.1', port: '9103', description: inCents.replace('25', '30') })) {
    await field(name).fill(value);
  }
  await button('Register').click();
  await dialog(/Description: .*hooli-pay.*not in cents/s);
  await field('description').fill(inCents.replace('25', '0.30'));
  await button('Register').click();
  await page.getByText('Registered hooli/127.0.0.1:9103').waitFor();
});
