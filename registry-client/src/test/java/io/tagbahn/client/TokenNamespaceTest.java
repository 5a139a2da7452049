// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.Instance;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.NewToken;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Scope;
import io.tagbahn.model.TagPeers;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.model.TokenRule;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.model.Unreachable;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.internal.parsing.OntologyParser;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import io.tagbahn.server.node.disk.TokenInbox;
import io.tagbahn.thrift.CallContext;
import io.tagbahn.thrift.CatalogPage;
import io.tagbahn.thrift.CatalogQuery;
import io.tagbahn.thrift.Discovery;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TBinaryProtocol;
import org.apache.thrift.transport.TSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Inference and the cache file of a client whose token chooses its namespace, or may not read its fallback. */
@Tag("extended")
class TokenNamespaceTest {

    private static final Iri SHOP = new Iri("urn:shop");
    private static final byte[] PAYMENTS =
            "<urn:card> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <urn:payment> ."
                    .getBytes(StandardCharsets.UTF_8);

    private static Node node;
    private static RegistryClient operator;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        Token.Created first = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
        TokenInbox.of(folder).put(first.token());
        node = TestNodes.start(folder, Map.of("access.mode", "tokens", "cluster.plain", "true"));
        operator = RegistryClient.connect(
                TestClients.patient(node).withToken(first.toNewToken(List.of()).token()));
        await().ignoreExceptions()
                .untilAsserted(() -> operator.namespaces().put(new NamespaceInfo(new Namespace("staging"), List.of())));
        operator.namespaces().put(new NamespaceInfo(new Namespace("preview"), List.of(new Namespace("staging"))));
        operator.ontologies().put(new OntologyFile(SHOP, RdfFormat.TURTLE, PAYMENTS));
        operator.register("cards", "10.0.0.1:1", "urn:card");
        operator.inNamespace("staging").register("cards", "10.0.0.1:2", "urn:card");
    }

    @AfterAll
    static void stop() {
        operator.close();
        node.close();
    }

    private static NewToken reader(String namespace, TokenLimits limits) {
        TokenRule rule = new TokenRule(Set.of(Scope.READ), List.of(namespace), limits);
        return operator.tokens().create(TokenRequest.of(rule, Optional.empty(), Optional.empty()));
    }

    private static String readerOf(String namespace) {
        return reader(namespace, TokenLimits.NONE).token();
    }

    private static List<Integer> ports(List<Instance> instances) {
        return instances.stream().map(Instance::port).toList();
    }

    @Test
    void inferenceFallsBackToANamespaceThatTheTokenMayNotList() {
        List<Ontology> own = List.of(new OntologyParser().parse(SHOP, RdfFormat.TURTLE, PAYMENTS));
        try (RegistryClient client =
                RegistryClient.connect(TestClients.patient(node).withToken(readerOf("preview")))) {
            SemanticAnswer expected = client.semanticDiscover("urn:payment");
            assertThat(ports(expected.instances())).containsExactly(2);
            SemanticCopy copy = SemanticCopy.of(client);

            assertThat(SemanticIndex.over(client).discover("urn:payment")).isEqualTo(expected);
            assertThat(copy.discover("urn:payment")).isEqualTo(expected);
            assertThat(List.of(
                            SemanticIndex.over(client, own).discover("urn:payment"),
                            SemanticCopy.of(client, own).discover("urn:payment")))
                    .allSatisfy(answer -> {
                        assertThat(answer.matches()).isEqualTo(expected.matches());
                        assertThat(answer.diagnostics()).anyMatch(text -> text.contains("in fallback namespaces"));
                    });
            assertThat(SemanticIndex.over(client, List.of())
                            .discover("urn:payment")
                            .matches())
                    .isEmpty();

            try (Registration near = operator.inNamespace("preview").register("cards", "10.0.0.1:3", "urn:card")) {
                await().untilAsserted(() -> assertThat(
                                ports(copy.discover("urn:payment").instances()))
                        .containsExactly(near.instance().port()));
            }
        }
    }

    @Test
    void limitedTokenFollowsOnlyTheTagsAndFactsThatItMayRead() {
        InferenceAgreementTest.define(operator, "team", List.of());
        RegistryClient team = operator.inNamespace("team");
        operator.ontologies().withForce().put(TestShop.ontology(""));
        team.register("cards", "10.0.0.1:1", TestShop.NS + "card", TestShop.fact(":card :settlementDays 1"));
        team.register("wallet", "10.0.0.1:2", TestShop.NS + "wallet", TestShop.fact(":wallet :settlementDays 1"));
        NewToken token = reader(
                "team", new TokenLimits(List.of(), List.of(), List.of(), List.of(new Iri(TestShop.NS + "payment"))));
        try (RegistryClient client =
                RegistryClient.connect(TestClients.patient(node).withToken(token.token()))) {
            SemanticIndex index = SemanticIndex.over(client, TestShop.rules("").withTags());
            SemanticCopy copy = SemanticCopy.of(client, TestShop.rules("").withTags());
            Consumer<List<Integer>> awaitPorts =
                    ports -> await().ignoreExceptions().untilAsserted(() -> {
                        assertThat(TestShop.ports(index.discover(TestShop.FAST_PAYMENT)))
                                .isEqualTo(ports);
                        assertThat(TestShop.ports(copy.discover(TestShop.FAST_PAYMENT)))
                                .isEqualTo(ports);
                        assertThat(copy.size()).isEqualTo(2 * ports.size());
                    });
            awaitPorts.accept(List.of(1));

            operator.ontologies().put(TestShop.ontology(":wallet rdfs:subClassOf :payment ."));
            awaitPorts.accept(List.of(1, 2));
            operator.ontologies().withForce().put(TestShop.ontology(":wallet rdfs:subClassOf :shipping ."));
            team.register("ledger", "10.0.0.1:3", TestShop.provider("ledger", 1));
            awaitPorts.accept(List.of(1));
        }
    }

    @Test
    void limitedReaderMissesNoEntryThatAnOntologyHidDuringItsPoll() throws TException {
        InferenceAgreementTest.define(operator, "restored", List.of());
        OntologyFile original = TestShop.ontology(":wallet rdfs:subClassOf :payment .");
        operator.ontologies().withForce().put(original);
        List<Iri> concepts = List.of(new Iri(TestShop.NS + "payment"));
        NewToken token = reader("restored", new TokenLimits(List.of(), List.of(), List.of(), concepts));
        CatalogQuery query =
                new CatalogQuery().setAllowPartial(true).setContext(new CallContext().setToken(token.token()));
        try (TSocket socket = new TSocket("127.0.0.1", node.address().getPort())) {
            socket.open();
            Discovery.Client stock = new Discovery.Client(new TBinaryProtocol(socket));
            stock.send_catalog(query.setToken(stock.catalog(query).getToken()).setWaitMillis(2_000));

            operator.ontologies().withForce().put(TestShop.ontology(":wallet rdfs:subClassOf :shipping ."));
            operator.inNamespace("restored").register("wallet", "10.0.0.1:1", TestShop.NS + "wallet");
            CatalogPage whileHidden = stock.recv_catalog();
            assertThat(whileHidden.getAdded()).isEmpty();

            operator.ontologies().withForce().put(original);
            assertThat(stock.catalog(query.setToken(whileHidden.getToken())).getAdded())
                    .containsExactly(TestShop.NS + "wallet");
        }
    }

    @Test
    void limitedReaderCannotTellHowManyEntriesAreHidden() throws TException {
        InferenceAgreementTest.define(operator, "crowded", List.of());
        RegistryClient crowded = operator.inNamespace("crowded");
        for (int list = 1; list <= 3; list++) {
            String prefix = "urn:hidden:" + list + ":";
            crowded.register(
                    "prices",
                    "10.0.0.1:" + list,
                    IntStream.range(0, 7_000).mapToObj(i -> prefix + i).toArray(String[]::new));
        }
        crowded.register("shown", "10.0.0.1:4", "urn:z:1");
        NewToken token =
                reader("crowded", new TokenLimits(List.of(), List.of(), List.of("urn:a:", "urn:z:"), List.of()));
        CatalogQuery query =
                new CatalogQuery().setAllowPartial(true).setContext(new CallContext().setToken(token.token()));
        try (TSocket socket = new TSocket("127.0.0.1", node.address().getPort())) {
            socket.open();
            Discovery.Client stock = new Discovery.Client(new TBinaryProtocol(socket));
            CatalogPage only = stock.catalog(query);
            assertThat(only.getAdded()).containsExactly("urn:z:1");
            assertThat(only.isMore()).isFalse();
            crowded.register("late", "10.0.0.1:5", "urn:a:1");
            assertThat(stock.catalog(query.setToken(only.getToken())).getAdded())
                    .containsExactly("urn:a:1");
        }
        try (RegistryClient client =
                RegistryClient.connect(TestClients.patient(node).withToken(token.token()))) {
            SemanticCopy copy = SemanticCopy.of(client, TestShop.rules("").withTags());
            await().untilAsserted(() -> assertThat(copy.size()).isEqualTo(2));
        }
    }

    @Test
    void pagesOfAFilteredCatalogRevealNoHiddenEntry() throws TException {
        InferenceAgreementTest.define(operator, "paged", List.of());
        RegistryClient paged = operator.inNamespace("paged");
        paged.register(
                "hidden",
                "10.0.0.1:1",
                IntStream.range(0, 2_500).mapToObj(i -> "urn:hidden:" + i).toArray(String[]::new));
        paged.register("shown", "10.0.0.1:2", "urn:a:1", "urn:a:2", "urn:a:3", "urn:z:1");
        NewToken token = reader("paged", new TokenLimits(List.of(), List.of(), List.of("urn:a:", "urn:z:"), List.of()));
        CatalogQuery query = new CatalogQuery()
                .setAllowPartial(true)
                .setLimit(2)
                .setContext(new CallContext().setToken(token.token()));
        List<String> listed = new ArrayList<>();
        try (TSocket socket = new TSocket("127.0.0.1", node.address().getPort())) {
            socket.open();
            Discovery.Client stock = new Discovery.Client(new TBinaryProtocol(socket));
            CatalogPage page;
            do {
                page = stock.catalog(query);
                listed.addAll(page.getAdded());
                assertThat(new String(Base64.getUrlDecoder().decode(page.getToken()), StandardCharsets.ISO_8859_1))
                        .doesNotContain("hidden");
                query.setToken(page.getToken());
            } while (page.isMore());
            paged.register("later", "10.0.0.1:3", "urn:hidden:new", "urn:z:2");

            assertThat(listed).containsExactly("urn:a:1", "urn:a:2", "urn:a:3", "urn:z:1");
            assertThat(stock.catalog(query.setLimit(10)).getAdded()).containsExactly("urn:z:2");
        }
    }

    @Test
    void copyServesALimitedTokenUntilItIsRevoked() {
        NewToken token =
                reader("staging", new TokenLimits(List.of(), List.of(), List.of(), List.of(new Iri("urn:payment"))));
        try (RegistryClient client =
                RegistryClient.connect(TestClients.patient(node).withToken(token.token()))) {
            SemanticCopy copy = SemanticCopy.of(client);
            assertThat(ports(copy.discover("urn:payment").instances())).containsExactly(2);

            operator.tokens().revoke(token.info().id());

            await().untilAsserted(() ->
                    assertThatThrownBy(() -> copy.discover("urn:payment")).isInstanceOf(Unauthorized.class));
        }
    }

    @Test
    void firstRegistrationWaitsForARevokedTokenToBeReplacedUnlessItIsFixed(@TempDir Path folder) throws IOException {
        TokenRule rule = new TokenRule(Set.of(Scope.REGISTER), List.of("default"), TokenLimits.NONE);
        TokenRequest request = TokenRequest.of(rule, Optional.empty(), Optional.empty());
        NewToken revoked = operator.tokens().create(request);
        operator.tokens().revoke(revoked.info().id());
        Path file = Files.writeString(folder.resolve("token"), revoked.token());
        Files.setLastModifiedTime(file, FileTime.from(Instant.EPOCH));
        Instance instance = SimulatedClient.instance("invoices", 5);
        try (RegistryClient fixed =
                        RegistryClient.connect(TestClients.patient(node).withToken(revoked.token()));
                RegistryClient rotating =
                        RegistryClient.connect(TestClients.patient(node).withToken(TokenSource.file(file)))) {
            Registration refused = fixed.keepRegistered(instance, List.of(), RegistrationListener.NONE);
            await().until(() -> refused.state() == RegistrationState.REFUSED);
            assertThatThrownBy(() -> rotating.register("refunds", "10.0.0.1:6")).isInstanceOf(Unauthorized.class);

            Registration waiting = rotating.keepRegistered(instance, List.of(), RegistrationListener.NONE);
            assertThat(waiting.lease().firstResponse()).failsWithin(PATIENCE);
            Files.writeString(file, operator.tokens().create(request).token());

            assertThat(waiting.registered()).succeedsWithin(PATIENCE);
        }
    }

    @Test
    void watchIsDeniedOnlyIfItsRevokedTokenHasNotBeenReplaced() {
        NewToken old = reader("default", TokenLimits.NONE);
        AtomicReference<String> token = new AtomicReference<>(old.token());
        AtomicReference<List<Integer>> seen = new AtomicReference<>();
        List<RegistryException> failures = new CopyOnWriteArrayList<>();
        TokenSource source = TokenSource.from(() -> Optional.ofNullable(token.get()));
        try (RegistryClient client =
                RegistryClient.connect(TestClients.patient(node).withToken(source))) {
            client.watch(List.of("parcels"), new WatchListener<>() {
                @Override
                public void changed(TagPeers peers) {
                    seen.set(ports(peers.allInstances()));
                }

                @Override
                public void failed(RegistryException error) {
                    failures.add(error);
                }
            });
            await().untilAsserted(() -> assertThat(seen).hasValue(List.of()));

            NewToken replacement = reader("default", TokenLimits.NONE);
            token.set(replacement.token());
            operator.tokens().revoke(old.info().id());
            operator.register("parcels", "10.0.0.1:4");

            await().untilAsserted(() -> assertThat(seen).hasValue(List.of(4)));
            assertThat(failures).noneMatch(Unauthorized.class::isInstance);

            operator.tokens().revoke(replacement.info().id());
            await().untilAsserted(() -> assertThat(failures).anyMatch(Unauthorized.class::isInstance));
        }
    }

    @Test
    void cacheFileOfTheDefaultNamespaceIsNotServedToAnotherToken(@TempDir Path folder) throws IOException {
        try (TcpProxy link = new TcpProxy(node.address())) {
            RegistryClientConfig config = TestClients.patient(link.address())
                    .withKept(KeptConfig.defaults().withFile(folder.resolve("cache")));
            RegistryClientConfig ofDefault = config.withToken(readerOf("default"));
            try (RegistryClient client = RegistryClient.connect(ofDefault)) {
                client.discover("cards");
                client.withoutFallback().discover("cards");
            }
            link.cut();

            try (RegistryClient client = RegistryClient.connect(config.withToken(readerOf("staging")))) {
                assertThatThrownBy(() -> client.discover("cards"))
                        .isInstanceOfAny(Unreachable.class, OutcomeUnknown.class);
                assertThatThrownBy(() -> client.withoutFallback().discover("cards"))
                        .isInstanceOfAny(Unreachable.class, OutcomeUnknown.class);
            }
            RegistryClientConfig rotated = config.withToken(readerOf("default")).withNamespace("default");
            for (RegistryClientConfig same : List.of(ofDefault, rotated, config)) {
                try (RegistryClient client = RegistryClient.connect(same)) {
                    assertThat(ports(client.discover("cards").instances())).containsExactly(1);
                }
            }
        }
    }

    @Test
    void emptyResultOfATokensNamespaceIsNotServedForTheDefaultOne(@TempDir Path folder) throws IOException {
        try (TcpProxy link = new TcpProxy(node.address())) {
            RegistryClientConfig config = TestClients.patient(link.address())
                    .withKept(KeptConfig.defaults().withFile(folder.resolve("cache")));
            try (RegistryClient client = RegistryClient.connect(config.withToken(readerOf("staging")))) {
                assertThat(client.semanticDiscover("urn:wallet").matches()).isEmpty();
            }
            link.cut();

            try (RegistryClient client = RegistryClient.connect(config.withNamespace("default"))) {
                assertThatThrownBy(() -> client.semanticDiscover("urn:wallet"))
                        .isInstanceOfAny(Unreachable.class, OutcomeUnknown.class);
            }
        }
    }
}
