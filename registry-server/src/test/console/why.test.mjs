// SPDX-License-Identifier: Apache-2.0
// The query page names the cause of a missing or unexpected instance.

import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { TestingNode, tagbahn } from './testing-node.mjs';

const { chromium } = createRequire(resolve(process.env.CONSOLE_TOOLS ?? '.') + '/')('playwright-core');

const PATIENCE_MILLIS = 120_000;
const MARKUP = '<img src=x onerror="document.title=1">';
const DIAGNOSTICS = 'ul[aria-label=Diagnostics]';

/** The cause, the query, and what the page must say. */
const CAUSES = [
  ['a failing check', 'all=wallet-payment', "its instance 'wallet-1' is failing its health check"],
  ['an override', 'all=books', "'books-1' is draining by an operator's override: " + MARKUP],
  ['its own status', 'all=mail', "'mail-1' reports that it is draining"],
  ['an expired lease', 'all=shipping', 'the lease of parcels-1 expired without a heartbeat'],
  ['no registration', 'all=nobody', "no instance that matches 'nobody' is registered"],
  ['another namespace', 'all=product-search', "this lookup does not search the namespace 'prod', which has 'catalog'"],
  ['a broader concept', 'all=invoice-payment', "the broader concept 'payment' has 'adyen' and 'cards'"],
  ['a zone', 'all=cards&zone=west', "the filter zone=west removed the last candidates: 'cards' (zone=east)"],
  ['metadata', 'all=cards&metadata.version=2', "removed the last candidates: 'cards' (metadata.version=1)"],
  ['a required term', 'all=cards&all=deprecated', "the required term 'deprecated' removed the last candidates: 'cards'"],
  ['an excluded term', 'all=adyen&not=deprecated', "the excluded term 'deprecated' removed the last candidates: 'adyen'"],
  ['a substitute', 'all=wallet-payment&substitutes=true', 'the result has substitutes from a broader concept'],
  ['a fallback', 'all=product-search&ns=preview', "so its fallback 'prod' answered"],
  ['the taxonomy', 'all=payment&why=cards', 'cards is a card-payment, which is a payment'],
  ['a gap in the taxonomy', 'all=payment&why=mail', 'no ontology puts its name or any of its tags under that concept'],
];

let node;
let browser;
let page;
const errors = [];

/** Repeats an attempt until it passes, because a busy node may shed a request. */
async function eventually(attempt) {
  const deadline = Date.now() + PATIENCE_MILLIS;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (Date.now() > deadline) {
        throw error;
      }
      await sleep(200);
    }
  }
}

const put = (path, body, headers) => eventually(async () => {
  const response = await node.call('PUT', '/v1/' + path, body, headers);
  assert.ok(response.status < 300, JSON.stringify(response.body));
});
const register = (id, fields) => put('instances/' + id,
  { service: id.split('-')[0], host: '127.0.0.1', port: node.ports.http, leaseMillis: 3_600_000, ...fields });

before(async () => {
  node = await TestingNode.start('dns.listen=off', 'admission.mode=observe');
  const shop = await readFile(new URL('../../../../examples/shop/shop.yaml', import.meta.url), 'utf8');
  await put('ontologies/' + encodeURIComponent('https://shop.example/ns'), shop, { 'content-type': 'application/yaml' });
  await put('namespaces/prod', {});
  await put('namespaces/preview', { fallback: ['prod'] });
  await register('parcels-1', { leaseMillis: 1_000 });
  // The node has no such route, so the check fails.
  await register('wallet-1', { check: { kind: 'http', path: '/broken', intervalMillis: 500, down: 1 } });
  await register('cards-1', { locality: { zone: 'east' }, metadata: { version: '1' } });
  await register('adyen-1', { concepts: ['card-payment'], tags: ['deprecated'] });
  await register('mail-1', { status: 'draining' });
  await register('books-1');
  await put('instances/books-1/status', { status: 'draining', reason: MARKUP });
  await register('catalog-1?ns=prod');
  browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', args: ['--no-sandbox'] });
  page = await browser.newPage();
  page.setDefaultTimeout(PATIENCE_MILLIS);
  page.on('pageerror', error => errors.push(String(error)));
}, { timeout: 300_000 });

after(async () => {
  await browser?.close();
  await node?.stop();
});

/** Waits until the page has answered its query, and checks the diagnostics. */
async function says(sentence) {
  await page.locator('table[aria-label=Results], main .trouble:not(:empty)').first().waitFor({ state: 'attached' });
  const text = (await page.locator(DIAGNOSTICS).allTextContents()).join('');
  assert.ok(text.includes(sentence), text);
}

for (const [cause, query, sentence] of CAUSES) {
  test('the query page names ' + cause, async () => {
    await eventually(async () => {
      await page.goto('about:blank');
      await page.goto(`${node.url}#/query?${query}`);
      await says(sentence);
    });
    assert.equal(await page.locator('img[src=x]').count(), 0);
    assert.deepEqual(errors, []);
  });
}

test('the form asks about one service, and the address keeps the question', async () => {
  await page.goto('about:blank');
  await page.goto(node.url + '#/query?all=payment');
  await page.getByLabel('Explain a service').fill('wallet');
  await page.keyboard.press('Enter');
  await page.waitForURL(/why=wallet/);
  await eventually(async () => {
    await page.reload();
    await says("'wallet' is not in the result");
  });
  assert.equal(await page.getByLabel('Explain a service').inputValue(), 'wallet');
});

test('a description appears with the names that its author wrote', async () => {
  const file = resolve(node.folder, 'acme.ttl');
  await writeFile(file, `PREFIX : <https://shop.example/ns#> :acme-pay a :card-payment ; :offers <#plan>, [ :note '${MARKUP}' ] .`);
  await register('acme-1', { tags: ['eu', ...JSON.parse((await tagbahn('to-tags', '--json', file)).out)] });
  for (const [query, tags] of [
    ['card-payment', ['acme-pay a card-payment']],
    ['* <https://shop.example/ns#offers> *', ['acme-pay offers acme-pay<#plan>', 'acme-pay offers _:acme-pay.b0']],
  ]) {
    await page.goto('about:blank');
    await page.goto(`${node.url}#/query?all=${encodeURIComponent(query)}`);
    for (const tag of tags) {
      await page.getByRole('link', { name: tag, exact: true }).waitFor();
    }
  }
  await page.goto(node.url + '#/services?service=acme');
  await page.getByRole('button', { name: 'acme-1', exact: true }).click();
  assert.match(await page.locator('dialog pre').textContent(), /:acme-pay a :card-payment[^~]*<img/);
  assert.deepEqual(await page.locator('dialog ul.plain li').allTextContents(), ['eu']);
  assert.equal(await page.locator('img[src=x]').count(), 0);
  assert.deepEqual(errors, []);
});
