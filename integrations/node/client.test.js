// SPDX-License-Identifier: Apache-2.0
'use strict';

// The client over several nodes, against the node at TAGBAHN_REGISTRY and, for refusals, servers of these tests.

const test = require('node:test');
const assert = require('node:assert');
const net = require('node:net');
const { RegistryClient, remedy, types } = require('./client.js');

const NODE = process.env.TAGBAHN_REGISTRY;
const TROUBLE = process.env.TAGBAHN_ERRORS;

async function withClient(options, body) {
  const client = new RegistryClient({ nodes: [NODE], ...options });
  try {
    await body(client);
  } finally {
    await client.close();
  }
}

async function until(condition) {
  const end = Date.now() + 15000;
  while (!(await condition())) {
    assert.ok(Date.now() < end, `in time: ${condition}`);
    await new Promise((resolve) => { setTimeout(resolve, 20); });
  }
}

const instance = (serviceName) => ({ serviceName, host: '10.1.2.3', port: 8080 });

test('a lease is renewed past its end, registered again where the registry lost it, and given back', async () => {
  await withClient({}, async (client) => {
    const name = `kept-${process.pid}`;
    const events = [];
    const lease = await client.keepRegistered(instance(name), [], { leaseMillis: 1000, onEvent: (event) => events.push(event) });
    await new Promise((resolve) => { setTimeout(resolve, 1600); });
    await until(() => client.discover(name).then((found) => found.peers.length === 1, () => false)); // its first lease has lapsed

    // On a machine that is busy it may have been lost and registered again before.
    const registered = () => events.filter((event) => event === 'registered').length;
    const before = registered();
    await client.deregister({ instanceId: lease.grant.instanceId });
    await until(() => registered() > before);
    assert.ok(events.includes('lost'));
    await lease.close();
    await assert.rejects(client.discover(name), (error) => error instanceof types.NoPeersAvailable);
  });
});

test('a lease whose place another process has taken ends and leaves the other alone', async () => {
  await withClient({}, async (client) => {
    const name = `superseded-${process.pid}`;
    const events = [];
    const lease = await client.keepRegistered(instance(name), [], { leaseMillis: 1000, onEvent: (event) => events.push(event) });
    await client.call('register', (context) => new types.RegisterQuery({
      instance: new types.Instance(instance(name)), serviceTags: [], leaseMillis: 30000, generation: Date.now() + 1000, context,
    }));
    await until(() => events.includes('superseded'));
    await lease.close();
    assert.strictEqual((await client.discover(name)).peers.length, 1);
  });
});

test('a watch tells the present answer and each change, by its token', async () => {
  await withClient({}, async (client) => {
    const name = `watched-${process.pid}`;
    const sizes = [];
    const watch = client.watch({ serviceTags: [name] }, ({ tags }) => sizes.push((tags.peers[name] || []).length));
    await until(() => sizes.length === 1);
    const lease = await client.keepRegistered(instance(name), []);
    await until(() => sizes.length === 2);
    await lease.close();
    await until(() => sizes.length === 3);
    watch.stop();
    assert.deepStrictEqual(sizes, [0, 1, 0]);
  });
});

test('an ontology is put, used to find what is meant, listed and removed', async () => {
  await withClient({}, async (client) => {
    const base = `http://example.org/node-${process.pid}`;
    const document = Buffer.from(`<${base}#Book> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <${base}#Work> .`);
    const lease = await client.keepRegistered(instance(`meant-${process.pid}`), [`${base}#Book`]);
    const put = { iri: base, document, mediaType: 'text/turtle' };
    const dry = await client.putOntology({ ...put, dryRun: true });
    assert.strictEqual(dry.effect.tagsGaining, 1);
    assert.deepStrictEqual((await client.semanticDiscover(`${base}#Work`)).matches, []);
    await client.putOntology(put);
    const found = await client.semanticDiscover(`${base}#Work`, { explain: true });
    assert.strictEqual(found.matches[0].tag, `${base}#Book`);
    assert.strictEqual(found.matches[0].explanation.length, 1);
    assert.ok((await client.listOntologies()).some((info) => info.iri === base));
    await client.removeOntology(base);
    await assert.rejects(client.getOntology(base), (error) => error instanceof types.NotFound);
    await lease.close();
  });
});

test('what is advertised is in the catalogue and has owners', async () => {
  await withClient({}, async (client) => {
    const name = `advertised-${process.pid}`;
    const grant = await client.advertise(instance(name), [], { leaseMillis: 60000 });
    assert.strictEqual(Number(grant.leaseMillis), 60000);
    const page = await client.catalog();
    assert.ok(page.reset && page.added.includes(name));
    assert.strictEqual((await client.catalog({ token: page.token, waitMillis: 1 })).reset, false);
    assert.deepStrictEqual(await client.owners(name), [(await client.status()).id]);
  });
});

test('a token is made, listed and revoked', async () => {
  await withClient({}, async (client) => {
    const made = await client.createToken([types.Scope.READ], { note: 'the shop' });
    const listed = async () => (await client.listTokens()).find((info) => info.id === made.info.id);
    assert.ok(made.token.startsWith('tgb_'));
    assert.strictEqual((await listed()).note, 'the shop');
    assert.deepStrictEqual(await client.revokeToken(made.info.id), []);
    assert.ok(Number((await listed()).revokedMillis) > 0);
  });
});

test('signals are obeyed: elsewhere at once, later after the time that is named, and never where nothing helps', async () => {
  await withClient({ nodes: [TROUBLE, NODE] }, async (client) => {
    client.place = 0;
    await assert.rejects(client.discover('NotReady'), (error) => error instanceof types.NoPeersAvailable, 'asked the other node');
    client.place = 0;
    const began = Date.now();
    await assert.rejects(client.discover('Overloaded'), (error) => error instanceof types.Overloaded);
    assert.ok(Date.now() - began >= 500, 'waited twice for 250 ms');
    client.place = 0;
    await assert.rejects(client.discover('Unauthorized'), (error) => error instanceof types.Unauthorized);
    assert.strictEqual(client.place, 0);
  });
  const { again } = remedy(new types.Overloaded({ signal: types.Signal.STOP }));
  assert.strictEqual(again, false);
});

test('a node that hangs costs half of the deadline, and the call is answered by another', async () => {
  const sockets = [];
  const silent = net.createServer((socket) => { sockets.push(socket); });
  await new Promise((resolve) => { silent.listen(0, '127.0.0.1', resolve); });
  try {
    await withClient({ nodes: [`127.0.0.1:${silent.address().port}`, NODE], timeoutMillis: 4000, caller: 'a-test' }, async (client) => {
      client.place = 0;
      const began = Date.now();
      const status = await client.status();
      assert.ok(status.ready);
      const took = Date.now() - began;
      assert.ok(took >= 1900 && took < 4000, `took ${took} ms`);
    });
  } finally {
    sockets.forEach((socket) => socket.destroy());
    silent.close();
  }
});
