// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Origin;
import io.tagbahn.server.service.Services;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;

/** A node's DNS resolver, without sockets or a thread. */
public final class SimulatedDns {

    private static final int TTL_SECONDS = 1;
    private static final int SRV_PORT_OFFSET = 4;

    private final Resolver resolver;

    public SimulatedDns(Services services, Scheduler thread) {
        NamesFollower names = new NamesFollower(
                services.watches(), CallContext.NONE, services.guard().namespaces(), thread, new DnsCounts());
        names.start();
        DomainName domain = DomainName.parse("tagbahn");
        this.resolver = new Resolver(
                new Zone(domain, Map.of()),
                TTL_SECONDS,
                HostPort.parse("10.0.0.9:53").host(),
                () -> RecordData.authority(domain, domain, 1, TTL_SECONDS),
                services.discovery(),
                services.queries(),
                CallContext.NONE,
                names,
                new SplittableRandom(0),
                Runnable::run);
    }

    /**
     * Asks for the SRV records of a name below the domain, and returns their ports.
     *
     * @return empty if the response must not be cached, which is how DNS marks it; fails if the response is an error
     */
    public CompletionStage<Optional<List<Integer>>> ports(String name) {
        Question question = new Question(DomainName.parse(name + ".tagbahn"), DnsRecordType.SRV, DnsRecord.CLASS_IN);
        return resolver.resolve(
                        question,
                        new Origin(Origin.Api.DNS, Optional.empty(), Optional.empty(), "", Origin.Family.ANY),
                        Responder.tcpBytesMax())
                .thenApply(SimulatedDns::ports);
    }

    private static Optional<List<Integer>> ports(Resolution found) {
        if (!found.isNegative() && found.answers().isEmpty()) {
            throw new NotReady("the response is " + found, Optional.empty());
        }
        return found.isNegative() || found.ttlSeconds() > 0
                ? Optional.of(found.answers().stream().map(SimulatedDns::port).toList())
                : Optional.empty();
    }

    private static int port(RecordData service) {
        ByteBuffer bytes = ByteBuffer.allocate(service.length());
        service.put(bytes);
        return Short.toUnsignedInt(bytes.getShort(SRV_PORT_OFFSET));
    }
}
