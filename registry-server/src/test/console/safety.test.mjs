// SPDX-License-Identifier: Apache-2.0
// The console makes only the change that its user has seen and meant, loses no input, and accepts the spellings that it shows.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { after, afterEach, before, beforeEach, test } from 'node:test';
import { TestingNode } from './testing-node.mjs';

const { chromium } = createRequire(resolve(process.env.CONSOLE_TOOLS ?? '.') + '/')('playwright-core');

const PATIENCE_MILLIS = 60_000;
const POLL_MILLIS = 5_000;
const SHOP = 'https://shop.example/ns';
const ONTOLOGY = 'ontologies/' + encodeURIComponent(SHOP);
const EXAMPLES = new URL('../../../../examples/', import.meta.url);

let node;
let browser;
let page;
let shop;
const errors = [];

const button = (name, user = page) => user.getByRole('button', { name, exact: true });
const open = (view, params, user = page) => user.goto(`${node.url}#/${view}?${new URLSearchParams(params)}`);
const instance = async id => (await node.call('GET', '/v1/instances/' + encodeURIComponent(id))).body;
const ask = (caller, term) => node.call('GET', '/v1/query?all=' + term, undefined, { 'tagbahn-caller': caller });
const storedTaxonomy = async () => (await node.call('GET', `/v1/${ONTOLOGY}?format=yaml`)).body;
const closed = (user = page) => user.getByRole('dialog').waitFor({ state: 'detached' });
/** Waits until the page says that a change was made or refused. */
const settled = () => page.locator('#told bdi, dialog .trouble:visible').first().waitFor();

async function put(path, body, headers) {
  const response = await node.call('PUT', '/v1/' + path, body, headers);
  assert.ok(response.status < 300, JSON.stringify(response.body));
}

const upload = yaml => put(ONTOLOGY + '?force=true', yaml, { 'content-type': 'application/yaml' });

async function newUser() {
  const user = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  user.setDefaultTimeout(PATIENCE_MILLIS);
  user.on('pageerror', error => errors.push(String(error)));
  await user.clock.install();
  return user;
}

async function picture(name) {
  if (process.env.CONSOLE_PICTURES) {
    await page.screenshot({ path: join(process.env.CONSOLE_PICTURES, `safety-${name}.png`) });
  }
}

async function editTaxonomy(text) {
  await open('ontologies');
  await button(SHOP).click();
  await button('Edit').click();
  await page.locator('#content:focus').fill(text);
}

