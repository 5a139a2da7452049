// SPDX-License-Identifier: Apache-2.0
// Tests the installed npm package. test_installation.py provides the nodes, the variables and the working directory.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import dns from 'node:dns';
import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import { afterEach, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { Client, Iri, NoInstances, NotFound, Unauthorized, Unavailable } from 'tagbahn';

const ADDRESS = '127.0.0.1:9001';
const clients = [];
const warnings = [];

function open(options) {
  clients.push(new Client({ timeoutMillis: 30_000, logger: { info() {}, warn: (text) => warnings.push(text) }, ...options }));
  return clients.at(-1);
}

afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
  warnings.length = 0;
});

async function until(condition) {
  const deadline = Date.now() + 60_000;
  while (!(await condition())) {
    assert.ok(Date.now() < deadline, `did not come true: ${condition}`);
    await delay(20);
  }
}

const invalid = (field) => ({ name: 'InvalidArgument', field });
const runProgram = (program, variables) => execFileSync(process.execPath, ['-e', program], {
  encoding: 'utf8', timeout: 60_000, stdio: 'pipe', cwd: import.meta.dirname, env: { ...process.env, ...variables },
});

test('bad options are named', () => {
  for (const [field, options] of [
    ['namepsace', { namepsace: 'prod' }],
    ['options', ADDRESS],
    ['registry', { registry: '127.0.0.1' }],
    ['registry', { registry: [] }],
    ['namespace', { namespace: '' }],
    ['token', { token: 'a', tokenFile: 'service.token' }],
    ['tokenFile', { tokenFile: 'missing' }],
    ['tokenFile', { tokenFile: 'node.pem' }],
    ['tls', { tls: { ca: '' } }],
    ['tlsCa', { tlsCa: 'service.token' }],
    ['tlsCert', { tlsCert: 'node.pem', tlsKey: 'another.key' }],
    ['rack', { locality: { rack: '4' } }],
    ['timeoutMillis', { timeoutMillis: 0 }],
  ]) {
    assert.throws(() => new Client(options), invalid(field));
  }
  assert.throws(() => runProgram('new (require("tagbahn").Client)()', { TAGBAHN_TLS: 'ture', TAGBAHN_TLS_CA: '' }), /true or false/);
});

test('bad arguments are named', async () => {
  const client = open();
  await assert.rejects(client.discover({ concpet: 'payment' }), invalid('concpet'));
  await assert.rejects(client.discover({}), invalid('service'));
  await assert.rejects(client.discover('cards', { prefer: ['eu'] }), invalid('target'));
  await assert.rejects(client.discover({ allOf: 'payment' }), invalid('allOf'));
  await assert.rejects(client.discover({ concept: 'paymnet' }), invalid('pattern'));
  await assert.rejects(client.watch({ concept: '<relative>' }), invalid('target.semantic.pattern'));
  await assert.rejects(client.watch({ service: 'cards', where: { colour: 'red' } }), { name: 'InvalidArgument' });
  await assert.rejects(client.register('cards', '127.0.0.1:70000'), invalid('address'));
  await assert.rejects(client.register('cards', ADDRESS, { namespace: 'prod' }), invalid('namespace'));
  await assert.rejects(client.register('cards', ADDRESS, { metadata: { version: 7 } }), invalid('metadata.version'));
  await assert.rejects(client.register('cards', ADDRESS, { tags: ['<relative>'] }), invalid('serviceTags[0]'));
  assert.equal((await client.register('cards', ADDRESS)).state, 'registered');
  await assert.rejects(client.register('cards', ADDRESS), invalid('id'));
  await client.close();
  await assert.rejects(client.discover('cards'), /closed/);
});

test('a name finds only that service, even in a fallback', async () => {
  const client = open();
  await client.register('tagged', ADDRESS, { tags: ['postgres'] });
  const watch = await client.watch('postgres');
  assert.deepEqual(watch.result.instances, []);
  await open({ namespace: 'shared' }).register('postgres', '[::1]:5432', { metadata: { a: 'é' }, namedPorts: { admin: 1 } });
  const found = (await client.discover('postgres')).pick();
  assert.deepEqual([found.namespace, found.metadata, found.namedPorts], ['shared', { a: 'é' }, { admin: 1 }]);
  await until(() => isDeepStrictEqual(watch.result.instances, [found]));
  const nobody = await client.discover('nobody');
  assert.throws(() => nobody.pick(), NoInstances);
});

