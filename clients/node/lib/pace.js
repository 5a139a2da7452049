// SPDX-License-Identifier: Apache-2.0
'use strict';

const INTERVAL_MILLIS_MIN = 1000;
const INTERVAL_MILLIS_MAX = 5000;

/**
 * How often to ping a node, and how long to wait for the response.
 *
 * A frozen node stops responding suddenly, while a busy one responds ever more slowly. The pace therefore follows the latest
 * round trips: it slows down at once, and recovers gradually. A node with many connections also asks for a slower pace.
 */
class PingPace {
  intervalMillis = INTERVAL_MILLIS_MIN;

  get timeoutMillis() {
    return 2 * this.intervalMillis;
  }

  /** How long the node may be silent because it is busy, which is zero if it has shown no sign of that. */
  get busySilenceMillis() {
    return this.intervalMillis > INTERVAL_MILLIS_MIN ? this.timeoutMillis : 0;
  }

  /**
   * @param {number} roundTripMillis
   * @param {number} requestedMillis
   */
  responded(roundTripMillis, requestedMillis) {
    this.#set(Math.max(0.75 * this.intervalMillis, 2 * roundTripMillis, requestedMillis));
  }

  /**
   * A refused connection fails at once, and so changes nothing.
   *
   * @param {number} waitedMillis
   */
  failed(waitedMillis) {
    this.#set(Math.max(this.intervalMillis, 2 * waitedMillis));
  }

  /** @param {number} millis */
  #set(millis) {
    this.intervalMillis = Math.min(INTERVAL_MILLIS_MAX, Math.max(INTERVAL_MILLIS_MIN, millis));
  }
}

exports.PingPace = PingPace;
