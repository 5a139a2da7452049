// SPDX-License-Identifier: Apache-2.0
// The page Select, with the README's query and the providers of the payments example.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { after, afterEach, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { visit } from './navigation.mjs';
import { TestingNode, tagbahn } from './testing-node.mjs';

const require = createRequire(resolve(process.env.CONSOLE_TOOLS ?? '.') + '/');
const { chromium } = require('playwright-core');
const axe = require('axe-core');

const ROOT = new URL('../../../../', import.meta.url);
const PREFIX = 'PREFIX : <https://shop.example/ns#> ';
const CHEAPEST = /```sparql\n(.*?)```/s.exec(await readFile(new URL('README.md', ROOT), 'utf8'))[1];

let node;
let browser;
let page;
const errors = [];

const example = name => readFile(new URL('examples/payments/' + name, ROOT), 'utf8');
const queryField = () => page.getByRole('textbox', { name: 'Query' });
const cells = table => page.locator(`table[aria-label="${table}"] tbody tr`).evaluateAll(rows => rows.map(row => [...row.cells].map(cell => cell.textContent)));

async function succeed(...request) {
  const answer = await node.call(...request);
  assert.ok(answer.status < 300, JSON.stringify(answer.body));
  return answer.body;
}

async function register(service, turtle, ns = 'default') {
  const { tags } = await succeed('POST', '/v1/tags', turtle, { 'content-type': 'text/turtle' });
  await succeed('PUT', `/v1/instances/${service}-1?ns=${ns}`, { service, host: '10.1.2.3', port: 80, leaseMillis: 600_000, tags });
}

async function open(query, ns = 'default') {
  await visit(page, `${node.url}#/select?${new URLSearchParams({ query, ns })}`);
  await page.locator('[aria-label=Properties] dl').waitFor();
}

/** Selects with values, and waits for the result or its error. */
async function select(values) {
  for (const [name, value] of Object.entries(values)) {
    await page.getByLabel('?' + name, { exact: true }).fill(value);
  }
  await page.getByRole('button', { name: 'Select', exact: true }).click();
  await page.getByText('Selecting…').waitFor({ state: 'hidden' });
}

