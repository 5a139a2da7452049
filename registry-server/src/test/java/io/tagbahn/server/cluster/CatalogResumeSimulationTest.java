// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static io.tagbahn.server.cluster.SimulatedShop.BLUE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegistryException;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.sim.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;

/**
 * Mixes registrations with joins, leaves, crashes, pauses and changes of the ontology, for readers of the catalog that keep changing
 * nodes. Each page is checked against the writes that were acknowledged before its request.
 */
@Tag("extended")
class CatalogResumeSimulationTest {

    @Seeds(count = 6, always = 6)
    void readersConvergeWithoutLosingEntriesOrDownloadingAgain(long seed) {
        new Scenario(seed).run();
    }

    private static final class Scenario {
        private static final List<Namespace> NAMESPACES = List.of(Namespace.DEFAULT, BLUE);
        private static final long NEVER = Long.MAX_VALUE;

        /** The limits of each kind of token, and the entries that it sees under every ontology. */
        private static final Map<String, Predicate<String>> TOKENS = new TreeMap<>(Map.of(
                "", entry -> true,
                "name-prefix=s1", entry -> entry.startsWith("s1"),
                "concept=urn:x:payment tag-prefix=urn:open:", entry -> entry.startsWith("urn:open:")));

        /** An instance with entries that no other instance has. */
        private static final class Service {
            final Namespace namespace;
            final String name;
            final List<String> entries;
            long generation;
            long registeredNanos = NEVER;
            boolean isLeaving;
            long leftNanos = NEVER;

            Service(Namespace namespace, int number) {
                this.namespace = namespace;
                this.name = "s" + number;
                this.entries = List.of(name, "urn:open:" + number, "urn:secret:" + number);
            }
        }

        private final SimulatedCluster cluster;
        private final SimulatedShop shop;
        private final int nodes;
        private final List<Service> services = new ArrayList<>();
        private final List<SimulatedCatalogReader> readers = new ArrayList<>();
        private final List<String> events = new ArrayList<>();
        private final List<String> violations = new ArrayList<>();
        private boolean isWriting = true;

        Scenario(long seed) {
            nodes = seed % 2 == 0 ? 5 : 3;
            cluster = new SimulatedCluster(seed, seed % 3 == 0 ? 3 : 2);
            shop = new SimulatedShop(cluster, nodes);
            events.add("seed " + seed);
        }

        void run() {
            shop.await(shop.placeWallet("n0", "payment"));
            for (int i = 0; i < 100; i++) {
                shop.await(register());
            }
            NAMESPACES.forEach(this::startReaders);
            keepWriting();
            List<Consumer<SimulatedNode>> faults = new ArrayList<>(List.of(
                    node -> restart(node, "crash", cluster::crash),
                    node -> restart(node, "kill", cluster::kill),
                    node -> restart(node, "leave", cluster::leave),
                    this::pause));
            while (!faults.isEmpty()) {
                String parent = faults.size() % 2 == 0 ? "shipping" : "payment";
                cluster.at(upTo(3_000), () -> shop.placeWallet(any(cluster.running()).id, parent));
                faults.remove(cluster.random.nextInt(faults.size())).accept(any(cluster.running()));
                assertThat(cluster.runUntil(
                                () -> cluster.running().size() == nodes && cluster.allReady(), Duration.ofMinutes(2)))
                        .as("%s", events)
                        .isTrue();
            }
            isWriting = false;
            cluster.run(Duration.ofSeconds(15));

            assertThat(violations.stream().limit(10)).as("%s", events).isEmpty();
            for (SimulatedCatalogReader reader : readers) {
                assertThat(reader.entries)
                        .as("%s", events)
                        .isNotEmpty()
                        .containsExactlyElementsOf(reader.listing("n0"));
                assertThat(reader.incomplete).as("%s", events).isFalse();
                assertThat(reader.waste).as("%s", events).isEmpty();
            }
            assertThat(readers).as("%s", events).anyMatch(reader -> reader.resumptions > 0);
        }

