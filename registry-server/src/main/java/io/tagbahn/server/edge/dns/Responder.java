// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.handler.codec.dns.DnsOpCode;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.tagbahn.model.Origin;
import io.tagbahn.server.edge.dns.RelatedQueries.Sender;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles queries from both UDP and TCP. Confined to one thread. */
final class Responder {

    private static final Logger log = LoggerFactory.getLogger(Responder.class);

    /** Maximum pending queries. Further queries get SERVFAIL. */
    static final int WAITING_MAX = 4_096;

    /** The most names that one response resolves. The client's resolver follows a longer chain of aliases. */
    private static final int CHAIN_MAX = 8;

    private static final int TCP_BYTES_MAX = 65_535;
    private static final int EXTENSIONS_VERSION = 0;

    /** Zone transfers are refused. */
    private static final Set<DnsRecordType> TRANSFERS = Set.of(DnsRecordType.AXFR, DnsRecordType.IXFR);

    private final List<ServedDomain> domains;
    private final long authoritySeconds;
    private final int udpBytesMax;
    private final DnsAdmission admission;
    private final LongSupplier ticker;
    private final DnsCounts counts;
    private final ByteBuffer scratch = ByteBuffer.allocate(TCP_BYTES_MAX);
    private final RelatedQueries related = new RelatedQueries();
    private int waiting;

    /** @param domains subdomains first */
    Responder(
            List<ServedDomain> domains,
            long authoritySeconds,
            int udpBytesMax,
            DnsAdmission admission,
            LongSupplier ticker,
            DnsCounts counts) {
        this.domains = List.copyOf(domains);
        this.authoritySeconds = authoritySeconds;
        this.udpBytesMax = udpBytesMax;
        this.admission = admission;
        this.ticker = ticker;
        this.counts = counts;
    }

    /** Returns the maximum size of the UDP response to a query. */
    int udpBytesMax(Query query) {
        int taken = query.extensions().isEmpty()
                ? DnsTerms.UDP_BYTES_MIN
                : query.extensions().get(0).udpBytes();
        return Math.max(DnsTerms.UDP_BYTES_MIN, Math.min(taken, udpBytesMax));
    }

    /** Returns the sender of a query that was just read. */
    Sender sender(SocketAddress address) {
        return new Sender(address, admission.unreadSince(ticker.getAsLong()));
    }

    /**
     * Responds to a query, immediately or later, on the calling thread.
     *
     * @param bytesMax maximum response size
     * @param ready receives the encoded response
     */
    void respond(Query query, Sender sender, int bytesMax, Consumer<byte[]> ready) {
        long beganNanos = ticker.getAsLong();
        Optional<DnsResponseCode> errorCode = validate(query);
        if (errorCode.isPresent()) {
            ready.accept(errorResponse(query, errorCode.get(), bytesMax));
            return;
        }
        Question question = query.questions().get(0);
        boolean hasRoom = waiting < WAITING_MAX;
        CompletionStage<List<Resolution>> found = related.resolve(
                sender,
                question,
                beganNanos,
                () -> (bytesMax == TCP_BYTES_MAX && related.takeRetry(sender.address(), question, beganNanos))
                        || (hasRoom && admission.admits(sender.address(), sender.sinceNanos(), beganNanos)),
                admitted -> admitted && hasRoom
                        ? resolve(question, Origin.of(Origin.Api.DNS, sender.address()), new ArrayList<>(1), bytesMax)
                        : shed());
        waiting++;
        boolean waits = !found.toCompletableFuture().isDone();
        if (waits) {
            admission.waitStarted();
        }
        found.whenComplete((chain, error) -> {
            waiting--;
            if (waits) {
                admission.waitEnded(ticker.getAsLong() - beganNanos);
            }
            if (error != null) {
                log.error("DNS query failed", error);
            }
            ready.accept(
                    error == null
                            ? successResponse(query, sender, domainOf(question.domainName()), chain, bytesMax)
                            : errorResponse(query, DnsResponseCode.SERVFAIL, bytesMax));
        });
    }

