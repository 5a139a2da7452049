// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.HostView;
import io.tagbahn.model.Instance;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.TagPeers;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.RegistryCluster;
import io.tagbahn.server.node.disk.TokenInbox;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * One client against real nodes, while its callbacks throw, block and are interrupted, and the nodes freeze, restart empty and
 * refuse its token. The seed fixes the sequence of faults, but not their timing.
 */
@Tag("slow")
class SeededFaultsTest {

    private static final String SERVICE = "cards";

    private static final int ROUNDS = 12;

    /** The instance that is registered after the faults have ended. */
    private static final int LAST_PORT = 9_999;

    private enum Behaviour {
        NORMAL,
        THROWS,
        THROWS_ERROR,
        BLOCKS,
        IS_INTERRUPTED
    }

    /** A watch and the last result that its listener has seen. */
    private final class Watcher implements WatchListener<TagPeers> {
        private final Behaviour behaviour = anyBehaviour();
        private volatile Set<Integer> ports = Set.of();

        @Override
        public void changed(TagPeers peers) {
            ports = portsOf(peers.allInstances());
            act(behaviour);
        }

        @Override
        public void failed(RegistryException error) {
            act(behaviour);
        }
    }

    private record OpenWatch(Watch watch, Watcher watcher) {}

    @TempDir
    private Path folder;

    private final Random random = new Random(0);
    private final Thread testThread = Thread.currentThread();
    private final CompletableFuture<Void> faultsEnded = new CompletableFuture<>();
    private final List<String> history = new ArrayList<>();
    private final List<Registration> registrations = new ArrayList<>();
    private final List<Registration> closedRegistrations = new ArrayList<>();
    private final List<OpenWatch> watches = new ArrayList<>();
    private final List<Watcher> closedWatchers = new ArrayList<>();
    private final Token.Created known = newToken();
    private final String validToken = known.toNewToken(List.of()).token();
    private volatile String token = validToken;
    private volatile Behaviour supplier = Behaviour.NORMAL;
    private int nextPort = 8_000;

