// SPDX-License-Identifier: Apache-2.0
// Tests how the installed npm package treats nodes that restart, are busy or return.
'use strict';

const assert = require('node:assert/strict');
const { once } = require('node:events');
const net = require('node:net');
const { networkInterfaces } = require('node:os');
const { afterEach, test } = require('node:test');
const { setTimeout: delay } = require('node:timers/promises');
const { inspect, isDeepStrictEqual } = require('node:util');
const { Client } = require('tagbahn');
const Discovery = require('./node_modules/tagbahn/generated/Discovery.js');
const { MemberState } = require('./node_modules/tagbahn/generated/tagbahn_types.js');
const thrift = require('thrift');

const HOUR_MILLIS = 3_600_000;
const cluster = [];
const clients = [];

/** Grants long leases, and never ends a long poll. While it is busy, it asks for few pings and answers none during a poll. */
class ScriptedNode {
  isReady = true;
  /** Earlier releases do not tell. */
  hasMajority;
  cluster = cluster;
  copiesWanted = 1;
  isBusy = false;
  isDropping = false;
  connections = 0;
  queryResult;
  #running;
  /** The state of the connection whose request is being read. */
  #reading;
  #sockets = [];
  #calls = [];
  #startedAt = performance.now();

  static async start(zone, host = '127.0.0.1') {
    const node = new ScriptedNode();
    const handlers = Object.entries(node.#results).map(([method, result]) => [method, async (argument) => {
      node.#calls.push(method);
      const connection = node.#reading;
      connection.isPolling ||= method === 'watch' && Number(argument.waitMillis) > 0;
      if (node.isDropping) {
        node.restart();
      }
      await node.#running;
      return result(argument, connection);
    }]);
    node.server = thrift.createServer(Discovery, Object.fromEntries(handlers), { transport: thrift.TFramedTransport });
    node.server.on('connection', (socket) => {
      node.connections++;
      node.#sockets.push(socket);
      const connection = { isPolling: false };
      socket.prependListener('data', () => {
        node.#reading = connection;
      });
    }).on('error', () => {});
    await once(node.server.listen(0, host), 'listening');
    node.address = `${host}:${node.server.address().port}`;
    node.member = { id: node.address, address: node.address, state: MemberState.ALIVE, incarnation: 1, locality: { zone } };
    cluster.push(node);
    return node;
  }

  #results = {
    status: (_, { isPolling }) => (this.isBusy && isPolling ? new Promise(() => {}) : {
      id: this.address, version: '', ready: this.isReady, replicas: 1, tags: 0, instances: 0, ontologyVersion: '',
      uptimeMillis: Math.floor(performance.now() - this.#startedAt), pingMillis: this.isBusy ? 5000 : 1000, hasMajority: this.hasMajority,
    }),
    members: () => this.cluster.map(({ member }) => member),
    advertise: ({ instance, generation }) => ({
      instanceId: instance.id, generation, leaseMillis: 3 * HOUR_MILLIS, heartbeatMillis: HOUR_MILLIS, copiesMade: 1, copiesWanted: this.copiesWanted,
    }),
    heartbeat: ({ leases }) => ({ unknown: this.count('advertise') > 0 ? [] : leases }),
    deregister: () => {},
    watch: ({ waitMillis }) => (Number(waitMillis) > 0 ? new Promise(() => {}) : { token: 'token', changed: true, tags: { peers: {} } }),
    tagDiscover: () => ({ peers: {} }),
    query: () => this.queryResult,
    findWithdrawn: () => [],
  };

  count(method) {
    return this.#calls.filter((call) => call === method).length;
  }

  /** Holds all responses back until the returned function is called. */
  freeze() {
    let resume;
    this.#running = new Promise((resolve) => {
      resume = resolve;
    });
    return resume;
  }

  restart() {
    this.#startedAt = performance.now();
    this.#calls = [];
    this.#sockets.splice(0).forEach((socket) => socket.destroy());
  }
}

function open(node, options) {
  const logger = { info() {}, warn() {} };
  clients.push(new Client({ registry: node.address, tls: false, namespace: 'default', token: '', timeoutMillis: 30_000, logger, ...options }));
  return clients.at(-1);
}

afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
  for (const node of cluster.splice(0)) {
    node.restart();
    node.server.close();
  }
});

async function until(condition) {
  const deadline = Date.now() + 60_000;
  while (!(await condition())) {
    assert.ok(Date.now() < deadline, `did not come true: ${condition}`);
    await delay(20);
  }
}

const getsFreshResult = (client) => client.discover('cards').then(({ stale }) => !stale, () => false);

async function lookupsPerNode() {
  const before = cluster.map((node) => node.count('tagDiscover'));
  await Promise.all(clients.map((client) => client.discover('cards')));
  return cluster.map((node, index) => node.count('tagDiscover') - before[index]);
}

test('a restart that a watch finds renews the lease at once', async () => {
  const node = await ScriptedNode.start();
  const client = open(node);
  await client.register('cards', '127.0.0.1:9001');
  await client.watch('wallet');
  await until(() => node.count('status') >= 4); // The poll is being pinged, so no other call is in flight.
  node.restart();
  await until(() => node.count('advertise') > 0);
});

