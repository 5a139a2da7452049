// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.scale;

import io.tagbahn.bench.harness.CountingCluster;
import io.tagbahn.bench.harness.HttpConnection;
import io.tagbahn.bench.harness.LoopOutcome;
import io.tagbahn.bench.harness.OpenLoop;
import io.tagbahn.bench.harness.RetryOnOverload;
import io.tagbahn.bench.harness.WireCall;
import io.tagbahn.bench.paired.Sample;
import io.tagbahn.bench.paired.Wrk;
import io.tagbahn.bench.process.ChildProcesses;
import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.Tag;
import io.tagbahn.rpc.RpcClient;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.PutOntologyQuery;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures repeated HTTP reads that wrk spreads evenly over all nodes. Each service has a class of its own, below one of the
 * concepts that are queried. Every registration adds or removes an instance's tag, so it outdates cached results.
 */
final class ReadMeter {
    static final int SERVICES = Population.SERVICES;
    static final int CONCEPTS = 200;
    static final int REGISTRATIONS_PER_SECOND = 100;

    static final int CONNECTIONS = 32;

    private static final int FILL_IN_FLIGHT = 10;
    private static final String ONTOLOGY = "http://example.org/scale/offers";

    private final ChildProcesses children;
    private final CountingCluster cluster;
    private final List<RpcClient> clients;
    private final long generation;
    private final LongSupplier ticker;

    /** Used by one thread at a time. */
    private int registrations;

    /** @param clients one per node */
    ReadMeter(
            ChildProcesses children,
            CountingCluster cluster,
            List<RpcClient> clients,
            long generation,
            LongSupplier ticker) {
        this.children = children;
        this.cluster = cluster;
        this.clients = clients;
        this.generation = generation;
        this.ticker = ticker;
    }

    /** Loads the ontology and registers the services. */
    void fill() throws IOException {
        String turtle = IntStream.range(0, SERVICES)
                .mapToObj(i -> "<%s> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <%s> .\n"
                        .formatted(offer(i), concept(i)))
                .collect(Collectors.joining());
        PutOntologyQuery put =
                new PutOntologyQuery(ONTOLOGY, ByteBuffer.wrap(turtle.getBytes(StandardCharsets.UTF_8)), "text/turtle");
        WireCall<?, ?> upload =
                new WireCall<>("putOntology", new Discovery.putOntology_args(put), Discovery.putOntology_result::new);
        try {
            send(upload, clients.get(0)).join();
            while (registrations < 2 * SERVICES) {
                CompletableFuture.allOf(Stream.generate(this::register)
                                .limit(FILL_IN_FLIGHT)
                                .toArray(CompletableFuture<?>[]::new))
                        .join();
            }
        } catch (CompletionException e) {
            throw new IOException("could not fill the cluster: " + e.getMessage(), e);
        }
    }

    private static CompletableFuture<Object> send(WireCall<?, ?> call, RpcClient client) {
        Supplier<CompletableFuture<Object>> attempt = () -> call.on(client).thenApply(answer -> answer);
        return RetryOnOverload.on(attempt, attempt);
    }

    private static String offer(int service) {
        return ONTOLOGY + "#Offer" + service;
    }

    private static String concept(int service) {
        return ONTOLOGY + "#Concept" + service % CONCEPTS;
    }

    /** Registers the next service. After the first round, a second instance of it gains or loses the tag, and the next service does the opposite. */
    private CompletableFuture<Object> register() {
        int number = registrations++;
        int service = number % SERVICES;
        int round = number / SERVICES;
        WireCall<?, ?> call = WireCall.register(
                Population.service(service),
                Population.address(round == 0 ? service : SERVICES + service),
                round > 0 && (round + service) % 2 == 0 ? List.of() : List.of(Tag.parse(offer(service))),
                RegisterMode.REPLACE,
                generation + round);
        return send(call, clients.get(number % clients.size()));
    }

    /** @param connections to all nodes together */
    ReadRow measure(RepeatedRead read, int connections, Duration length) throws IOException, InterruptedException {
        Wrk wrk = new Wrk(children, cluster.httpPorts(), connections, Wrk.cycle(requests(read)), List.of("8080"));
        FutureTask<LoopOutcome> writes =
                new FutureTask<>(() -> new OpenLoop(REGISTRATIONS_PER_SECOND, ticker, this::register).run(length));
        Map<String, Long> before = cluster.counters();
        Duration cpuBefore = cpu();
        Threads.daemon("registrations", writes).start();
        Sample reads = wrk.run(length);
        long failedWrites = outcome(writes).failures();
        Duration spent = cpu().minus(cpuBefore);
        Map<String, Long> after = cluster.counters();
        double answered = Math.max(1, reads.operations());
        double hits = CostMeter.grown("cache.hits", before, after);
        return new ReadRow(
                clients.size(),
                connections,
                read,
                reads.value(),
                spent.toNanos() / 1e3 / answered,
                CostMeter.grown("peer.calls", before, after) / answered,
                hits / Math.max(1, hits + CostMeter.grown("cache.misses", before, after)),
                reads.errors() + failedWrites);
    }

    private static List<HttpConnection.Request> requests(RepeatedRead read) {
        return IntStream.range(0, read.isByConcept() ? CONCEPTS : SERVICES)
                .mapToObj(i -> read.isByConcept()
                        ? "/v1/matches?concept=" + URLEncoder.encode(concept(i), StandardCharsets.UTF_8) + "&"
                        : "/v1/services/" + Population.service(i).value() + "/instances?")
                .map(path -> HttpConnection.Request.get(path + "stale=" + read.isStale()))
                .toList();
    }

    private static LoopOutcome outcome(FutureTask<LoopOutcome> writes) throws IOException, InterruptedException {
        try {
            return writes.get();
        } catch (ExecutionException e) {
            throw new IOException("the registrations failed: " + e.getCause(), e);
        }
    }

    private Duration cpu() {
        return cluster.cpu().stream().reduce(Duration.ZERO, Duration::plus);
    }
}