    @Test
    void clientRecoversFromFaultsOfOneNode() throws IOException {
        run(2, 1);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 7})
    void clientRecoversFromFaultsOfACluster(long seed) throws IOException {
        run(seed, 3);
    }

    private static Token.Created newToken() {
        return Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
    }

    private void run(long seed, int size) throws IOException {
        random.setSeed(seed);
        history.add("seed " + seed);
        TokenInbox.of(RegistryCluster.dataDirectory(folder, 0)).put(known.token());
        try (TestCluster cluster = new TestCluster(folder, size, Map.of("access.mode", "tokens"));
                RegistryClient observer =
                        RegistryClient.connect(withShortLeases(cluster.direct().withToken(validToken))
                                .withKept(KeptConfig.defaults().none()));
                RegistryClient client = RegistryClient.connect(withShortLeases(cluster.throughLinks())
                        .withCall(CallConfig.defaults())
                        .withKept(KeptConfig.defaults().withRefillTime(Duration.ofSeconds(3)))
                        .withToken(TokenSource.from(this::supplyToken)));
                Caller caller = Caller.of(
                        client,
                        CallTarget.named(SERVICE),
                        CallerConfig.defaults(),
                        FailureKind::of,
                        event -> act(Behaviour.BLOCKS))) {
            try {
                IntStream.range(0, size).forEach(index -> awaitToken(cluster.node(index)));
                // The observer's heartbeats pace the rounds, so that faults last long enough for leases to expire.
                await().ignoreExceptions().until(() -> observer.register("clock", "10.0.0.9:1") != null);
                for (int i = 0; i < 3; i++) {
                    registrations.add(keepRegistered(client));
                    openWatch(client);
                }
                await().until(() ->
                        registrations.stream().allMatch(each -> each.grant().isPresent()));
                for (int round = 0; round < ROUNDS; round++) {
                    injectFault(cluster, size);
                    useClient(client);
                    useClient(client);
                    long calls = observer.counters().calls();
                    await().until(() -> observer.counters().calls() > calls);
                }
            } finally {
                token = validToken;
                faultsEnded.complete(null);
                IntStream.range(0, size).forEach(index -> cluster.link(index).restore());
            }
            assertRecovered(observer, caller);
        }
    }

    /** Waits until the token has reached this node, which would otherwise refuse a first registration for good. */
    private void awaitToken(Node node) {
        try (RegistryClient probe =
                RegistryClient.connect(TestClients.patient(node).withToken(validToken))) {
            await().ignoreExceptions().until(() -> probe.allNames() != null);
        }
    }

    private static RegistryClientConfig withShortLeases(RegistryClientConfig config) {
        return config.withLease(config.lease().withDuration(Duration.ofSeconds(1)));
    }

    // ------------------------------------------------------------ faults

    private Behaviour anyBehaviour() {
        return Behaviour.values()[random.nextInt(Behaviour.values().length)];
    }

    private void act(Behaviour behaviour) {
        if (faultsEnded.isDone() || Thread.currentThread().equals(testThread)) {
            return;
        }
        switch (behaviour) {
            case NORMAL -> {}
            case THROWS -> throw new IllegalStateException("thrown by the test");
            case THROWS_ERROR -> throw new NoClassDefFoundError("thrown by the test");
            case BLOCKS -> faultsEnded.join();
            case IS_INTERRUPTED -> Thread.currentThread().interrupt();
        }
    }

    private Optional<String> supplyToken() {
        act(supplier);
        return Optional.of(token);
    }

    private void injectFault(TestCluster cluster, int size) {
        int node = random.nextInt(size);
        switch (random.nextInt(7)) {
            case 0 -> step("freeze " + node, cluster.link(node)::freeze);
            case 1 -> step("thaw " + node, cluster.link(node)::restore);
            case 2 -> step("restart " + node, () -> cluster.restart(List.of(node)));
            case 3 ->
                step(
                        "restart all",
                        () -> cluster.restart(IntStream.range(0, size).boxed().toList()));
            case 4 -> {
                token = token.equals(validToken)
                        ? newToken().toNewToken(List.of()).token()
                        : validToken;
                history.add(token.equals(validToken) ? "accept the token" : "refuse the token");
            }
            default -> {
                supplier = anyBehaviour();
                history.add("supplier " + supplier);
            }
        }
    }

    private void step(String name, Runnable action) {
        history.add(name);
        action.run();
    }

    // ------------------------------------------------------------ the application

    private void useClient(RegistryClient client) {
        switch (random.nextInt(6)) {
            case 0 -> step("register", () -> registrations.add(keepRegistered(client)));
            case 1 -> step("register, interrupted", () -> registerInterrupted(client));
            case 2 -> step("deregister", this::deregister);
            case 3 -> step("watch", () -> openWatch(client));
            case 4 -> step("close a watch", this::closeWatch);
            default -> {
                Behaviour behaviour = anyBehaviour();
                step("look up", () -> client.discoverAsync(SERVICE).whenComplete((peers, error) -> act(behaviour)));
            }
        }
    }

    private Registration keepRegistered(RegistryClient client) {
        Behaviour behaviour = anyBehaviour();
        return client.keepRegistered(
                SimulatedClient.instance(SERVICE, nextPort++), List.of(), new RegistrationListener() {
                    @Override
                    public void onRegistered(Registration registration, LeaseGrant grant) {
                        act(behaviour);
                    }

                    @Override
                    public void onLost(Registration registration) {
                        act(behaviour);
                    }
                });
    }

    private void registerInterrupted(RegistryClient client) {
        Thread.currentThread().interrupt();
        try {
            registrations.add(client.register(SimulatedClient.instance(SERVICE, nextPort++), List.of()));
        } catch (RegistryException e) {
            history.add("no handle");
        }
        assertThat(Thread.interrupted()).isTrue();
    }

    private void deregister() {
        if (registrations.size() > 1) {
            Registration registration = registrations.remove(random.nextInt(registrations.size()));
            closedRegistrations.add(registration);
            registration.deregisterAsync();
        }
    }

    private void openWatch(RegistryClient client) {
        Watcher watcher = new Watcher();
        watches.add(new OpenWatch(client.watch(List.of(SERVICE), watcher), watcher));
    }

    private void closeWatch() {
        if (watches.size() > 1) {
            OpenWatch open = watches.remove(random.nextInt(watches.size()));
            open.watch().close();
            closedWatchers.add(open.watcher());
        }
    }

    // ------------------------------------------------------------ the outcome

    private static Set<Integer> portsOf(List<Instance> instances) {
        return instances.stream().map(each -> each.address().port()).collect(Collectors.toSet());
    }

    private void assertRecovered(RegistryClient observer, Caller caller) {
        Registration last = observer.keepRegistered(
                SimulatedClient.instance(SERVICE, LAST_PORT), List.of(), RegistrationListener.NONE);
        String story = history.toString();
        await().ignoreExceptionsInstanceOf(RegistryException.class).untilAsserted(() -> {
            List<Registration> open = new ArrayList<>(registrations);
            open.add(last);
            Set<Integer> expected =
                    portsOf(open.stream().map(Registration::instance).toList());
            assertThat(open).as(story).extracting(Registration::state).containsOnly(RegistrationState.REGISTERED);
            assertThat(closedRegistrations)
                    .as(story)
                    .allMatch(each -> each.state().isFinal());
            assertThat(portsOf(observer.discover(SERVICE).instances()))
                    .as(story)
                    .isEqualTo(expected);
            assertThat(watches)
                    .as(story)
                    .extracting(each -> each.watcher().ports)
                    .containsOnly(expected);
            // A caller also keeps lost instances for the grace period.
            assertThat(portsOf(caller.hosts().stream().map(HostView::instance).toList()))
                    .as(story)
                    .containsAll(expected);
        });
        assertThat(closedWatchers).as(story).noneMatch(watcher -> watcher.ports.contains(LAST_PORT));
    }
}
