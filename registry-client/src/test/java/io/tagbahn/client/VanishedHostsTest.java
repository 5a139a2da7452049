// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.client.TestShop.NS;
import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.InstanceWatch;
import io.tagbahn.client.calls.NoHosts;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.client.calls.RetryConfig;
import io.tagbahn.client.calls.SpreadConfig;
import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.model.TokenRule;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import io.tagbahn.server.node.disk.TokenInbox;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every way to call or watch a service treats the hosts that leave a real node alike. Only the name needs more than a token for the tags. */
@org.junit.jupiter.api.Tag("extended")
@SuppressWarnings("NullAway.Init") // start() sets the fields
class VanishedHostsTest {

    private static final int NONE = 0;
    private static final Duration HOUR = Duration.ofHours(1);
    private static final String CARD = NS + "card";
    private static final SparqlSelector CHEAPEST = TestShop.cheapest(1);
    private static final CallerConfig CONFIG = CallerConfig.unguarded()
            .withRetry(RetryConfig.defaults())
            .withTimeout(PATIENCE)
            .withSpread(SpreadConfig.defaults().withKeepWhenEmpty(HOUR));

    private final List<AutoCloseable> opened = new ArrayList<>();
    /** Each way returns the port that takes a call. */
    private final Map<String, Supplier<Integer>> ways = new LinkedHashMap<>();