test('a name falls back past weight 0, even if another service has it as a tag', async () => {
  const client = open();
  await client.register('relay', ADDRESS, { tags: ['mailer'] });
  await client.register('mailer', ADDRESS, { weight: 0 });
  await open({ namespace: 'shared' }).register('mailer', ADDRESS);
  assert.equal((await client.discover('mailer')).pick().namespace, 'shared');
  assert.equal((await client.watch('mailer')).result.pick().namespace, 'shared');
});

test('pick gives a canary its share', async () => {
  const client = open();
  await client.register('ledger', ADDRESS, { id: 'stable', weight: 190 });
  await client.register('ledger', ADDRESS, { id: 'canary', weight: 10 });
  const result = await client.discover('ledger');
  const picks = Array.from({ length: 100_000 }, () => result.pick().id).filter((id) => id === 'canary').length;
  assert.ok(Math.abs(picks - 5000) < 1000, `the canary was picked ${picks} times`);
});

test('pick gives each instance exactly its share of the random numbers', async (context) => {
  const client = open();
  const weights = { a: 3, b: 0, c: 1, d: 7, e: 1, f: 0, g: 4 };
  await Promise.all(Object.entries(weights).map(([id, weight]) => client.register('shares', ADDRESS, { id, weight })));
  const result = await client.discover('shares');
  const counts = Object.fromEntries(Object.keys(weights).map((id) => [id, 0]));
  let drawn = 0;
  const random = context.mock.method(Math, 'random', () => drawn++ / 16);
  while (drawn < 16) {
    counts[result.pick().id]++;
  }
  random.mock.restore();
  assert.deepEqual(counts, weights);
});

test('pick takes preferred, then near instances by weight', async () => {
  const [east, west] = ['east', 'west'].map((zone) => open({ locality: { zone } }));
  await east.register('cards', ADDRESS, { id: 'near' });
  await east.register('cards', ADDRESS, { id: 'also-near' });
  await east.register('cards', ADDRESS, { id: 'idle', weight: 0, tags: ['eu'] });
  await west.register('wallet', ADDRESS, { id: 'far', tags: ['eu'] });
  const picked = async (conditions) => {
    const result = await east.discover(conditions);
    return [...new Set(Array.from({ length: 200 }, () => result.pick().id))].sort();
  };
  assert.deepEqual(await picked({ concept: 'payment' }), ['also-near', 'near']);
  assert.deepEqual(await picked({ concept: 'payment', prefer: ['eu'] }), ['far']);
  assert.deepEqual(await picked({ anyOf: ['payment'], noneOf: ['card-payment'] }), ['far']);
  assert.deepEqual(await picked({ allOf: ['payment'], where: { zone: 'west' } }), ['far']);
  const onlyIdle = await east.discover({ allOf: ['cards', 'eu'] });
  assert.deepEqual(onlyIdle.instances.map(({ id }) => id), ['idle']);
  assert.throws(() => onlyIdle.pick(), NoInstances);
});

test('watches apply changes and survive their listeners', async () => {
  const client = open();
  const registrations = await Promise.all(
    Array.from({ length: 30 }, (_, n) => client.register('express', ADDRESS, { id: `e${n}`, concepts: ['shipping'] })));
  const targets = ['express', { concept: 'shipping' }, { allOf: ['shipping'], prefer: ['eu'] }];
  const watches = await Promise.all(targets.map((target) => client.watch(target, async () => assert.fail('listener'))));
  const keptCounts = watches.map(() => []);
  for (const number of [3, 17, 29]) {
    const before = watches.map(({ result }) => result.instances);
    await registrations[number].close();
    await client.register('express', ADDRESS, { id: `e${number}x`, tags: ['eu'] });
    const expected = await Promise.all(targets.map((target) => client.discover(target)));
    await until(() => isDeepStrictEqual(watches.map(({ result }) => result), expected));
    watches.forEach(({ result }, index) => {
      assert.equal(result.instances.length, 30);
      keptCounts[index].push(result.instances.filter((instance) => before[index].includes(instance)).length);
    });
  }
  // A delta keeps the other 29 objects. A new client may move to its favourite node once, which then sends a whole result.
  keptCounts.forEach((counts) => assert.match(counts.sort().join(), /^(0|29),29,29$/));
  assert.match(warnings.join(), /the listener of the watch of express failed/);
});

