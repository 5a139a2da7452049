// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.admission;

/**
 * How much each caller may use of the whole cluster.
 *
 * @param perSecond calls; 0 where there is no limit
 * @param burst calls that a quiet caller saves up in its account
 */
public record QuotaTerms(long perSecond, long burst) {

    public QuotaTerms {
        if (perSecond < 0 || (perSecond > 0 && burst < 1)) {
            throw new IllegalArgumentException("perSecond " + perSecond + ", burst " + burst);
        }
    }

    public boolean isLimited() {
        return perSecond > 0;
    }

    /**
     * What an account or a share holds at most: the burst, but more than half a second of the rate. All that a caller gets
     * between two draws has to fit, also where a draw is late.
     */
    long callsMax() {
        return Math.max(burst, perSecond / 2 + 1);
    }
}
