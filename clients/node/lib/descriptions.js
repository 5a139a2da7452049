// SPDX-License-Identifier: Apache-2.0
'use strict';

const { InvalidArgument } = require('./errors.js');

/** @import { Logger } from '../api' */
/** @import { Nodes } from './nodes.js' */

const DESCRIPTIONS_MAX = 32;

/** Has the registry convert descriptions to tags, and remembers the tags of those that a client has used last. */
class Descriptions {
  #nodes;
  #logger;
  /**
   * The least recently used comes first.
   *
   * @type {Map<string, string[]>}
   */
  #converted = new Map();

  /**
   * @param {Nodes} nodes
   * @param {Logger} logger
   */
  constructor(nodes, logger) {
    this.#nodes = nodes;
    this.#logger = logger;
  }

  /**
   * @param {string | Uint8Array | null} description
   * @param {string | null} provider
   * @param {number} timeoutMillis
   */
  async tags(description, provider, timeoutMillis) {
    if (description === null) {
      if (provider !== null) {
        throw new InvalidArgument('provider', 'needs a description');
      }
      return [];
    }
    const document = Buffer.from(description);
    const key = JSON.stringify(provider) + document.toString('latin1');
    const tags = this.#converted.get(key) ?? await this.#convert({ document, provider }, timeoutMillis);
    this.#converted.delete(key);
    this.#converted.set(key, tags);
    if (this.#converted.size > DESCRIPTIONS_MAX) {
      const [oldest] = this.#converted.keys();
      this.#converted.delete(oldest);
    }
    return tags;
  }

  /**
   * @param {object} request
   * @param {number} timeoutMillis
   * @returns {Promise<string[]>}
   */
  async #convert(request, timeoutMillis) {
    try {
      const { tags, warnings } = await this.#nodes.call('toTags', request, { timeoutMillis });
      for (const warning of warnings) {
        this.#logger.warn(`description: ${warning}`);
      }
      return tags;
    } catch (error) {
      if (error instanceof InvalidArgument && error.field === 'document') {
        throw new InvalidArgument('description', error.message.slice('document: '.length));
      }
      throw error;
    }
  }
}

exports.Descriptions = Descriptions;