test('a slow listener delays only itself, and then gets the latest result', async () => {
  const client = open();
  const counts = [];
  let release;
  const released = new Promise((resolve) => { release = resolve; });
  const watch = await client.watch('slow', ({ instances }) => counts.push(instances.length) && released);
  await until(() => counts.length === 1);
  for (const count of [1, 2]) {
    await client.register('slow', ADDRESS, { id: `slow${count}` });
    await until(() => watch.result.instances.length === count);
  }
  release();
  await until(() => counts.length > 1);
  assert.deepEqual(counts, [0, 2]);
});

test('a closed watch is stale', async () => {
  const client = open();
  const { id } = await client.register('last', ADDRESS);
  const watch = await client.watch('last');
  watch.close();
  assert.deepEqual([watch.result.stale, watch.pick().id], [true, id]);
});

test('a failing logger stops nothing', async () => {
  const client = open({ logger: { info: async () => assert.fail('info'), warn: () => assert.fail('warn') } });
  const watch = await client.watch('unlogged', () => assert.fail('listener'));
  await client.register('unlogged', ADDRESS);
  await until(() => watch.result.instances.length === 1);
});

test('only recent instances are retained', async (context) => {
  const client = open({ registry: process.env.RESTARTING_NODE, tls: false, namespace: 'default' });
  const { instances } = await client.discover('cards');
  const afterRestart = await client.discover('cards');
  await client.discover('cards');
  const now = performance.now.bind(performance);
  context.mock.method(performance, 'now', () => now() + 86_400_000);
  await assert.rejects(client.discover('cards'), { name: 'InvalidArgument' });
  const nextDay = await client.discover('cards');
  assert.deepEqual([afterRestart.instances, afterRestart.stale, nextDay.instances], [instances, true, []]);
});

test('a superseded registration leaves its successor alone', async () => {
  const old = await open().register('twin', ADDRESS, { leaseMillis: 3000 });
  await open().register('twin', ADDRESS, { weight: 7 });
  await until(() => old.state === 'superseded');
  await old.update({ weight: 8 });
  await old.close();
  assert.equal((await open().discover('twin')).pick().weight, 7);
});

test('one of several standbys takes over with its latest values', async () => {
  const reader = open();
  const standbys = [];
  while (standbys.length < 4) {
    standbys.push(await open().register('pool', ADDRESS, { leaseMillis: 3000 }));
  }
  const last = standbys.pop();
  await until(() => standbys.every(({ state }) => state === 'superseded'));
  await Promise.all(standbys.map((standby, index) => standby.update({ weight: index + 1 })));
  await last.close();
  await until(async () => {
    const holders = standbys.flatMap(({ state }, index) => (state === 'superseded' ? [] : [index + 1]));
    return holders.length === 1 && isDeepStrictEqual((await reader.discover('pool')).instances.map(({ weight }) => weight), holders);
  });
});

test('a registration can be updated and drained', async () => {
  const options = { concepts: ['shipping'], metadata: { a: '1' }, weight: 5 };
  const registration = await open({ tokenFile: 'register.token' }).register('moving', ADDRESS, options);
  const reader = open();
  await registration.update({ metadata: { b: '2' }, tags: ['eu'] });
  await assert.rejects(registration.update({ tags: ['<relative>'], weight: 6 }), invalid('serviceTags[0]'));
  await assert.rejects(registration.update({ draining: 'yes' }), invalid('draining'));
  await assert.rejects(registration.update({ wieght: 1 }), invalid('wieght'));
  await registration.drain();
  assert.deepEqual([(await reader.discover('moving')).instances, registration.state], [[], 'registered']);
  await registration.update({ draining: false });
  const found = (await reader.discover({ service: 'moving', allOf: ['shipping', 'eu'] })).pick();
  assert.deepEqual([found.metadata, found.weight], [{ b: '2' }, 5]);
  assert.ok([found, found.metadata, found.namedPorts, found.locality].every((shared) => Object.isFrozen(shared)));
  await registration.close();
  await assert.rejects(registration.drain(), /closed/);
});

test('names and keys that every object has are ordinary text', async () => {
  const client = open();
  for (const name of ['__proto__', 'hasOwnProperty', 'constructor']) {
    const watch = await client.watch(name);
    await client.register(name, ADDRESS, { metadata: { [name]: 'kept', other: '1' } });
    const found = (await client.discover(name)).pick();
    assert.deepEqual(Object.entries(found.metadata).sort(), [[name, 'kept'], ['other', '1']]);
    await until(() => isDeepStrictEqual(watch.result.instances, [found]));
  }
});

