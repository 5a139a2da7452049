// SPDX-License-Identifier: Apache-2.0
// Who calls what: the lists of callers, the map, and the warning before a change that would harm a caller.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { after, afterEach, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { visit } from './navigation.mjs';
import { TestingNode, tagbahn } from './testing-node.mjs';

const require = createRequire(resolve(process.env.CONSOLE_TOOLS ?? '.') + '/');
const { chromium } = require('playwright-core');
const axe = require('axe-core');

const MARKUP = '<img src=x onerror="document.title=1">';
const CALLERS = 'table[aria-label=Callers] td:first-child';
const BOXES = 'svg.graph a title';
const QUERIES = 'svg.graph .term text';
const SERVICES = 500;

let node;
let browser;
let page;
const errors = [];

async function succeed(method, path, body, headers) {
  const response = await node.call(method, '/v1/' + path, body, headers);
  assert.ok(response.status < 300, JSON.stringify(response.body));
  return response.body;
}

const register = (service, ns = 'default') => succeed('PUT', `instances/${service}-1?ns=${ns}`, { service, host: '10.1.2.3', port: 80, leaseMillis: 3_600_000 });
const ask = (caller, term, ns = 'default') => succeed('GET', `query?all=${term}&ns=${ns}`, undefined, { 'tagbahn-caller': caller });
const statusOf = async id => (await succeed('GET', 'instances/' + id)).status;
const click = (name, within = page) => within.getByRole('button', { name, exact: true }).click();

before(async () => {
  node = await TestingNode.start('dns.listen=off', 'admission.mode=observe');
  const shop = await readFile(new URL('../../../../examples/shop/shop.yaml', import.meta.url), 'utf8');
  await succeed('PUT', 'ontologies/' + encodeURIComponent('https://shop.example/ns'), shop, { 'content-type': 'application/yaml' });
  await Promise.all(['checkout', 'cards', 'wallet', 'parcels'].map(service => register(service)));
  await ask('storefront', 'checkout');
  await ask('checkout', 'payment');
  await ask('checkout', 'shipping');
  await ask('cards', 'checkout');
  await ask(MARKUP, 'cards');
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
  assert.deepEqual([...errors.splice(0), ...await page.locator('.banner.failed, main img, dialog img').all()], []);
});

/** Waits until the elements have exactly these texts, in any order. */
async function shows(selector, texts) {
  const expected = [...texts].sort();
  const equal = ([all, wanted]) => JSON.stringify([...document.querySelectorAll(all)].map(each => each.textContent.trim()).sort()) === wanted;
  await page.waitForFunction(equal, [selector, JSON.stringify(expected)])
    .catch(async () => assert.deepEqual((await page.locator(selector).allTextContents()).sort(), expected));
}

async function isAccessible(name) {
  if (process.env.CONSOLE_PICTURES) {
    await page.screenshot({ path: join(process.env.CONSOLE_PICTURES, `console-${name}.png`) });
  }
  await page.evaluate(axe.source);
  const { violations } = await page.evaluate('axe.run()');
  assert.deepEqual(violations.flatMap(({ id, nodes }) => nodes.map(each => `${id}: ${each.html}`)), []);
}

test('the page of a service lists those who ask for it by name or by concept', async () => {
  await visit(page, node.url + '#/services?service=cards');
  await shows(`${CALLERS}:not(:has(small))`, [MARKUP, 'checkout']);
  await isAccessible('called-by');
});

test('the page of a concept lists its callers, and marks a person\'s lookup', async () => {
  await succeed('GET', 'query?all=shipping', undefined, { 'tagbahn-caller': 'ana', 'tagbahn-caller-kind': 'person' });
  await visit(page, node.url + '#/concepts?concept=shipping');
  await shows(`${CALLERS}:not(:has(small))`, ['checkout']);
  await page.locator(CALLERS, { hasText: 'ana (a person)' }).first().waitFor();
  await isAccessible('concept-callers');
});