test('weight 0 does not push a retained instance beyond the limit', async () => {
  const node = await ScriptedNode.start();
  const client = open(node);
  for (const [id, weight] of [['stable', 100], ['canary', 0]]) {
    const peer = { ip: { ipv4: 0 }, port: 9001, instance: { id, serviceName: 'cards', host: '127.0.0.1', port: 9001, weight } };
    node.queryResult = { instances: [{ peer, matches: [], preferred: 0, substitute: false }], total: 1, ontologyVersion: '', degraded: true };
    assert.equal((await client.discover({ service: 'cards', limit: 1 })).pick().id, 'stable');
  }
});

test('a mark that has lasted retains no further instance', async (context) => {
  const node = await ScriptedNode.start();
  const client = open(node);
  const now = performance.now.bind(performance);
  let aheadMillis = 3_600_000; // A node that has just started is another reason to retain.
  context.mock.method(performance, 'now', () => now() + aheadMillis);
  for (const id of ['crashed', 'live']) {
    const peer = { ip: { ipv4: 0 }, port: 9001, instance: { id, serviceName: 'cards', host: '127.0.0.1', port: 9001 } };
    node.queryResult = { instances: [{ peer, matches: [], preferred: 0, substitute: false }], total: 1, ontologyVersion: '', degraded: true };
    assert.deepEqual((await client.discover({ service: 'cards', limit: 2 })).instances.map((each) => each.id), [id]);
    aheadMillis += 31_000;
  }
});

test('a watch waits longer for a busy node', async () => {
  const node = await ScriptedNode.start();
  node.isBusy = true;
  await open(node).watch('wallet');
  await until(() => node.count('watch') === 2);
  const began = performance.now();
  await until(() => node.count('watch') > 2);
  assert.ok(performance.now() - began > 6000);
});

test('clients spread over a node that has become ready', async () => {
  const [first, second] = [await ScriptedNode.start(), await ScriptedNode.start()];
  second.isReady = false;
  Array.from({ length: 30 }, () => open(first));
  await lookupsPerNode();
  await until(() => first.count('members') >= 2 * clients.length);
  assert.deepEqual(await lookupsPerNode(), [30, 0]);
  second.isReady = true;
  await until(async () => Math.min(...(await lookupsPerNode())) > 0);
});

test('clients prefer their own zone', async () => {
  const far = await ScriptedNode.start('east');
  await ScriptedNode.start('west');
  Array.from({ length: 10 }, () => open(far, { locality: { zone: 'west' } }));
  await until(async () => isDeepStrictEqual(await lookupsPerNode(), [0, 10]));
});

test('a handshake outlasts the calls that wait for it', async () => {
  const node = await ScriptedNode.start();
  const resume = node.freeze();
  const client = open(node, { timeoutMillis: 400 });
  const timesOut = () => assert.rejects(client.discover('cards'), { name: 'Unavailable', message: /timed out/ });
  await until(() => timesOut().then(() => node.count('status') > 0));
  await timesOut();
  assert.equal(node.count('status'), 1);
  resume();
  await until(() => getsFreshResult(client));
});

test('a timeout keeps the connection to a busy node', async () => {
  const node = await ScriptedNode.start();
  node.isBusy = true;
  const client = open(node, { timeoutMillis: 500 });
  await until(() => getsFreshResult(client));
  const { connections } = node;
  const resume = node.freeze();
  assert.ok((await client.discover('cards')).stale);
  resume();
  await until(() => getsFreshResult(client));
  assert.equal(node.connections, connections);
});

test('new connections back off after failed handshakes', async () => {
  const node = await ScriptedNode.start();
  node.isDropping = true;
  const client = open(node);
  const began = performance.now();
  while (node.connections < 6) {
    await assert.rejects(client.discover('cards'), { name: 'Unavailable' });
  }
  assert.ok(performance.now() - began > 25 + 50 + 100 + 200 + 400);
  node.isDropping = false;
  assert.ok(await getsFreshResult(client));
});

/** Returns a client that uses its seed, and has learnt another node. */
async function clientOfNearNode() {
  const [near, far] = [await ScriptedNode.start('west'), await ScriptedNode.start('east')];
  const client = open(near, { locality: { zone: 'west' } });
  await client.register('cards', '127.0.0.1:9001');
  await until(() => near.count('members') >= 2);
  return { client, near, far };
}

test('a watch takes its client to a node with a majority and back', async () => {
  const { client, near, far } = await clientOfNearNode();
  await client.watch('wallet');
  await until(() => near.count('watch') === 2);
  near.hasMajority = false;
  await until(() => far.count('heartbeat') > 0 && far.count('watch') > 0);
  assert.deepEqual(await lookupsPerNode(), [0, 1]);
  near.hasMajority = true;
  await until(async () => isDeepStrictEqual(await lookupsPerNode(), [1, 0]));
});

