// SPDX-License-Identifier: Apache-2.0
// The console as it is deployed: a node with TLS and tokens under an unprivileged user, behind nginx with a login and a
// path prefix. The nginx location is the one in docs/reference/http.md.

import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, chown, cp, mkdir, mkdtemp, readFile, realpath, rm, stat, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { after, before, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { settled, visit } from './navigation.mjs';
import { TestingNode, freePort } from './testing-node.mjs';

const { chromium } = createRequire(resolve(process.env.CONSOLE_TOOLS ?? '.') + '/')('playwright-core');
const run = promisify(execFile);

const ROOT = fileURLToPath(new URL('../../../../', import.meta.url));
const COMMAND = process.env.TAGBAHN ?? join(ROOT, 'cli/target/tagbahn/bin/tagbahn');
const IS_ROOT = process.getuid() === 0;
/** The user of the container image. Only root can become it. */
const USER = IS_ROOT ? { uid: 10001, gid: 10001 } : {};
const LOGIN = 'operator:open-sesame';
const BASIC = 'Basic ' + btoa(LOGIN);
const PATIENCE_MILLIS = 120_000;

let folder;
let node;
let nginx;
let browser;
let base;
/** The same location, with TLS between the browser and nginx too. */
let secureBase;
let token;
let log = '';

async function eventually(what, check) {
  const end = performance.now() + PATIENCE_MILLIS;
  while (!await check().catch(() => false)) {
    assert.ok(performance.now() < end && node.exitCode === null && nginx.exitCode === null, `${what}: ${log}`);
    await pause(50);
  }
}

function start(command, args, options) {
  const child = spawn(command, args, { ...options, cwd: folder, stdio: ['ignore', 'ignore', 'pipe'] });
  child.stderr.on('data', data => { log = (log + data).slice(-4_000); });
  return child;
}

async function stop(child) {
  if (child?.pid && child.exitCode === null && child.signalCode === null) {
    child.kill('SIGKILL');
    await once(child, 'exit');
  }
}

/** Gives a file the owner that Kubernetes' fsGroup does: root, and the group of the node. */
async function share(name, mode) {
  if (IS_ROOT) {
    await chown(join(folder, name), 0, USER.gid);
  }
  await chmod(join(folder, name), mode);
}

async function startNode(port) {
  await run('openssl', ['genrsa', '-traditional', '-out', 'tls.key', '2048'], { cwd: folder });
  await run('openssl', ['req', '-x509', '-key', 'tls.key', '-out', 'ca.pem', '-subj', '/CN=localhost',
    '-addext', 'subjectAltName=DNS:localhost,IP:127.0.0.1'], { cwd: folder });
  assert.match(await readFile(join(folder, 'tls.key'), 'utf8'), /BEGIN RSA PRIVATE KEY/);
  await mkdir(join(folder, 'data'));
  await Promise.all([share('.', 0o750), share('data', 0o2770), share('tls.key', 0o440), share('ca.pem', 0o440)]);

  // A copy, because the checkout may be in a directory that only root can enter.
  const home = dirname(dirname(await realpath(COMMAND)));
  await Promise.all(['bin', 'lib'].map(part => cp(join(home, part), join(folder, 'tagbahn', part), { recursive: true })));
  const command = join(folder, 'tagbahn/bin/tagbahn');
  const options = { ...USER, cwd: folder, env: { ...process.env, TAGBAHN_CDS: 'off' } };
  const settings = [`http.listen=127.0.0.1:${port}`, 'access.mode=tokens', 'tls.cert=ca.pem', 'tls.key=tls.key', 'admission.mode=observe'];
  node = start(command, ['serve', '--id', 'proxied', '--listen', '127.0.0.1:0', '--data-dir', 'data',
    ...settings.flatMap(each => ['--set', each])], options);
  await run(command, ['token', 'bootstrap', '--data-dir', 'data', '--out', 'data/operator.token'], options);
  token = (await readFile(join(folder, 'data/operator.token'), 'utf8')).trim();
}

async function startNginx(port, securePort, nodePort) {
  const [, location] = /```nginx\n(.*?)```/s.exec(await readFile(join(ROOT, 'docs/reference/http.md'), 'utf8'));
  await writeFile(join(folder, 'htpasswd'), LOGIN.replace(':', ':{PLAIN}') + '\n');
  await writeFile(join(folder, 'nginx.conf'), `daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
    http {
      access_log off;
      ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(each => `${each}_temp_path ${each};`).join(' ')}
      ssl_certificate ca.pem; ssl_certificate_key tls.key;
      gzip on; gzip_types application/json application/yaml; gzip_min_length 1;
      server { listen 127.0.0.1:${port}; listen 127.0.0.1:${securePort} ssl; ${location.replace(':8500', ':' + nodePort)} }
    }`);
  nginx = start('nginx', ['-e', 'stderr', '-p', folder, '-c', join(folder, 'nginx.conf')],
    { env: { PATH: process.env.PATH + ':/usr/sbin' } });
  await once(nginx, 'spawn');
}

function call(method, path, body) {
  return fetch(new URL(path, base), {
    method, headers: { authorization: BASIC, 'tagbahn-token': token, 'content-type': 'application/json' }, body: JSON.stringify(body),
  });
}

before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'proxy-test-'));
  const [port, securePort, nodePort] = await Promise.all([freePort(), freePort(), freePort()]);
  base = `http://127.0.0.1:${port}/registry/`;
  secureBase = `https://127.0.0.1:${securePort}/registry/`;
  await startNode(nodePort);
  await startNginx(port, securePort, nodePort);
  browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', args: ['--no-sandbox'] });
  await eventually('the token is accepted', async () => (await call('GET', 'v1/services')).ok);
}, { timeout: 2 * PATIENCE_MILLIS });

