// SPDX-License-Identifier: Apache-2.0
// An operator's day in a cluster with tokens and namespaces.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { after, afterEach, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { visit } from './navigation.mjs';
import { TestingNode, freePort, tagbahn } from './testing-node.mjs';

const { chromium } = createRequire(resolve(process.env.CONSOLE_TOOLS ?? '.') + '/')('playwright-core');

const PATIENCE_MILLIS = 60_000;
const DESKTOP = { width: 1280, height: 760 };
const PHONE = { width: 360, height: 740 };
const MARKUP = '<img src=x onerror=alert(1)>';
const ROWS = 'table[aria-label=Instances] td:first-child';

let node;
let browser;
let page;
let secret;
const errors = [];

const call = (method, path, body, token = secret) => node.call(method, path, body, { 'tagbahn-token': token });
const click = (name, within = page) => within.getByRole('button', { name, exact: true }).click();
const follow = name => page.getByRole('link', { name, exact: true }).first().click();
const register = (id, fields, token) => call('PUT', `/v1/instances/${id}?ns=prod`, { host: '10.0.0.1', port: 80, leaseMillis: 900_000, ...fields }, token);

async function succeeds(request) {
  const deadline = Date.now() + PATIENCE_MILLIS;
  let response;
  while ((response = await request()).status >= 300 && Date.now() < deadline) {
    await sleep(200);
  }
  assert.ok(response.status < 300, JSON.stringify(response.body));
}

before(async () => {
  node = await TestingNode.start('access.mode=tokens', 'dns.listen=off', 'compat.eureka=true');
  browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', args: ['--no-sandbox'] });
  page = await browser.newPage({ viewport: DESKTOP });
  page.setDefaultTimeout(PATIENCE_MILLIS);
  page.on('pageerror', error => errors.push(String(error)));
  await tagbahn('token', 'bootstrap', '--data-dir', node.folder, '--out', join(node.folder, 'operator'));
  secret = (await readFile(join(node.folder, 'operator'), 'utf8')).trim();
  const shop = await readFile(new URL('../../../../examples/shop/shop.yaml', import.meta.url), 'utf8');
  await succeeds(() => node.call('PUT', '/v1/ontologies/' + encodeURIComponent('https://shop.example/ns'), shop,
    { 'tagbahn-token': secret, 'content-type': 'application/yaml' }));
  await succeeds(() => call('PUT', '/v1/namespaces/prod', {}));
  await succeeds(() => call('PUT', '/v1/namespaces/preview', { fallback: ['prod'] }));
  await succeeds(() => register('cards-1', { service: 'cards', metadata: { version: '1', owner: MARKUP } }));
  await succeeds(() => register('cards-2', { service: 'cards', metadata: { version: '2' } }));
  const check = { kind: 'http', path: '/ready', intervalMillis: 2_000, down: 1 };
  await succeeds(async () => register('cards-3', { service: 'cards', metadata: { version: '2' }, host: '127.0.0.1', port: await freePort(), check }));
  await succeeds(() => call('PUT', '/v1/instances/cards-1', { service: 'cards', host: '10.0.0.9', port: 80, leaseMillis: 900_000 }));
}, { timeout: 300_000 });

after(async () => {
  await browser?.close();
  await node?.stop();
});

afterEach(async () => {
  assert.deepEqual([...errors.splice(0), ...await page.locator('.banner.failed').allInnerTexts()], []);
  assert.equal(await page.locator('img[src=x]').count(), 0);
});

/** Waits until the elements have exactly these texts. */
async function shows(selector, expected) {
  const equal = ([all, texts]) => JSON.stringify([...document.querySelectorAll(all)].map(each => each.textContent.trim())) === JSON.stringify(texts);
  await page.waitForFunction(equal, [selector, expected]).catch(async () => assert.deepEqual(await page.locator(selector).allTextContents(), expected));
}

