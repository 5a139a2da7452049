// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.sim.SwimCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** A simulated cluster whose instances each renew at one node, with readers that ask every node in every way. */
final class ObservedCluster {

    static final Duration LEASE = Duration.ofSeconds(12);

    /** The most frequent reader, which looks up the tag of every instance. */
    static final String OWN_TAGS = "OWN_TAGS";

    private static final Duration READ_INTERVAL = Duration.ofMillis(100);

    /** The longest pause of the readers that share most of their code with a frequent one. */
    private static final int RARE_READ_MILLIS_MAX = 3_000;

    private static final int INSTANCES_PER_NODE = 2;

    /**
     * An answer that a reader has received.
     *
     * @param missing the instances that renew on the node's side, and that the answer lacks
     * @param marked whether it was incomplete or refused
     */
    record Answer(int node, String reader, long millis, Set<String> missing, boolean marked) {}

    final SimulatedCluster cluster;
    final List<Answer> answers = new ArrayList<>();

    private final SimulatedShop shop;
    private final CallContext context;
    private final Random pauses;
    private final BiPredicate<Integer, Integer> isSameSide;
    private final List<Provider> providers = new ArrayList<>();
    private final Map<Integer, SimulatedCatalogReader> catalogs = new HashMap<>();

    ObservedCluster(long seed, int size, int replicas, BiPredicate<Integer, Integer> isSameSide) {
        this.cluster = new SimulatedCluster(seed, replicas);
        cluster.repairInterval = NodeConfig.defaults().cluster().repairInterval();
        this.shop = new SimulatedShop(cluster, size);
        this.context = shop.operator.withNamespace(SimulatedShop.BLUE);
        this.pauses = new Random(seed);
        this.isSameSide = isSameSide;
        for (int node = 0; node < size; node++) {
            catalogs.put(node, new SimulatedCatalogReader(shop, SimulatedShop.BLUE, ""));
            for (int i = 0; i < INSTANCES_PER_NODE; i++) {
                addProvider(node);
            }
        }
        cluster.run(Duration.ofSeconds(1));
    }

    private void addProvider(int node) {
        Provider provider = new Provider(node, "host-" + providers.size());
        providers.add(provider);
        provider.register();
        cluster.at(Duration.ofMillis(cluster.random.nextLong(LEASE.toMillis() / 3)), provider::renew);
    }

    /** An instance with a tag of its own, which registers again if its lease is unknown. */
    private final class Provider {
        final int node;
        final String host;
        private long generation;
        private long sinceNanos = Long.MAX_VALUE;
        private long untilNanos;

        Provider(int node, String host) {
            this.node = node;
            this.host = host;
        }

        String tag() {
            return "urn:x:" + host;
        }

        boolean hasKeptRenewingSince(long startNanos) {
            return sinceNanos <= startNanos && cluster.nowNanos() < untilNanos;
        }

        void register() {
            RegisterRequest request = new RegisterRequest(
                    Instance.of(new ServiceName(ReadPath.SERVICE), HostPort.parse(host + ".test:80"))
                            .withId(new InstanceId(host)),
                    Tag.parseAll("tags", List.of(ReadPath.TAG, tag())),
                    Optional.of(LEASE),
                    RegisterMode.REPLACE,
                    OptionalLong.of(++generation));
            long sentNanos = cluster.nowNanos();
            call(node, services -> services.registry().register(request, context))
                    .thenRun(() -> acknowledged(sentNanos));
        }

        void renew() {
            cluster.at(LEASE.dividedBy(3), this::renew);
            List<LeaseRef> lease = List.of(new LeaseRef(new InstanceId(host), generation));
            long sentNanos = cluster.nowNanos();
            call(node, services -> services.registry().heartbeat(lease, context))
                    .thenAccept(result -> {
                        if (result.unknown().isEmpty()) {
                            acknowledged(sentNanos);
                        } else {
                            register();
                        }
                    });
        }

        private void acknowledged(long sentNanos) {
            if (cluster.nowNanos() >= untilNanos) {
                // Stale reads may lag by this much.
                sinceNanos = cluster.nowNanos() + ClusterConfig.STALE_READ_MAX.toNanos();
            }
            untilNanos = sentNanos + LEASE.toNanos();
        }
    }

