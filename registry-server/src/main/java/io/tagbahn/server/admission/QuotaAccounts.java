// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.admission;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The quota accounts of the callers whose home is this node. Each account is a token bucket that refills at the
 * caller's rate up to its burst. Nodes draw from it for the calls that they admit. Thread-safe.
 *
 * <p>Source: Elhemali et al., "Amazon DynamoDB: A Scalable, Predictably Performant, and Fully Managed NoSQL Database
 * Service" (USENIX ATC 2022), global admission control.
 */
public final class QuotaAccounts {

    /** Maximum accounts. The least recently used one is evicted, and is full when it is next opened. */
    static final int ACCOUNTS_MAX = 10_000;

    private final QuotaTerms config;
    private final Map<String, Account> accounts = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Account> eldest) {
            return size() > ACCOUNTS_MAX;
        }
    };

    private static final class Account {
        private double calls;
        private long nanos;
    }

    public QuotaAccounts(QuotaTerms config) {
        this.config = config;
    }

    /** Withdraws up to {@code wanted} calls and returns the number granted. */
    public synchronized long draw(String caller, long wanted, long nowNanos) {
        Account account = accounts.computeIfAbsent(caller, name -> {
            Account opened = new Account();
            opened.calls = (double) config.callsMax();
            opened.nanos = nowNanos;
            return opened;
        });
        account.calls = Math.min(
                (double) config.callsMax(),
                account.calls + (double) Math.max(0, nowNanos - account.nanos) / 1e9 * (double) config.perSecond());
        account.nanos = nowNanos;
        long drawn = Math.max(0, Math.min(wanted, (long) account.calls));
        account.calls -= drawn;
        return drawn;
    }
}
