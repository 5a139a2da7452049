// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.admission;

/**
 * The cluster-wide rate limit for each caller.
 *
 * @param perSecond calls per second, or 0 for no limit
 * @param burst calls that an idle caller can accumulate
 */
public record QuotaTerms(long perSecond, long burst) {

    public QuotaTerms {
        if (perSecond < 0 || (perSecond > 0 && burst < 1)) {
            throw new IllegalArgumentException(
                    "perSecond must be at least 0, and burst at least 1 if perSecond is positive; got perSecond "
                            + perSecond + ", burst " + burst);
        }
    }

    public boolean isLimited() {
        return perSecond > 0;
    }

    /**
     * Returns the capacity of an account or a share: the burst, but more than half a second of the rate. It must hold
     * all calls between two draws, even if a draw is late.
     */
    long callsMax() {
        return Math.max(burst, perSecond / 2 + 1);
    }
}