/** Checks that the page fits a phone, and takes screenshots at both widths if they are wanted. */
async function fitsAPhone(name) {
  for (const viewport of [PHONE, DESKTOP]) {
    await page.setViewportSize(viewport);
    if (process.env.CONSOLE_PICTURES) {
      await page.screenshot({ path: join(process.env.CONSOLE_PICTURES, `operator-${name}-${viewport.width}.png`) });
    }
    const overflows = () => [document.documentElement, ...document.querySelectorAll('dialog')].some(each => each.scrollWidth > each.clientWidth);
    assert.equal(await page.evaluate(overflows), false, name);
  }
}

async function signIn(token) {
  await page.getByLabel('Token', { exact: true }).fill(token);
  await page.keyboard.press('Enter');
}

test('without a token there is one sign-in form, and the token stays in the tab', async () => {
  await page.goto(node.url);
  await page.getByText('A token is required').waitFor();
  assert.deepEqual(await page.locator('button:visible').allInnerTexts(), ['Sign in']);
  await fitsAPhone('sign-in');
  await signIn('tgb_wrong_token');
  await page.getByText('The token is invalid').waitFor();
  const urls = [];
  page.on('request', request => urls.push(request.url()));
  await signIn(secret);
  await shows('table[aria-label=Services] td:first-child a', ['cards']);

  assert.deepEqual(await page.evaluate(() => [sessionStorage.getItem('tagbahn.token'), localStorage.length, document.cookie]), [secret, 0, '']);
  assert.ok([page.url(), ...urls].every(url => url.startsWith(node.url) && !url.includes(secret)));
});

test('the failing instance is found with its reason, and another is drained in that namespace only', async () => {
  await page.getByLabel('Namespace', { exact: true }).selectOption('prod');
  await page.locator('table[aria-label=Services] .pill.failing').waitFor();
  await follow('cards');
  await shows(ROWS, ['cards-3', 'cards-1', 'cards-2']);
  await shows('.offers a', ['card-payment']);
  assert.match(await page.locator('tbody tr').first().innerText(), /failing[^]*connection refused[^]*HTTP \/ready every 2 s/);
  await shows('tbody tr:nth-child(2) .actions button', ['Drain…', 'Deregister…']);

  await click('Drain cards-1');
  await page.getByLabel('Reason').fill(MARKUP);
  await click('Drain', page.getByRole('dialog'));
  await page.getByText('operator override: ' + MARKUP).waitFor();
  assert.equal((await call('GET', '/v1/instances/cards-1?ns=prod')).body.status, 'DRAINING');
  assert.equal((await call('GET', '/v1/instances/cards-1')).body.status, 'UP');
  await fitsAPhone('service');

  await follow('version=2');
  await shows(ROWS, ['cards-3', 'cards-2']);
  await page.getByLabel('Metadata').first().fill('owner=' + MARKUP);
  await page.keyboard.press('Enter');
  await shows(ROWS, ['cards-1']);
  const links = await page.locator('a[href^="#/"]').evaluateAll(all => all.map(each => each.hash));
  assert.deepEqual(links.filter(hash => !hash.endsWith('ns=prod')), []);
  await visit(page, node.url + '#/instances?status=out-of-service&ns=prod');
  await page.getByText('No instances match the filter.').waitFor();
});

test('a service whose only instance has weight 0 is down', async () => {
  await succeeds(() => register('gifts-1', { service: 'gifts', weight: 0 }));
  const before = page.url();
  await visit(page, node.url + '#/services?search=gifts&ns=prod');
  await shows('table[aria-label=Services] td:nth-child(2)', ['down 1 with weight 0']);
  await page.getByText('gifts is down in prod').waitFor();
  await succeeds(() => call('DELETE', '/v1/instances/gifts-1?ns=prod'));
  await visit(page, before);
});