test('the first lookup avoids a node without a majority', async () => {
  const [cutOff, other] = [await ScriptedNode.start(), await ScriptedNode.start()];
  cutOff.hasMajority = false;
  Array.from({ length: 10 }, () => open(cutOff, { registry: [cutOff.address, other.address] }));
  assert.deepEqual(await lookupsPerNode(), [0, 10]);
});

test('a client stays in a minority and forgets no member', async () => {
  const { near, far } = await clientOfNearNode();
  far.hasMajority = false;
  near.hasMajority = false;
  near.cluster = [near];
  const refreshes = near.count('members');
  await until(() => near.count('members') >= refreshes + 2);
  assert.deepEqual(await lookupsPerNode(), [1, 0]);
  far.hasMajority = true;
  await until(async () => isDeepStrictEqual(await lookupsPerNode(), [0, 1]));
});

/** Gives its connections to its nodes in turn. Its clients learn no other address. */
async function startBalancer(context, ...nodes) {
  const balancer = { nodes, turn: 0 };
  const server = net.createServer((socket) => {
    const node = balancer.nodes[balancer.turn++ % balancer.nodes.length];
    node.cluster = [];
    node.server.emit('connection', socket);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  context.after(() => server.close());
  return Object.assign(balancer, { address: `127.0.0.1:${server.address().port}` });
}

test('watches and leases find the majority behind a balancer, and a call in flight finishes', async (context) => {
  const [cutOff, other] = [await ScriptedNode.start(), await ScriptedNode.start()];
  const balancer = await startBalancer(context, cutOff);
  const client = open(balancer);
  await client.register('cards', '127.0.0.1:9001');
  await Promise.all(Array.from({ length: 3 }, () => client.watch('wallet')));
  let respond;
  cutOff.queryResult = new Promise((resolve) => {
    respond = resolve;
  });
  const inFlight = client.discover({ service: 'cards', limit: 1 });
  await until(() => cutOff.count('watch') >= 6 && cutOff.count('query') > 0);
  balancer.nodes = [cutOff, other];
  cutOff.hasMajority = false;
  await until(() => other.count('advertise') > 0 && other.count('watch') >= 6);
  assert.deepEqual(await lookupsPerNode(), [0, 1]);
  respond({ instances: [], total: 0, ontologyVersion: '' });
  assert.equal((await inFlight).stale, false);
  assert.equal(other.count('query'), 0);
});

test('the search behind one address backs off, and needs no calls', async (context) => {
  const [survivor, other] = [await ScriptedNode.start(), await ScriptedNode.start()];
  survivor.hasMajority = false;
  const balancer = await startBalancer(context, survivor);
  const client = open(balancer);
  const began = performance.now();
  await client.register('cards', '127.0.0.1:9001');
  await until(async () => await getsFreshResult(client) && survivor.connections >= 5);
  balancer.nodes = [other];
  await until(() => other.count('heartbeat') > 0);
  assert.ok(performance.now() - began > 500 + 1000);
});

test('a registration with too few copies is renewed early', async () => {
  const node = await ScriptedNode.start();
  node.copiesWanted = 2;
  await open(node).register('cards', '127.0.0.1:9001');
  await until(() => node.count('heartbeat') > 0);
});

const SECRET = `${'marked'.repeat(5)}22`;
const TOKEN = `tgb_abcde23456_${SECRET}`;
const ownAddress = () => Object.values(networkInterfaces()).flat().find(({ family, internal }) => family === 'IPv4' && !internal).address;

test('a token is sent unencrypted beyond loopback only if TLS is turned off', async () => {
  const remote = await ScriptedNode.start(undefined, ownAddress());
  const unset = { token: TOKEN, tls: undefined };
  const client = open(remote, unset);
  const refusal = { name: 'InvalidArgument', message: /could read the token.*TAGBAHN_TLS=false/ };
  await assert.rejects(client.discover('cards'), refusal);
  await assert.rejects(client.register('cards', '127.0.0.1:9001'), refusal);
  await assert.rejects(client.watch('cards'), refusal);

  const local = await ScriptedNode.start();
  for (let i = 0; i < 10; i++) {
    await open(local, { ...unset, registry: [remote.address, local.address] }).discover('cards');
  }
  assert.deepEqual(['tagDiscover', 'query', 'advertise', 'watch', 'members'].filter((method) => remote.count(method) > 0), []);

  await open(remote, { tls: undefined }).discover('cards');
  await open(remote, { token: TOKEN, tls: false }).discover('cards');
  process.env.TAGBAHN_TLS = 'false';
  const permitted = open(remote, unset);
  delete process.env.TAGBAHN_TLS;
  await permitted.discover('cards');
});

test('a misplaced token is not printed', () => {
  const shown = (value) => inspect(value, { depth: null, showHidden: true });
  for (const options of [{ tokenFile: TOKEN }, { tlsCa: TOKEN }, { tlsCert: TOKEN, tlsKey: TOKEN }, { registry: TOKEN }, TOKEN]) {
    assert.throws(() => new Client(options), (error) => error.name === 'InvalidArgument' && !shown(error).includes(SECRET));
  }
  assert.ok(!shown(open({ address: '127.0.0.1:9001' }, { token: TOKEN })).includes(SECRET));
});
