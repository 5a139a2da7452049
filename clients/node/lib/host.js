// SPDX-License-Identifier: Apache-2.0
'use strict';

const dns = require('node:dns');
const { PingPace } = require('./pace.js');

/** The IP addresses of one host name, which may lead to different nodes. Those that failed most recently come last. */
class Host {
  pace = new PingPace();
  /** This client's fixed order among equally near nodes. */
  rank = Math.random();
  /** How many addresses the name had at the last lookup. */
  addressCount = 1;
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
      this.addressCount = found.length;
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