after(async () => {
  await browser?.close();
  await Promise.all([stop(nginx), stop(node)]);
  await rm(folder, { recursive: true, force: true });
});

test('the API needs both the login and a token, and its links keep the prefix', async () => {
  assert.equal((await stat(join(folder, 'data/operator.token'))).uid, USER.uid ?? process.getuid());
  const withoutLogin = await fetch(base + 'v1/services', { headers: { 'tagbahn-token': token } });
  assert.match(withoutLogin.headers.get('www-authenticate'), /^Basic/);
  const withoutToken = await fetch(base + 'v1/services', { headers: { authorization: BASIC } });
  assert.equal((await withoutToken.json()).type, 'urn:tagbahn:problem:unauthorized');

  const created = await call('POST', 'v1/instances', { service: 'wallet', host: '10.0.0.7', port: 80, leaseMillis: 600_000 });
  const found = await call('GET', new URL(created.headers.get('location'), created.url));
  assert.equal((await found.json()).id, 'wallet/10.0.0.7:80');

  const described = await call('GET', 'v1/openapi.json');
  assert.equal(new URL((await described.json()).servers[0].url, described.url).href, base);
});

/** Signs in through nginx over TLS, in a browser profile of its own. */
async function openSecurely(view) {
  const [username, password] = LOGIN.split(':');
  // The browser does not know this test's certificate.
  const page = await browser.newPage({ ignoreHTTPSErrors: true, httpCredentials: { username, password } });
  page.setDefaultTimeout(PATIENCE_MILLIS / 2);
  await page.goto(secureBase + '#/' + view);
  await page.locator('#token-text').fill(token);
  await page.keyboard.press('Enter');
  return page;
}

const click = (page, name) => page.getByRole('button', { name, exact: true }).click();

test('over TLS, the second editor of a taxonomy sees the first one’s version before overwriting it', async () => {
  const iri = 'https://travel.example/ns';
  const path = 'v1/ontologies/-?iri=' + encodeURIComponent(iri);
  const taxonomy = `ontology: ${iri}\nconcepts:\n  flight: {label: Flies}\n`;
  const stored = async () => (await call('GET', path + '&format=yaml')).text();
  await fetch(new URL(path, base), { method: 'PUT', headers: { authorization: BASIC, 'tagbahn-token': token, 'content-type': 'application/yaml' }, body: taxonomy });
  const [ana, ben] = await Promise.all(['hotel', 'train'].map(async concept => {
    const page = await openSecurely('ontologies');
    await click(page, iri);
    await click(page, 'Edit');
    await page.locator('#content:focus').fill(`${taxonomy}  ${concept}: {is-a: flight}\n`);
    return page;
  }));
  for (const page of [ana, ben]) {
    await click(page, 'Upload…');
    await page.getByText('No breaking change was found').waitFor();
  }
  await click(ana, 'Upload');
  await ana.getByText('Upload result').waitFor();
  await click(ben, 'Upload');
  await ben.getByText(/Upload result|Nothing was changed/).waitFor();
  assert.match(await stored(), /hotel/);

  await ben.getByText('The other version', { exact: true }).click();
  await ben.locator('dialog pre', { hasText: 'hotel' }).waitFor();
  if (process.env.CONSOLE_PICTURES) {
    await ben.screenshot({ path: join(process.env.CONSOLE_PICTURES, 'console-conflict.png') });
  }
  await click(ben, 'Overwrite the other version');
  await ben.getByText('Upload result').waitFor();
  assert.match(await stored(), /train/);
  await Promise.all([ana.close(), ben.close()]);
});

