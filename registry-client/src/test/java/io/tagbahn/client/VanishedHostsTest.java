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
    private RegistryClient limited;
    private SemanticCopy copy;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        Token.Created first = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
        TokenInbox.of(folder).put(first.token());
        node = TestNodes.start(folder, Map.of("access.mode", "tokens", "cluster.plain", "true"));
        operator = connect(first.toNewToken(List.of()).token());
        TokenRequest request = TokenRequest.of(
                TokenRule.parse("read tag-prefix=" + NS + " tag-prefix=urn:"), Optional.empty(), Optional.empty());
        limited = connect(await().ignoreExceptions()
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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lastHostThatGivesUpItsTagsGetsNoMoreCalls(boolean isVisible) {
        register(host(1), 1, HOUR);
        awaitAll(1);
        retag(host(1), isVisible ? NS + "stock" : "stock", HOUR);
        ways.keySet().removeIf(name -> name.endsWith("by name"));

        awaitAll(NONE);
    }

    private void retag(Instance host, String tag, Duration lease) {
        operator.advertise(new RegisterRequest(
                host, List.of(Tag.parse(tag)), Optional.of(lease), RegisterMode.REPLACE, OptionalLong.empty()));
    }

    private void awaitVanished(Instance host) {
        await().until(() -> operator.inventory().find(List.of(host.id())).stream()
                .noneMatch(found -> found.instance().status() == InstanceStatus.UP));
    }

    /** Only the green host still qualifies when it vanishes, and does not crash. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void hostsThatGaveUpTheirTagsAreNotCalledAgainWhenAllVanish(boolean expire) throws IOException {
        List<ServerSocket> listeners = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            listeners.add(open(new ServerSocket(0, 1_000, InetAddress.getLoopbackAddress())));
        }
        List<Instance> hosts =
                listeners.stream().map(VanishedHostsTest::checked).toList();
        List<Instance> blue = hosts.subList(0, 2);
        Instance green = hosts.get(2);
        Instance last = hosts.get(3);
        Duration lease = expire ? Duration.ofSeconds(3) : HOUR;
        ways.keySet().removeIf(name -> name.endsWith("by name"));
        for (int i = 0; i < hosts.size(); i++) {
            register(hosts.get(i), 1 + i, HOUR);
            if (i > 0) {
                boolean isBlue = blue.contains(hosts.get(i - 1));
                if (isBlue) {
                    retag(hosts.get(i - 1), NS + "stock", HOUR);
                } else if (expire) {
                    register(green, i, lease);
                } else {
                    listeners.get(i - 1).close();
                }
            }
            awaitOnly(hosts.get(i).port());
        }
        if (expire) {
            blue.forEach(host -> retag(host, NS + "stock", lease));
            register(last, 4, lease);
        } else {
            for (ServerSocket listener : listeners.subList(0, 2)) {
                listener.close();
            }
            blue.forEach(this::awaitVanished);
            listeners.get(3).close();
        }
        hosts.forEach(this::awaitVanished);
        crashed.add(last.port());

        awaitOnly(green.port());
    }

    @Test
    void failingHostThatChangesItsTagsGetsCallsForAsLongAsItMatches() throws IOException {
        operator.ontologies().put(TestShop.ontology(":wallet rdfs:subClassOf :payment . :stock a owl:Class ."));
        ways.clear();
        SemanticCopy current = open(SemanticCopy.of(operator, TestShop.rules("").withTags()));
        follow("concept", operator, CallTarget.concept(NS + "payment"));
        follow("concept with a limited token", limited, CallTarget.concept(NS + "payment"));
        follow(
                "query",
                operator,
                CallTarget.query(InstanceQuery.builder().all(NS + "payment").build()));
        follow(
                "concept in a copy",
                Caller.of(current, TestShop.PAYMENT, CONFIG),
                InstanceWatch.of(current, TestShop.PAYMENT, InstanceWatch.Listener.NONE));
        ServerSocket listener = open(new ServerSocket(0, 1_000, InetAddress.getLoopbackAddress()));
        Instance host = checked(listener);
        retag(host, CARD, HOUR);
        awaitAll(host.port());
        listener.close();
        awaitVanished(host);
        await().until(() -> current.discover(TestShop.PAYMENT).matches().isEmpty());

        retag(host, NS + "wallet", HOUR);
        // A host that the registry cannot judge is dropped 5 seconds after a change.
        await().during(Duration.ofSeconds(7)).until(() -> {
            ways.forEach((name, way) -> assertThat(portOf(way)).as(name).isEqualTo(host.port()));
            return true;
        });

        retag(host, NS + "stock", HOUR);
        awaitAll(NONE);
    }

    private void awaitOnly(int port) {
        ways.forEach((name, way) -> await(name)
                .ignoreException(NotSent.class)
                .until(() -> Stream.generate(() -> portOf(way)).limit(30).allMatch(each -> each == port)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void vanishedHostIsJudgedByThePresentOntologies(boolean expires) throws IOException {
        operator.ontologies().put(TestShop.ontology(""));
        ways.clear();
        SemanticCopy current = open(SemanticCopy.of(operator, TestShop.rules("").withTags()));
        SparqlSelector selector =
                TestShop.selector("{ ?provider a :card FILTER NOT EXISTS { ?provider :suspended true } }");
        follow("concept", limited, CallTarget.concept(NS + "payment"));
        TokenRequest request =
                TokenRequest.of(TokenRule.parse("read concept=" + NS + "payment"), Optional.empty(), Optional.empty());
        follow(
                "the concept of its token",
                connect(operator.tokens().create(request).token()),
                CallTarget.concept(NS + "payment"));
        follow(
                "query",
                limited,
                CallTarget.query(InstanceQuery.builder().all(NS + "payment").build()));
        follow(
                "concept in a copy",
                Caller.of(current, TestShop.PAYMENT, CONFIG),
                InstanceWatch.of(current, TestShop.PAYMENT, InstanceWatch.Listener.NONE));
        follow(
                "selector",
                Caller.of(current, selector, CONFIG),
                InstanceWatch.of(current, selector, InstanceWatch.Listener.NONE));
        ServerSocket listener = open(new ServerSocket(0, 1_000, InetAddress.getLoopbackAddress()));
        Instance host = checked(listener);
        List<Tag> tags = Stream.concat(Stream.of(CARD), Stream.of(TestShop.describe(":acme a :card .")))
                .map(Tag::parse)
                .toList();
        operator.advertise(
                new RegisterRequest(host, tags, Optional.of(HOUR), RegisterMode.REPLACE, OptionalLong.empty()));
        awaitAll(host.port());
        if (expires) {
            operator.advertise(new RegisterRequest(
                    host, tags, Optional.of(Duration.ofSeconds(1)), RegisterMode.REPLACE, OptionalLong.empty()));
        } else {
            listener.close();
        }
        await().until(() -> current.select(selector).matches().isEmpty());

        String earlier = current.select(selector).ontologyVersion();
        operator.ontologies().put(TestShop.ontology(":wallet rdfs:subClassOf :payment . :giro :suspended true ."));
        await().until(() -> !current.select(selector).ontologyVersion().equals(earlier));
        awaitAll(host.port());

        OntologyFile shop = TestShop.ontology("");
        operator.ontologies()
                .withForce()
                .put(
                        new OntologyFile(
                                shop.iri(),
                                shop.format(),
                                TestShop.utf8(
                                        ":card a owl:Class . :fast-payment a owl:Class . :wallet rdfs:subClassOf :payment . :acme :suspended true .")));
        awaitAll(NONE);
    }
}
