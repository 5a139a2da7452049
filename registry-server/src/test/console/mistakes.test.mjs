// SPDX-License-Identifier: Apache-2.0
// The console forgives the usual mistakes, and never shows an outdated or partial result without saying so.

import assert from 'node:assert/strict';
import { readFile, utimes, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { after, afterEach, before, beforeEach, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { settled, visit } from './navigation.mjs';
import { TestingNode, tagbahn } from './testing-node.mjs';

const { chromium } = createRequire(resolve(process.env.CONSOLE_TOOLS ?? '.') + '/')('playwright-core');

const SHOP = 'https://shop.example/ns';
const EXAMPLES = new URL('../../../../examples/shop/', import.meta.url);
const RESULTS = 'table[aria-label=Results] tbody tr';
const POLL_MILLIS = 5_000;

/** @type {TestingNode} */
let node;
let browser;
let page;
/** @type {string[]} */
const errors = [];

const example = name => readFile(new URL(name, EXAMPLES), 'utf8');
const term = name => `<${SHOP}#${name}>`;
const number = (value, type) => `"${value}"^^<http://www.w3.org/2001/XMLSchema#${type}>`;
const button = (name, within = page) => within.getByRole('button', { name, exact: true });
const open = (view, params) => visit(page, `${node.url}#/${view}?${new URLSearchParams(params)}`);
const nextPoll = () => page.clock.fastForward(POLL_MILLIS);
const notice = selector => page.locator(selector).first().evaluate(element => getComputedStyle(element, '::before').content);

async function put(path, body, headers) {
  const response = await node.call('PUT', '/v1/' + path, body, headers);
  assert.ok(response.status < 300, JSON.stringify(response.body));
}

function registerProvider(service, days, fee) {
  const [provider, offer] = [term(service + '-pay'), term(service + '-offer')];
  return node.register(service + '-1', { service, tags: [
    `${provider} a ${term('card-payment')}`, `${provider} ${term('settlementDays')} ${number(days, 'integer')}`, `${provider} ${term('offers')} ${offer}`,
    `${offer} ${term('currency')} ${term('EUR')}`, `${offer} ${term('fee')} ${number(fee, 'decimal')}`] });
}

/** Waits until a list has exactly this many rows. */
async function hasRows(selector, count) {
  await page.waitForFunction(([rows, wanted]) => document.querySelectorAll(rows).length === wanted, [selector, count]);
}

before(async () => {
  [node, browser] = await Promise.all([TestingNode.start('dns.listen=off', 'admission.mode=observe'),
    chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', args: ['--no-sandbox'] })]);
  await put('ontologies/' + encodeURIComponent(SHOP), await example('shop.yaml'), { 'content-type': 'application/yaml' });
  await put('ontologies/urn:shop:terms', `${term('settlementDays')} a <http://www.w3.org/2002/07/owl#DatatypeProperty> .`, { 'content-type': 'text/turtle' });
  await Promise.all([registerProvider('acme', 1, '0.25'), registerProvider('zenith', 2, '0.1'), node.register('cards-1', { service: 'cards' })]);
  process.env.TAGBAHN_CALLER = 'checkout';
  const { code } = await tagbahn('discover', '--registry', node.rpc, '--sparql', fileURLToPath(new URL('cheapest.rq', EXAMPLES)),
    '--bind', 'currency=:EUR', '--bind', 'days=2');
  assert.equal(code, 0);
}, { timeout: 300_000 });

after(async () => {
  await browser?.close();
  await node?.stop();
});

beforeEach(async () => {
  page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  page.setDefaultTimeout(30_000);
  page.on('pageerror', error => errors.push(String(error)));
  await page.clock.install();
});

afterEach(async () => {
  const banners = await page.locator('.banner.failed').allTextContents();
  await page.close();
  assert.deepEqual([...errors.splice(0), ...banners], []);
});

test('a pasted selector leads to the page that runs it, and its callers show which provider wins', async () => {
  await open('query');
  await page.getByLabel('Value').fill(await example('cheapest.rq'));
  await button('Search').click();
  await page.getByRole('link', { name: 'Open it on the page Select' }).click();
  await page.getByLabel('?currency').fill(':EUR');
  await page.getByLabel('?days').fill('30');
  await button('Select').click();
  await page.locator('table[aria-label=Providers] tr', { hasText: 'selected' }).getByText('zenith-1').waitFor();

  await open('services', { service: 'acme' });
  await page.getByText('finds acme, zenith').waitFor();
  await page.getByText('first choice: zenith').first().waitFor();

  await put('instances/zenith-1/status', { status: 'draining' });
  await page.reload();
  await page.getByText('first choice: acme').first().waitFor();
  await put('instances/zenith-1/status', { status: 'up' });
});

test('the object of a statement may be written as in Turtle', async () => {
  for (const all of ['* :settlementDays 1', '* :settlementDays "1"^^xsd:integer', '* :fee 0.250', '* settlementDays 1', '* shop:settlementDays 1']) {
    await open('query', { all });
    await page.waitForFunction(wanted => document.querySelector('.condition input')?.value === wanted, all);
    await page.locator('main :is(.trouble, .table):visible').first().waitFor();
    assert.deepEqual(await page.locator(RESULTS + ' td:nth-child(3)').allInnerTexts(), ['acme'], all);
  }
  const { out } = await tagbahn('discover', '--registry', node.rpc, '--prefix', `=${SHOP}#`, '--statement', '* :settlementDays 2');
  assert.match(out, /zenith-1/);
  assert.doesNotMatch(out, /acme-1/);

  await node.register('rack-1', { service: 'rack', tags: ['rack row 1'] });
  await open('query', { all: 'rack row 1' });
  await button('rack-1').waitFor();
});

test('a file that was corrected is chosen again, and another file does not inherit its IRI', async () => {
  const taxonomy = join(node.folder, 'travel.yaml');
  await writeFile(taxonomy, 'ontology: urn:travel\nconcepts:\n  flight: {is-a: nothing}\n');
  await utimes(taxonomy, 1_000, 1_000); // a browser notices a change by the file's time
  await open('ontologies');
  await page.getByLabel('File').setInputFiles(taxonomy);
  await page.waitForFunction(() => document.getElementById('iri').value === 'urn:travel');
  await button('Dry run').click();
  await page.locator('.put .trouble', { hasText: 'nothing' }).waitFor();

  await writeFile(taxonomy, 'ontology: urn:travel\nconcepts:\n  flight: {label: Flies}\n');
  await button('Dry run').click();
  await page.getByText('The file has changed or moved since you chose it.').waitFor();
  assert.equal(await page.locator('.banner.gone').count(), 0);
  await page.getByLabel('File').setInputFiles(taxonomy);
  await page.waitForFunction(() => document.getElementById('iri').value === 'urn:travel');
  await button('Dry run').click();
  await page.getByText('Dry run result').waitFor();

  const turtle = (name, text) => page.getByLabel('File').setInputFiles({ name, mimeType: 'text/turtle', buffer: Buffer.from(text) });
  await turtle('plain.ttl', '<urn:a> <urn:b> <urn:c> .');
  assert.equal(await page.locator('#iri').inputValue(), '');
  await turtle('named.ttl', 'PREFIX owl: <http://www.w3.org/2002/07/owl#>\n<urn:named> a owl:Ontology .');
  await page.waitForFunction(() => document.getElementById('iri').value === 'urn:named');
});

test('one failed request is not taken for a lost node', async () => {
  await page.route('**/v1/ontologies', route => route.abort());
  await open('ontologies');
  await page.getByText('The node is reachable').waitFor();
  assert.equal(await page.locator('.banner.gone').count(), 0);
});

test('a taxonomy is edited as YAML, and the report advises no flags', async () => {
  await open('ontologies');
  await button(SHOP).click();
  await button('Edit').click();
  await page.waitForFunction(() => document.activeElement.id === 'content');
  const yaml = await page.locator('#content').inputValue();
  assert.equal(yaml, await example('shop.yaml'));

  await page.locator('#content').fill(yaml.replace('card-payment: {is-a: payment, ', 'card-payment: {'));
  await button('Upload…').dblclick();
  await page.getByText('Test each caller with the new ontology').waitFor();
  assert.doesNotMatch(await page.getByRole('dialog').innerText(), /pass .*--/);
  await button('Cancel').click();

  await page.locator('#content').fill((await node.call('GET', '/v1/ontologies/' + encodeURIComponent(SHOP))).body);
  await page.getByText('edits of the YAML in its comments have no effect').waitFor();
  assert.equal(await page.getByRole('dialog').count(), 0);
});

test('a dialog survives a stray click, a long drag and a double click', async () => {
  await open('services');
  await button('Register…').dblclick();
  const service = page.getByRole('dialog').getByLabel('Service');
  await service.fill('cards');
  const [box, field] = await Promise.all([page.getByRole('dialog').boundingBox(), service.boundingBox()]);
  await page.mouse.click(box.x + 4, box.y + 50);
  await page.mouse.click(5, 5);
  await page.mouse.move(field.x + 60, field.y + 10);
  await page.mouse.down();
  await page.mouse.move(5, field.y + 10);
  await page.mouse.up();
  assert.equal(await service.inputValue(), 'cards');

  // The second click must not confirm the warning that the first one gets.
  await page.getByLabel('Host').fill('10.9.9.9');
  await page.getByLabel('Port').fill('80');
  await page.getByLabel('Instance ID').fill('cards-1');
  await button('Register').click();
  await page.getByText('Nothing was changed').waitFor();
  await button('Register').hover();
  await page.mouse.down({ clickCount: 2 });
  await page.mouse.up({ clickCount: 2 });
  await button('Cancel').click();
  await button('Discard').click();
  assert.equal((await node.call('GET', '/v1/instances/cards-1')).body.host, '10.1.2.3');

  await open('query', { all: 'payment' });
  await button('Why cards-1').dblclick();
  const why = await page.getByRole('dialog').boundingBox();
  await page.mouse.click(why.x + 4, why.y + 50);
  assert.equal(await page.getByRole('dialog').count(), 1);
  await page.mouse.click(5, 5);
  await page.getByRole('dialog').waitFor({ state: 'detached' });
});

test('on a phone, a sentence says why an instance matches', async () => {
  await page.setViewportSize({ width: 375, height: 667 });
  await open('query', { all: 'payment' });
  await button('Why cards-1').click();
  await page.getByText(/^It matches because cards is a card-payment and card-payment is a payment/).waitFor();
  assert.equal(await page.locator('dialog svg.graph:visible').count(), 0);
  if (process.env.CONSOLE_PICTURES) {
    await page.screenshot({ path: join(process.env.CONSOLE_PICTURES, 'console-why-phone.png') });
  }
  await button('Close').click();
  await button('Why cards').click();
  await page.locator('main').getByText(/^It matches because cards is a/).waitFor();
  assert.equal(await page.locator('svg.graph:visible').count(), 0);
});

test('a result follows a drain, whoever has made it', async () => {
  await open('query', { all: 'payment' });
  await button('cards-1').click();
  await button('Drain…').click();
  await button('Drain').click();
  await hasRows(RESULTS, 2);
  await settled(page);
  await page.keyboard.press('Escape');
  await put('instances/cards-1/status', { status: 'up' });
  await nextPoll();
  await hasRows(RESULTS, 3);
});

test('long results go on, and a service that is named after a concept is pointed out', async () => {
  await Promise.all(Array.from({ length: 130 }, (_, i) => node.register('parcels-' + i, { service: 'parcels' })));
  await node.register('shipping-1', { service: 'shipping' });
  await open('query', { all: 'shipping' });
  await page.getByText('131 instances, the best 100 shown').waitFor();
  await button('More').click();
  await hasRows(RESULTS, 131);
  await page.getByRole('link', { name: 'Show only those of the concept' }).click();
  await page.getByText('130 instances up, the first 100 shown').waitFor();
  await button('More').click();
  await hasRows('table[aria-label=Instances] tbody tr', 130);
  await page.getByText('Nobody has looked it up.').waitFor();
});

test('drains are among the changes, and an instance that is failing still counts as draining', async () => {
  await open('changes');
  await page.waitForResponse(/status=out-of-service/);
  // The node has no such route, so the check fails.
  await node.register('wallet-1', { service: 'wallet', host: '127.0.0.1', port: node.ports.http, check: { kind: 'http', path: '/broken', intervalMillis: 500, down: 1 } });
  await put('instances/cards-1/status', { status: 'draining', reason: 'new disk' });
  await nextPoll();
  await page.locator('.log li', { hasText: /draining.*cards-1: new disk/ }).waitFor();
  await put('instances/cards-1/status', { status: 'up' });
  await nextPoll();
  await page.locator('.log li', { hasText: /up.*cards-1/ }).waitFor();
  await page.locator('.log li', { hasText: /failing.*wallet-1/ }).waitFor();

  await put('instances/wallet-1/status', { status: 'draining' });
  await open('services');
  await page.locator('.card', { hasText: /^Draining1$/ }).waitFor();
  assert.deepEqual(await page.locator('tr:has-text("wallet") :is(.count-failing, .count-draining)').allInnerTexts(), ['1', '1']);
  await open('instances', { status: 'draining' });
  await page.locator('tr', { hasText: /wallet-1.*failing draining/ }).waitFor();
});

test('without its node, the console marks what is outdated, and leaves an error selected', async () => {
  await open('instances'); // loads that view's script while the node is up
  await page.locator('table[aria-label=Instances]').waitFor();
  await open('services');
  await page.locator('#node .pill.ready').waitFor();
  await page.getByRole('link', { name: 'acme', exact: true }).waitFor();
  await node.kill();
  await page.getByLabel('Find a service').fill('zenith');
  await page.locator('#node', { hasText: 'unreachable' }).waitFor();
  const error = page.locator('main .trouble:visible');
  await error.selectText();
  assert.match(await notice('.table:has([aria-label=Services])'), /Outdated/);

  for (let i = 0; i < 2; i++) {
    await Promise.all([page.waitForEvent('requestfailed', request => request.url().includes('search=zenith')), page.clock.runFor(POLL_MILLIS)]);
  }
  assert.match(await page.evaluate(() => getSelection().toString()), /^Cannot reach the node/);

  await open('instances');
  await page.locator('main[data-view=instances] .trouble:visible').waitFor();
  assert.doesNotMatch(await page.locator('main').innerText(), /Loading…/);
});
