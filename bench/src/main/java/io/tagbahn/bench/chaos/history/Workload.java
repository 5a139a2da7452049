// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos.history;

import io.tagbahn.bench.chaos.fixture.Lanes;
import io.tagbahn.bench.chaos.history.Catalog.Item;
import io.tagbahn.bench.chaos.history.RecordedService.Lease;
import io.tagbahn.bench.chaos.history.Testbed.Host;
import io.tagbahn.bench.process.Waiting;
import io.tagbahn.history.History;
import io.tagbahn.history.Query;
import io.tagbahn.history.Shop;
import io.tagbahn.model.HeartbeatResult;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.RegistryException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The clients of the {@code history} scenario. Writes and heartbeats go to random serving nodes. Each host has a reader
 * and some watches, which also ask a node that is starting, stopping or paused.
 */
public final class Workload implements AutoCloseable {

    private static final int WRITERS = 6;
    private static final int SERVICES_PER_WRITER = 8;
    private static final List<Duration> PACES =
            List.of(Duration.ofSeconds(2), Duration.ofSeconds(20), Duration.ofMinutes(5));
    private static final Duration WRITER_POLL = Duration.ofMillis(50);
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(1);

    /** The pause between reads in the whole cluster. With the longest run, it keeps the history within its limit. */
    private static final Duration READ_INTERVAL = Duration.ofMillis(8);

    private static final int ITEMS_PER_LOOKUP = 4;
    private static final Duration WATCH_LIFETIME = Duration.ofSeconds(45);
    private static final Duration WATCH_SAMPLE_INTERVAL = Duration.ofSeconds(2);
    private static final Duration OPERATOR_INTERVAL = Duration.ofSeconds(1);
    private static final int CANARY_LANES = 4;
    private static final Duration CANARY_LIFETIME = Duration.ofMillis(120);
    private static final Duration WARM_UP = Duration.ofSeconds(2);
    private static final Duration WAIT_MAX = Duration.ofMinutes(1);

    private final Testbed testbed;
    private final History history;
    private final OperationCounts counts;
    private final SplittableRandom random;
    private final RecordedReads reads;
    private final Operator operator;
    private final Catalog catalog = new Catalog();
    private final List<RecordedService> services = new ArrayList<>();
    private final Map<Host, List<RecordedWatch>> watches = new ConcurrentHashMap<>();
    private final Lanes writers = new Lanes("chaos-writer", WRITERS + CANARY_LANES + 1);
    private final Lanes others;
    private final AtomicInteger stirs = new AtomicInteger();
    private volatile boolean partitioned;
    private volatile boolean writing = true;
    private volatile boolean running = true;

    public Workload(Testbed testbed, History history, OperationCounts counts, SplittableRandom random) {
        this.testbed = testbed;
        this.history = history;
        this.counts = counts;
        this.random = random;
        this.reads = new RecordedReads(catalog, history, counts);
        this.operator = newOperator();
        this.others = new Lanes("chaos-client", testbed.hosts().size() + 1);
    }

    private Operator newOperator() {
        SplittableRandom own = random.split();
        return new Operator(() -> anyServing(own), catalog, history, counts, own);
    }

    /** Starts the clients, and waits until most services have registered and some have an override. */
    public void start() {
        Waiting.orFail("the ontology to be accepted", this::extendOntology, WAIT_MAX);
        Waiting.orFail("the namespace and the taxonomy to be accepted", operator::prepare, WAIT_MAX);
        for (int i = 0; i < WRITERS * SERVICES_PER_WRITER; i++) {
            services.add(new RecordedService(catalog, history, counts, random.split(), PACES.get(i % PACES.size())));
        }
        for (int i = 0; i < services.size(); i += SERVICES_PER_WRITER) {
            List<RecordedService> share = services.subList(i, i + SERVICES_PER_WRITER);
            SplittableRandom own = random.split();
            writers.begin(() -> write(share, own));
        }
        writers.begin(() -> repeat(operator::act, OPERATOR_INTERVAL));
        for (int i = 0; i < CANARY_LANES; i++) {
            Operator releaser = newOperator();
            writers.begin(() -> repeat(() -> releaser.releaseCanary(CANARY_LIFETIME), CANARY_LIFETIME));
        }
        for (Host host : testbed.hosts()) {
            SplittableRandom own = random.split();
            others.begin(() -> read(host, own));
        }
        SplittableRandom own = random.split();
        others.begin(() -> renew(own));
        Waiting.orFail("the services to register", () -> leases().size() > services.size() / 2, WAIT_MAX);
        stir();
        Waiting.until(
                () -> services.stream().filter(RecordedService::isHidden).count() >= services.size() / 4, WAIT_MAX);
        Waiting.pause(WARM_UP);
    }

    /** Adds a class to the ontology, and returns whether that was acknowledged. */
    boolean extendOntology() {
        return counts.succeeds("ontologyWrites", () -> catalog.extendOntology(anyServing(random).client));
    }

    private void repeat(Runnable write, Duration pause) {
        while (writing) {
            write.run();
            Waiting.pause(pause);
        }
    }

    /** Causes a burst of status overrides, so that some of them meet the fault that has just begun. */
    void stir() {
        stirs.incrementAndGet();
    }

    void partitioned(boolean now) {
        partitioned = now;
    }