const LONE = { registry: process.env.LONE_NODE, tls: false, namespace: 'default', token: '' };

async function whileFrozen(action) {
  process.kill(Number(process.env.LONE_NODE_PID), 'SIGSTOP');
  while (!fs.readFileSync(`/proc/${process.env.LONE_NODE_PID}/stat`, 'utf8').includes(') T ')) {
    await delay(1);
  }
  await action().finally(() => process.kill(Number(process.env.LONE_NODE_PID), 'SIGCONT'));
}

test('a known outage gives the stale result without a call', async () => {
  const client = open({ ...LONE, timeoutMillis: 3000 });
  const { id } = await open(LONE).register('steady', ADDRESS);
  const isFresh = () => client.discover('steady').then(({ stale }) => !stale, () => false);
  await until(isFresh);
  await whileFrozen(async () => {
    // A response that was already on its way can arrive during the first call, which then shows no outage.
    assert.ok((await client.discover('steady')).stale);
    assert.ok((await client.discover('steady')).stale);
    const result = await Promise.race([client.discover('steady'), new Promise(setImmediate)]);
    assert.deepEqual([result?.stale, result?.pick().id], [true, id]);
  });
  await until(isFresh);
});

test('a watch notices a node that freezes before its first long poll', async () => {
  const client = open({ ...LONE, timeoutMillis: 1000 });
  let watch;
  await until(async () => !(watch = await client.watch('nobody')).result.stale);
  await whileFrozen(async () => {
    const began = performance.now();
    await until(() => watch.result.stale);
    assert.equal(watch.result.diagnostics.at(-1), 'the registry is unavailable');
    assert.ok(performance.now() - began < 30_000, 'it waited for the whole poll');
  });
});

test('a frozen address of a host is skipped', async (context) => {
  const port = LONE.registry.split(':')[1];
  const frozen = net.createServer((socket) => socket.unref()).listen(port, '127.0.0.2');
  await once(frozen, 'listening');
  context.after(() => frozen.close());
  const addresses = ['127.0.0.2', '127.0.0.1'].map((address) => ({ address, family: 4 }));
  context.mock.method(dns, 'lookup', (_name, _options, callback) => setImmediate(callback, null, addresses));
  const client = open({ ...LONE, registry: `localhost:${port}`, timeoutMillis: 10_000 });
  assert.deepEqual((await client.discover('nobody')).instances, []);
});

test('unusable files are logged once and their last good versions stay in use', async () => {
  const [tokenFile, tlsCert] = ['renewed-node.token', 'renewed-node.pem'];
  fs.copyFileSync('service.token', tokenFile);
  fs.copyFileSync('another.pem', tlsCert);
  const client = open({ tokenFile, tlsCert, tlsKey: 'another.key' });
  fs.rmSync(tokenFile);
  const der = new X509Certificate(fs.readFileSync(tlsCert)).raw.toString('latin1');
  const validFrom2049 = Buffer.from(der.replace(/\d\d(?=\d{10}Z)/g, '49'), 'latin1');
  fs.writeFileSync(tlsCert, new X509Certificate(validFrom2049).toString());
  const afterSecondReload = Date.now() + 1200;
  await until(async () => !(await client.discover('renewed')).stale && Date.now() > afterSecondReload);
  const counts = [tokenFile, 'not valid yet'].map((cause) => warnings.filter((line) => line.includes(cause)).length);
  assert.deepEqual(counts, [1, 1], warnings.join('\n'));
});

test('an unknown token is logged once and retried until the file changes', async () => {
  const tokenFile = 'late-node.token';
  fs.writeFileSync(tokenFile, 'tgb_unknown');
  const client = open({ tokenFile });
  await assert.rejects(client.discover('late'), Unauthorized);
  const registration = await client.register('late', ADDRESS);
  const watch = await client.watch('late');
  assert.deepEqual([registration.state, watch.result.stale], ['registering', true]);
  fs.writeFileSync(tokenFile, `\ufeff# rotated\r\n${fs.readFileSync('service.token', 'utf8').trim()}\r\n`);
  await until(() => watch.result.instances[0]?.id === registration.id);
  assert.equal(warnings.length, 2, warnings.join('\n'));
});

test('a token that cannot read offers a concept by its short name', async () => {
  const registration = await open({ tokenFile: 'register.token' }).register('purse', ADDRESS, { concepts: ['wallet-payment'] });
  const reader = open();
  await until(async () => (await reader.discover({ concept: 'wallet-payment' })).instances.some(({ id }) => id === registration.id));
});