        private void restart(SimulatedNode node, String how, Consumer<String> stop) {
            events.add(at(how + " " + node.id));
            stop.accept(node.id);
            assertThat(cluster.runUntil(() -> !cluster.running().contains(node), Duration.ofMinutes(1)))
                    .isTrue();
            cluster.run(upTo(10_000).plusSeconds(1));
            events.add(at("start " + node.id));
            cluster.start(node.number);
        }

        private void pause(SimulatedNode node) {
            Duration length = upTo(6_000);
            events.add(at("pause " + node.id + " for " + length));
            node.process.pause(length);
            cluster.run(length.plusSeconds(2));
        }

        private void keepWriting() {
            Service service = any(services);
            if (service.isLeaving || service.registeredNanos == NEVER || cluster.random.nextInt(3) == 0) {
                register();
            } else {
                service.isLeaving = true;
                shop.deregister(
                                any(cluster.running()).id,
                                service.namespace,
                                new LeaseRef(new InstanceId(service.name), service.generation))
                        .thenRun(() -> service.leftNanos = cluster.nowNanos());
            }
            if (isWriting) {
                cluster.at(upTo(600), this::keepWriting);
            }
        }

        private CompletionStage<Void> register() {
            Service service = new Service(any(NAMESPACES), services.size());
            services.add(service);
            List<String> tags = List.of(service.entries.get(1), service.entries.get(2), "urn:x:wallet");
            return shop.register(any(cluster.running()).id, service.namespace, service.name, tags)
                    .thenAccept(grant -> {
                        service.generation = grant.generation();
                        service.registeredNanos = cluster.nowNanos();
                    });
        }

        private void startReaders(Namespace namespace) {
            TOKENS.forEach((limits, isVisible) -> {
                SimulatedCatalogReader reader = new SimulatedCatalogReader(shop, namespace, limits);
                reader.limit = any(List.of(10, 100_000));
                reader.catchUp("n0");
                readers.add(reader);
                keepReading(reader, isVisible, cluster.nowNanos());
            });
        }

        /** @param snapshotNanos when the reader asked for the first of its consecutive pages */
        private void keepReading(SimulatedCatalogReader reader, Predicate<String> isVisible, long snapshotNanos) {
            String node = any(cluster.running()).id;
            Set<String> before = Set.copyOf(reader.entries);
            long askedNanos = reader.isCurrent ? cluster.nowNanos() : snapshotNanos;
            reader.read(node, any(List.of(Duration.ZERO, Duration.ofSeconds(1))))
                    .whenComplete((response, error) -> {
                        if (error != null && !(Futures.cause(error) instanceof RegistryException)) {
                            violations.add(at(node + " failed with " + error));
                        } else if (error == null && !reader.incomplete) {
                            for (Service service : services) {
                                if (service.namespace.equals(reader.namespace)) {
                                    service.entries.stream()
                                            .filter(isVisible)
                                            .forEach(entry -> judge(
                                                            service,
                                                            askedNanos,
                                                            before.contains(entry),
                                                            reader.entries.contains(entry),
                                                            reader.isCurrent)
                                                    .ifPresent(fault ->
                                                            violations.add(at(node + " " + fault + " " + entry))));
                                }
                            }
                        }
                        cluster.at(upTo(200), () -> keepReading(reader, isVisible, askedNanos));
                    });
        }

        private static Optional<String> judge(
                Service service, long askedNanos, boolean had, boolean has, boolean isCurrent) {
            if (!has && service.registeredNanos < askedNanos && !service.isLeaving) {
                return had ? Optional.of("took away") : Optional.of("lacked").filter(fault -> isCurrent);
            }
            return Optional.of("brought back")
                    .filter(fault -> has && !had && isCurrent && service.leftNanos < askedNanos);
        }

        private String at(String event) {
            return cluster.nowNanos() / SimulatedCluster.MILLI + " ms: " + event;
        }

        private <T> T any(List<T> choices) {
            return choices.get(cluster.random.nextInt(choices.size()));
        }

        private Duration upTo(int millis) {
            return Duration.ofMillis(1 + cluster.random.nextInt(millis));
        }
    }
}