test('a small namespace is mapped whole, with its cycle and without people', async () => {
  await visit(page, node.url + '#/dependencies');
  await shows(BOXES, [MARKUP, 'storefront', 'checkout', 'cards', 'wallet', 'parcels']);
  assert.equal(await page.locator('svg.graph .line-axiom').count(), 8);
  await shows(QUERIES, ['payment', 'shipping']);
  await shows('svg.graph .health-up text', ['checkout 1/1', 'cards 1/1', 'wallet 1/1', 'parcels 1/1']);
  await isAccessible('map');

  await page.locator('svg.graph a', { hasText: 'parcels' }).click();
  await shows(BOXES, ['checkout', 'parcels']);
});

test('a time range hides the callers that have not asked within it', async () => {
  const later = await browser.newPage();
  await later.clock.setFixedTime(Date.now() + 7_200_000);
  await later.goto(node.url + '#/dependencies?minutes=1440');
  await later.locator('svg.graph a[href*="minutes=1440"]', { hasText: 'storefront' }).waitFor();
  await later.getByLabel('Callers seen in the last').selectOption('60');
  await later.getByText('Lookups since').waitFor();
  await later.getByText('No program is known to have looked up a service.').waitFor();
  assert.equal(await later.locator('svg.graph').count(), 0);
  await later.close();
});

test('a dialog names the callers that would be left with nothing, and stops for one that came later', async () => {
  await visit(page, node.url + '#/services?service=cards');
  await page.getByRole('button', { name: /^Deregister.*cards-1/ }).click();
  await shows('dialog .problems li', [MARKUP + ' asks for cards']);
  await click('Cancel');

  await visit(page, node.url + '#/services?service=parcels');
  await page.getByRole('button', { name: /^Drain.*parcels-1/ }).click();
  await shows('dialog .problems li', ['checkout asks for shipping']);
  await isAccessible('warning');
  await ask('returns', 'parcels');
  await click('Drain', page.locator('dialog'));
  await page.getByText('Nothing was changed').waitFor();
  await shows('dialog .problems li', ['checkout asks for shipping', 'returns asks for parcels']);
  assert.equal(await statusOf('parcels-1'), 'UP');

  await click('Drain anyway');
  await page.getByText('parcels-1 is draining.').waitFor();
});

test('a drained service is given as the cause on the first page, on the page of its concept and on the map', async () => {
  await visit(page, node.url + '#/services');
  await page.getByText('0 of 1 instance can take calls, 1 draining.').waitFor();
  await visit(page, node.url + '#/concepts?concept=shipping');
  await page.getByRole('list', { name: 'Why no instance is available' }).getByText("'parcels-1' is draining").waitFor();
  await visit(page, node.url + '#/dependencies');
  await page.locator('svg.graph .line-unmet').nth(1).waitFor({ state: 'attached' });
  await shows('svg.graph .health-down text', ['parcels 0/1']);
  await isAccessible('map-drained');
});

test('the first page tells a service with a fallback from one whose callers find nothing', async () => {
  await succeed('PUT', 'namespaces/preview', { fallback: ['default'] });
  for (const service of ['cards', 'invoices']) {
    await register(service, 'preview');
    await ask(MARKUP, service, 'preview');
    await succeed('PUT', `instances/${service}-1/weight?ns=preview`, { weight: 0, reason: MARKUP });
  }
  while ((await succeed('GET', 'callers?unmet=true&ns=preview')).total === 0) {
    await Promise.all([ask(MARKUP, 'cards', 'preview'), ask(MARKUP, 'invoices', 'preview'), sleep(200)]);
  }
  await visit(page, node.url + '#/services');
  await shows('.problems li:has(a[href*="ns=preview"])', [
    'cards is down in preview. 0 of 1 instance can take calls, 1 with weight 0. Its callers use the fallback namespace default.',
    'invoices is down in preview. 0 of 1 instance can take calls, 1 with weight 0.',
    `${MARKUP} finds no instance in preview. It asks for invoices.`,
  ]);
  await isAccessible('unmet');
  await page.getByRole('link', { name: 'finds no instance in preview' }).click();
  await shows('svg.graph .health-down text', ['cards 0/1', 'invoices 0/1']);
});

