// SPDX-License-Identifier: Apache-2.0
'use strict';

const { isTlsOff, tlsSource, tokenSource, variable } = require('./access.js');
const checks = require('./checks.js');
const { Descriptions } = require('./descriptions.js');
const { InvalidArgument } = require('./errors.js');
const { Lookup } = require('./lookup.js');
const { Nodes } = require('./nodes.js');
const { Registration } = require('./registration.js');
const { keepingAlive } = require('./retries.js');
const { requestOf, selectionFromWire } = require('./selection.js');
const { Target } = require('./target.js');
const { Watch } = require('./watch.js');

/** @import * as api from '../api' */

/**
 * What the registrations and watches of a client have in common.
 *
 * @typedef {object} Shared
 * @property {Nodes} nodes
 * @property {Descriptions} descriptions
 * @property {api.Locality} here
 * @property {api.Logger} logger
 * @property {Set<Registration | Watch>} open
 */

const LOOKUPS_MAX = 1000;
const NAMESPACE = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;
const CLIENT_OPTIONS = [
  'registry', 'namespace', 'token', 'tokenFile', 'tls', 'tlsCa', 'tlsCert', 'tlsKey', 'locality', 'caller',
  'timeoutMillis', 'logger',
];
const REGISTER_OPTIONS = ['concepts', 'tags', 'id', 'metadata', 'namedPorts', 'weight', 'leaseMillis', 'description', 'provider'];

/** @type {api.Logger} */
const WARNINGS_TO_CONSOLE = { info() {}, warn: (message) => console.warn(`tagbahn: ${message}`) };

/**
 * The entry point of the package. api.d.ts documents it.
 *
 * @implements {api.Client}
 */
class Client {
  /** @type {Shared} */
  #shared;
  /**
   * The least recently used comes first.
   *
   * @type {Map<string, Lookup>}
   */
  #lookups = new Map();

  /** @param {api.ClientOptions} options */
  constructor(options = {}) {
    checks.options('options', options, CLIENT_OPTIONS);
    const { timeoutMillis = 5000 } = options;
    const logger = checkedLogger(options.logger);
    const here = checkedLocality(options.locality);
    const seeds = checkedSeeds(options.registry);
    const token = tokenSource(options, logger);
    const tls = tlsSource(options, logger);
    const nodes = new Nodes({
      seeds,
      token,
      tls,
      loopbackOnly: Boolean(token()) && !tls() && !isTlsOff(options),
      namespace: checkedNamespace(options.namespace),
      caller: checks.optionalText('caller', options.caller),
      timeoutMillis: checks.millis('timeoutMillis', timeoutMillis),
      here,
      logger,
      onRestart: () => this.#shared.open.forEach((task) => task.restarted()),
    });
    this.#shared = { nodes, descriptions: new Descriptions(nodes, logger), here, logger, open: new Set() };
  }

