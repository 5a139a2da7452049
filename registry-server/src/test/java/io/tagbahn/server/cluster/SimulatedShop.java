// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Iri;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.NewToken;
import io.tagbahn.model.OntologyReceipt;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.model.TokenRule;
import io.tagbahn.server.access.Access;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.service.ontology.ChangeResult;
import io.tagbahn.server.service.ontology.OntologyPut;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A simulated cluster that requires tokens and serves every API. The namespace {@code preview} has no instances of its
 * own, and falls back to {@code blue} at first. Anonymous callers may read it.
 */
final class SimulatedShop {
    static final Namespace PREVIEW = new Namespace("preview");
    static final Namespace BLUE = new Namespace("blue");
    static final Namespace GREEN = new Namespace("green");

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    final SimulatedCluster cluster;
    final CallContext operator;

    private final Map<SimulatedNode, SimulatedApis> apis = new HashMap<>();

    /** Starts the nodes, and registers {@code blue-0} and {@code green-0} in their namespaces. */
    SimulatedShop(long seed, int nodes) {
        this(new SimulatedCluster(seed, 3), nodes);
    }

    SimulatedShop(SimulatedCluster cluster, int nodes) {
        this.cluster = cluster;
        cluster.members.weight(2);
        cluster.withServices = true;
        cluster.servicesNeedTokens = true;
        cluster.anonymous = Optional.of(Access.anonymousRule(List.of(PREVIEW.name())));
        cluster.startAll(nodes);
        cluster.running().forEach(this::at);
        cluster.run(Duration.ofSeconds(1));
        operator = CallContext.NONE.withToken(
                Optional.of(token("read,register,operate,ontology namespace=*", Optional.empty())
                        .token()));
        for (Namespace namespace : List.of(BLUE, GREEN)) {
            await(setFallback("n0", namespace, List.of()));
            await(register("n0", namespace, 0));
        }
        await(setFallback("n0", PREVIEW, List.of(BLUE)));
    }

    /** Returns a node's APIs, which start on first use. */
    SimulatedApis at(SimulatedNode node) {
        return apis.computeIfAbsent(node, SimulatedApis::start);
    }

    SimulatedApis at(String node) {
        return at(cluster.node(node));
    }

    <T> T await(CompletionStage<T> call) {
        CompletableFuture<T> result = call.toCompletableFuture();
        assertThat(cluster.runUntil(result::isDone, PATIENCE)).isTrue();
        return result.join();
    }

    /** Returns a token that every node has. */
    NewToken token(String rule, Optional<Duration> ttl) {
        TokenRequest request = TokenRequest.of(TokenRule.parse(rule), ttl, Optional.empty());
        Token.Created created = Token.create(
                request, Token.BOOTSTRAP, Instant.ofEpochMilli(cluster.now().epochMillis()), cluster.random);
        assertThat(await(cluster.node("n0").tokens.replicate(List.of(created.token()), cluster.deadline()))
                        .missing())
                .isEmpty();
        return created.toNewToken(List.of());
    }

    NewToken readerToken() {
        return token("read namespace=*", Optional.empty());
    }

    <T> CompletionStage<T> call(String node, Function<Services, CompletionStage<T>> request) {
        return cluster.call(cluster.node(node), deadline -> request.apply(at(node).services()));
    }

    /** Completes with the nodes that were not told. */
    CompletionStage<List<String>> revoke(String node, NewToken token) {
        return call(node, services -> services.access().revoke(token.info().id(), operator));
    }

    CompletionStage<Void> setFallback(String node, Namespace namespace, List<Namespace> fallback) {
        return call(node, services -> services.namespaces().put(new NamespaceInfo(namespace, fallback), operator));
    }

    static String host(Namespace namespace, int number) {
        return namespace + "-" + number;
    }

    CompletionStage<LeaseGrant> register(String node, Namespace namespace, int number) {
        return register(node, namespace, number, Map.of());
    }

    CompletionStage<LeaseGrant> register(String node, Namespace namespace, int number, Map<String, String> metadata) {
        String host = host(namespace, number);
        RegisterRequest request = new RegisterRequest(
                Instance.of(new ServiceName(ReadPath.SERVICE), HostPort.parse(host + ".test:80"))
                        .withId(new InstanceId(host))
                        .withMetadata(metadata),
                Tag.parseAll("tags", List.of(ReadPath.TAG)),
                Optional.of(Duration.ofHours(1)),
                RegisterMode.REPLACE,
                OptionalLong.empty());
        return call(node, services -> services.registry().register(request, operator.withNamespace(namespace)));
    }

    /** Registers the only instance of a service, whose id is the service's name. */
    CompletionStage<LeaseGrant> register(String node, Namespace namespace, String service, List<String> tags) {
        RegisterRequest request = new RegisterRequest(
                Instance.of(new ServiceName(service), HostPort.parse("10.0.0.1:80"))
                        .withId(new InstanceId(service)),
                Tag.parseAll("tags", tags),
                Optional.of(Duration.ofHours(1)),
                RegisterMode.REPLACE,
                OptionalLong.empty());
        return call(node, services -> services.registry().register(request, operator.withNamespace(namespace)));
    }

    /** Uploads a taxonomy in which {@code urn:x:card} is a payment, and {@code urn:x:wallet} is below the given concept. */
    CompletionStage<OntologyReceipt> placeWallet(String node, String parent) {
        String turtle = """
                @prefix : <urn:x:> . @prefix rdfs: <http://www.w3.org/2000/01/rdf-schema#> .
                :shipping a rdfs:Class . :card rdfs:subClassOf :payment . :wallet rdfs:subClassOf :%s .
                """.formatted(parent);
        OntologyPut put = new OntologyPut(
                new Iri("urn:x:shop"),
                StandardCharsets.UTF_8.encode(turtle),
                "text/turtle",
                Optional.empty(),
                ChangeOptions.APPLY,
                true);
        return call(node, services -> services.ontologies().put(put, operator).thenApply(ChangeResult::receipt));
    }

    CompletionStage<Void> deregister(String node, Namespace namespace, LeaseRef lease) {
        return call(node, services -> services.registry().deregister(lease, operator.withNamespace(namespace)));
    }

    /** Sends a read, which waits in the socket while the node is paused. It reads {@code blue} unless it can fall back. */
    CompletableFuture<ReadPath.Answer> read(
            String node, ReadPath path, Optional<NewToken> token, Optional<String> position) {
        CallContext context =
                CallContext.NONE.withToken(token.map(NewToken::token)).withNamespace(path.fallsBack() ? PREVIEW : BLUE);
        CompletableFuture<Boolean> arrived = new CompletableFuture<>();
        SimulatedApis target = at(node);
        CompletableFuture<ReadPath.Answer> answer = arrived.thenCompose(any -> path.read(target, context, position));
        target.node().process.runTimer(() -> arrived.complete(true));
        return answer;
    }
}