before(async () => {
  node = await TestingNode.start('dns.listen=off', 'admission.mode=observe', 'sparql.copy-age=0ms');
  await succeed('PUT', '/v1/ontologies/' + encodeURIComponent('https://shop.example/ns'), await example('taxonomy.yaml'), { 'content-type': 'application/yaml' });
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

afterEach(async t => {
  if (process.env.CONSOLE_PICTURES) {
    await page.screenshot({ path: join(process.env.CONSOLE_PICTURES, `select-${t.name.replace(/\W+/g, '-').slice(0, 40)}.png`) });
  }
  await page.evaluate(axe.source);
  const { violations } = await page.evaluate('axe.run()');
  assert.deepEqual([...errors.splice(0), ...violations.map(each => each.id), ...await page.locator('.banner.failed, main img').all()], []);
  await page.goto('about:blank');
});

test('the README’s query names the provider and its fee for both currencies, and says why the other is not chosen', async () => {
  await visit(page, node.url + '#/select');
  await queryField().fill(CHEAPEST);
  for (const [currency, best, bestFee, other, otherFee] of [[':EUR', 'acme', '0.25', 'globex', '0.3'], [':USD', 'globex', '0.35', 'acme', '0.4']]) {
    await select({ currency });
    assert.deepEqual(await cells('Providers'), [
      ['1 selected', `:${best}-pay`, bestFee, `${best}-1 10.1.2.3:80`],
      ['2 backup', `:${other}-pay`, otherFee, `${other}-1 10.1.2.3:80`]]);
    const reason = `matches at rank 2 with ?fee = ${otherFee}, but other providers fill the limit; it is backup 1`;
    assert.deepEqual(await cells('Not selected'), [[`:${other}-pay`, reason, `${other}-1 10.1.2.3:80`]]);
    const { explanation } = await succeed('POST', '/v1/select', { query: CHEAPEST, values: { currency }, why: other }, { 'tagbahn-caller-kind': 'person' });
    assert.equal(explanation[0], `${other}-1 ${reason}`);
    const { out } = await tagbahn('discover', '--registry', node.rpc, '--sparql', fileURLToPath(new URL('examples/payments/cheapest.rq', ROOT)),
      '--bind', 'currency=' + currency, '--why', other);
    assert.deepEqual(out.trimEnd().split('\n').slice(-explanation.length), explanation.map(line => '  ' + line));
  }
});

test('the properties are listed with their values, and the page starts with a query that selects something', async () => {
  await visit(page, node.url + '#/select');
  await page.locator('[aria-label=Properties] dl').waitFor();
  const listed = await page.locator('[aria-label=Properties] dt').evaluateAll(terms =>
    terms.map(term => [term, ...term.nextElementSibling.children].map(each => each.textContent).join(' ')));
  assert.deepEqual(listed, ['a :card-payment :wallet-payment', ':currency :EUR :USD', ':fee 0.25 0.3 0.35 0.4', ':offers [ … ]', ':settlementDays 1 5']);
  await select({});
  assert.equal((await cells('Providers')).length, 1);
});

test('a link restores the query, but not its values', async () => {
  await visit(page, node.url + '#/select');
  await queryField().fill(CHEAPEST);
  await page.getByLabel('With ties').check();
  await select({ currency: ':USD' });
  assert.doesNotMatch(page.url() + await page.evaluate('JSON.stringify([history.state, localStorage, sessionStorage])'), /USD/);
  await page.reload();
  assert.equal(await queryField().inputValue(), CHEAPEST);
  assert.ok(await page.getByLabel('With ties').isChecked());
  assert.equal(await page.getByLabel('?currency').inputValue(), '');
});

test('an empty answer names the condition that removes the last providers', async () => {
  await open(CHEAPEST);
  await select({ currency: ':CHF' });
  assert.deepEqual(await cells('Providers'), []);
  assert.match(await page.getByLabel('Diagnostics').textContent(), /no provider is left after .*:currency \?currency/);
  assert.deepEqual((await cells('Not selected')).map(([provider, reason]) => [provider, /^fails .*:currency \?currency.* = :EUR, :USD$/.test(reason) || reason]),
    [[':acme-pay', true], [':globex-pay', true]]);
});

test('a mistake is shown with its line or its name, and replaces the last result', async () => {
  const alert = () => page.locator('main [role=alert]:visible').textContent();
  await open(CHEAPEST);
  await select({ currency: ':EUR' });
  await select({ currency: '' });
  assert.match(await alert(), /\?currency has no value/);
  assert.equal(await page.locator('main table').count(), 0);
  await select({ currency: ':EUR } UNION { ?provider ?p ?o' });
  assert.match(await alert(), /cannot bind \?currency/);
  await queryField().fill(CHEAPEST.replace('a :payment ;', 'a :payment ; ]'));
  await select({ currency: ':EUR' });
  assert.match(await alert(), /line 3/);
});

test('only variables that can get a value have a field', async () => {
  await open(`${PREFIX} # not ?comment
    SELECT ?provider (MIN(?fee) AS ?least) { ?provider :offers/:fee ?fee ; <urn:a?query> 'it\\'s ?text', """"?long""" FILTER (?fee<$höchst && ?fee > 0) }`);
  assert.deepEqual(await page.locator('fieldset label').allTextContents(), ['?höchst', '?fee']);
});

test('the page’s selections protect no provider, and a drained one has that as its reason', async () => {
  await open(PREFIX + 'SELECT ?provider { ?provider :settlementDays 1 }');
  await select({});
  await page.getByRole('button', { name: 'acme-1', exact: true }).click();
  await page.getByRole('button', { name: /^Drain/ }).click();
  await page.locator('dialog[open]').last().getByRole('button', { name: 'Drain', exact: true }).click();
  await page.locator('table[aria-label="Not selected"]').getByText('cannot take calls: its status is DRAINING').waitFor();
  assert.deepEqual(await cells('Providers'), []);
  assert.match(await page.getByLabel('Diagnostics').textContent(), /none of their instances can take calls/);
  await succeed('PUT', '/v1/instances/acme-1/status', { status: 'up' });
});

test('values and descriptions stay text', async () => {
  const note = '<img src=x> "quoted"\nsecond line';
  await register('initech', `${PREFIX} :initech-pay a :payment ; :note ${JSON.stringify(note)} .`);
  await open(PREFIX + 'SELECT ?provider ?note { ?provider :note ?note }');
  await page.locator('[aria-label=Properties]').getByText(JSON.stringify(note)).waitFor();
  await select({ note: JSON.stringify(note) });
  assert.deepEqual((await cells('Providers')).map(row => row.slice(1, 3)), [[':initech-pay', note]]);
  await select({ note: '"<img src=y>"' });
  assert.match((await cells('Not selected'))[0][1], /<img src=x>/);
});

test('a namespace shows the providers of its fallback, and why its own are not selected', async () => {
  await succeed('PUT', '/v1/namespaces/staging', { fallback: ['default'] });
  await register('hooli', `${PREFIX} :hooli-pay a :payment ; :offers [ :currency :GBP ; :fee 0.10 ] .`, 'staging');
  await open(CHEAPEST, 'staging');
  assert.match(await page.locator('[aria-label=Properties]').textContent(), /:EUR:GBP:USD/);
  await select({ currency: ':EUR' });
  assert.equal((await cells('Providers'))[0][1], ':acme-pay');
  await page.getByText('those of the fallback namespace default').waitFor();
  assert.match((await cells('Not selected'))[0].join(' '), /^:hooli-payin staging fails .* = :GBP/);
});

test('among many providers, those that come closest are listed first', async () => {
  await succeed('PUT', '/v1/namespaces/large', {});
  await Promise.all(Array.from({ length: 10 }, async (_, part) => {
    for (let i = 21 * part; i < 21 * (part + 1); i++) {
      await register('bank' + i, `${PREFIX} :bank${i} a :payment ; :offers [ :currency ${i < 200 ? ':GBP' : ':EUR'} ; :fee ${i} ] .`, 'large');
    }
  }));
  await open(CHEAPEST, 'large');
  await select({ currency: ':EUR' });
  assert.deepEqual((await cells('Not selected')).slice(0, 2).map(row => row[0]), [':bank201', ':bank202']);
  await page.getByText('200 of 209').waitFor();
  await page.locator('[aria-label=Properties]').getByText('and others').waitFor();

  await queryField().fill(CHEAPEST.replace('{', '{ VALUES ?provider { :bank99 }'));
  await select({ currency: ':CHF' });
  assert.match((await cells('Not selected'))[0].join(' '), /^:bank99 fails .* = :GBP/);
  await page.getByText('pattern with VALUES ?provider { … }').waitFor();
});

test('an empty answer has its reason without a request for it, unless that would take much work', async () => {
  await open(CHEAPEST, 'large');
  const diagnostics = async query => (await succeed('POST', '/v1/select?ns=large', { query: PREFIX + query })).diagnostics;
  assert.deepEqual(await diagnostics('SELECT ?provider { ?provider :offers/:fee ?fee FILTER (?fee < 0) }'), ['no provider is left after FILTER (?fee < 0)']);
  assert.deepEqual(await diagnostics('SELECT ?provider { ?provider :offers ?a . ?x :offers ?a, ?b . ?y :offers ?c . ?z :offers ?d . ?y :fee ?b, ?x . ?z :fee ?c, ?d }'),
    ['no provider matches; set the field why to find out which condition removes them']);
});

test('the providers are shown even if their reasons cannot be found', async t => {
  await page.route('**/v1/select', route => (route.request().postDataJSON().explain ? route.abort() : route.continue()));
  t.after(() => page.unrouteAll());
  await open(CHEAPEST);
  await select({ currency: ':EUR' });
  assert.equal((await cells('Providers')).length, 2);
  assert.match(await page.locator('section', { hasText: 'Not selected' }).getByRole('alert').textContent(), /request failed/);
});

test('a provider without a name is shown as its service', async () => {
  await succeed('PUT', '/v1/namespaces/unnamed', {});
  await register('vandelay', `${PREFIX} <> a :payment ; :offers [ :currency :EUR ; :fee 0.1 ] .`, 'unnamed');
  await open(CHEAPEST, 'unnamed');
  await select({ currency: ':EUR' });
  assert.equal((await cells('Providers'))[0][1], 'vandelay');
});

test('the properties are read again after a failure, and the focus stays in its field', async t => {
  await page.route('**/v1/sparql', route => route.abort());
  t.after(() => page.unrouteAll());
  await visit(page, `${node.url}#/select?${new URLSearchParams({ query: CHEAPEST })}`);
  const failure = page.locator('[aria-label=Properties]').getByRole('alert');
  await failure.waitFor();
  await page.getByLabel('?currency').focus();
  await page.keyboard.type(':E');
  await page.unrouteAll();
  await page.locator('[aria-label=Properties] dl').waitFor();
  await page.keyboard.type('UR');
  assert.equal(await page.getByLabel('?currency').inputValue(), ':EUR');
  assert.equal(await failure.count(), 0);
});

test('the properties are read again with each selection', async () => {
  await succeed('PUT', '/v1/namespaces/empty', {});
  await visit(page, `${node.url}#/select?${new URLSearchParams({ query: CHEAPEST, ns: 'empty' })}`);
  await page.getByText('No provider has registered a description.').waitFor();
  await register('acme', await example('acme.ttl'), 'empty');
  await select({ currency: ':EUR' });
  await page.locator('[aria-label=Properties]').getByText(':settlementDays').waitFor();
});

test('a node without SPARQL names the setting', async () => {
  const other = await TestingNode.start('dns.listen=off', 'sparql.enabled=false');
  try {
    await visit(page, other.url + '#/select');
    assert.match(await page.locator('[aria-label=Properties]').getByRole('alert').textContent(), /sparql\.enabled=true/);
  } finally {
    await other.stop();
  }
});