    private final AtomicInteger values = new AtomicInteger(100);
    private final List<Integer> crashed = new ArrayList<>();
    private Node node;
    private RegistryClient operator;
    private SemanticCopy copy;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        Token.Created first = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
        TokenInbox.of(folder).put(first.token());
        node = TestNodes.start(folder, Map.of("access.mode", "tokens", "cluster.plain", "true"));
        operator = connect(first.toNewToken(List.of()).token());
        TokenRequest request = TokenRequest.of(
                TokenRule.parse("read tag-prefix=" + NS + " tag-prefix=urn:"), Optional.empty(), Optional.empty());
        RegistryClient limited = connect(await().ignoreExceptions()
                .until(() -> operator.tokens().create(request).token(), token -> true));
        copy = open(SemanticCopy.of(operator, List.of(), TestShop.rules("").withTags()));
        follow("name", operator, CallTarget.named("pay"));
        follow("tag", limited, CallTarget.tagged(CARD));
        follow("concept", limited, CallTarget.concept(CARD));
        follow(
                "query",
                limited,
                CallTarget.query(InstanceQuery.builder().all(CARD).build()));
        follow(
                "concept in a copy",
                Caller.of(copy, MatchQuery.parse(CARD), CONFIG),
                InstanceWatch.of(copy, MatchQuery.parse(CARD), InstanceWatch.Listener.NONE));
        SparqlSelector fixed = CHEAPEST.with("max", 50);
        Caller selecting = Caller.of(copy, fixed, CONFIG);
        follow("selector", selecting, InstanceWatch.of(copy, fixed, InstanceWatch.Listener.NONE));
        ways.put(
                "new value",
                () -> selecting.call(
                        CHEAPEST.with("max", values.incrementAndGet()),
                        PATIENCE,
                        Idempotency.NOT_IDEMPOTENT,
                        this::attempt));
    }

    private RegistryClient connect(String token) {
        return open(RegistryClient.connect(TestClients.patient(node)
                .withToken(token)
                .withKept(KeptConfig.defaults().withRefillTime(HOUR))));
    }

    private void follow(String name, RegistryClient client, CallTarget target) {
        follow(name, Caller.of(client, target, CONFIG), InstanceWatch.of(client, target, InstanceWatch.Listener.NONE));
    }

    private void follow(String name, Caller caller, InstanceWatch watch) {
        open(caller);
        open(watch);
        ways.put("caller by " + name, () -> caller.call(Idempotency.NOT_IDEMPOTENT, this::attempt));
        ways.put(
                "watch by " + name,
                () -> Stream.concat(watch.instances().stream(), watch.ranking().backups().stream())
                        .flatMap(List::stream)
                        .map(Instance::port)
                        .filter(port -> !crashed.contains(port))
                        .findFirst()
                        .orElse(NONE));
    }

    private int attempt(CalledHost host) {
        if (crashed.contains(host.instance().port())) {
            throw new NotSent("refused");
        }
        return host.instance().port();
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.add(0, resource);
        return resource;
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        node.kill();
    }

    private LeaseRef register(Instance host, int fee, Duration lease) {
        List<Tag> tags = Stream.concat(Stream.of(CARD), Stream.of(TestShop.offer("p" + fee, fee)))
                .map(Tag::parse)
                .toList();
        LeaseGrant grant = operator.advertise(
                new RegisterRequest(host, tags, Optional.of(lease), RegisterMode.REPLACE, OptionalLong.empty()));
        return new LeaseRef(host.id(), grant.generation());
    }

    private static Instance host(int port) {
        return Instance.of(new ServiceName("pay"), HostPort.parse("127.0.0.1:" + port));
    }

    private static Instance checked(ServerSocket listener) {
        return host(listener.getLocalPort())
                .withCheck(HealthCheck.of(new HealthProbe.Tcp())
                        .every(HealthCheck.INTERVAL_MIN)
                        .withTimes(1, 1));
    }

    private void awaitAll(int port) {
        ways.forEach((name, way) -> await(name).ignoreException(NotSent.class).until(() -> portOf(way) == port));
    }

    private static int portOf(Supplier<Integer> way) {
        try {
            return way.get();
        } catch (NoHosts e) {
            return NONE;
        }
    }

    /** Waits until the copy has dropped all hosts, which takes longest, and makes calls meanwhile. */
    private void vanishWithoutALostCall(List<Integer> ports) {
        await().until(() -> {
            boolean isGone = copy.select(CHEAPEST.with("max", 50)).matches().isEmpty();
            ways.forEach((name, way) -> assertThat(way.get()).as(name).isIn(ports));
            return isGone;
        });
    }

    @Test
    void hostsThatFailAWrongCheckGetCallsUntilAnotherQualifiesOrTheyAreDrained() throws IOException {
        ServerSocket cheap = open(new ServerSocket(0, 1_000, InetAddress.getLoopbackAddress()));
        ServerSocket dear = open(new ServerSocket(0, 1_000, InetAddress.getLoopbackAddress()));
        Instance first = checked(cheap);
        Instance second = checked(dear);
        register(first, 1, HOUR);
        awaitAll(first.port());
        register(second, 2, HOUR);
        cheap.close();
        awaitAll(second.port());
        dear.close();

        vanishWithoutALostCall(List.of(first.port(), second.port()));
        assertThat(operator.inventory().withdrawnAsync(List.of(first.id())))
                .succeedsWithin(PATIENCE)
                .isEqualTo(List.of(first.id()));
        crashed.add(second.port());
        awaitAll(first.port());

        LeaseRef other = register(host(3), 3, HOUR);
        awaitAll(3);
        operator.deregister(other);
        awaitAll(first.port());

        List.of(first, second).forEach(host -> operator.setStatus(host.id(), InstanceStatus.DRAINING));
        awaitAll(NONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void hostWhoseLeaseExpiresGetsCallsUntilItIsWithdrawn(boolean isDrained) {
        LeaseRef earlier = register(host(1), 1, HOUR);
        awaitAll(1);
        operator.deregister(earlier);
        awaitAll(NONE);
        register(host(1), 1, HOUR);
        awaitAll(1);
        LeaseRef lease = register(host(1), 1, Duration.ofSeconds(1));

        vanishWithoutALostCall(List.of(1));

        if (isDrained) {
            register(host(1).withStatus(InstanceStatus.DRAINING), 1, HOUR);
        } else {
            operator.deregister(lease);
        }
        awaitAll(NONE);
    }

    @Test
    void tokenThatMayNotReadAFallbackTellsItsWithdrawnHostsFromTheVanishedOnes() {
        Namespace prod = new Namespace("prod");
        operator.namespaces().put(new NamespaceInfo(prod, List.of(Namespace.DEFAULT)));
        TokenRequest request =
                TokenRequest.of(TokenRule.parse("read namespace=prod"), Optional.empty(), Optional.empty());
        follow("tag in a fallback", connect(operator.tokens().create(request).token()), CallTarget.tagged(CARD));
        register(host(1), 1, HOUR);
        awaitAll(1);
        LeaseRef lease = register(host(1), 1, Duration.ofSeconds(1));

        vanishWithoutALostCall(List.of(1));
        operator.deregister(lease);

        awaitAll(NONE);
    }

    @Test
    void lastHostThatGivesUpItsTagsGetsNoMoreCalls() {
        register(host(1), 1, HOUR);
        awaitAll(1);
        operator.advertise(new RegisterRequest(
                host(1),
                List.of(Tag.parse(NS + "stock")),
                Optional.of(HOUR),
                RegisterMode.REPLACE,
                OptionalLong.empty()));
        ways.keySet().removeIf(name -> name.endsWith("by name"));

        awaitAll(NONE);
    }
}
