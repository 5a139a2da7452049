// SPDX-License-Identifier: Apache-2.0
// A small shop in the console: services, concepts, queries, registrations and the planner.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { after, afterEach, before, test } from 'node:test';
import { visit } from './navigation.mjs';
import { TestingNode, freePort, tagbahn } from './testing-node.mjs';

const { chromium } = createRequire(resolve(process.env.CONSOLE_TOOLS ?? '.') + '/')('playwright-core');

const TAXONOMY = `ontology: https://shop.example/ns
prefix: shop
concepts:
  payment: {label: Takes a payment}
  card-payment: {is-a: payment, services: [Cards, adyen]}
  wallet-payment: {is-a: payment, tags: [wallet]}
  bank-transfer: {is-a: payment}
`;

let node;
let browser;
let page;
const errors = [];

before(async () => {
  node = await TestingNode.start('dns.listen=off');
  browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', args: ['--no-sandbox'] });
  page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  page.setDefaultTimeout(60_000);
  page.on('pageerror', error => errors.push(String(error)));
  await node.register('cards-1', { service: 'Cards', tags: ['prod'], locality: { zone: 'eu-1' } });
  await node.register('cards-2', { service: 'Cards', port: 9, tags: ['prod', 'pci'], locality: { zone: 'eu-2' } });
  await node.register('adyen-1', { service: 'adyen', tags: ['deprecated'] });
  await node.register('paypal-1', { service: 'paypal', tags: ['prod', 'wallet'] });
  await node.register('search-1', { service: 'search' });
  await node.register('search-2', { service: 'search', host: '127.0.0.1', port: await freePort(), check: { kind: 'tcp', intervalMillis: 500, down: 1 } });
}, { timeout: 180_000 });

after(async () => {
  await browser?.close();
  await node?.stop();
});

afterEach(async () => {
  assert.deepEqual([...errors.splice(0), ...await page.locator('.banner.failed').allInnerTexts()], []);
});

const click = (name, within = page) => within.getByRole('button', { name, exact: true }).click();

/** Waits until the elements have exactly these texts. */
async function shows(selector, expected) {
  const equal = ([all, texts]) => JSON.stringify([...document.querySelectorAll(all)].map(each => each.textContent.trim())) === JSON.stringify(texts);
  await page.waitForFunction(equal, [selector, expected]).catch(async () => assert.deepEqual(await page.locator(selector).allTextContents(), expected));
}

async function picture(name) {
  if (process.env.CONSOLE_PICTURES) {
    await page.screenshot({ path: join(process.env.CONSOLE_PICTURES, `console-${name}.png`) });
  }
}

test('it opens on the services, failing ones first, and searches and sorts them', async () => {
  while ((await node.call('GET', '/v1/summary')).body.counts.failing === 0) {
    await page.waitForTimeout(100);
  }
  await page.goto(node.url);
  const names = 'table[aria-label=Services] td:first-child a';
  await shows(names, ['search', 'adyen', 'Cards', 'paypal']);
  await shows('tbody tr:first-child td', ['search', 'failing', '', '2', '1', '1', '0', '0']);
  await picture('services');

  await click('Instances');
  await shows(names, ['Cards', 'search', 'adyen', 'paypal']);
  await page.getByLabel('Find a service').fill('aR');
  await shows(names, ['Cards', 'search']);
  await page.reload();
  await shows(names, ['Cards', 'search']);

  await page.getByRole('link', { name: 'search', exact: true }).click();
  await shows('table[aria-label=Instances] td:first-child', ['search-2', 'search-1']);
  await picture('instances');
  await click('Instance');
  await shows('table[aria-label=Instances] td:first-child', ['search-1', 'search-2']);
  await visit(page, node.url + '#/tags?q=ALLE&contains=true');
  await shows('table[aria-label=Tags] a', ['wallet']);
});

test('a taxonomy is uploaded, and its tree is browsed with the keys', async () => {
  await visit(page, node.url + '#/ontologies');
  await page.getByLabel('File').setInputFiles({ name: 'shop.yaml', mimeType: 'text/plain', buffer: Buffer.from(TAXONOMY) });
  await page.waitForFunction(() => document.getElementById('iri').value === 'https://shop.example/ns');
  await click('Upload…');
  await click('Upload', page.getByRole('dialog'));
  await page.getByText('Upload result').waitFor();

  await page.getByRole('link', { name: 'Concepts' }).click();
  await page.getByRole('treeitem', { name: /^payment ?4 instances/ }).waitFor();
  await page.getByLabel('Only concepts with instances').press('Tab');
  await page.keyboard.press('ArrowRight');
  await shows('.tree-row .pill', ['4', '3', '1', '0']);
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: '3 available instances' }).waitFor();
  await picture('concepts');

  await node.register('paypal-2', { service: 'paypal', tags: ['wallet'] });
  await shows('.tree-row .pill', ['5', '3', '2', '0']);
  assert.match(await page.evaluate(() => document.activeElement.textContent), /^card-payment/);
  await page.getByRole('link', { name: 'Why do these match?' }).click();
  await shows('.box > text', ['card-payment', 'Cards', 'adyen']);
  await visit(page, node.url + '#/concepts?search=WALL');
  await shows('.tree-row .said', ['wallet-payment']);
});