    private void write(List<RecordedService> share, SplittableRandom own) {
        int stirred = 0;
        while (writing) {
            if (stirred != stirs.get()) {
                stirred = stirs.get();
                share.forEach(RecordedService::stir);
            }
            for (RecordedService service : share) {
                if (writing && service.isDue()) {
                    Item item = service.item();
                    service.act(anyServing(own), partitioned);
                    reads.ask(anyServing(own), Question.entries(item.entries()));
                }
            }
            Waiting.pause(WRITER_POLL);
        }
    }

    private List<Lease> leases() {
        return services.stream().flatMap(service -> service.lease().stream()).toList();
    }

    private void renew(SplittableRandom own) {
        while (running) {
            List<Lease> leases = leases();
            if (!leases.isEmpty()) {
                renew(anyServing(own), leases);
            }
            Waiting.pause(HEARTBEAT_INTERVAL);
        }
    }

    private void renew(Host host, List<Lease> leases) {
        counts.sent("heartbeats");
        long sentNanos = System.nanoTime();
        List<Runnable> renewals =
                leases.stream().map(lease -> lease.write.heartbeat()).toList();
        try {
            HeartbeatResult result = host.client.heartbeat(
                    leases.stream().map(lease -> lease.ref).toList());
            for (int i = 0; i < leases.size(); i++) {
                Lease lease = leases.get(i);
                if (result.unknown().contains(lease.ref) || result.superseded().contains(lease.ref)) {
                    lease.lost();
                } else {
                    renewals.get(i).run();
                    lease.renewed(sentNanos);
                }
            }
        } catch (RegistryException e) {
            counts.failed("heartbeats", e);
        }
    }

    private void read(Host host, SplittableRandom own) {
        long renewWatchNanos = System.nanoTime();
        long sampleNanos = renewWatchNanos;
        while (running) {
            Waiting.pause(READ_INTERVAL.multipliedBy(testbed.hosts().size()));
            if (!host.isRunning()) {
                continue;
            }
            readAnything(host, own);
            long nowNanos = System.nanoTime();
            if (writing && nowNanos - renewWatchNanos >= 0) {
                renewWatchNanos = nowNanos + WATCH_LIFETIME.toNanos();
                List<RecordedWatch> replaced = watches.put(host, startWatches(host, own));
                if (replaced != null) {
                    replaced.forEach(RecordedWatch::close);
                }
            }
            if (nowNanos - sampleNanos >= 0) {
                compareWatches(host);
                sampleNanos = System.nanoTime() + WATCH_SAMPLE_INTERVAL.toNanos();
            }
        }
    }

    private void readAnything(Host host, SplittableRandom own) {
        Item item = catalog.any(own);
        switch (own.nextInt(16)) {
            case 0 -> reads.byName(host, item);
            case 1 -> reads.listing(host, item);
            case 2, 3 -> reads.ask(host, Question.concept(Query.of(item.statement()), item.pattern()));
            case 4, 5 -> reads.ask(host, concept(Shop.anyConcept(own), own));
            case 6, 7, 8, 9 -> reads.ask(host, combination(Shop.anyCombination(own), InstanceQuery.LIMIT_DEFAULT, own));
            case 10 -> reads.byDns(host, Shop.anyConcept(own), "concept");
            case 11 -> {
                if (own.nextInt(4) == 0) {
                    operator.listLostServices(host);
                } else {
                    reads.byDns(host, Query.of(item.name()), "service");
                }
            }
            default -> reads.ask(host, Question.entries(someEntries(own)));
        }
    }

    private static Question<?> concept(Query query, SplittableRandom own) {
        return Question.concept(query, Shop.anySpelling(query, own).all().get(0));
    }

    private static Question<?> combination(Query query, int limit, SplittableRandom own) {
        return Question.combination(query, Shop.anySpelling(query, own), limit);
    }

    private List<RecordedWatch> startWatches(Host host, SplittableRandom own) {
        return Stream.of(
                        Question.entries(someEntries(own)),
                        concept(Shop.SHIPMENTS.in(Shop.WITH_FALLBACK), own),
                        combination(Shop.PAYMENTS_WITHOUT_CANARIES, InstanceQuery.LIMIT_DEFAULT, own),
                        combination(Shop.anyCombination(own), 1, own))
                .map(question -> new RecordedWatch(history, counts, host, question))
                .toList();
    }

    /** Returns true if each watch of a host has the complete result of a lookup. */
    private boolean compareWatches(Host host) {
        boolean settled = true;
        for (RecordedWatch watch : watches.getOrDefault(host, List.of())) {
            settled &= watch.compare(reads);
        }
        return settled;
    }

    private List<String> someEntries(SplittableRandom own) {
        return IntStream.range(0, ITEMS_PER_LOOKUP)
                .mapToObj(i -> catalog.any(own))
                .flatMap(item -> item.entries().stream())
                .distinct()
                .toList();
    }

    private Host anyServing(SplittableRandom own) {
        List<Host> serving = testbed.serving();
        return serving.get(own.nextInt(serving.size()));
    }

    /** Stops the writes, records the value to which each watch converges, and stops the other clients. */
    public void finish() {
        writing = false;
        writers.await();
        List<Host> unsettled = new ArrayList<>(testbed.serving());
        Waiting.until(
                () -> {
                    Waiting.pause(WRITER_POLL);
                    unsettled.removeIf(this::compareWatches);
                    return unsettled.isEmpty();
                },
                WAIT_MAX);
        testbed.serving().forEach(host -> watches.getOrDefault(host, List.of()).forEach(RecordedWatch::finish));
        running = false;
        others.await();
    }

    @Override
    public void close() {
        writing = false;
        running = false;
        try (writers;
                others) {
            watches.values().forEach(all -> all.forEach(RecordedWatch::close));
        }
    }
}