    /**
     * Resolves a name, and follows its aliases within the served domains (RFC 1034, section 4.3.2). A name that is
     * foreign, or has no records, ends the chain and adds nothing to the response.
     *
     * @param visited the names that the chain has passed
     */
    private CompletionStage<List<Resolution>> resolve(
            Question question, Origin origin, List<DomainName> visited, int bytesMax) {
        DnsRecordType type = question.type();
        visited.add(question.domainName());
        return domainOf(question.domainName())
                .resolver()
                .resolve(question, origin, bytesMax)
                .thenCompose(found -> {
                    Optional<DomainName> next = found.canonicalName();
                    if (next.isEmpty()
                            || type.equals(DnsRecordType.CNAME)
                            || type.equals(DnsRecordType.ANY)
                            || visited.size() == CHAIN_MAX
                            || visited.contains(next.get())) {
                        return CompletableFuture.completedFuture(List.of(found));
                    }
                    return resolve(new Question(next.get(), type, question.dnsClass()), origin, visited, bytesMax)
                            .thenApply(rest -> Stream.concat(Stream.of(found), rest.stream())
                                    .toList());
                });
    }

    /** Returns the domain that contains a name. The last one refuses a name that is in none. */
    private ServedDomain domainOf(DomainName name) {
        int i = 0;
        while (i < domains.size() - 1
                && name.labelsBefore(domains.get(i).zone().domain()).isEmpty()) {
            i++;
        }
        return domains.get(i);
    }

    static int tcpBytesMax() {
        return TCP_BYTES_MAX;
    }

    /** Returns the error code for a malformed or unsupported query, or empty if the query is valid. */
    private Optional<DnsResponseCode> validate(Query query) {
        if (!query.opCode().equals(DnsOpCode.QUERY)) {
            return Optional.of(DnsResponseCode.NOTIMP);
        }
        List<Edns> extensions = query.extensions();
        if (!query.readable()
                || query.questions().size() != 1
                || extensions.size() > 1
                || (!extensions.isEmpty() && !extensions.get(0).atRoot())) {
            return Optional.of(DnsResponseCode.FORMERR);
        }
        if (!extensions.isEmpty() && extensions.get(0).version() > EXTENSIONS_VERSION) {
            return Optional.of(DnsResponseCode.BADVERS_OR_BADSIG);
        }
        Question question = query.questions().get(0);
        if (question.type().equals(DnsRecordType.OPT)) {
            return Optional.of(DnsResponseCode.FORMERR);
        }
        if (question.dnsClass() != DnsRecord.CLASS_IN || TRANSFERS.contains(question.type())) {
            return Optional.of(DnsResponseCode.REFUSED);
        }
        return Optional.empty();
    }

    /** Sheds load with SERVFAIL. DNS has no code for overload, and SERVFAIL makes resolvers try another server. */
    private CompletionStage<List<Resolution>> shed() {
        counts.busy.increment();
        return CompletableFuture.completedFuture(List.of(Resolution.FAILED));
    }

    private byte[] errorResponse(Query query, DnsResponseCode code, int bytesMax) {
        counts.countResponse(code);
        return new Reply(scratch, query, code, bytesMax).finish(udpBytesMax);
    }

    private byte[] successResponse(
            Query query, Sender sender, ServedDomain domain, List<Resolution> chain, int bytesMax) {
        Resolution found = chain.get(0);
        Reply reply = new Reply(scratch, query, found.code(), bytesMax);
        if (found.isNegative()) {
            reply.addAuthority(domain.zone(), domain.authority().get(), found.cacheable() ? authoritySeconds : 0);
        } else {
            reply.addAnswers(chain);
        }
        counts.countResponse(found.code());
        if (reply.isTruncated()) {
            counts.truncated.increment();
            if (bytesMax < TCP_BYTES_MAX) {
                related.truncated(sender.address(), query.questions().get(0), ticker.getAsLong());
            }
        }
        return reply.finish(udpBytesMax);
    }
}
