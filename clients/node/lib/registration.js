// SPDX-License-Identifier: Apache-2.0
'use strict';

const { isDeepStrictEqual } = require('node:util');
const checks = require('./checks.js');
const { InvalidArgument, RegistryError, StaleGeneration, Unauthorized, Unavailable, messageOf } = require('./errors.js');
const { Retries, Wakeup, between, keepingAlive } = require('./retries.js');
const { types } = require('./wire.js');

/** @import * as api from '../api' */
/** @import { Shared } from './client.js' */

/** @typedef {Required<api.Changes>} Content The parts of a registration that the application can change. */

/** @typedef {{content: Content, descriptionTags: string[]}} Converted */

/**
 * A lease, and what was registered with it.
 *
 * @typedef {Converted & {generation: number, leaseMillis: number, heartbeatMillis: number, concepts: string[], lacksCopies: boolean}} Grant
 */

/** @typedef {{changes: api.Changes, deadline: number, settle: (refusal: unknown) => void}} Update */

const GENERATION_RAISES_MAX = 3;
const RESOLVE_MILLIS_MAX = 5000;
const EARLY_RENEWAL_MILLIS = 2000;
/** A heartbeat with this generation renews nothing, and is unknown only if the id is free. */
const PROBE_GENERATION = 0;

/** @type {Content} */
const DEFAULT_CONTENT = { description: null, provider: null, tags: [], metadata: {}, namedPorts: {}, weight: 100, draining: false };

/** @type {Record<string, (field: string, value: unknown) => unknown>} */
const CHECKS = {
  tags: checks.texts,
  metadata: (field, value) => checks.mapping(field, value, checks.text),
  namedPorts: (field, value) => checks.mapping(field, value, checks.port),
  weight: (field, value) => checks.integer(field, value, 0, 65535),
  draining: checks.boolean,
  description: (field, value) => (value === null ? null : checks.document(field, value)),
  provider: (field, value) => (value === null ? null : checks.text(field, value)),
};

/** @type {(changes: api.Changes) => api.Changes} */
function checkedChanges(changes) {
  checks.options('changes', changes, Object.keys(CHECKS));
  const given = Object.entries(changes).filter(([, value]) => value !== undefined);
  const checked = Object.fromEntries(given.map(([field, value]) => [field, CHECKS[field](field, value)]));
  return checked.description === null ? { provider: null, ...checked } : checked;
}

/** @param {string} concept */
const isIri = (concept) => /^(<|urn:)|:\/\//.test(concept);

/**
 * Keeps one instance registered. If another process registers the same id, it stands by until the id is free.
 *
 * @implements {api.Registration}
 */
class Registration {
  #shared;
  #instance;
  /** @type {Content} */
  #content;
  /** The IRIs of the concepts. */
  #concepts;
  /** The names of the concepts that are not resolved yet. */
  #pending;
  #leaseMillis;
  #retries;
  #conversionRetries;
  #wakeup = new Wakeup();
  /** @type {Update[]} */
  #updates = [];
  /** @type {'registering' | 'registered' | 'superseded'} */
  #phase = 'registering';
  /** @type {Promise<void> | undefined} */
  #closing;
  /** The highest one that was sent. */
  #generation = 0;
  /** @type {Grant | undefined} */
  #grant;
  /** @type {Set<string>} Those of the last grant. */
  #warnings = new Set();
  #expiresAt = 0;

  /**
   * @param {Shared} shared
   * @param {{id: string}} instance as on the wire, without the content
   * @param {api.Changes} content
   * @param {string[]} concepts
   * @param {number} leaseMillis
   */
  constructor(shared, instance, content, concepts, leaseMillis) {
    this.#shared = shared;
    this.#instance = instance;
    this.#content = { ...DEFAULT_CONTENT, ...checkedChanges(content) };
    this.#concepts = concepts.filter(isIri);
    const names = concepts.filter((concept) => !isIri(concept));
    this.#pending = new Map(names.map((name) => [name, new Retries(`offer the concept ${name}`, shared.logger)]));
    this.#leaseMillis = leaseMillis;
    this.#retries = new Retries(`keep ${this.id} registered`, shared.logger);
    this.#conversionRetries = new Retries(`convert the description of ${this.id}`, shared.logger);
  }

  get id() {
    return this.#instance.id;
  }

  get state() {
    if (this.#wakeup.isStopped) {
      return 'closed';
    }
    return this.#phase === 'registered' && performance.now() >= this.#expiresAt ? 'registering' : this.#phase;
  }

  /** @param {api.Changes} given */
  async update(given) {
    const changes = checkedChanges(given);
    if (this.#wakeup.isStopped) {
      throw new RegistryError(`the registration of ${this.id} is closed`);
    }
    const { timeoutMillis } = this.#shared.nodes;
    let timer;
    const refusal = await new Promise((settle) => {
      timer = setTimeout(settle, timeoutMillis);
      this.#updates.push({ changes, deadline: performance.now() + timeoutMillis, settle });
      this.#wakeup.wake();
    });
    clearTimeout(timer);
    if (refusal) {
      throw refusal;
    }
  }

