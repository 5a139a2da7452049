// SPDX-License-Identifier: Apache-2.0
// The console of a real node in a real browser. README.md beside this file says how to run it.

import assert from 'node:assert/strict';
import { Resolver } from 'node:dns/promises';
import { mkdirSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { after, before, beforeEach, afterEach, test } from 'node:test';
import { TestingNode, tagbahn } from './testing-node.mjs';

const TOOLS = process.env.CONSOLE_TOOLS ?? process.cwd();
const { chromium } = createRequire(resolve(TOOLS) + '/')('playwright-core');
const BROWSER = process.env.CHROMIUM ?? '/usr/bin/chromium';
const PICTURES = process.env.CONSOLE_PICTURES;

const NS = 'http://example.org/obras#';
const CASE_STUDY = new URL('../../../../ontology/src/main/resources/io/tagbahn/casestudy/', import.meta.url);
const VIEWS = ['cluster', 'services', 'instances', 'dependencies', 'select', 'concepts', 'query', 'planner', 'tokens', 'ontologies', 'changes', 'load'];
const HORROR = '#/meaning?' + new URLSearchParams({ kind: 'statement', q: ':Obra :temUmGenero :Terror' });

let node;
let browser;
let context;
let page;
/** Addresses that the page has asked for, and when. */
let requests;
/** Whatever the browser complains about. */
let complaints;

const RDF = { a: 'http://www.w3.org/1999/02/22-rdf-syntax-ns#type', 'owl:Thing': 'http://www.w3.org/2002/07/owl#Thing' };
const iri = term => '<' + (RDF[term] ?? NS + term.slice(1)) + '>';

async function loadCaseStudy() {
  const put = await node.call('PUT', '/v1/ontologies/' + encodeURIComponent('http://example.org/obras'),
    await readFile(new URL('obras.ttl', CASE_STUDY), 'utf8'), { 'content-type': 'text/turtle' });
  assert.equal(put.status, 200, put.body);
  const rows = (await readFile(new URL('registrations.tsv', CASE_STUDY), 'utf8')).trim().split('\n').slice(1).map(each => each.split('\t'));
  const services = new Map();
  for (const [id, subject, predicate, object, host] of rows) {
    const service = services.get(id) ?? { service: 'service-' + id, host, port: 8080, tags: [], metadata: { version: '1.' + id }, locality: { zone: id % 2 ? 'east' : 'west' } };
    service.tags.push([subject, predicate, object].map(iri).join(' '));
    services.set(id, service);
  }
  for (const [id, service] of services) {
    await node.register('obras/' + id, service);
  }
}

before(async () => {
  // One test restarts the node to see the pages of an empty registry.
  node = await TestingNode.start('lease.checkpoint=false');
  browser = await chromium.launch({ executablePath: BROWSER, args: ['--no-sandbox'] });
  await loadCaseStudy();
}, { timeout: 180_000 });

after(async () => {
  await browser?.close();
  await node?.stop();
});

async function open(options = {}) {
  await context?.close();
  context = await browser.newContext({ viewport: { width: 1200, height: 760 }, locale: 'en-GB', ...options });
  context.setDefaultTimeout(60_000);
  page = await context.newPage();
  requests = [];
  complaints = [];
  page.on('request', each => requests.push({ url: each.url(), headers: each.headers(), at: performance.now() }));
  page.on('pageerror', each => complaints.push(String(each)));
  page.on('console', each => {
    // A status of 400 and above is told to the page, which tells it; the browser complains besides.
    if (['error', 'warning'].includes(each.type()) && !each.text().startsWith('Failed to load resource')) {
      complaints.push(each.text());
    }
  });
  page.on('dialog', each => {
    complaints.push('dialog ' + each.message());
    void each.dismiss();
  });
}

beforeEach(() => open());

afterEach(async () => {
  for (const each of requests) {
    assert.equal(new URL(each.url.replace(/^(blob|data):.*/, node.url)).hostname, '127.0.0.1', 'asked for something elsewhere: ' + each.url);
  }
  assert.deepEqual(complaints, []);
  await context.close();
  context = null;
});

async function go(hash, at = node) {
  await page.goto(at.url + hash);
  await page.locator('main h1').waitFor();
}

/** Waits until the view of this address shows its data. */
async function loaded(hash) {
  await page.waitForFunction(view => {
    const main = document.querySelector('main');
    return main.dataset.view === view && main.childElementCount > 1 && !document.querySelector('[aria-busy]')
      && !/Loading…|Searching…|Connecting…/.test(document.body.innerText);
  }, /\w+/.exec(hash)[0].replace(/meaning|tags/, 'query'));
  if (hash === HORROR) {
    await page.locator('svg.graph').waitFor();
  }
}

async function picture(name) {
  if (PICTURES) {
    mkdirSync(PICTURES, { recursive: true });
    await page.screenshot({ path: join(PICTURES, name + '.png') });
  }
}

async function eventually(what, check, millis = 60_000) {
  const end = performance.now() + millis;
  for (;;) {
    let last;
    try {
      last = await check();
    } catch (error) {
      last = error;
    }
    if (last === true) {
      return;
    }
    if (performance.now() > end) {
      assert.fail(`${what}: ${last}`);
    }
    await new Promise(resolve_ => setTimeout(resolve_, 50));
  }
}

const dns = async name => {
  const resolver = new Resolver({ tries: 1, timeout: 2_000 });
  resolver.setServers(['127.0.0.1:' + node.ports.dns]);
  try {
    return (await resolver.resolveSrv(name + '.service.tagbahn')).length;
  } catch (error) {
    assert.match(error.code, /ENODATA|ENOTFOUND/);
    return 0;
  }
};
const http = async name => {
  const answer = await node.call('GET', `/v1/services/${name}/instances`);
  return answer.status === 404 ? 0 : answer.body.instances.length;
};
const thrift = async name => {
  const { code, out } = await tagbahn('discover', '--registry', node.rpc, '--name', name, '--json');
  return code === 1 ? 0 : JSON.parse(out).matches.reduce((sum, each) => sum + each.instances.length, 0);
};
const sparql = async name => {
  const answer = await node.call('POST', '/v1/sparql', `PREFIX tb: <https://tagbahn.io/ns#>
    SELECT ?i WHERE { ?i tb:serviceName "${name}" ; tb:status tb:Up }`, { 'content-type': 'application/sparql-query' });
  assert.equal(answer.status, 200, JSON.stringify(answer.body));
  return (typeof answer.body === 'string' ? JSON.parse(answer.body) : answer.body).results.bindings.length;
};
const targets = async name => (await node.call('GET', '/v1/sd?service=' + name)).body.length;
const everywhere = async name => [await dns(name), await http(name), await sparql(name), await targets(name), await thrift(name)];

test('the case study is answered with its explanation drawn', async () => {
  await go(HORROR);
  const graph = page.locator('svg.graph');
  await graph.waitFor();
  const boxes = kind => graph.locator(`.box.${kind} > text`).allTextContents();
  assert.deepEqual(await boxes('asked'), ['Obra temUmGenero Terror']);
  assert.deepEqual((await boxes('term')).sort(), ['Filme', 'Livro', 'Obra']);
  assert.deepEqual((await boxes('tag')).sort(), ['Filme temUmGenero Terror', 'Livro temUmGenero Terror']);
  assert.deepEqual((await graph.locator('.line-axiom > text').allTextContents()), ['rdfs:subClassOf', 'rdfs:subClassOf']);
  const rows = await page.locator('table[aria-label=Matches] tbody tr').allInnerTexts();
  assert.equal(rows.length, 2);
  assert.deepEqual((await page.locator('table[aria-label=Results]').innerText()).match(/172\.17\.0\.\d+/g).sort(), ['172.17.0.11', '172.17.0.12']);
  await picture('console-meaning');

  await page.getByRole('button', { name: 'Why <http://example.org/obras#Livro>' }).click();
  assert.deepEqual(await page.locator('.why li').allInnerTexts(), ['Livro rdfs:subClassOf Obra']);
  assert.deepEqual((await boxes('term')).sort(), ['Livro', 'Obra']);
});

test('a concept is the root of what is drawn, and what is the same is led to directly', async () => {
  await go('#/meaning?' + new URLSearchParams({ kind: 'concept', q: ':Obra' }));
  await page.locator('svg.graph').waitFor();
  assert.deepEqual(await page.locator('.box.asked > text').allTextContents(), ['Obra']);
  assert.deepEqual((await page.locator('.box.term > text').allTextContents()).sort(), ['Livro', 'Pintura']);
  assert.deepEqual(await page.locator('.line-part > text').allTextContents(), ['same']);
});

test('an instance that fails its check is shown with the reason', async () => {
  await node.register('sick', { service: 'ailing', host: '127.0.0.1', port: 1, check: { kind: 'tcp', intervalMillis: 500, down: 1 } });
  await go('#/services?service=ailing');
  await page.getByText('health check failing: connection refused').waitFor();
  await page.getByRole('button', { name: 'sick', exact: true }).click();
  await page.getByRole('dialog', { name: 'sick' }).locator('.pill.failing').first().waitFor();
  await page.keyboard.press('Escape');
  await node.call('DELETE', '/v1/instances/sick');
});

test('an instance that is drained in the console is gone from DNS, HTTP, SPARQL, targets and Thrift at once, and comes back', async () => {
  await node.register('drained/1', { service: 'drained' });
  assert.deepEqual(await everywhere('drained'), [1, 1, 1, 1, 1]);

  await go('#/services?service=drained');
  await page.getByRole('button', { name: 'drained/1', exact: true }).click();
  const details = page.getByRole('dialog', { name: 'drained/1' });
  await details.getByRole('button', { name: 'Drain…' }).click();
  const asked = page.getByRole('dialog', { name: 'Drain?' });
  assert.equal(await http('drained'), 1, 'nothing is done before it is confirmed');
  await asked.getByRole('button', { name: 'Cancel' }).click();
  await asked.waitFor({ state: 'detached' });
  assert.equal(await http('drained'), 1, 'nothing is done when it is cancelled');

  await details.getByRole('button', { name: 'Drain…' }).click();
  await asked.getByLabel('Reason').fill('disk is full');
  await asked.getByRole('button', { name: 'Drain' }).click();
  await asked.getByRole('button', { name: 'Drain anyway' }).click();
  await asked.waitFor({ state: 'detached' });
  assert.deepEqual(await everywhere('drained'), [0, 0, 0, 0, 0]);
  await details.getByText('operator override is draining: disk is full').waitFor();
  await page.keyboard.press('Escape');
  await page.locator('table[aria-label=Instances] .pill.draining').waitFor();
  await picture('console-draining');

  await page.getByRole('button', { name: 'Resume drained/1' }).click();
  await page.getByRole('button', { name: 'Resume', exact: true }).click();
  await page.getByRole('dialog', { name: 'Resume?' }).waitFor({ state: 'detached' });
  assert.deepEqual(await everywhere('drained'), [1, 1, 1, 1, 1]);
});

test('markup in whatever comes from the registry is shown and does nothing', async () => {
  const evil = '<img src=x onerror="document.title=\'pwned\'"><script>alert(1)</script>';
  const literal = `<urn:evil> <urn:says> "${evil.replaceAll('"', '\\"')}\\u202Etxt"`;
  await node.register(evil, { service: 'evil', metadata: { [evil]: evil }, locality: { zone: evil, node: evil }, tags: [NS + 'Livro', literal] });
  await node.call('PUT', `/v1/instances/${encodeURIComponent(evil)}/status`, { status: 'draining', reason: evil });
  await node.call('PUT', '/v1/ontologies/' + encodeURIComponent('http://example.org/evil'),
    `<urn:a> <http://www.w3.org/2000/01/rdf-schema#label> "${evil.replaceAll('"', '\\"')}" .`, { 'content-type': 'text/turtle' });
  const query = text => '?' + new URLSearchParams(text);
  const hashes = [...VIEWS.map(each => '#/' + each), '#/services' + query({ service: 'evil', instance: evil }), '#/services' + query({ prefix: evil, zone: evil, status: 'up' }),
    '#/query' + query({ all: evil, zone: evil }), '#/concepts' + query({ search: evil, concept: evil }), '#/tags' + query({ q: evil }), '#/tags' + query({ q: literal, exact: 'true' }), '#/meaning' + query({ q: evil, near: evil, mode: evil }),
    '#/meaning' + query({ q: NS + 'Livro', mode: 'any' }), '#/changes' + query({ what: 'tag', q: evil }), '#/changes' + query({ what: 'concept', q: evil }), '#/' + evil];
  const harmless = async () => {
    for (const hash of hashes) {
      await go(hash);
      await page.waitForTimeout(400);
      assert.equal(await page.locator('img[src=x], main script, dialog script').count(), 0, hash);
      assert.match(await page.title(), /Tagbahn$/);
    }
  };
  await harmless();
  await go('#/services' + query({ service: 'evil', instance: evil }));
  await page.locator('table[aria-label=Instances] button', { hasText: '<img src=x' }).waitFor();
  await page.locator('dialog h2', { hasText: '<img src=x' }).waitFor();
  await page.locator('dialog dd', { hasText: 'operator override is draining: <img src=x' }).waitFor();
  await go('#/ontologies');
  await page.getByRole('button', { name: 'http://example.org/evil', exact: true }).click();
  await page.locator('dialog pre', { hasText: 'onerror' }).waitFor();
  await node.call('DELETE', '/v1/instances/' + encodeURIComponent(evil));

  // The registry takes no names with brackets; a page must not depend on that.
  const rename = value => (typeof value === 'string' ? evil : Array.isArray(value) ? value.map(rename)
    : value && typeof value === 'object' ? Object.fromEntries(Object.entries(value).map(([name, each]) => [name, name === 'nextCursor' ? undefined : rename(each)])) : value);
  await page.route(/\/v1\/.*/, async route => {
    const answer = await fetch(route.request().url(), { headers: { accept: 'application/json' } });
    const isJson = (answer.headers.get('content-type') ?? '').includes('json');
    await route.fulfill({ status: answer.status, contentType: answer.headers.get('content-type') ?? '', body: isJson ? JSON.stringify(rename(await answer.json())) : await answer.text() });
  });
  await harmless();
  await go('#/services');
  await page.locator('table[aria-label=Services] td:first-child a', { hasText: '<img src=x' }).first().waitFor();
});

test('nothing runs that is written into the page, and no frame may hold it', async () => {
  await go('#/cluster');
  const policy = (await node.call('GET', '/')).headers.get('content-security-policy');
  for (const rule of ["default-src 'none'", "script-src 'self'", "style-src 'self'", "frame-ancestors 'none'", "base-uri 'none'"]) {
    assert.ok(policy.includes(rule), policy);
  }
  assert.doesNotMatch(policy, /unsafe|https?:|\*/);
  await page.evaluate(() => {
    const script = document.createElement('script');
    script.textContent = 'document.title = "ran"';
    document.body.append(script);
  });
  assert.notEqual(await page.title(), 'ran');
  assert.match(complaints.join(), /Content Security Policy/);
  complaints.length = 0;
});

test('everything can be done with the keys alone', async () => {
  await node.register('keys/1', { service: 'keys' });
  await go('#/cluster');
  await page.keyboard.press('Tab');
  assert.equal(await page.evaluate(() => document.activeElement.textContent), 'Skip to content');
  await page.keyboard.press('Enter');
  assert.equal(await page.evaluate(() => document.activeElement.id), 'view');
  assert.match(page.url(), /#\/cluster$/);

  await page.keyboard.press('/');
  assert.equal(await page.evaluate(() => document.activeElement.id), 'search-text');
  await page.keyboard.type('keys');
  await page.keyboard.press('Enter');
  await page.locator('table[aria-label=Services] td:first-child a', { hasText: /^keys$/ }).waitFor();

  const focus = async (what, most = 40) => {
    for (let i = 0; i < most; i++) {
      await page.keyboard.press('Tab');
      const at = await page.evaluate(() => {
        const each = document.activeElement;
        const style = getComputedStyle(each);
        return { text: each.getAttribute('aria-label') ?? each.textContent, outline: style.outlineStyle !== 'none' && parseFloat(style.outlineWidth) >= 2 };
      });
      assert.ok(at.outline, 'the focus is not seen at ' + at.text);
      if (what.test(at.text)) {
        return;
      }
    }
    assert.fail('no ' + what + ' within ' + most + ' steps');
  };
  await page.keyboard.press('/');
  await page.keyboard.press('Escape');
  assert.equal(await page.evaluate(() => document.activeElement.id), 'view');
  await focus(/^keys$/);
  await page.keyboard.press('Enter');
  await page.locator('h1', { hasText: 'Services / keys' }).waitFor();
  await page.getByRole('button', { name: 'keys/1', exact: true }).waitFor();
  await focus(/^keys\/1$/);
  await page.keyboard.press('Enter');
  await page.getByRole('dialog', { name: 'keys/1' }).getByRole('button', { name: 'Drain…' }).waitFor();
  await focus(/^Drain…$/);
  await page.keyboard.press('Enter');
  await page.getByRole('dialog', { name: 'Drain?' }).waitFor();
  assert.equal(await page.evaluate(() => document.activeElement.textContent), 'Cancel', 'what does nothing is chosen at first');
  await page.keyboard.press('Escape');
  await page.getByRole('dialog', { name: 'Drain?' }).waitFor({ state: 'detached' });
  assert.equal(await page.evaluate(() => document.activeElement.textContent), 'Drain…', 'the focus comes back');
  await page.keyboard.press('Enter');
  await page.getByRole('button', { name: 'Drain', exact: true, disabled: false }).waitFor();
  await focus(/^Drain$/);
  await page.keyboard.press('Enter');
  // Earlier tests have read the whole registry, so they may need this service.
  await page.getByRole('button', { name: 'Drain anyway' }).waitFor();
  await page.keyboard.press('Shift+Tab');
  await page.keyboard.press('Enter');
  await page.getByRole('dialog', { name: 'Drain?' }).waitFor({ state: 'detached' });
  assert.equal(await http('keys'), 0);
  await page.keyboard.press('Escape');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
});

test('the focus stays where it is while lists are read again', async () => {
  await go('#/instances');
  const button = page.getByRole('button', { name: 'obras/1', exact: true });
  await button.focus();
  const before_ = requests.filter(each => each.url.includes('/v1/instances')).length;
  await eventually('read again', () => requests.filter(each => each.url.includes('/v1/instances')).length > before_ + 3);
  assert.equal(await page.evaluate(() => document.activeElement.textContent), 'obras/1');
});

for (const scheme of ['light', 'dark']) {
  test(`all text is readable when it is ${scheme}`, async () => {
    await open({ colorScheme: scheme });
    for (const hash of [...VIEWS.map(each => '#/' + each), HORROR, '#/services?instance=obras%2F1']) {
      await go(hash);
      await loaded(hash);
      const faint = await page.evaluate(faintTexts);
      assert.deepEqual(faint, [], hash);
      if (hash === '#/cluster' || hash === HORROR) {
        await picture(`console-${hash === HORROR ? 'meaning' : 'cluster'}-${scheme}`);
      }
    }
    const ground = await page.evaluate(() => getComputedStyle(document.documentElement).backgroundColor);
    const light = Number(/\d+/.exec(ground)[0]);
    assert.ok(scheme === 'dark' ? light < 60 : light > 200, ground);
  });
}

/** Runs in the page: texts whose contrast with what is behind them is less than WCAG's AA asks for. */
function faintTexts() {
  const canvas = document.createElement('canvas').getContext('2d', { willReadFrequently: true });
  const rgba = colour => {
    canvas.clearRect(0, 0, 1, 1);
    canvas.fillStyle = colour;
    canvas.fillRect(0, 0, 1, 1);
    return [...canvas.getImageData(0, 0, 1, 1).data];
  };
  const luminance = ([r, g, b]) => {
    const part = each => (each / 255 <= 0.03928 ? each / 255 / 12.92 : ((each / 255 + 0.055) / 1.055) ** 2.4);
    return 0.2126 * part(r) + 0.7152 * part(g) + 0.0722 * part(b);
  };
  const faint = [];
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  for (let text = walker.nextNode(); text; text = walker.nextNode()) {
    const element = text.parentElement;
    if (!text.data.trim() || !element.checkVisibility() || element.closest('title, option, .unseen, .skip, thead')) {
      continue;
    }
    const style = getComputedStyle(element);
    const box = element.ownerSVGElement ? element.parentElement.querySelector('rect') : null;
    let behind = box ? rgba(getComputedStyle(box).fill) : null;
    for (let each = element; !behind && each; each = each.parentElement) {
      const colour = rgba(getComputedStyle(each).backgroundColor);
      behind = colour[3] === 255 ? colour : null;
    }
    const one = luminance(rgba(element.ownerSVGElement ? style.fill : style.color));
    const other = luminance(behind ?? rgba(getComputedStyle(document.documentElement).backgroundColor));
    const contrast = (Math.max(one, other) + 0.05) / (Math.min(one, other) + 0.05);
    if (contrast < 4.5) {
      faint.push(`${text.data.trim().slice(0, 40)}: ${contrast.toFixed(2)}`);
    }
  }
  return faint;
}

test('it fits a phone 360 pixels wide', async () => {
  await open({ viewport: { width: 360, height: 740 }, hasTouch: true, isMobile: true });
  for (const hash of [...VIEWS.map(each => '#/' + each), HORROR, '#/services?instance=obras%2F2', '#/tags?q=service-2&exact=true']) {
    await go(hash);
    await loaded(hash);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 360, hash);
    const wide = await page.evaluate(() => [...document.querySelectorAll('main :is(td, dd, h1, h2, p, input, button), dialog :is(dd, input, button, li)')]
      .filter(each => each.checkVisibility() && each.getBoundingClientRect().right > 361).map(each => each.outerHTML.slice(0, 80)));
    assert.deepEqual(wide, [], hash);
    if (hash === '#/services' || hash === HORROR) {
      await picture('console-phone-' + (hash === HORROR ? 'meaning' : 'services'));
    }
  }
});

test('nothing is asked for more often than every two seconds', async () => {
  const views = ['load', 'cluster', 'services'];
  for (const view of views) {
    await go('#/' + view);
    await page.waitForTimeout(8_500);
  }
  const times = new Map();
  for (const each of requests) {
    const url = new URL(each.url);
    if (url.pathname !== '/' && !url.pathname.startsWith('/ui/')) {
      times.set(url.pathname, [...times.get(url.pathname) ?? [], each.at]);
    }
  }
  assert.ok(times.get('/v1/status').length > 5);
  for (const [path, at] of times) {
    // A view that is opened asks at once, whatever the one before has asked.
    const quick = at.slice(1).filter((each, i) => each - at[i] < 1_950).length;
    assert.ok(quick <= views.length, `${path}: ${quick} times`);
  }
  const metrics = times.get('/metrics');
  assert.ok(metrics.length < 7, 'views that are left go on asking: ' + metrics.length);
});

test('lists come in pages of 100', async () => {
  for (let i = 0; i < 250; i += 25) {
    await Promise.all(Array.from({ length: 25 }, (_, k) => node.register(`many/${i + k}`, { service: `many-${String(i + k).padStart(3, '0')}` })));
  }
  await go('#/services?prefix=many-');
  const names = page.locator('table[aria-label=Services] td:first-child a');
  await eventually('first page', async () => await names.count() === 100 || names.count());
  await page.locator('main button.more:visible').click();
  await eventually('second page', async () => await names.count() === 200 || names.count());
  await page.locator('main button.more:visible').click();
  await eventually('last page', async () => await names.count() === 250 || names.count());
  assert.equal(await page.locator('main button.more:visible').isVisible(), false);

  const rows = page.locator('table[aria-label=Instances] tbody tr');
  await go('#/instances');
  await eventually('instances', async () => await rows.count() === 100 || rows.count());
  await page.locator('main button.more').click();
  await eventually('more instances', async () => await rows.count() === 200 || rows.count());
  await go('#/tags?q=many-');
  await eventually('entries', async () => await page.locator('table[aria-label=Tags] a').count() === 100);
});

test('an ontology is tried, put, looked at and removed; what is wrong with one is told beside it', async () => {
  const name = 'http://example.org/tried';
  await go('#/ontologies');
  await page.getByLabel('IRI', { exact: true }).fill(name);
  await page.getByLabel('Or paste the document').fill('<urn:x> <urn:y> .');
  await page.getByRole('button', { name: 'Dry run' }).click();
  await page.locator('form.put .trouble', { hasText: /line 1/i }).waitFor();
  await page.getByRole('button', { name: 'Upload…' }).click();
  await page.locator('dialog', { hasText: /The impact is unknown: .*line 1/is }).waitFor();
  await page.getByRole('dialog').getByRole('button', { name: 'Cancel' }).click();

  await page.getByLabel('Or paste the document').fill(`<${NS}Filme> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <${NS}Tried> .`);
  await page.getByRole('button', { name: 'Dry run' }).click();
  await page.locator('.outcome', { hasText: /1 triples.*No breaking change was found/s }).waitFor();
  assert.equal(await page.locator('form.put .trouble').isVisible(), false);
  assert.equal((await node.call('GET', '/v1/ontologies/' + encodeURIComponent(name))).status, 404, 'a dry run puts nothing');
  await picture('console-ontologies');

  await page.getByRole('button', { name: 'Upload…' }).click();
  const upload = page.waitForRequest(request => request.method() === 'PUT' && request.url().includes('ifSafe=true'));
  await page.getByRole('dialog').getByRole('button', { name: 'Upload' }).click();
  await upload;
  await page.getByRole('button', { name, exact: true }).click();
  await page.locator('dialog pre', { hasText: 'Tried' }).waitFor();
  await page.keyboard.press('Escape');
  await page.getByRole('button', { name: 'Remove ' + name }).click();
  await page.locator('dialog', { hasText: /This change is breaking.*'Tried' is removed/s }).waitFor();
  await page.getByRole('dialog').getByRole('button', { name: 'Remove', exact: true }).click();
  await page.getByRole('button', { name: 'Remove anyway' }).click();
  await eventually('removed', async () => (await node.call('GET', '/v1/ontologies/' + encodeURIComponent(name))).status === 404);
  await page.getByRole('button', { name, exact: true }).waitFor({ state: 'detached' });
});

test('what comes and goes is seen as it does', async () => {
  await go('#/changes');
  await page.getByText(/^Watching \d+ entries/).waitFor();
  await node.register('live/1', { service: 'live-one' });
  await page.locator('.log li', { hasText: /added.*live-one/s }).waitFor();
  await node.call('DELETE', '/v1/instances/live%2F1');
  await page.locator('.log li', { hasText: /removed.*live-one/s }).waitFor();

  await go('#/changes?' + new URLSearchParams({ what: 'concept', q: ':Obra' }));
  await page.getByText('Watching 3 instances under 3 tags').waitFor();
  await node.register('live/2', { service: 'live-two', tags: [NS + 'Livro'] });
  await page.locator('.log li', { hasText: /added.*live\/2.*Livro/s }).waitFor();
  await node.call('PUT', '/v1/instances/live%2F2/status', { status: 'draining' });
  await page.locator('.log li', { hasText: /removed.*live\/2.*Livro/s }).waitFor();
});

test('wrong questions are answered beside where they were asked', async () => {
  await go('#/meaning');
  await page.getByLabel('Value').fill('<not an iri');
  await page.getByRole('button', { name: 'Search' }).click();
  await page.locator('main .trouble', { hasText: /all/ }).waitFor();
  await page.getByLabel('Value').fill(NS + 'Livro');
  await page.getByText('More options').click();
  await page.getByLabel('Nearest to').fill('nowhere');
  await page.getByRole('button', { name: 'Search' }).click();
  await page.locator('main .trouble', { hasText: /near/ }).waitFor();
  await page.getByLabel('Nearest to').fill('');
  await page.getByLabel('Value').fill('http://example.org/nothing');
  await page.getByRole('button', { name: 'Search' }).click();
  await page.getByText('No available instance matches.').waitFor();
  await go('#/services?instance=nobody');
  await page.locator('dialog .trouble', { hasText: 'nobody is not registered' }).waitFor();
});

test('a node that is not ready, and one that is gone, are told of; what was shown stays', async () => {
  await page.route('**/v1/status', route => route.fulfill({ json: { id: 'test-node', version: '1', ready: false, uptimeMillis: 1, tags: -1, instances: -1, replicas: 3, ontologyVersion: '' } }));
  await go('#/instances');
  await page.getByText('This node is not ready').waitFor();
  await page.unroute('**/v1/status');
  await page.getByText('This node is not ready').waitFor({ state: 'detached' });

  await page.route(/\/v1\/instances\?/, route => route.fulfill({ status: 503, contentType: 'application/problem+json', body: JSON.stringify({ type: 'urn:tagbahn:problem:overloaded', title: 'Node overloaded; try another node', status: 503, detail: 'shed', signal: 'TRY_ELSEWHERE', retryAfterMillis: 4_000 }) }));
  await page.locator('main .trouble', { hasText: 'Node overloaded' }).waitFor();
  assert.ok(await page.getByRole('button', { name: 'obras/1', exact: true }).isVisible());
  await page.unroute(/\/v1\/instances\?/);
  await page.locator('main .trouble').waitFor({ state: 'hidden' });

  await node.kill();
  await page.getByText('No connection to the node since').waitFor();
  assert.ok(await page.getByRole('button', { name: 'obras/1', exact: true }).isVisible());
  await node.run();
  await page.getByText('No connection to the node since').waitFor({ state: 'detached' });
  await page.getByText('No instances are registered.').waitFor();
  await go('#/tags');
  await page.getByText('Nothing is registered.').waitFor();
  await eventually('ontologies loaded', async () => (await node.call('GET', '/v1/ontologies')).status === 200, 60_000);
  await loadCaseStudy();
});

test('a browser that keeps nothing shows it all the same', async () => {
  await page.addInitScript(() => {
    for (const each of ['sessionStorage', 'localStorage']) {
      Object.defineProperty(window, each, { get() { throw new DOMException('denied', 'SecurityError'); } });
    }
  });
  await go('#/instances');
  await page.getByRole('button', { name: 'obras/1', exact: true }).waitFor();
  await page.locator('#token').click();
  await page.getByLabel('Token', { exact: true }).fill('tgb_some_token');
  await page.keyboard.press('Enter');
  await eventually('sent', () => requests.some(each => each.headers['tagbahn-token'] === 'tgb_some_token'));
});

test('how the node bears its load is told', async () => {
  await go('#/load');
  await page.locator('.verdict', { hasText: 'The node is serving all calls' }).waitFor();
  for (let i = 0; i < 20; i++) {
    await node.call('GET', '/v1/lookups?tag=service-1');
  }
  await eventually('counted', async () => Number((await page.locator('table[aria-label="Admission decisions"] tbody tr').first().locator('td').nth(2).innerText()).replace(',', '')) > 20);
  await picture('console-load');
});