before(async () => {
  [node, browser] = await Promise.all([TestingNode.start('dns.listen=off', 'admission.mode=observe'),
    chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', args: ['--no-sandbox'] })]);
  shop = await readFile(new URL('shop/shop.yaml', EXAMPLES), 'utf8');
  await upload(shop);
  const { body } = await node.call('POST', '/v1/tags', await readFile(new URL('payments/acme.ttl', EXAMPLES), 'utf8'), { 'content-type': 'text/turtle' });
  await node.register('acme-1', { service: 'acme', tags: body.tags });
}, { timeout: 300_000 });

after(async () => {
  await browser?.close();
  await node?.stop();
});

beforeEach(async () => {
  page = await newUser();
});

afterEach(async () => {
  const banners = await page.locator('.banner.failed').allTextContents();
  await page.close();
  assert.deepEqual([...errors.splice(0), ...banners], []);
});

for (const [verb, report] of [['Drain', 'slow-1 is draining.'], ['Deregister', 'Deregistered slow-1.']]) {
  test(`while a slow node works on “${verb}”, the dialog says so and cannot be left`, async () => {
    await node.register('slow-1', { service: 'slow' });
    await open('instances');
    await page.getByRole('link', { name: 'slow', exact: true }).click();
    await page.locator('h1', { hasText: 'slow' }).waitFor();
    await button(verb + ' slow-1').click();
    await page.getByRole('button', { name: verb, exact: true, disabled: false }).waitFor();
    node.child.kill('SIGSTOP');
    try {
      await button(verb).click();
      assert.equal(await page.getByRole('button', { name: /^(Cancel|Close)$/ }).count(), 0);
      await page.keyboard.press('Escape');
      await page.keyboard.press('Escape');
      await page.evaluate(() => new Promise(done => {
        addEventListener('hashchange', () => done());
        history.back();
      }));
      assert.match(await page.getByRole('dialog').innerText(), /Working…/);
      assert.match(page.url(), /service=slow/);
      await picture('working');
    } finally {
      node.child.kill('SIGCONT');
    }
    await page.getByText(report).waitFor();
  });
}

test('an upload that takes a caller’s last host is forced only by a button of its own, and only for harm that was shown', async () => {
  await Promise.all(['parcels', 'catalog'].map(service => node.register(service + '-1', { service })));
  await ask('checkout', 'shipping');
  await editTaxonomy(shop.replace(', services: [parcels]', '').replace('{services: [catalog]}', '{label: Finds}'));
  await button('Upload…').click();
  await page.getByText('This change is breaking').waitFor();
  await button('Upload').click();
  await settled();
  assert.equal(await storedTaxonomy(), shop);
  await picture('harm');

  await ask('storefront', 'product-search');
  await button('Upload anyway').click();
  await page.locator('dialog', { hasText: /The impact has changed.*storefront/s }).waitFor();
  assert.equal(await storedTaxonomy(), shop);
  await button('Upload anyway').click();
  await page.getByText('Upload result').waitFor();
  assert.doesNotMatch(await storedTaxonomy(), /parcels/);
  await upload(shop);
});

test('a draft is discarded only after a question, and an edit ends its verdict', async () => {
  const draft = shop + '  returns: {label: Takes goods back}\n';
  await editTaxonomy(draft);
  await page.getByRole('link', { name: 'Concepts' }).click();
  await page.getByText('Your edits of the document have not been uploaded.').waitFor();
  await picture('draft');
  await button('Keep').click();
  assert.match(page.url(), /#\/ontologies/);
  assert.equal(await page.locator('#content').inputValue(), draft);

  const asked = page.waitForEvent('dialog');
  await page.evaluate(() => void setTimeout(() => location.reload()));
  await (await asked).dismiss();

  await button('Dry run').click();
  await page.getByText('No breaking change was found').waitFor();
  await page.locator('#content').press('#');
  assert.equal(await page.getByText('No breaking change was found').count(), 0);

  await page.getByRole('link', { name: 'Concepts' }).click();
  await button('Discard').click();
  await page.getByRole('tree').waitFor();
});

test('neither another spelling of its host nor a second Enter replaces an instance', async () => {
  await node.call('POST', '/v1/instances', { service: 'ledger', host: 'localhost', port: 7000, tags: ['v2'], persistent: true });
  await open('services', { service: 'ledger' });
  await button('Register…').click();
  await page.getByLabel('Host', { exact: true }).fill('localhost.');
  await page.getByLabel('Port').fill('7000');
  for (let i = 0; i < 2; i++) {
    await Promise.all([page.waitForResponse(response => response.request().method() === 'POST'), page.keyboard.press('Enter')]);
    await settled();
    assert.deepEqual((await instance('ledger/localhost:7000')).tags, ['v2']);
  }
  await picture('replace');
  await page.keyboard.press('Escape');
  await button('Keep').click();
  await button('Replace the instance').click();
  await closed();
  assert.deepEqual((await instance('ledger/localhost:7000')).tags, []);
});

test('a colleague’s override is shown before it is replaced', async () => {
  await node.register('books-1', { service: 'books' });
  const colleague = await newUser();
  await Promise.all([page, colleague].map(user => open('services', { service: 'books', instance: 'books-1' }, user)));
  await button('Drain…').click();
  await button('Take out of service…', colleague).click();
  await colleague.getByLabel('Reason').fill('corrupts orders');
  await button('Take out of service', colleague).click();
  await colleague.getByText('books-1 is out of service.').waitFor();
  await colleague.close();

  await button('Drain').click();
  await settled();
  assert.equal((await instance('books-1')).operatorReason, 'corrupts orders');
  await page.getByRole('dialog', { name: 'Drain?' }).getByText('corrupts orders').waitFor();
  await picture('override');
  await button('Overwrite and drain').click();
  await page.getByText('books-1 is draining.').waitFor();

  await button('Resume…').click();
  await page.getByText('This ends the override: draining').waitFor();
  await put('instances/books-1/status', { status: 'out-of-service', reason: 'still corrupt' });
  await button('Resume').click();
  await page.getByRole('dialog', { name: 'Resume?' }).getByText('still corrupt').waitFor();
  await button('Cancel').click();

  await put('instances/books-1/weight', { weight: 5, reason: 'canary' });
  await page.clock.fastForward(POLL_MILLIS);
  await page.locator('dialog dd', { hasText: 'canary' }).waitFor();
  await button('Set weight…').click();
  await page.getByText(/^This replaces the override: 5.*canary/).waitFor();
  await page.getByLabel('Weight', { exact: true }).fill('50');
  await put('instances/books-1/weight', { weight: 1, reason: 'rollback' });
  await button('Set weight').click();
  await button('Overwrite and set weight').waitFor();
  assert.equal((await instance('books-1')).weight, 1);
});

test('a registration takes the spellings of a query', async () => {
  await open('services', { service: 'adyen' });
  await button('Register…').click();
  await page.getByLabel('Host', { exact: true }).fill('10.0.0.8');
  await page.getByLabel('Port').fill('80');
  await page.getByLabel('Tags').fill('shop:card-payment\neu');
  await button('Register').click();
  await closed();
  assert.deepEqual((await instance('adyen/10.0.0.8:80')).tags, ['eu', SHOP + '#card-payment']);
});

test('every page accepts the spellings of the manual and of descriptions', async () => {
  const visit = async (view, params) => {
    await page.goto('about:blank');
    await open(view, params);
  };
  for (const all of ['* shop:settlementDays 1', ':payment', '* :fee 0.25', 'acme-pay a card-payment', 'fee']) {
    await visit('query', { all });
    await page.locator('main :is(.trouble, .table):visible').first().waitFor();
    assert.equal(await button('acme-1').count(), 1, all);
  }
  await visit('query', { search: ':fee' });
  await page.getByText('Description of acme-pay').waitFor();
  await visit('concepts', { search: `<${SHOP}#shipping>` });
  await page.getByRole('treeitem', { name: /^shipping/ }).waitFor();
  await visit('changes', { what: 'statement', q: '* :settlementDays 1' });
  await page.getByText('Watching 1 instance').waitFor();
});

test('a watch of a plain tag ignores the statements that have a term of that name', async () => {
  await open('changes', { what: 'tag', q: 'fee' });
  assert.match(await page.getByText(/^Watching/).textContent(), /^Watching 0 instances/);
});

test('a pattern and the parts of a description have labels that can be searched for', async () => {
  await open('query', { all: `* <${SHOP}#fee> *` });
  assert.equal(await page.locator('.box.asked > text').textContent(), '* fee *');
  const label = await page.locator('table[aria-label=Matches] a').first().textContent();
  assert.match(label, /^_:acme-pay\.b\d fee 0\.\d+$/);
  await picture('labels');
  await page.getByLabel('Value').fill(label);
  await button('Search').click();
  await page.getByRole('heading', { name: '1 matching tag' }).waitFor();
});

test('an open concept follows a colleague’s upload, and a phone shows it', async () => {
  await page.setViewportSize({ width: 360, height: 500 });
  await open('concepts', { search: 'express' });
  await page.getByRole('treeitem', { name: /^express-shipping/ }).click();
  const parent = page.locator('.pane-main dd a');
  assert.equal(await parent.textContent(), 'shipping');
  assert.ok((await parent.boundingBox()).y < 450);
  await picture('phone');
  await upload(shop.replace('is-a: shipping', 'is-a: payment'));
  await page.clock.fastForward(POLL_MILLIS);
  await parent.getByText('payment').waitFor();
  await upload(shop);
});

test('a report says what has happened, and the focus stays in the row', async () => {
  await node.register('mail-1', { service: 'mail', status: 'out-of-service' });
  await open('services', { service: 'mail' });
  await button('Drain mail-1').press('Enter');
  await button('Drain').click();
  await settled();
  assert.match(await page.locator('#told').innerText(), /reports itself as out of service/);
  await page.locator('button[aria-label="Resume mail-1"]:focus').waitFor();
});

test('“More” outlasts a poll, and an instance is found by its address', async () => {
  await Promise.all(Array.from({ length: 120 }, (_, i) => node.register('fleet-' + i, { service: 'fleet', host: '10.7.0.' + i })));
  const rows = page.locator('table[aria-label=Instances] tbody tr');
  await open('instances');
  await button('More').waitFor();
  const { promise: released, resolve: release } = Promise.withResolvers();
  await page.route(/cursor=/, route => released.then(() => route.continue()), { times: 1 });
  await Promise.all([page.waitForRequest(/cursor=/), button('More').click()]);
  await page.clock.runFor(POLL_MILLIS);
  release();
  await rows.nth(119).waitFor();

  await page.getByLabel('ID or address').fill('10.7.0.117:');
  await page.keyboard.press('Enter');
  await rows.nth(1).waitFor({ state: 'detached' });
  await button('fleet-117').waitFor();
});

test('a pause loses no change, and a line marks a lost connection', async () => {
  await open('changes');
  const state = await page.getByText(/^Watching \d+ entries/).textContent();
  await button('Pause').click();
  await node.register('late-1', { service: 'late' });
  await page.getByText(state).waitFor({ state: 'detached' });
  assert.equal(await page.locator('.log li').count(), 0);
  await button('Pause').click();
  await page.locator('.log li', { hasText: /added.*late/ }).waitFor();
  await node.kill();
  await page.locator('.log li', { hasText: /gap.*connection was lost/ }).waitFor();
});
