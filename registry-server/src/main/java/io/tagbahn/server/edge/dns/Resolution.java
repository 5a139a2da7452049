// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.handler.codec.dns.DnsResponseCode;
import java.util.List;
import java.util.Optional;

/**
 * The result of resolving a question.
 *
 * @param answers records in order of preference; empty if there are none of the requested type
 * @param ttlSeconds TTL of the records
 */
record Resolution(DnsResponseCode code, List<RecordData> answers, long ttlSeconds) {

    static final Resolution NO_DATA = new Resolution(DnsResponseCode.NOERROR, List.of(), 0);
    static final Resolution NO_SUCH_NAME = new Resolution(DnsResponseCode.NXDOMAIN, List.of(), 0);
    static final Resolution FAILED = new Resolution(DnsResponseCode.SERVFAIL, List.of(), 0);
    static final Resolution REFUSED = new Resolution(DnsResponseCode.REFUSED, List.of(), 0);

    Resolution {
        answers = List.copyOf(answers);
    }

    /**
     * Returns this result as it may be sent if instances may be missing. Its records must not be cached, and a lack of
     * records proves nothing.
     */
    Resolution incomplete() {
        return answers.isEmpty() ? FAILED : uncached();
    }

    /** Returns this result with records that must not be cached. */
    Resolution uncached() {
        return answers.isEmpty() ? this : new Resolution(code, answers, 0);
    }

    /** Returns the name that the queried one is an alias of, if it is one. */
    Optional<DomainName> canonicalName() {
        return answers.isEmpty() ? Optional.empty() : answers.get(0).canonicalName();
    }

    /** Returns whether this is an authoritative negative response (NXDOMAIN or NODATA), which needs an SOA record. */
    boolean isNegative() {
        return answers.isEmpty() && (code.equals(DnsResponseCode.NOERROR) || code.equals(DnsResponseCode.NXDOMAIN));
    }
}
