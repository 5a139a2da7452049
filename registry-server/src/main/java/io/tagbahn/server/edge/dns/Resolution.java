// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.handler.codec.dns.DnsResponseCode;
import io.tagbahn.model.Degradable;
import java.util.List;
import java.util.Optional;

/**
 * The result of resolving a question.
 *
 * @param answers records in order of preference; empty if there are none of the requested type
 * @param ttlSeconds TTL of the records
 * @param cacheable false if resolvers must cache neither the records nor their absence
 */
record Resolution(DnsResponseCode code, List<RecordData> answers, long ttlSeconds, boolean cacheable) {

    static final Resolution NO_DATA = new Resolution(DnsResponseCode.NOERROR, List.of(), 0);
    static final Resolution NO_SUCH_NAME = new Resolution(DnsResponseCode.NXDOMAIN, List.of(), 0);
    static final Resolution FAILED = new Resolution(DnsResponseCode.SERVFAIL, List.of(), 0);
    static final Resolution REFUSED = new Resolution(DnsResponseCode.REFUSED, List.of(), 0);

    Resolution {
        answers = List.copyOf(answers);
    }

    Resolution(DnsResponseCode code, List<RecordData> answers, long ttlSeconds) {
        this(code, answers, ttlSeconds, true);
    }

    /**
     * Translates the mark of the lookup. A record type that its instances lack stays an empty NOERROR, because nginx and musl
     * fail a name if either its A or its AAAA query fails.
     */
    Resolution marked(Degradable lookup) {
        if (lookup.mayBeIncomplete() && code.equals(DnsResponseCode.NXDOMAIN)) {
            return FAILED;
        }
        return lookup.degraded() ? new Resolution(code, answers, 0, false) : this;
    }

    /** Returns the name that the queried one is an alias of, if it is one. */
    Optional<DomainName> canonicalName() {
        return answers.isEmpty() ? Optional.empty() : answers.get(0).canonicalName();
    }

    /** Returns whether this is an authoritative negative response (NXDOMAIN or NODATA), which needs an SOA record. */
    boolean isNegative() {
        return answers.isEmpty() && isAuthoritative();
    }

    /** Returns false if a resolver should ask another server. */
    boolean isAuthoritative() {
        return code.equals(DnsResponseCode.NOERROR) || code.equals(DnsResponseCode.NXDOMAIN);
    }
}