test('the overrides of a departed instance are listed and cleared', async () => {
  await succeeds(() => register('coupons-1', { service: 'coupons' }));
  await succeeds(() => call('PUT', '/v1/instances/coupons-1/weight?ns=prod', { weight: 0, reason: MARKUP }));
  await succeeds(() => call('PUT', '/v1/instances/coupons-1/status?ns=prod', { status: 'draining' }));
  await succeeds(() => call('DELETE', '/v1/instances/coupons-1?ns=prod'));
  const before = page.url();
  await visit(page, node.url + '#/services?service=coupons&ns=prod');
  await shows('table[aria-label=Overrides] td:nth-child(4)', [MARKUP]);
  await fitsAPhone('overrides');

  await click('Clear the override of coupons-1');
  await click('Clear override');
  await page.getByText('Overrides of departed instances').waitFor({ state: 'hidden' });
  assert.deepEqual((await call('GET', '/v1/overrides?ns=prod&service=coupons')).body.overrides, []);
  await visit(page, before);
});

test('a weight is set, listed and cleared, and reserved keys do not hide the metadata', async () => {
  const instance = { instanceId: 'r1', app: 'REFUNDS', hostName: 'r1.example', ipAddr: '10.0.0.7', vipAddress: 'refunds', dataCenterInfo: { name: 'MyOwn' } };
  await succeeds(() => call('POST', '/eureka/apps/REFUNDS', { instance: { ...instance, metadata: { version: '7' } } }));
  const before = page.url();
  await visit(page, node.url + '#/services?service=refunds&ns=default');
  await shows('tbody .chip:first-child', ['version=7']);

  await click('refunds/r1');
  await click('Set weight…');
  await page.getByLabel('Weight', { exact: true }).fill('0');
  await page.getByLabel('Reason').fill(MARKUP);
  await click('Set weight');
  await page.getByText(`${MARKUP}; the instance's own weight is 100`).waitFor();
  await page.getByText('weight 0: gets no calls').waitFor();
  await fitsAPhone('weight');

  await click('Clear weight…');
  await click('Clear weight');
  await page.getByText('weight 0: gets no calls').waitFor({ state: 'detached' });
  assert.equal((await call('GET', '/v1/instances/refunds%2Fr1')).body.weight, 100);
  await succeeds(() => call('DELETE', '/eureka/apps/REFUNDS/r1'));
  await visit(page, before);
});

test('results from a fallback say so, and lead to their namespace', async () => {
  await visit(page, node.url + '#/changes?ns=preview');
  await page.getByText('Watching 0 entries').waitFor();
  const note = page.getByText('fallback namespace prod');
  for (const hash of ['services?service=cards', 'concepts?concept=payment', 'changes?what=concept&q=payment', 'query?all=card-payment']) {
    await visit(page, `${node.url}#/${hash}&ns=preview`);
    await page.locator(`main[data-view=${hash.split('?')[0]}]`).locator(note).waitFor();
  }
  await page.getByLabel('Find concepts').selectOption('any');
  await page.getByLabel('Rank by').selectOption('relevance');
  await click('Search');
  await page.getByText(/^score 0\.\d\d$/).waitFor();
  await page.locator('svg.graph').waitFor();
  assert.match(page.url(), /mode=any&rank=relevance&ns=preview$/);
  await fitsAPhone('query');

  await follow('cards-2');
  await page.getByRole('dialog', { name: 'cards-2' }).locator('.pill.up').waitFor();
  assert.equal(await page.getByLabel('Namespace', { exact: true }).inputValue(), 'prod');
  await click('Drain…', page.getByRole('dialog'));
  await page.goBack();
  await shows('dialog', []);
  await visit(page, node.url + '#/services?ns=prud');
  await page.locator('main .trouble', { hasText: /prud.*prod/ }).waitFor();
});

test('a lost service is named on the first page of any namespace, in the list, and on its own page and its concept\'s', async () => {
  await succeeds(() => register(encodeURIComponent(MARKUP), { service: 'wallet', leaseMillis: 1_000 }));
  while (!(await call('GET', '/v1/summary?ns=prod')).body.services[0].lost) {
    await sleep(100);
  }
  const cause = `the lease of ${MARKUP} expired without a heartbeat`;
  await visit(page, node.url + '#/services');
  await shows('.problems a', ['wallet is down in prod', 'cards is failing in prod']);
  await page.getByText(cause).waitFor();
  await fitsAPhone('problems');

  await follow('wallet is down in prod');
  await page.locator('p.problems', { hasText: cause }).waitFor();
  await follow('Services');
  await shows('table[aria-label=Services] td:nth-child(-n+3)', ['wallet', 'down lost', 'wallet-payment', 'cards', 'failing', 'card-payment']);
  await visit(page, node.url + '#/concepts?concept=payment&ns=prod');
  await page.getByRole('list', { name: 'Lost services' }).getByText(cause).waitFor();
});