  /**
   * @param {string} service
   * @param {string} address
   * @param {api.RegisterOptions} options
   * @returns {Promise<api.Registration>}
   */
  async register(service, address, options = {}) {
    const serviceName = checks.text('service', service);
    const location = checks.address('address', address);
    checks.options('options', options, REGISTER_OPTIONS);
    const { id = `${serviceName}/${checks.formatAddress(location)}`, concepts, leaseMillis = 30_000, ...content } = options;
    const instance = { id: checks.text('id', id), serviceName, ...location, locality: this.#shared.here };
    if ([...this.#shared.open].some((other) => other instanceof Registration && other.id === id)) {
      throw new InvalidArgument('id', `this client has already registered ${id}; close that first`);
    }
    const checkedConcepts = checks.texts('concepts', concepts);
    const registration = await this.#start(new Registration(this.#shared, instance, content, checkedConcepts, checks.millis('leaseMillis', leaseMillis)));
    this.#shared.nodes.identifyAs(serviceName);
    return registration;
  }

  /**
   * @param {string | api.Conditions} conditions
   * @param {never[]} extra
   * @returns {Promise<api.Result>}
   */
  async discover(conditions, ...extra) {
    if (extra.length > 0) {
      throw new InvalidArgument('target', 'must be the only argument; pass {service, ...conditions}');
    }
    this.#shared.nodes.checkUsable();
    const target = new Target(conditions);
    const key = JSON.stringify(target.request);
    const lookup = this.#lookups.get(key) ?? new Lookup(target, this.#shared.nodes, this.#shared.here);
    this.#lookups.delete(key);
    this.#lookups.set(key, lookup);
    if (this.#lookups.size > LOOKUPS_MAX) {
      const [oldest] = this.#lookups.keys();
      this.#lookups.delete(oldest);
    }
    return keepingAlive(lookup.fetch());
  }

  /**
   * @param {string} query
   * @param {Readonly<Record<string, api.SelectorValue>>} values
   * @param {api.SelectOptions} options
   * @returns {Promise<api.Selection>}
   */
  async select(query, values = {}, options = {}) {
    const { nodes, here } = this.#shared;
    nodes.checkUsable();
    return selectionFromWire(await keepingAlive(nodes.call('select', requestOf(query, values, options))), here);
  }

  /**
   * @param {string | api.Conditions} conditions
   * @param {(result: api.Result) => unknown} [onChange]
   * @returns {Promise<api.Watch>}
   */
  async watch(conditions, onChange) {
    if (onChange !== undefined && typeof onChange !== 'function') {
      throw new InvalidArgument('onChange', `must be a function, got ${typeof onChange}`);
    }
    return this.#start(new Watch(this.#shared, new Target(conditions), onChange));
  }

  async close() {
    // The application may add a task while the others are closing.
    while (this.#shared.open.size > 0) {
      await Promise.all([...this.#shared.open].map((task) => task.close()));
    }
    this.#shared.nodes.close();
  }

  /**
   * @template {Registration | Watch} Task
   * @param {Task} task
   */
  async #start(task) {
    this.#shared.nodes.checkUsable();
    this.#shared.open.add(task);
    try {
      await keepingAlive(task.start());
    } catch (error) {
      await task.close();
      throw error;
    }
    return task;
  }
}

/** @param {string | readonly string[]} registry */
function checkedSeeds(registry = variable('REGISTRY') ?? '127.0.0.1:21300') {
  const texts = typeof registry === 'string' ? registry.split(',') : checks.texts('registry', registry);
  const seeds = texts.filter((text) => text.trim()).map((text) => checks.formatAddress(checks.address('registry', text)));
  if (seeds.length === 0) {
    throw new InvalidArgument('registry', 'must have at least one HOST:PORT');
  }
  return [...new Set(seeds)];
}

/** Returns a logger that never fails, because an error in a background task would end the process. */
function checkedLogger(logger = WARNINGS_TO_CONSOLE) {
  if (typeof logger?.info !== 'function' || typeof logger.warn !== 'function') {
    throw new InvalidArgument('logger', 'must have the methods info and warn');
  }
  /** @type {(level: keyof api.Logger) => (message: string) => Promise<void>} */
  const guarded = (level) => async (message) => {
    try {
      await logger[level](message);
    } catch {
      // There is nowhere left to report it.
    }
  };
  return { info: guarded('info'), warn: guarded('warn') };
}

function checkedNamespace(namespace = variable('NAMESPACE')) {
  const name = checks.optionalText('namespace', namespace)?.toLowerCase();
  if (name !== undefined && !NAMESPACE.test(name)) {
    throw new InvalidArgument('namespace', `must be a DNS label such as 'prod', got '${namespace}'`);
  }
  return name;
}

/** @param {api.Locality} locality */
function checkedLocality(locality = { node: variable('NODE'), zone: variable('ZONE'), region: variable('REGION') }) {
  checks.options('locality', locality, ['node', 'zone', 'region']);
  return checks.mapping('locality', locality, checks.optionalText);
}

exports.Client = Client;