test('the page of a concept does not count an instance with weight 0 as available', async () => {
  await visit(page, node.url + '#/concepts?concept=invoice-payment&ns=preview');
  await shows('.pane-main h3', ['0 available instances, 1 with weight 0']);
  await page.getByRole('list', { name: 'Why no instance is available' }).getByText('weight 0').waitFor();
  await isAccessible('concept-weight');
});

test('a row says that its weight is an override, even if that is the default weight', async () => {
  await succeed('PUT', 'instances/cards-1/weight?ns=preview', { weight: 100 });
  await visit(page, node.url + '#/instances?ns=preview');
  await shows('table[aria-label=Instances] td:nth-child(4) small span', ['operator override', 'operator override: ' + MARKUP]);
  await isAccessible('weight-override');
});

test('the first page lists the overrides of a service that has no instances', async () => {
  await succeed('DELETE', 'instances/invoices-1?ns=preview');
  await visit(page, node.url + '#/services?ns=preview');
  await shows('table[aria-label=Overrides] td:nth-child(-n+2)', ['invoices-1', 'invoices']);
  await isAccessible('departed');
  await click('Clear the override of invoices-1');
  await click('Clear override');
  await page.getByText('Overrides of departed instances').waitFor({ state: 'hidden' });
});

test('the page of a concept shows what a caller finds with its own rules', async () => {
  const term = name => `<https://shop.example/ns#${name}>`;
  await succeed('PUT', 'ontologies/urn:shop:fast', `${term('fast-payment')} a <http://www.w3.org/2002/07/owl#Class> .`, { 'content-type': 'text/turtle' });
  const days = '"1"^^<http://www.w3.org/2001/XMLSchema#integer>';
  await node.register('acme-1', { service: 'acme', tags: [term('acme-pay'), `${term('acme-pay')} ${term('settlementDays')} ${days}`] });
  const rules = fileURLToPath(new URL('../../../../examples/shop/fast.rules', import.meta.url));
  const { code } = await tagbahn('discover', '--registry', node.rpc, '--concept', 'fast-payment', '--reasoner', rules, '--with-tags');
  assert.equal(code, 0);

  await visit(page, node.url + '#/concepts?concept=fast-payment');
  await shows('table[aria-label=Callers] td:nth-child(2):has(small)', ['fast-payment infers with Jena, and finds acme']);
  await shows('.pane-main h3', ['0 available instances without a reasoner']);
  await page.getByText('callers that infer with Jena find some').waitFor();
  assert.equal(await page.locator('.pane-main .problems:visible').count(), 0);
  await isAccessible('concept-inferred');
});

test('with 500 services, the map shows one service and its neighbours, and a search finds any other', async () => {
  await succeed('PUT', 'namespaces/large', {});
  const names = Array.from({ length: SERVICES }, (_, i) => 'service-' + i);
  await register('accounts', 'large');
  for (const [i, name] of names.entries()) {
    await register(name, 'large');
    await Promise.all(['accounts', ...names.slice(Math.max(0, i - 2), i)].map(callee => ask(name, callee, 'large')));
  }
  await visit(page, node.url + '#/dependencies?ns=large');
  await page.getByRole('heading', { name: 'accounts: called by 500, calls 0' }).waitFor();
  assert.equal(await page.locator(BOXES).count(), 13);
  await isAccessible('large-map');

  await page.getByLabel('Find a service or caller').fill('service-321');
  await page.locator('table[aria-label=Dependencies] td:first-child a', { hasText: 'service-321' }).click();
  await shows(BOXES, ['service-323', 'service-322', 'service-321', 'service-320', 'service-319', 'accounts']);
});