test('a token without limits needs a button of its own, and every secret stays until it is copied', async () => {
  const page = await openSecurely('tokens');
  await click(page, 'Create token…');
  await page.getByLabel('Note').fill('ci');
  await click(page, 'Create');
  await page.getByText('It may register and operate every service. It never expires.').waitFor();
  if (process.env.CONSOLE_PICTURES) {
    await page.screenshot({ path: join(process.env.CONSOLE_PICTURES, 'console-unlimited.png') });
  }
  await click(page, 'Create without limits');
  const first = await page.getByLabel('New token').inputValue();

  await click(page, 'Create token…');
  await page.getByLabel('Service names').last().fill('<orders>');
  await click(page, 'Create');
  await page.getByText(/^Invalid argument\. Service names: /).waitFor();
  await page.getByLabel('Service names').last().fill('orders');
  await click(page, 'Create');
  await page.getByLabel('New token').nth(1).waitFor();
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  await click(page, 'Sign out');
  await click(page, 'Keep');
  assert.equal(await page.getByLabel('New token').first().inputValue(), first);
  await page.close();
});

test('the console works after one login', async () => {
  await call('POST', 'v1/instances', { service: 'cards', host: '10.0.0.5', port: 8080, leaseMillis: 600_000 });
  const page = await browser.newPage({ viewport: { width: 1200, height: 760 } });
  page.setDefaultTimeout(PATIENCE_MILLIS / 2);
  // Playwright's own credentials would hide it if the browser forgot the login and asked again.
  await page.goto(base.replace('//', `//${LOGIN}@`) + 'health/live');
  const faults = [];
  page.on('pageerror', error => faults.push(String(error)));
  page.on('response', response => {
    if (!response.url().startsWith(base) || [401, 404].includes(response.status())) {
      faults.push(response.status() + ' ' + response.url());
    }
  });

  for (const entry of ['ui/', 'ui/index.html', '']) {
    await page.goto(base + entry + '#/instances');
    await page.getByText('A token is required').waitFor();
  }
  await page.locator('#token-text').fill(token);
  await page.getByRole('button', { name: 'Sign in' }).click();
  await page.getByRole('button', { name: 'cards/10.0.0.5:8080', exact: true }).click();
  await page.locator('dialog').getByRole('button', { name: 'out of service' }).click();
  await page.getByRole('button', { name: 'Take out of service', exact: true }).click();
  await click(page, 'Take out of service anyway'); // the token of this test has listed all services, so it may need this one
  await page.locator('dialog .pill.out-of-service').waitFor();
  if (process.env.CONSOLE_PICTURES) {
    await page.screenshot({ path: join(process.env.CONSOLE_PICTURES, 'console-proxy.png') });
  }
  await settled(page);
  await page.keyboard.press('Escape');

  const iri = 'https://shop.example/ns';
  await visit(page, base + '#/ontologies');
  await page.getByLabel('IRI', { exact: true }).fill(iri);
  await page.getByLabel('Or paste the document').fill(`<${iri}#Card> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <${iri}#Payment> .`);
  await page.getByRole('button', { name: 'Upload…' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Upload' }).click();
  await page.getByRole('button', { name: iri, exact: true }).waitFor();

  await visit(page, base + '#/changes');
  await page.getByText(/^Watching \d+ entr/).waitFor();
  await call('POST', 'v1/instances', { service: 'invoices', host: '10.0.0.6', port: 80 });
  await page.locator('.log li', { hasText: /added.*invoices/s }).waitFor();

  await visit(page, base + '#/load');
  await page.locator('.verdict').waitFor();
  assert.deepEqual(faults, []);

  await stop(node);
  await page.locator('.banner.gone').waitFor();
  await page.close();
});

test('an EventSource outlasts a node that sheds it', { timeout: 2 * PATIENCE_MILLIS }, async () => {
  const busy = await TestingNode.start('admission.mode=enforce', 'quota.calls-per-second=1', 'quota.burst=1');
  try {
    const page = await browser.newPage();
    await page.goto(busy.url + 'health/live');
    // More streams than the quota allows at once: some are shed, and all must get through in the end.
    const statuses = await page.evaluate(async () => {
      const shed = [];
      await Promise.all(['a', 'b', 'c'].map(tag => new Promise((changed, gaveUp) => {
        const source = new EventSource('/v1/watch?tag=' + tag);
        source.addEventListener('problem', event => shed.push(JSON.parse(event.data).status));
        source.addEventListener('change', changed);
        source.addEventListener('error', () => source.readyState === EventSource.CLOSED && gaveUp(new Error('gave up')));
      })));
      return shed;
    });
    assert.ok(statuses.includes(429), 'shed: ' + statuses);
  } finally {
    await busy.stop();
  }
});
