// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.client.TestShop.NS;
import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.CallerRow;
import io.tagbahn.model.CallersQuery;
import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceChange;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.model.TokenRule;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import io.tagbahn.server.node.disk.TokenInbox;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.SelectQuery;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.atlas.json.JSON;
import org.apache.jena.atlas.json.JsonObject;
import org.apache.jena.atlas.json.JsonValue;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TBinaryProtocol;
import org.apache.thrift.transport.TSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Selects over HTTP and Thrift. Each test has its own namespace. */
@Tag("extended")
final class SelectOnNodeTest {

    private static final String PREFIX = "PREFIX : <" + NS + ">\n";
    private static final String CHEAPEST = PREFIX + """
            SELECT ?provider ?fee { ?provider a :payment ; :offers [ :currency $currency ; :fee ?fee ]
                                    FILTER (?fee <= $max) } ORDER BY ?fee""";
    private static final Map<String, String> EUROS = Map.of("currency", ":EUR", "max", "777");
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static TestCluster cluster;
    private static RegistryClient admin;
    private static int namespaces;

    private Namespace namespace;
    private RegistryClient own;

    enum Api {
        HTTP,
        THRIFT
    }

    private record Picked(Map<String, String> row, boolean isBackup, List<Integer> ports) {}

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        cluster = new TestCluster(
                folder,
                2,
                Map.of("http.listen", "127.0.0.1:0", "sparql.copy-age", "50ms", "sparql.queued-queries", "4"));
        admin = RegistryClient.connect(cluster.direct());
        admin.ontologies().put(TestShop.ontology(""));
    }

    @AfterAll
    static void stop() throws IOException {
        HTTP.close();
        admin.close();
        cluster.close();
    }

    @BeforeEach
    void useNewNamespace() {
        namespace = new Namespace("team-" + namespaces++);
        admin.namespaces().put(new NamespaceInfo(namespace, List.of()));
        own = admin.inNamespace(namespace);
    }

    @Test
    void safeChangeSparesOnlyTheLastProviderAndTheRecordHasNoValue() throws IOException, InterruptedException {
        Registration acme = deploy(own, "acme", 1, "EUR", 1);
        Registration globex = deploy(own, "globex", 2, "EUR", 2);
        Registration dollars = deploy(own, "dollars", 3, "USD", 1);
        awaitProviders(2);

        assertThat(isSafeToDrain(acme, dollars)).isTrue();
        assertThat(isSafeToDrain(acme, globex)).isFalse();
        List<CallerRow> rows = own.inventory().callers(CallersQuery.ALL).callers();
        assertThat(rows).singleElement().matches(CallerRow::infers);
        assertThat(rows.getFirst().query()).endsWith("--bind currency=:EUR --bind max=…");
    }

    @Test
    void recordFollowsAChangedSelectionAndALateValue() throws IOException, InterruptedException {
        Registration acme = deploy(own, "acme", 1, "EUR", 1);
        awaitProviders(1);
        assertThat(isSafeToDrain(acme)).isFalse();
        Registration globex = deploy(own, "globex", 2, "EUR", 2);
        awaitProviders(2);
        for (int max = 2; max < 150; max++) {
            assertThat(providersOf(post(cluster.node(0), body(CHEAPEST, Map.of("currency", ":EUR", "max", "" + max)))))
                    .hasSize(2);
        }
        assertThat(isSafeToDrain(acme)).isTrue();

        assertThat(providersOf(post(cluster.node(0), body(CHEAPEST, Map.of("currency", ":EUR", "max", "1")))))
                .hasSize(1);

        assertThat(isSafeToDrain(acme)).isFalse();
        assertThat(isSafeToDrain(globex)).isTrue();
    }

    /** The numbers of earlier values are below and above those at which the record's rows become shared. */
    @ParameterizedTest
    @CsvSource({"HTTP, 1", "HTTP, 150", "THRIFT, 1", "THRIFT, 150"})
    void everyNodeRefusesToDrainOnlyTheLastProviderOfAValue(Api api, int earlierValues) throws Exception {
        Registration acme = deploy(own, "acme", 1, "EUR", 1);
        Registration globex = deploy(own, "globex", 2, "EUR", 2);
        Registration dollars = deploy(own, "dollars", 3, "USD", 1);
        Registration pounds = deploy(own, "pounds", 4, "GBP", 1);
        await().untilAsserted(() -> assertThat(select(api, ":EUR", 2)).hasSize(2));
        for (int max = 3; max < 2 + earlierValues; max++) {
            assertThat(select(api, ":EUR", max)).hasSize(2);
        }
        await().untilAsserted(() -> assertThat(select(api, ":USD", 2)).hasSize(1));

        for (int node = 0; node < 2; node++) {
            try (RegistryClient operator = connect(node)) {
                assertThat(Stream.of(acme, globex, dollars, pounds)
                                .filter(host -> !drain(operator, /* isDryRun= */ true, host)))
                        .containsExactly(dollars);
            }
        }
        try (RegistryClient operator = connect(1)) {
            assertThat(drain(operator, /* isDryRun= */ false, acme)).isTrue();
            assertThat(drain(operator, /* isDryRun= */ false, globex)).isFalse();
            assertThat(drain(operator, /* isDryRun= */ false, dollars)).isFalse();
        }
        await().untilAsserted(() ->
                assertThat(select(api, ":EUR", 2)).extracting(Picked::ports).containsExactly(List.of(2)));
        assertThat(select(api, ":USD", 2)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"HTTP, 5", "THRIFT, 150", "HTTP, 1200"})
    void providerMayBeDrainedOnceItHasASuccessorForValuesThatAreNotRepeated(Api api, int values) throws Exception {
        Registration acme = deploy(own, "acme", 1, "EUR", 1);
        Registration dollars = deploy(own, "dollars", 3, "USD", 1);
        await().untilAsserted(() -> assertThat(select(api, ":USD", 2)).hasSize(1));
        for (int max = 2; max < 2 + values; max++) {
            assertThat(select(api, ":EUR", max)).hasSize(1);
        }
        assertThat(select(api, ":USD", 3)).hasSize(1);
        assertThat(isSafeToDrain(acme)).isFalse();

        Registration globex = deploy(own, "globex", 2, "EUR", 2);

        await().until(() -> isSafeToDrain(acme));
        assertThat(isSafeToDrain(acme, globex)).isFalse();
        assertThat(isSafeToDrain(dollars)).isFalse();
    }

    @Test
    void valueThatMovesToAnotherNodeReplacesItsReport() {
        Registration acme = deploy(own, "acme", 1, "EUR", 1);
        awaitProviders(1);
        assertThat(isSafeToDrain(acme)).isFalse();
        deploy(own, "globex", 2, "EUR", 2);

        await().untilAsserted(() -> assertThat(providersOf(post(cluster.node(1), body(CHEAPEST, EUROS))))
                .hasSize(2));

        assertThat(isSafeToDrain(acme)).isTrue();
    }

    @Test
    void whyGivesTheSentencesOfTheJavaClient() throws IOException, InterruptedException {
        deploy(own, "acme", 1, "EUR", 1);
        deploy(own, "globex", 2, "EUR", 2);
        deploy(own, "dear", 3, "EUR", 900);
        await().untilAsserted(() -> assertThat(why("dear")).contains("fails", "?fee = 900"));

        assertThat(why("acme")).contains("is selected");
        assertThat(why("globex")).contains("matches at rank 2 with ?fee = 2", "it is backup 1");
        assertThat(why("nobody")).contains("no instance of nobody is registered");
    }

    @Test
    void changedOntologyChangesTheSelection() {
        own.register(
                "voucher", "10.0.0.1:1", TestShop.describe(":v a :voucher ; :offers [ :currency :EUR ; :fee 1 ] ."));
        deploy(own, "acme", 2, "EUR", 2);
        awaitProviders(1);

        admin.ontologies().put(TestShop.ontology(":voucher rdfs:subClassOf :payment ."));

        awaitProviders(2);
    }

    @Test
    void negationThatAnyNodeHasAnsweredIsNotRefusedWhenItsTermIsWithdrawn() throws IOException, InterruptedException {
        String unblocked =
                PREFIX + "SELECT ?provider { ?provider a :card FILTER NOT EXISTS { ?provider :blocked [] } }";
        own.register("acme", "10.0.0.1:1", TestShop.describe(":acme a :card ; :locked false ."));
        Registration globex =
                own.register("globex", "10.0.0.1:2", TestShop.describe(":globex a :card ; :blocked true ."));
        assertThat(providersOf(post(cluster.node(0), body(unblocked, Map.of()))))
                .hasSize(1);

        globex.deregister();

        assertRefused(post(cluster.node(1), body(unblocked + " LIMIT 5", Map.of())), "did you mean");
        assertThat(providersOf(post(cluster.node(1), body(unblocked, Map.of()))))
                .hasSize(1);
    }

    @Test
    void factsBeyondTheMemoryLimitAreRefusedUntilTheyShrink() throws IOException, InterruptedException {
        try (Node node = TestNodes.start(Map.of("sparql.copy-bytes", "256KiB", "sparql.copy-age", "0ms"));
                RegistryClient operator = RegistryClient.connect(TestClients.patient(node))) {
            operator.namespaces().put(new NamespaceInfo(namespace, List.of()));
            operator.ontologies().put(TestShop.ontology(""));
            RegistryClient client = operator.inNamespace(namespace);
            List<Registration> hosts = new ArrayList<>();
            HttpResponse<String> response;
            do {
                int port = hosts.size() + 1;
                hosts.add(deploy(client, "p" + port, port, "EUR", port));
                response = post(node, body(CHEAPEST, EUROS));
            } while (response.statusCode() == 200);

            assertRefused(response, "the facts of the namespace exceed");
            assertRefused(post(node, body(CHEAPEST, EUROS)), "sparql.copy-bytes");
            assertThat(client.discover("p1").instances()).hasSize(1);

            hosts.subList(1, hosts.size()).forEach(Registration::deregister);
            assertThat(providersOf(post(node, body(CHEAPEST, EUROS)))).hasSize(1);
        }
    }

    @Test
    void valuesStayTextAndErrorsNameTheirCause() throws IOException, InterruptedException {
        deploy(own, "acme", 1, "EUR", 1);
        awaitProviders(1);
        Node node = cluster.node(0);
        String echo = PREFIX + "SELECT ?provider ?note { ?provider a :card FILTER (STRLEN($note) > 0) }";

        assertThat(providersOf(post(node, body(echo, Map.of("note", "\"\\\" } > \\n#\"")))))
                .extracting(provider -> provider.row().get("note"))
                .containsExactly("\" } > \n#");
        for (String value : List.of(":EUR ] } #", "<urn:a> . ?s ?p ?o", "\"a\"\n\"b\"", "?fee", "", ":EUR ", "x:y")) {
            assertRefused(post(node, body(CHEAPEST, Map.of("currency", value, "max", "1"))), "values.currency");
        }
        assertRefused(post(node, body(CHEAPEST, Map.of("currency", ":EUR"))), "?max");
        assertRefused(post(node, body(CHEAPEST, Map.of("colour", "1"))), "values.colour");
        assertRefused(post(node, body(PREFIX + "SELECT ?provider {\n ?provider ; }", Map.of())), "line 3");
        assertRefused(post(node, body(echo, Map.of("note", "1".repeat(70_000)))), "sparql.query-bytes");
        assertRefused(post(node, new JsonObject()), "query");
        assertThatThrownBy(() -> overThrift(node, new SelectQuery("ASK {}")))
                .isInstanceOf(io.tagbahn.thrift.InvalidArgument.class);
    }

    @Test
    void heartbeatsAndLookupsSucceedWhileSlowQueriesFillTheQueue() {
        for (int port = 1; port <= 8; port++) {
            deploy(own, "p" + port, port, "EUR", port);
        }
        awaitProviders(8);
        Node node = cluster.node(0);
        String allVariables =
                "abcdefghijklmnopq".chars().mapToObj(name -> "?" + (char) name).collect(Collectors.joining(", "));
        JsonObject slow = body(
                "SELECT ?provider { ?provider ?a ?b . ?c ?d ?e . ?f ?g ?h . ?i ?j ?k . ?l ?m ?n . ?o ?p ?q"
                        + " FILTER (isBlank(COALESCE(" + allVariables + "))) }",
                Map.of());
        try (RegistryClient client =
                RegistryClient.connect(TestClients.patient(node).withNamespace(namespace))) {
            Registration host = client.register("beating", "10.0.0.1:99");
            List<CompletableFuture<HttpResponse<String>>> flood = Stream.generate(() -> HTTP.sendAsync(
                            request(node, slow)
                                    .header("tagbahn-deadline-millis", "1500")
                                    .build(),
                            HttpResponse.BodyHandlers.ofString()))
                    .limit(30)
                    .toList();
            LeaseRef lease = new LeaseRef(host.id(), host.grant().orElseThrow().generation());
            do {
                assertThat(client.heartbeat(List.of(lease)).unknown()).isEmpty();
                assertThat(client.discover("beating").instances())
                        .extracting(Instance::id)
                        .contains(host.id());
            } while (flood.stream().anyMatch(response -> !response.isDone()));

            assertThat(flood.stream().map(CompletableFuture::join))
                    .allSatisfy(response -> assertThat(response.statusCode())
                            .as(response.body())
                            .isIn(429, 503))
                    .anyMatch(response -> response.body().contains("too many concurrent"))
                    .anyMatch(response -> response.body().contains("took longer"));
        }
        awaitProviders(8);
    }

    @Test
    void tokenSeesOnlyNamespacesThatItMayReadEntirely(@TempDir Path folder) throws IOException, InterruptedException {
        Token.Created first = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
        TokenInbox.of(folder).put(first.token());
        String root = first.toNewToken(List.of()).token();
        try (Node node = TestNodes.start(folder, Map.of("access.mode", "tokens", "cluster.plain", "true"));
                RegistryClient operator =
                        RegistryClient.connect(TestClients.patient(node).withToken(root))) {
            await().ignoreExceptions()
                    .untilAsserted(
                            () -> operator.namespaces().put(new NamespaceInfo(namespace, List.of(Namespace.DEFAULT))));
            operator.ontologies().put(TestShop.ontology(""));
            deploy(operator, "acme", 1, "EUR", 1);
            Function<String, String> tokenFor = rule -> operator.tokens()
                    .create(TokenRequest.of(TokenRule.parse(rule), Optional.empty(), Optional.empty()))
                    .token();

            assertThat(providersOf(post(node, root))).hasSize(1);
            HttpResponse<String> narrow = post(node, tokenFor.apply("read namespace=" + namespace));
            assertThat(providersOf(narrow)).isEmpty();
            assertThat(narrow.body()).contains("fallback").doesNotContain("acme");
            assertThat(post(node, tokenFor.apply("read namespace=" + namespace + " name=acme"))
                            .statusCode())
                    .isEqualTo(403);
            assertThat(post(node, body(CHEAPEST, EUROS)).statusCode()).isEqualTo(401);
        }
    }

    private static Registration deploy(RegistryClient client, String name, int port, String currency, int fee) {
        return client.register(
                name,
                "10.0.0.1:" + port,
                TestShop.describe(
                        ":%s a :card ; :offers [ :currency :%s ; :fee %d ] .".formatted(name, currency, fee)));
    }

    private void awaitProviders(int count) {
        await().untilAsserted(() -> assertThat(providersOf(post(cluster.node(0), body(CHEAPEST, EUROS))))
                .hasSize(count));
    }

    private String why(String service) throws IOException, InterruptedException {
        JsonObject body = body(CHEAPEST, EUROS);
        body.put("why", service);
        return post(cluster.node(0), body).body();
    }

    private List<Picked> select(Api api, String currency, int max)
            throws IOException, InterruptedException, TException {
        Map<String, String> values = Map.of("currency", currency, "max", "" + max);
        return switch (api) {
            case HTTP -> providersOf(post(cluster.node(0), body(CHEAPEST, values)));
            case THRIFT -> overThrift(cluster.node(0), new SelectQuery(CHEAPEST).setValues(values));
        };
    }

    private RegistryClient connect(int node) {
        return RegistryClient.connect(TestClients.patient(cluster.node(node)).withNamespace(namespace));
    }

    private boolean isSafeToDrain(Registration... hosts) {
        return drain(own, /* isDryRun= */ true, hosts);
    }

    /** Returns whether a drain with {@code --if-safe} is accepted. */
    private static boolean drain(RegistryClient operator, boolean isDryRun, Registration... hosts) {
        var change = new InstanceChange(
                Stream.of(hosts).map(Registration::id).toList(),
                new InstanceChange.SetStatus(InstanceStatus.DRAINING, Optional.empty()),
                new ChangeOptions(isDryRun, true, Optional.empty(), Set.of(), false));
        return operator.inventory().change(change, PATIENCE).isSafe();
    }

    private static void assertRefused(HttpResponse<String> response, String cause) {
        assertThat(response.body()).contains(cause);
        assertThat(response.statusCode()).isEqualTo(400);
    }

    private List<Picked> overThrift(Node node, SelectQuery query) throws TException {
        try (TSocket socket = new TSocket("127.0.0.1", node.address().getPort())) {
            socket.open();
            query.setContext(new io.tagbahn.thrift.CallContext().setNs(namespace.toString()));
            return new Discovery.Client(new TBinaryProtocol(socket))
                    .select(query).getProviders().stream()
                            .map(provider -> new Picked(
                                    provider.getRow(),
                                    provider.isBackup(),
                                    provider.getInstances().stream()
                                            .map(io.tagbahn.thrift.Instance::getPort)
                                            .toList()))
                            .toList();
        }
    }

    private static JsonObject body(String query, Map<String, String> values) {
        JsonObject terms = new JsonObject();
        values.forEach(terms::put);
        JsonObject body = new JsonObject();
        body.put("query", query);
        body.put("values", terms);
        return body;
    }

    private HttpRequest.Builder request(Node node, JsonObject body) {
        int port = node.httpAddress().orElseThrow().getPort();
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v1/select?ns=" + namespace))
                .version(HttpClient.Version.HTTP_1_1)
                .header("content-type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(JSON.toStringFlat(body)));
    }

    private HttpResponse<String> post(Node node, JsonObject body) throws IOException, InterruptedException {
        return HTTP.send(request(node, body).build(), HttpResponse.BodyHandlers.ofString());
    }

    private HttpResponse<String> post(Node node, String token) throws IOException, InterruptedException {
        return HTTP.send(
                request(node, body(CHEAPEST, EUROS))
                        .header("authorization", "Bearer " + token)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static List<Picked> providersOf(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JSON.parse(response.body())
                .getArray("providers")
                .map(JsonValue::getAsObject)
                .map(provider -> new Picked(
                        provider.getObj("row").keys().stream()
                                .collect(Collectors.toMap(name -> name, provider.getObj("row")::getString)),
                        provider.getBoolean("backup"),
                        provider.getArray("instances")
                                .map(host ->
                                        host.getAsObject().getNumber("port").intValue())
                                .toList()))
                .toList();
    }
}
