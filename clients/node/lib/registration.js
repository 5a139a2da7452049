// SPDX-License-Identifier: Apache-2.0
'use strict';

const { InvalidArgument, StaleGeneration, Unauthorized, Unavailable, messageOf } = require('./errors.js');
const { Retries, between, keepingAlive, pause } = require('./retries.js');

/** @import * as api from '../api' */
/** @import { Shared } from './client.js' */

const GENERATION_RAISES_MAX = 3;
const RESOLVE_MILLIS_MAX = 5000;

/** @param {string} concept */
const isIri = (concept) => /^(<|urn:)|:\/\//.test(concept);

/**
 * Keeps one instance registered.
 *
 * @implements {api.Registration}
 */
class Registration {
  #shared;
  #instance;
  #tags;
  /** The names of the concepts that are not resolved yet. */
  #pending;
  #leaseMillis;
  #retries;
  #stop = new AbortController();
  /** @type {'superseded' | 'closed' | undefined} */
  #ended;
  /** @type {Promise<void> | undefined} */
  #closing;
  /** The highest one that was sent. */
  #generation = 0;
  /** @type {{generation: number, leaseMillis: number, heartbeatMillis: number, tagCount: number} | undefined} */
  #grant;
  #known = false;
  #expiresAt = 0;

  /**
   * @param {Shared} shared
   * @param {{id: string}} instance as on the wire
   * @param {string[]} tags
   * @param {string[]} concepts
   * @param {number} leaseMillis
   */
  constructor(shared, instance, tags, concepts, leaseMillis) {
    this.#shared = shared;
    this.#instance = instance;
    this.#tags = [...tags, ...concepts.filter(isIri)];
    const names = concepts.filter((concept) => !isIri(concept));
    this.#pending = new Map(names.map((name) => [name, new Retries(`offer the concept ${name}`, shared.logger)]));
    this.#leaseMillis = leaseMillis;
    this.#retries = new Retries(`keep ${this.id} registered`, shared.logger);
  }

  get id() {
    return this.#instance.id;
  }

  get state() {
    return this.#ended ?? (this.#known && performance.now() < this.#expiresAt ? 'registered' : 'registering');
  }

  close() {
    this.#closing ??= keepingAlive(this.#deregister()).finally(() => this.#shared.open.delete(this));
    return this.#closing;
  }

  async start() {
    this.#run(await this.#step().catch((error) => {
      if (this.#isMistake(error)) {
        this.#end('closed');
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
    while (await pause(pauseMillis, this.#stop.signal)) {
      try {
        pauseMillis = await this.#step();
        this.#retries.succeeded();
      } catch (error) {
        pauseMillis = this.#ended ? 0 : this.#retries.failed(error, this.#interval / 2);
      }
    }
  }

  get #interval() {
    return this.#grant?.heartbeatMillis ?? this.#leaseMillis / 3;
  }

  /** Renews the lease or registers, and returns the pause before the next step. */
  async #step() {
    if (this.#known && this.#grant) {
      await this.#renew(this.#grant);
      if (!this.#known) {
        // After a restart of the registry, all clients get here together.
        return between(0, Math.min(1000, this.#interval));
      }
    }
    await this.#resolveConcepts();
    if (!this.#known || this.#tags.length !== this.#grant?.tagCount) {
      await this.#register();
    }
    return Math.min(this.#interval, this.#pending.size > 0 ? RESOLVE_MILLIS_MAX : Infinity) * between(0.8, 1);
  }

  /** @param {{generation: number, leaseMillis: number}} grant */
  async #renew({ generation, leaseMillis }) {
    const sentAt = performance.now();
    const request = { leases: [{ instanceId: this.id, generation }] };
    const response = await this.#shared.nodes.call('heartbeat', request, { timeoutMillis: this.#interval });
    const superseded = response.superseded?.length > 0;
    if (superseded && generation === this.#generation) {
      this.#superseded();
    } else if ((superseded || response.unknown.length > 0) && !this.#ended) {
      // A newer generation may be this client's own, from a call whose response was lost.
      this.#shared.logger.warn(`lost the lease of ${this.id}; registering again`);
      this.#known = false;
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
        this.#tags.push(...found.concepts.map((/** @type {{iri: string}} */ { iri }) => iri));
        this.#pending.delete(concept);
      } catch (error) {
        if (this.#ended || (error instanceof Unavailable && !this.#known)) {
          throw error;
        }
        retries.failed(error);
      }
    }
  }

  async #register() {
    // A starting process replaces any registration of its id. Later generations only count up from the first, so that
    // this process cannot displace a successor.
    let floor = this.#grant ? 0 : Date.now();
    for (let raises = 0; !this.#ended; raises++) {
      if (raises === GENERATION_RAISES_MAX) {
        throw new Unavailable('another process keeps registering the same id');
      }
      const generation = (this.#generation = Math.max(this.#generation + 1, floor));
      const request = { instance: this.#instance, serviceTags: this.#tags, leaseMillis: this.#leaseMillis, generation };
      const sentAt = performance.now();
      try {
        this.#granted(await this.#shared.nodes.call('advertise', request), sentAt);
        return;
      } catch (error) {
        if (!(error instanceof StaleGeneration)) {
          throw error;
        }
        if (this.#grant && error.current > generation) {
          this.#superseded();
        }
        floor = error.current + 1;
      }
    }
  }

  /**
   * @param {any} grant
   * @param {number} sentAt
   */
  #granted(grant, sentAt) {
    this.#shared.logger.info(`registered ${this.id}`);
    for (const { tag, message } of grant.warnings ?? []) {
      this.#shared.logger.warn(`${this.id}: ${tag}: ${message}`);
    }
    this.#grant = {
      generation: Number(grant.generation),
      leaseMillis: Number(grant.leaseMillis),
      heartbeatMillis: Number(grant.heartbeatMillis),
      tagCount: this.#tags.length,
    };
    this.#expiresAt = sentAt + this.#grant.leaseMillis;
    this.#known = true;
  }

  async #deregister() {
    if (!this.#end('closed') || this.#generation === 0) {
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

  #superseded() {
    this.#known = false;
    if (this.#end('superseded')) {
      this.#shared.open.delete(this);
      this.#shared.logger.warn(`${this.id} was superseded by another process`);
    }
  }

  /** @param {'superseded' | 'closed'} state */
  #end(state) {
    const isFirst = !this.#ended;
    this.#ended ??= state;
    this.#stop.abort();
    return isFirst;
  }
}

exports.Registration = Registration;