test('refusals have their types', async () => {
  await assert.rejects(open({ token: '' }).register('cards', ADDRESS), Unauthorized);
  for (const target of ['cards', { concept: 'payment' }, { allOf: ['payment'] }]) {
    await assert.rejects(open({ namespace: 'missing' }).discover(target), NotFound);
  }
  await assert.rejects(open({ tlsCa: 'another.pem' }).discover('cards'), { name: 'Unavailable', message: /certificate/ });
  await assert.rejects(open({ tls: false }).discover('cards'), { name: 'Unavailable', message: /TLS/ });
});

test('an error gives the reason of each node', async (t) => {
  const closing = net.createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  t.after(() => closing.close());
  await once(closing, 'listening');
  const { port } = closing.address();
  const client = open({ registry: `${process.env.STATUS_ONLY_NODE},127.0.0.1:${port}`, tls: false });
  const expected = { name: 'Unavailable', message: new RegExp(`(?=.*cannot run)(?=.*:${port}: )`) };
  // Each failed call moves the client to the other node, and so would move the calls beside it.
  await Promise.all(Array.from({ length: 48 }, () => assert.rejects(client.discover('cards'), expected)));
});

test('garbled responses are an outage', async () => {
  for (let round = 0; round < 30; round++) {
    const client = open({ registry: process.env.GARBLING_NODE, tls: false, timeoutMillis: 100 });
    await assert.rejects(client.discover('cards'), Unavailable);
  }
});

test('an open client lets the program end', () => {
  const output = runProgram(`
    const client = new (require('tagbahn').Client)({ timeoutMillis: 30000 });
    client.register('brief', '${ADDRESS}').then(() => client.watch('brief')).then((watch) => console.log(watch.pick().service));
  `);
  assert.equal(output, 'brief\n');
});

test('select ranks the providers, and its values arrive unchanged', async () => {
  const prefix = 'PREFIX : <urn:node:>\n';
  const cheapest = `${prefix}SELECT ?provider ?fee { ?provider :in $currency ; :fee ?fee FILTER (?fee <= $max) } ORDER BY ?fee`;
  const echo = `${prefix}SELECT ?provider ?value { ?provider :fee 0.25 FILTER (isLiteral($value)) }`;
  const currency = new Iri('urn:node:EUR');
  const client = open();
  for (const [name, fee, port] of [['acme', 0.25, 9001], ['globex', 0.3, 9002], ['dear', 9, 9003]]) {
    await client.register(name, `127.0.0.1:${port}`, { description: `${prefix}:${name} a :shop ; :in :EUR ; :fee ${fee} .\n` });
  }
  await until(async () => (await client.select(cheapest, { currency, max: 9 })).providers.length === 3);

  const selection = await client.select(cheapest, { currency, max: 0.3 }, { why: 'dear' });
  assert.deepEqual(
    selection.providers.map((each) => [each.row.provider, each.row.fee, each.backup, each.pick().port]),
    [['urn:node:acme', '0.25', false, 9001], ['urn:node:globex', '0.3', true, 9002]],
  );
  assert.deepEqual(new Set(Array.from({ length: 50 }, () => selection.pick().port)), new Set([9001]));
  assert.match(selection.explanation[0], /fails .*\?fee = 9/);
  assert.throws((await client.select(cheapest, { currency, max: 0 })).pick, NoInstances);

  const text = `" } > \n\r\t\b\\u0041 # ''' é 😀`;
  const noon = '2027-01-09T12:30:00Z';
  for (const [value, expected] of [[text, text], [true, 'true'], [-7n, '-7'], [1e-7, '0.0000001'], [new Date(noon), noon]]) {
    assert.equal((await client.select(echo, { value })).providers[0].row.value, expected);
  }
  for (const value of [new Iri('urn:a> . <urn:b'), new Iri('EUR'), NaN, new Date(NaN), null, ['a']]) {
    await assert.rejects(client.select(echo, { value }), invalid('values.value'));
  }
  await assert.rejects(client.select(echo), /\?value/);
  await assert.rejects(client.select(echo, { value: '\ud800' }), /values.value: must be valid Unicode/);
  await assert.rejects(client.select(echo, { value: undefined }), /values.value: .* got undefined/);
  await assert.rejects(client.select(echo, new Map()), /values: must be a plain object, got Map/);
  await assert.rejects(client.select(Buffer.from(echo)), /query: must be a string, got Buffer/);
});