  drain() {
    return this.update({ draining: true });
  }

  close() {
    this.#closing ??= keepingAlive(this.#deregister()).finally(() => this.#shared.open.delete(this));
    return this.#closing;
  }

  /** Renews the lease at once, since the registry may have lost it. */
  restarted() {
    this.#wakeup.wake();
  }

  async start() {
    this.#run(await this.#step().catch((error) => {
      if (this.#isMistake(error)) {
        this.#wakeup.stop();
        throw error;
      }
      return this.#retries.failed(error);
    }));
  }

  /**
   * An unknown token may be restored or rotated, and a token may allow an instance only with its concepts.
   *
   * @param {unknown} error
   */
  #isMistake(error) {
    if (error instanceof Unauthorized) {
      return error.denial === 'NO_TOKEN' || (error.denial === 'NOT_ALLOWED' && this.#pending.size === 0);
    }
    return error instanceof InvalidArgument;
  }

  /** @param {number} pauseMillis */
  async #run(pauseMillis) {
    while (await this.#wakeup.wait(this.#updates.length > 0 ? 0 : pauseMillis)) {
      const before = this.#content;
      const update = this.#takeUpdate();
      let refusal;
      try {
        pauseMillis = await this.#step();
        this.#retries.succeeded();
      } catch (error) {
        refusal = this.#isMistake(error) && error;
        const previous = this.#grant && this.#phase !== 'superseded' ? this.#grant.content : before;
        if (refusal && this.#content !== previous) {
          this.#shared.logger.warn(`the update of ${this.id} was refused, and its previous values stay: ${messageOf(error)}`);
          this.#content = previous;
          pauseMillis = 0;
        } else if (!this.#wakeup.isStopped) {
          pauseMillis = this.#retries.failed(error, this.#interval / 2);
        }
      }
      update?.settle(refusal);
    }
    this.#updates.forEach((update) => update.settle(undefined));
  }

  /** Applies updates up to the first one whose caller still waits, and returns that one. */
  #takeUpdate() {
    let update;
    while ((update = this.#updates.shift())) {
      this.#content = { ...this.#content, ...update.changes };
      if (performance.now() < update.deadline) {
        break;
      }
    }
    return update;
  }

  get #interval() {
    return this.#grant?.heartbeatMillis ?? this.#leaseMillis / 3;
  }

  /** Renews the lease, stands by or registers, and returns the pause before the next step. */
  async #step() {
    if (this.#grant && this.#phase === 'registered') {
      await this.#renew(this.#grant);
      if (this.state === 'registering') {
        // After a restart of the registry, all clients get here together.
        return between(0, Math.min(1000, this.#interval / 10));
      }
    } else if (this.#phase === 'superseded' && (await this.#isFree())) {
      this.#phase = 'registering';
    }
    if (this.#phase !== 'superseded') {
      await this.#resolveConcepts();
    }
    const converted = await this.#convert();
    const hasChanged = converted.content !== this.#grant?.content || this.#concepts !== this.#grant.concepts;
    if (this.#phase === 'registering' || (this.#phase === 'registered' && hasChanged)) {
      // If the replicas keep missing a registration, early renewals must not become a loop.
      const isRepeat = this.#phase === 'registering' && this.#grant?.lacksCopies;
      await this.#register(converted);
      if (this.#grant?.lacksCopies && !isRepeat) {
        return Math.min(this.#interval, EARLY_RENEWAL_MILLIS) * between(0.5, 0.9);
      }
    }
    const isComplete = this.#pending.size === 0 && converted.content === this.#content;
    // The rest of the interval is the time in which to register again, if the next heartbeat finds the id free.
    return Math.min(this.#interval, isComplete ? Infinity : RESOLVE_MILLIS_MAX) * between(0.75, 0.85);
  }

  /** @param {number} generation */
  #heartbeat(generation) {
    const request = { leases: [{ instanceId: this.id, generation }] };
    return this.#shared.nodes.call('heartbeat', request, { timeoutMillis: this.#interval });
  }

  async #isFree() {
    return (await this.#heartbeat(PROBE_GENERATION)).unknown.length > 0;
  }

  /** @param {Grant} grant */
  async #renew({ generation, leaseMillis }) {
    const sentAt = performance.now();
    const response = await this.#heartbeat(generation);
    const superseded = response.superseded?.length > 0;
    if (superseded && generation === this.#generation) {
      this.#standBy();
    } else if ((superseded || response.unknown.length > 0) && !this.#wakeup.isStopped) {
      // A newer generation may be this client's own, from a call whose response was lost.
      this.#shared.logger.warn(`lost the lease of ${this.id}; registering again`);
      this.#phase = 'registering';
    } else {
      this.#expiresAt = sentAt + leaseMillis;
    }
  }

  async #resolveConcepts() {
    for (const [concept, retries] of this.#pending) {
      try {
        // A token without the scope read may send only this form of the search.
        const search = { concept, counts: false, limit: 1 };
        const found = await this.#shared.nodes.call('concepts', search, { timeoutMillis: this.#interval });
        this.#concepts = [...this.#concepts, ...found.concepts.map((/** @type {{iri: string}} */ { iri }) => iri)];
        this.#pending.delete(concept);
      } catch (error) {
        if (this.#wakeup.isStopped || (error instanceof Unavailable && this.#phase === 'registering')) {
          throw error;
        }
        retries.failed(error);
      }
    }
  }

  /**
   * Returns the content that can be registered now, and the tags of its description. While no node converts a new
   * description, the previous tags stay. The instance can still drain, or register again after it has lost its lease.
   *
   * @returns {Promise<Converted>}
   */
  async #convert() {
    const content = this.#content;
    const grant = this.#grant;
    if (grant?.content.description === content.description && grant.content.provider === content.provider) {
      return { content, descriptionTags: grant.descriptionTags };
    }
    const timeoutMillis = grant ? this.#interval : Infinity; // The next heartbeat must be in time.
    try {
      const descriptionTags = await this.#shared.descriptions.tags(content.description, content.provider, timeoutMillis);
      this.#conversionRetries.succeeded();
      return { content, descriptionTags };
    } catch (error) {
      if (!grant || !(error instanceof Unavailable) || this.#wakeup.isStopped) {
        throw error;
      }
      this.#conversionRetries.failed(error);
      const { description, provider, tags } = grant.content;
      const kept = { ...content, description, provider, tags };
      return isDeepStrictEqual(kept, grant.content) ? grant : { content: kept, descriptionTags: grant.descriptionTags };
    }
  }

  /** @param {Converted} converted */
  async #register(converted) {
    // A starting process replaces any registration of its id. Later generations only count up from the first, so that
    // this process cannot displace a successor.
    let floor = this.#grant ? 0 : Date.now();
    for (let raises = 0; !this.#wakeup.isStopped; raises++) {
      if (raises === GENERATION_RAISES_MAX) {
        throw new Unavailable('another process keeps registering the same id');
      }
      this.#generation = Math.max(this.#generation + 1, floor);
      const sentAt = performance.now();
      try {
        this.#granted(await this.#shared.nodes.call('advertise', this.#request(converted)), converted, sentAt);
        return;
      } catch (error) {
        if (!(error instanceof StaleGeneration)) {
          throw error;
        }
        // The newer generation may belong to a successor that has ended since.
        if (this.#grant && error.current > this.#generation && !(await this.#isFree())) {
          this.#standBy();
          return;
        }
        floor = error.current + 1;
      }
    }
  }

  /** @param {Converted} converted */
  #request({ content, descriptionTags }) {
    const { tags, metadata, namedPorts, weight, draining } = content;
    return {
      instance: { ...this.#instance, metadata, namedPorts, weight, status: draining ? types.InstanceStatus.DRAINING : undefined },
      serviceTags: [...tags, ...descriptionTags, ...this.#concepts],
      leaseMillis: this.#leaseMillis,
      generation: this.#generation,
      // A registry that has lost the instance does not check it again, unless it is marked as new.
      newProcess: !isDeepStrictEqual([tags, descriptionTags], [this.#grant?.content.tags, this.#grant?.descriptionTags]),
    };
  }

  /**
   * @param {any} lease
   * @param {Converted} converted
   * @param {number} sentAt
   */
  #granted({ generation, leaseMillis, heartbeatMillis, copiesMade, copiesWanted, warnings }, { content, descriptionTags }, sentAt) {
    const lacksCopies = copiesMade < copiesWanted;
    this.#grant = { generation, leaseMillis, heartbeatMillis, content, descriptionTags, concepts: this.#concepts, lacksCopies };
    this.#expiresAt = sentAt + leaseMillis;
    this.#phase = 'registered';
    this.#shared.logger.info(`registered ${this.id}`);
    // The registry repeats its warnings whenever the same tags are registered, for example with another weight.
    const logged = this.#warnings;
    this.#warnings = new Set(warnings?.map((/** @type {{tag: string, message: string}} */ { tag, message }) => `${tag}: ${message}`));
    for (const warning of this.#warnings.difference(logged)) {
      this.#shared.logger.warn(`${this.id}: ${warning}`);
    }
  }

  #standBy() {
    this.#phase = 'superseded';
    this.#shared.logger.info(`another process has registered ${this.id}; standing by`);
  }

  async #deregister() {
    const mayHoldLease = !this.#wakeup.isStopped && this.#generation > 0 && this.#phase !== 'superseded';
    this.#wakeup.stop();
    if (!mayHoldLease) {
      return;
    }
    try {
      // With the highest generation, a registration that is still in flight cannot revive the instance.
      await this.#shared.nodes.call('deregister', { lease: { instanceId: this.id, generation: this.#generation } });
    } catch (error) {
      if (error instanceof StaleGeneration) {
        this.#shared.logger.info(`${this.id} now belongs to another process, and stays registered`);
      } else {
        this.#shared.logger.warn(`cannot deregister ${this.id}; its lease will expire: ${messageOf(error)}`);
      }
    }
  }
}

exports.Registration = Registration;