test('a query is built with autocomplete, ranked and explained', async () => {
  await visit(page, node.url + '#/query');
  await page.getByLabel('Value').fill('ALLET');
  await page.locator('datalist option[value=wallet-payment]').waitFor({ state: 'attached' });
  await page.getByLabel('Value').fill('payment');
  for (const [kind, value] of [['not', 'deprecated'], ['not', 'wallet'], ['prefer', 'pci']]) {
    await click('Add condition');
    await page.getByLabel('Condition').last().selectOption(kind);
    await page.getByLabel('Value').last().fill(value);
  }
  await page.keyboard.press('Enter');
  await shows('table[aria-label=Results] td:nth-child(2)', ['cards-2', 'cards-1']);
  await picture('query');
  await click('Why cards-1');
  await shows('dialog .box > text', ['payment', 'Cards', 'card-payment']);
  await shows('dialog .line-axiom > text', ['is a', 'is a']);
  await picture('why');

  await visit(page, node.url + '#/query?all=bank-transfer&zone=eu-1&substitutes=true');
  await shows('table[aria-label=Results] td:nth-child(2)', ['cards-1 substitute']);
});

test('a database is registered persistently, and deregistered', async () => {
  await visit(page, node.url + '#/instances?service=orders-db');
  await click('Register…');
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Host').fill('http://db');
  await dialog.getByLabel('Port').fill('5432');
  await dialog.getByLabel('Tags').fill('postgres\nprod\n');
  await click('Register', dialog);
  await dialog.getByText('without a scheme').waitFor();
  await picture('register');
  await dialog.getByLabel('Host').fill('10.0.0.9');
  await page.keyboard.press('Enter');
  await page.getByRole('cell', { name: 'never' }).waitFor();
  const path = '/v1/instances/' + encodeURIComponent('orders-db/10.0.0.9:5432');
  const { body } = await node.call('GET', path);
  assert.deepEqual([body.persistent, body.tags], [true, ['postgres', 'prod']]);

  await click('Deregister orders-db/10.0.0.9:5432');
  await click('Deregister', dialog);
  await page.getByText('No instances match the filter.').waitFor();
  assert.equal((await node.call('GET', path)).status, 404);
});

test('registering the id of a running instance needs a button of its own', async () => {
  for (const id of ['ledger-1', '']) {
    const running = { id: id || undefined, service: 'ledger', host: 'ledger.example', port: 7000, tags: ['v2'], leaseMillis: 600_000 };
    const path = '/v1/instances/' + encodeURIComponent((await node.call('POST', '/v1/instances', running)).body.instanceId);
    await visit(page, node.url + '#/instances?service=ledger');
    await click('Register…');
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('Host').fill('Ledger.example');
    await dialog.getByLabel('Port').fill('7000');
    await dialog.getByLabel('Instance ID').fill(id);
    await click('Register', dialog);
    await dialog.getByText('A running instance already has the id').waitFor();
    assert.deepEqual((await node.call('GET', path)).body.tags, ['v2']);

    await click('Replace the instance', dialog);
    await dialog.waitFor({ state: 'hidden' });
    assert.deepEqual((await node.call('GET', path)).body.tags, []);
    await node.call('DELETE', path);
  }
});

test('the planner reads and writes the file of tagbahn plan, and gives the same stack', async () => {
  const upload = text => page.getByLabel('Open a topology file').setInputFiles({ name: 'topology.yaml', mimeType: 'text/plain', buffer: Buffer.from(text) });
  const download = async name => (await Promise.all([page.waitForEvent('download'), click('Download ' + name)]))[0].path();
  await visit(page, node.url + '#/planner');
  await upload('entry: shop\nservices:\n  shop: {image: shop, port: 0}\n');
  await page.getByText(/topology:3.*port/).waitFor();
  await upload(await readFile(new URL('../../../../examples/topology.yaml', import.meta.url)));
  await page.waitForFunction(() => document.querySelectorAll('fieldset').length === 4);
  await click('Add service');
  await page.keyboard.type('mail');
  await page.getByLabel('Image').last().fill('shop/$mail');
  await page.getByRole('group', { name: 'Calls' }).first().getByLabel('mail').check();
  await page.getByLabel('Name', { exact: true }).nth(1).fill('login');
  await picture('planner-pipeline');
  await click('Next');
  await click('Add node');
  await page.keyboard.type('london-1\n');
  await page.getByText(/Node 3: hostname: 'london-1' repeats/).waitFor();
  await click('Back');
  await page.getByLabel('Host name').last().fill('lisbon-1');
  await page.getByLabel('Region').last().fill('"Lisboa": #1');
  await picture('planner-regions');
  await click('Next');
  await page.getByRole('img', { name: /virginia-1, london-1, lisbon-1 runs a router and publication, login, upload, mail/ }).waitFor();
  await picture('planner-result');

  const stack = await readFile(await download('stack.yaml'), 'utf8');
  assert.match(stack, /LOGIN_URL[^]*image: "shop\/\$mail"/);
  assert.deepEqual(await tagbahn('plan', await download('topology.yaml')), { code: 0, out: stack });
});