    private <T> CompletionStage<T> call(int node, Function<Services, CompletionStage<T>> request) {
        String id = SwimCluster.id(node);
        return cluster.nodes.containsKey(id) ? request.apply(shop.at(id).services()) : new CompletableFuture<>();
    }

    /** Starts the readers of a node, which must keep running. */
    void observe(int node) {
        for (ReadPath path : ReadPath.values()) {
            if (path != ReadPath.CATALOG) {
                follow(node, path);
            }
        }
        repeat(node, OWN_TAGS, READ_INTERVAL, () -> lookUpOwnTags(node));
        SimulatedCatalogReader catalog = Objects.requireNonNull(catalogs.get(node));
        repeat(
                node,
                "CATALOG",
                READ_INTERVAL.multipliedBy(2),
                () -> catalog.read(SwimCluster.id(node), Duration.ZERO)
                        .thenApply(page -> catalog.isCurrent && !page.expired()
                                ? Optional.of(new Found(hostsOf(catalog.entries), catalog.incomplete))
                                : Optional.empty()));
    }

    private record Found(Set<String> hosts, boolean marked) {}

    private void follow(int node, ReadPath path) {
        AtomicReference<Optional<String>> position = new AtomicReference<>(Optional.empty());
        Duration interval = path.waits()
                ? READ_INTERVAL
                : Duration.ofMillis(pauses.nextInt(RARE_READ_MILLIS_MAX / 2, RARE_READ_MILLIS_MAX));
        repeat(
                node,
                path.name(),
                interval,
                () -> path.read(shop.at(SwimCluster.id(node)), context, position.getAndSet(Optional.empty()))
                        .thenApply(answer -> {
                            position.set(answer.position());
                            return answer.hosts().isEmpty() && !answer.incomplete()
                                    ? Optional.empty()
                                    : Optional.of(new Found(answer.hosts().orElse(Set.of()), answer.incomplete()));
                        }));
    }

    private CompletionStage<Optional<Found>> lookUpOwnTags(int node) {
        List<String> tags = providers.stream().map(Provider::tag).toList();
        return call(node, services -> services.discovery().tagDiscover(tags, context))
                .thenApply(found -> {
                    Set<String> hosts = found.peers().values().stream()
                            .flatMap(Collection::stream)
                            .map(peer -> peer.instance().host().toString().replace(".test", ""))
                            .collect(Collectors.toSet());
                    return Optional.of(new Found(hosts, found.degradedReason() == DegradedReason.INCOMPLETE));
                });
    }

    private Set<String> hostsOf(Set<String> tags) {
        return providers.stream()
                .filter(provider -> tags.contains(provider.tag()))
                .map(provider -> provider.host)
                .collect(Collectors.toSet());
    }

    /** @param read completes with nothing if the reader has no new answer */
    private void repeat(int node, String reader, Duration interval, Supplier<CompletionStage<Optional<Found>>> read) {
        long startNanos = cluster.nowNanos();
        CompletableFuture.completedStage(read)
                .thenCompose(Supplier::get)
                .exceptionally(refusal -> Optional.of(new Found(Set.of(), true)))
                .thenAccept(result -> {
                    result.ifPresent(found -> answers.add(new Answer(
                            node,
                            reader,
                            cluster.nowNanos() / SimulatedCluster.MILLI,
                            missing(node, found, startNanos),
                            found.marked())));
                    cluster.at(interval, () -> repeat(node, reader, interval, read));
                });
    }

    private Set<String> missing(int node, Found found, long startNanos) {
        return providers.stream()
                .filter(provider -> isSameSide.test(node, provider.node) && provider.hasKeptRenewingSince(startNanos))
                .map(provider -> provider.host)
                .filter(host -> !found.hosts().contains(host))
                .collect(Collectors.toSet());
    }

    /** Returns the latest answer of each reader. */
    Collection<Answer> latestAnswers() {
        Map<String, Answer> latest = new TreeMap<>();
        answers.forEach(answer -> latest.put(answer.node() + answer.reader(), answer));
        return latest.values();
    }
}
