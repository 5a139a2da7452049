// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.MatchQuery;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * What the DNS port offers, and what it takes in.
 *
 * @param listen for UDP and TCP alike; port 0 takes a free one
 * @param domain under which everything lies
 * @param ttl how long answers may be remembered, in whole seconds
 * @param negativeTtl how long it may be remembered that there is nothing, in whole seconds
 * @param concepts IRIs by the label that stands for them
 * @param udpBytesMax the longest answer over UDP to who takes as long a one, 512..4096
 * @param connectionsMax over TCP; more are closed as they come
 * @param idle how long a connection may take until its next query is whole
 */
public record DnsTerms(
        InetSocketAddress listen,
        String domain,
        Duration ttl,
        Duration negativeTtl,
        Map<String, String> concepts,
        int udpBytesMax,
        int connectionsMax,
        Duration idle) {

    /** The longest answer that is understood without extensions. */
    public static final int UDP_BYTES_MIN = 512;

    /** The longest query that is read, and the longest answer that can be asked for over UDP. */
    public static final int UDP_BYTES_LIMIT = 4_096;

    /** Leaves room for what stands before the domain in names that spell addresses. */
    static final int DOMAIN_BYTES_MAX = 200;

    private static final Pattern DOMAIN = Pattern.compile("([A-Za-z0-9_]([A-Za-z0-9_-]*[A-Za-z0-9_])?\\.?)+");
    private static final Pattern LABEL = Pattern.compile("[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?");

    /** @throws InvalidArgument naming the field that is not legal */
    public DnsTerms {
        if (!DOMAIN.matcher(domain).matches()) {
            throw new InvalidArgument("domain", "labels of letters, digits, '-' and '_' with dots between are legal");
        }
        try {
            int bytes = DomainName.parse(domain).length();
            if (bytes > DOMAIN_BYTES_MAX) {
                throw new InvalidArgument("domain", bytes + " bytes; at most " + DOMAIN_BYTES_MAX);
            }
        } catch (InvalidArgument e) {
            throw e.at("domain");
        }
        wholeSeconds("ttl", ttl);
        wholeSeconds("negativeTtl", negativeTtl);
        if (negativeTtl.isZero()) {
            throw new InvalidArgument("negativeTtl", "0 is not legal: every question for nothing would come here");
        }
        if (udpBytesMax < UDP_BYTES_MIN || udpBytesMax > UDP_BYTES_LIMIT) {
            throw new InvalidArgument(
                    "udpBytesMax", udpBytesMax + " is not within " + UDP_BYTES_MIN + ".." + UDP_BYTES_LIMIT);
        }
        queries(concepts);
        concepts = Map.copyOf(concepts);
    }

    public DnsTerms withConnectionsMax(int most) {
        return new DnsTerms(listen, domain, ttl, negativeTtl, concepts, udpBytesMax, most, idle);
    }

    private static void wholeSeconds(String field, Duration time) {
        if (time.isNegative() || time.toMillis() % 1_000 != 0) {
            throw new InvalidArgument(field, time.toMillis() + " ms; DNS knows whole seconds only");
        }
    }

    /** What each label asks for, by the label in lower case. */
    Map<String, MatchQuery> queries() {
        return queries(concepts);
    }

    private static Map<String, MatchQuery> queries(Map<String, String> concepts) {
        Map<String, MatchQuery> queries = new HashMap<>();
        concepts.forEach((label, iri) -> {
            if (!LABEL.matcher(label).matches()) {
                throw new InvalidArgument(
                        "concepts", "'" + label + "' is no label: 1..63 letters, digits and '-', not at the ends");
            }
            TagPattern pattern;
            try {
                pattern = TagPattern.parse(iri);
            } catch (InvalidArgument e) {
                throw new InvalidArgument("concepts", label + ": " + e.reason());
            }
            if (!(pattern instanceof TagPattern.Concept)) {
                throw new InvalidArgument("concepts", label + ": an IRI is legal");
            }
            if (queries.put(DomainName.folded(label), MatchQuery.of(pattern)) != null) {
                throw new InvalidArgument("concepts", "'" + label + "' stands there twice: case makes no difference");
            }
        });
        return queries;
    }
}
