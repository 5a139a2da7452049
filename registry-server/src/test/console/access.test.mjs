// SPDX-License-Identifier: Apache-2.0
// Every page is accessible, and offers only what the token may do.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { visit } from './navigation.mjs';
import { TestingNode, freePort, tagbahn } from './testing-node.mjs';

const require = createRequire(resolve(process.env.CONSOLE_TOOLS ?? '.') + '/');
const { chromium } = require('playwright-core');
const axe = require('axe-core');

const PATIENCE_MILLIS = 60_000;

/** The pages that the menu does not lead to, each with something that it shows once it has loaded. */
const DETAIL_PAGES = [
  ['services?service=cards', 'cards-1'],
  ['services?service=cards&instance=cards-2', 'Override set'],
  ['services?service=wallet&instance=wallet-1', 'Failing since'],
  ['concepts?concept=' + encodeURIComponent('https://shop.example/ns#payment'), 'Takes a payment'],
  ['query?all=payment', 'cards-1'],
  ['planner', 'Planner'],
];

let node;
let browser;
let secret;

async function succeeds(method, path, body, headers = {}) {
  const deadline = Date.now() + PATIENCE_MILLIS;
  let response;
  while ((response = await node.call(method, path, body, { 'tagbahn-token': secret, ...headers })).status >= 300 && Date.now() < deadline) {
    await sleep(200);
  }
  assert.ok(response.status < 300, JSON.stringify(response.body));
  return response.body;
}

before(async () => {
  node = await TestingNode.start('access.mode=tokens', 'dns.listen=off');
  browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', args: ['--no-sandbox'] });
  await tagbahn('token', 'bootstrap', '--data-dir', node.folder, '--out', join(node.folder, 'operator'));
  secret = (await readFile(join(node.folder, 'operator'), 'utf8')).trim();
  const shop = await readFile(new URL('../../../../examples/shop/shop.yaml', import.meta.url), 'utf8');
  await succeeds('PUT', '/v1/ontologies/' + encodeURIComponent('https://shop.example/ns'), shop, { 'content-type': 'application/yaml' });
  const register = async (id, fields) => succeeds('PUT', '/v1/instances/' + id, { host: '127.0.0.1', port: await freePort(), persistent: true, ...fields });
  await register('cards-1', { service: 'cards', metadata: { version: '1' } });
  await register('cards-2', { service: 'cards' });
  await register('wallet-1', { service: 'wallet', check: { kind: 'tcp', intervalMillis: 1_000, down: 1 } });
  await succeeds('PUT', '/v1/instances/cards-2/status', { status: 'draining', reason: 'kernel update' });
}, { timeout: 300_000 });

after(async () => {
  await browser?.close();
  await node?.stop();
});

async function open(options) {
  const page = await browser.newPage({ reducedMotion: 'reduce', ...options });
  page.setDefaultTimeout(PATIENCE_MILLIS);
  await page.goto(node.url);
  await page.getByText('A token is required').waitFor();
  return page;
}

async function signIn(page, token) {
  await page.getByLabel('Token', { exact: true }).fill(token);
  await page.keyboard.press('Enter');
  await page.getByRole('link', { name: 'cards', exact: true }).first().waitFor();
}

for (const colorScheme of ['light', 'dark']) {
  test(`axe-core reports nothing on any page in the ${colorScheme} scheme`, async () => {
    const page = await open({ colorScheme });
    const found = [];
    const check = async name => {
      await page.waitForFunction(() => document.querySelector('#view').children.length > 1 && !document.querySelector('#view table[aria-busy=true]'));
      const { violations } = await page.evaluate('axe.run({ rules: { "label-content-name-mismatch": { enabled: true } } })');
      found.push(...violations.flatMap(({ id, nodes }) => nodes.map(each => `${name}: ${id}: ${each.html}`)));
    };
    await page.evaluate(axe.source);
    await check('sign-in');
    await signIn(page, secret);
    const views = await page.locator('#views a').evaluateAll(links => links.map(each => each.dataset.view));
    assert.ok(views.includes('cluster') && !views.includes('planner'));
    for (const [address, text] of [...views.map(view => [view, '']), ...DETAIL_PAGES]) {
      await visit(page, node.url + '#/' + address);
      await page.locator(`#view[data-view=${address.split('?')[0]}]`).waitFor();
      await page.getByText(text || /./).first().waitFor({ state: 'attached' });
      await check(address);
    }
    await page.close();
    assert.deepEqual(found, []);
  });
}

test('a team is offered actions on its own instances only', async () => {
  const rules = [{ scopes: ['read'] }, { scopes: ['operate'], limits: { names: ['wallet'] } }];
  const { token } = await succeeds('POST', '/v1/tokens', { rules });
  const page = await open();
  await signIn(page, token);

  await visit(page, node.url + '#/instances');
  await page.getByRole('button', { name: 'Drain wallet-1' }).waitFor();
  await page.getByRole('button', { name: 'Register…' }).waitFor({ state: 'hidden' });
  assert.deepEqual(await page.locator('.actions button').evaluateAll(all => all.map(each => each.ariaLabel)), ['Drain wallet-1', 'Deregister wallet-1']);

  await page.getByRole('button', { name: 'cards-1', exact: true }).click();
  await page.getByRole('dialog').getByText('Generation').waitFor();
  assert.equal(await page.getByRole('dialog').getByText('Status override').isVisible(), false);

  await visit(page, node.url + '#/ontologies');
  await page.getByRole('button', { name: 'https://shop.example/ns', exact: true }).waitFor();
  assert.deepEqual(await page.getByRole('button', { name: /Remove|Upload/ }).count(), 0);
  await page.close();
});

test('a page without HTTPS sends a token beyond loopback only with consent', async () => {
  const page = await browser.newPage();
  page.setDefaultTimeout(PATIENCE_MILLIS);
  const tokens = new Set();
  // The browser sees another host, but every request is answered by the local node.
  await page.route('**/*', async route => {
    const request = route.request();
    tokens.add(request.headers()['tagbahn-token']);
    await route.fulfill({ response: await route.fetch({ url: request.url().replace('http://registry.invalid/', node.url) }) });
  });
  await page.goto('http://registry.invalid/ui/');
  await page.getByLabel('Token', { exact: true }).fill(secret);
  await page.keyboard.press('Enter');
  await page.getByLabel('could read the token').check();
  assert.ok(!tokens.has(secret));
  await page.getByRole('button', { name: 'Sign in' }).click();
  await page.getByRole('link', { name: 'cards', exact: true }).first().waitFor();
  await page.goto('about:blank');
  await page.unrouteAll({ behavior: 'ignoreErrors' });
  await page.close();
});
