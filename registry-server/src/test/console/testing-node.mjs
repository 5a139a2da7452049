// SPDX-License-Identifier: Apache-2.0
// A node in a process of its own, for tests of the console.

import { spawn } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const COMMAND = process.env.TAGBAHN ?? fileURLToPath(new URL('../../../../tagbahn', import.meta.url));
const START_MILLIS = 120_000;

export async function freePort() {
  const server = createServer().listen(0, '127.0.0.1');
  await new Promise(resolve => server.once('listening', resolve));
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
  await new Promise(resolve => server.close(resolve));
  return port;
}

/** Runs a command of the registry's to its end. */
export async function tagbahn(...args) {
  const child = spawn(COMMAND, args, { stdio: ['ignore', 'pipe', 'pipe'] });
  let out = '';
  child.stdout.on('data', data => { out += data; });
  child.stderr.resume();
  const code = await new Promise(resolve => child.once('close', resolve));
  return { code, out };
}

/** Starts a command that runs until the test kills it. */
export function startTagbahn(...args) {
  return spawn(COMMAND, args, { stdio: ['ignore', 'ignore', 'inherit'] });
}

export class TestingNode {
  /** @param {string[]} settings `key=value` */
  static async start(...settings) {
    const node = new TestingNode();
    node.folder = await mkdtemp(join(tmpdir(), 'console-test-'));
    node.ports = { rpc: await freePort(), http: await freePort(), dns: await freePort(), cluster: await freePort() };
    node.settings = settings;
    await node.run();
    return node;
  }

  get rpc() {
    return '127.0.0.1:' + this.ports.rpc;
  }

  get url() {
    return `http://127.0.0.1:${this.ports.http}/`;
  }

  async run() {
    const settings = [`http.listen=127.0.0.1:${this.ports.http}`, `dns.listen=127.0.0.1:${this.ports.dns}`,
      `cluster.listen=127.0.0.1:${this.ports.cluster}`, ...this.settings];
    let log = '';
    this.child = spawn(COMMAND, ['serve', '--id', 'test-node', '--listen', this.rpc, '--data-dir', this.folder,
      ...settings.flatMap(each => ['--set', each])], { stdio: ['ignore', 'pipe', 'pipe'] });
    this.child.stderr.on('data', data => { log = (log + data).slice(-4_000); });
    await new Promise((resolve, reject) => {
      const late = setTimeout(() => reject(new Error('the node is not ready: ' + log)), START_MILLIS);
      this.child.once('close', code => reject(new Error(`the node has ended with ${code}: ${log}`)));
      this.child.stdout.on('data', data => {
        if (String(data).includes('ready ')) {
          clearTimeout(late);
          resolve(undefined);
        }
      });
    });
  }

  async kill() {
    const ended = new Promise(resolve => this.child.once('close', resolve));
    this.child.kill('SIGKILL');
    await ended;
  }

  async stop() {
    if (this.child.exitCode === null && this.child.signalCode === null) {
      await this.kill();
    }
    await rm(this.folder, { recursive: true, force: true });
  }

  /** Asks it over HTTP. */
  async call(method, path, body, headers = {}) {
    const isJson = body !== undefined && typeof body !== 'string';
    const response = await fetch(this.url + path.slice(1), {
      method, headers: { ...(isJson ? { 'content-type': 'application/json' } : {}), ...headers }, body: isJson ? JSON.stringify(body) : body,
    });
    const text = await response.text();
    return { status: response.status, headers: response.headers, body: text && (response.headers.get('content-type') ?? '').includes('json') ? JSON.parse(text) : text };
  }

  async register(id, registration) {
    const answer = await this.call('PUT', '/v1/instances/' + encodeURIComponent(id), { host: '10.1.2.3', port: 80, leaseMillis: 600_000, ...registration });
    if (answer.status !== 200) {
      throw new Error(JSON.stringify(answer.body));
    }
  }
}