test('an empty namespace points to those that have services', async () => {
  await visit(page, node.url + '#/services?ns=preview');
  await page.getByText('No services are registered in this namespace.').waitFor();
  await shows('.problems a.chip', ['default', 'prod']);
});

test('a namespace that cannot be read is named, and hides no other problem', async () => {
  const summary = url => url.pathname === '/v1/summary' && url.searchParams.get('ns') === 'default';
  await page.route(summary, route => route.fulfill({ status: 503, contentType: 'application/problem+json', body: '{"type":"not-ready","detail":"busy"}' }));
  await visit(page, node.url + '#/services');
  await page.locator('.problems li', { hasText: 'default could not be checked: busy' }).waitFor();
  await page.getByRole('link', { name: 'cards is failing in prod' }).waitFor();
  assert.equal(await page.getByText('This namespace is empty').count(), 0);
  await page.unroute(summary);
});

test('a token with limits opens the changes on a watch that it may use', async () => {
  const { body } = await call('POST', '/v1/tokens', { rules: [{ scopes: ['read'], limits: { namespaces: ['prod'], names: ['cards'] } }] });
  const team = await browser.newPage();
  team.setDefaultTimeout(PATIENCE_MILLIS);
  await team.goto(node.url + '#/changes?ns=prod');
  await team.getByLabel('Token', { exact: true }).fill(body.token);
  await team.keyboard.press('Enter');
  await team.getByText('Enter a tag, concept or statement to watch.').waitFor();
  await team.getByRole('link', { name: 'Services', exact: true }).click();
  await team.getByRole('link', { name: 'cards is failing in prod' }).waitFor();
  assert.equal(await team.getByText('wallet').count(), 0);
  await team.close();
});

test('a team gets a token for its own service, which opens its namespace and can be revoked', async () => {
  await visit(page, node.url + '#/services?ns=prod');
  await page.setViewportSize(PHONE);
  await click('Menu');
  await fitsAPhone('menu');
  await follow('Tokens');
  await click('Create token…');
  await page.getByLabel('Note').fill(MARKUP);
  await page.getByLabel('Service names').last().fill('orders, carts');
  await fitsAPhone('new-token');
  await click('Create');
  const token = await page.getByLabel('New token').inputValue();
  const row = page.getByRole('row').filter({ hasText: MARKUP });
  assert.match(await row.innerText(), /read\s+namespace=prod[^]*register, operate\s+namespace=prod[^]*name=orders/);
  await fitsAPhone('tokens');
  assert.equal((await register('orders-1', { service: 'orders' }, token)).status, 200);
  assert.equal((await register('cards-4', { service: 'cards' }, token)).status, 403);

  const team = await page.context().browser().newPage();
  team.setDefaultTimeout(PATIENCE_MILLIS);
  await team.goto(node.url);
  await team.getByLabel('Token', { exact: true }).fill(token);
  await team.keyboard.press('Enter');
  await team.getByRole('link', { name: 'orders' }).waitFor();
  assert.match(team.url(), /ns=prod$/);
  await team.locator('a[data-view=tokens]').waitFor({ state: 'hidden' });
  assert.deepEqual(await team.locator('#views a:visible').allInnerTexts(), ['Services', 'Instances', 'Dependencies', 'Changes', 'Select', 'Concepts', 'Query', 'Ontologies']);
  assert.equal(await page.locator('#views a:visible').count(), 11);

  await row.getByRole('button').click();
  await click('Revoke', page.getByRole('dialog'));
  await row.getByText('revoked').waitFor();
  await team.getByText('The token is invalid').waitFor();
  await team.close();
  await click('Done');
  await click('Sign out');
  await page.getByText('A token is required').waitFor();
  assert.equal(await page.evaluate(() => sessionStorage.length), 0);
});
