// SPDX-License-Identifier: Apache-2.0
'use strict';

const dns = require('node:dns');
const { PingPace } = require('./pace.js');

/** The IP addresses of one host name, which may lead to different nodes. Those that failed most recently come last. */
class Host {
  pace = new PingPace();
  /** This client's fixed order among equally near nodes. */
  rank = Math.random();
  /** Whether the name had more than one address at the last lookup. */
  hasSeveralAddresses = false;
  /**
   * The oldest failure comes first.
   *
   * @type {string[]}
   */
  #failed = [];

  /** @param {string} ipAddress */
  failed(ipAddress) {
    this.#failed = [...this.#failed.filter((other) => other !== ipAddress), ipAddress];
  }

  /**
   * The option `lookup` of a socket, which tries the addresses in this order until one accepts.
   *
   * @type {import('node:net').LookupFunction}
   */
  lookup = (name, options, callback) => {
    dns.lookup(name, { ...options, all: true }, (error, found) => {
      if (error) {
        callback(error, []);
        return;
      }
      this.hasSeveralAddresses = found.length > 1;
      this.#failed = this.#failed.filter((failed) => found.some(({ address }) => address === failed));
      const ordered = [...found].sort((one, other) => this.#failed.indexOf(one.address) - this.#failed.indexOf(other.address));
      if (options.all) {
        callback(null, ordered);
      } else {
        callback(null, ordered[0].address, ordered[0].family);
      }
    });
  };
}

exports.Host = Host;
