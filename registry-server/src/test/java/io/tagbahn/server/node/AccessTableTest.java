// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.AccessShop.HIDDEN_TAG;
import static io.tagbahn.server.node.AccessShop.NS;
import static io.tagbahn.server.node.AccessShop.PORTS;
import static io.tagbahn.server.node.AccessShop.succeed;
import static io.tagbahn.server.node.AccessWrites.ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.node.AccessReads.Limits;
import io.tagbahn.server.node.AccessReads.Read;
import io.tagbahn.server.node.AccessShop.Client;
import io.tagbahn.server.node.AccessShop.Reply;
import io.tagbahn.server.node.AccessWrites.Origin;
import io.tagbahn.server.node.AccessWrites.Target;
import io.tagbahn.server.node.AccessWrites.Write;
import io.tagbahn.testsupport.Suites;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Each operation, through each interface, with each kind of token. The table's rows are in {@link AccessReads} and
 * {@link AccessWrites}, and its columns in {@link TokenKind}.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("extended")
final class AccessTableTest {

    private static AccessShop shop;
    private static AccessShop publicShop;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        shop = new AccessShop(folder.resolve("private"), "none");
        publicShop = new AccessShop(folder.resolve("public"), "read");
    }

    @AfterAll
    static void stop() {
        shop.close();
        publicShop.close();
    }

    private static AccessShop shopOf(TokenKind kind) {
        return kind == TokenKind.ANONYMOUS ? publicShop : shop;
    }

    // ------------------------------------------------------------ reads

    static Stream<Arguments> reads() {
        return Stream.of(
                        rows(AccessReads.OF_ALL, "", List.copyOf(PORTS.keySet())),
                        PORTS.keySet().stream()
                                .sorted()
                                .flatMap(name -> rows(AccessReads.OF_SERVICE, name, List.of(name))),
                        rows(AccessReads.OF_CONCEPT, "payment", List.of("cards", "adyen", "purse", "invoices")),
                        rows(AccessReads.OF_CONCEPT, "audited", List.of("cards", "adyen", "web")))
                .flatMap(rows -> rows);
    }

    private static Stream<Arguments> rows(List<Read> reads, String term, List<String> services) {
        return reads.stream().map(read -> Arguments.of(read, term, services));
    }

    /** Runs first, because Eureka's delta would also list the instances that other tests have removed. */
    @Order(1)
    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("reads")
    void everyInterfaceShowsTheSameInstances(Read read, String term, List<String> services) {
        for (TokenKind kind :
                read.limits() == Limits.NO_TOKENS ? List.of(TokenKind.ANONYMOUS) : List.of(TokenKind.values())) {
            Reply reply = read.send().apply(shopOf(kind).as(kind), term);
            String description = kind + ": " + reply;
            boolean isAllowed = kind.hasScope("read")
                    && !(read.limits() == Limits.DENY && kind.isLimited())
                    && (read.limits() != Limits.CHECK_TERM || kind.looksUp(term));
            assertThat(reply.isDenied()).as(description).isEqualTo(!isAllowed);
            assertThat(reply.status()).as(description).isIn(200, 401, 403, 404);

            assertThat(reply.ports())
                    .as(description)
                    .containsExactlyInAnyOrderElementsOf(services.stream()
                            .filter(service -> isAllowed && kind.finds(service, term))
                            .map(PORTS::get)
                            .toList());
            if (isAllowed && kind.isLimited()) {
                assertThat(reply.text()).as(description).doesNotContain(HIDDEN_TAG, "audited", "ledger");
            }
        }
    }

    @Test
    void everyReadOperationIsInTheTable() {
        List<String> served = new ArrayList<>();
        Stream.of(Operation.values())
                .forEach(operation -> operation.thriftMethod().ifPresent(served::add));
        shop.full().send("GET", "openapi.json", "").json().get("paths").properties().stream()
                .filter(path -> path.getValue().has("get"))
                .forEach(path -> served.add(path.getKey().replaceAll("[{]\\w+}", "{}")));

        assertThat(AccessReads.covered())
                .as("every operation needs a row in AccessReads, or a reason in AccessReads.EXEMPT")
                .containsExactlyInAnyOrderElementsOf(served);
    }

    /** The metrics may show only what the summary and the concepts' counts show. */
    @ParameterizedTest
    @EnumSource(TokenKind.class)
    void metricsOfServicesObeyTheToken(TokenKind kind) {
        Client client = shopOf(kind).as(kind);
        Reply metrics = client.metrics("/metrics/services");
        TestingWeb.Answer summary = client.send("GET", "summary?ns=default", "");

        if (Reply.of(summary).isDenied()) {
            assertThat(metrics.text()).doesNotContain("namespace=\"default\"");
            assertThat(client.metrics("/metrics/services?ns=default").isDenied())
                    .isTrue();
            return;
        }
        assertThat(labels(metrics, "service"))
                .containsExactlyInAnyOrderElementsOf(
                        summary.json().get("services").findValuesAsString("name"));
        assertThat(labels(metrics, "concept"))
                .containsExactlyInAnyOrderElementsOf(client.send("GET", "concepts?ns=default&offered=true", "")
                        .json()
                        .get("concepts")
                        .findValuesAsString("name"));
    }

    private static List<String> labels(Reply metrics, String name) {
        return Pattern.compile("namespace=\"default\"," + name + "=\"([^\"]*)")
                .matcher(metrics.text())
                .results()
                .map(found -> found.group(1))
                .distinct()
                .toList();
    }

    @Test
    void theConceptsOfAServiceRevealNoHiddenTag() {
        assertThat(shop.full().http("GET", "summary?concept=audited", "").text())
                .contains("cards", "web");
        assertThat(shop.as(TokenKind.NAME)
                        .http("GET", "summary?concepts=true", "")
                        .text())
                .contains("web")
                .doesNotContain("audited");
        assertThat(shop.as(TokenKind.CONCEPT)
                        .http("GET", "summary?concept=audited", "")
                        .text())
                .doesNotContain("cards");
    }

    static Stream<Read> explanations() {
        return AccessReads.OF_CAUSES.stream();
    }

    @Order(1)
    @ParameterizedTest(name = "{0}")
    @MethodSource("explanations")
    void anExplanationNeedsThePermissionOfItsLookup(Read read) {
        for (TokenKind kind : TokenKind.values()) {
            for (String service : List.of("cards", "ledger")) {
                Reply reply = read.send().apply(shopOf(kind).as(kind), service);
                String description = kind + ": " + reply;
                boolean isAllowed = kind.hasScope("read") && kind.looksUp(service);
                assertThat(reply.isDenied()).as(description).isEqualTo(!isAllowed);
                assertThat(Stream.of("'%s' is in the result", "'%s' (no zone)")
                                .anyMatch(sentence -> reply.text().contains(sentence.formatted(service))))
                        .as(description)
                        .isEqualTo(isAllowed);
            }
        }
    }

    @Test
    void anExplanationIsTheSameWhetherOrNotSomethingHiddenExists() {
        Client full = shop.full();
        Client limited = shop.as(TokenKind.CONCEPT);
        Client confined = shop.as(TokenKind.READ);
        Client vault = new Client(full.web(), full.thrift(), null, full.token(), "vault");
        Function<Client, List<String>> explained = client -> Stream.of(
                        "matches?concept=warning&explain=true",
                        "matches?concept=warning&why=stash",
                        "query?all=warning&explain=true&substitutes=true",
                        "query?all=payment&zone=none&explain=true",
                        "query?all=invoice-final-warning&mode=cover&zone=none&explain=true")
                .map(path -> succeed(client.http("GET", path, "")).text())
                .toList();
        List<String> limitedBefore = explained.apply(limited);
        List<String> confinedBefore = explained.apply(confined);
        try {
            succeed(full.http("PUT", "namespaces/vault", "{}"));
            succeed(vault.register("stash-1", "stash", 7199, "'" + NS + "warning'"));
            assertThat(explained.apply(full).get(0)).contains("the namespace 'vault', which has 'stash'");
            assertThat(explained.apply(confined)).isEqualTo(confinedBefore);

            // This concept is above the token's limit.
            succeed(full.register("stash-2", "stash", 7198, "'" + NS + "money'"));
            assertThat(explained.apply(full).get(4)).contains("'stash' (no zone)");
            assertThat(explained.apply(limited)).isEqualTo(limitedBefore);

            succeed(full.http("PUT", "instances/stash-2/status", "{'status':'draining'}"));
            assertThat(explained.apply(full).get(1)).contains("'stash-2' is draining");
            assertThat(explained.apply(limited)).isEqualTo(limitedBefore);
        } finally {
            full.http("PUT", "instances/stash-2/status", "{'status':'up'}");
            full.http("DELETE", "instances/stash-2", "");
            vault.http("DELETE", "instances/stash-1", "");
            full.http("DELETE", "namespaces/vault", "");
            shop.catchUp();
        }
    }

    @Test
    void aFallbackRevealsOnlyItsAvailableInstancesToATokenWithoutARuleForIt() {
        Client full = shop.full();
        Client shared = new Client(full.web(), full.thrift(), null, full.token(), "shared");
        succeed(full.http("PUT", "namespaces/shared", "{}"));
        succeed(full.http("PUT", "namespaces/branch", "{'fallback':['shared']}"));
        succeed(shared.register("queue-1", "queue", 7197, ""));
        Client team = shop.withToken(shop.createToken(AccessShop.rules("read namespace=branch")));
        String path = "query?all=queue&why=queue&ns=branch";
        assertThat(team.http("GET", path, "").text()).contains("its fallback 'shared' answered", "'queue-1' matches");

        succeed(shared.http("PUT", "instances/queue-1/status", "{'status':'draining'}"));
        assertThat(full.http("GET", path, "").text())
                .contains("in the fallback 'shared', its instance 'queue-1' is draining");
        assertThat(succeed(team.http("GET", path, "")).text()).doesNotContain("queue-1", "shared");
    }

    @Test
    void noListingNamesAHiddenService() {
        for (Read read : AccessReads.OF_NAMES) {
            assertThat(read.send().apply(shop.full(), "").text())
                    .as(read.name())
                    .contains("ledger");
            for (TokenKind kind : List.of(TokenKind.NAME, TokenKind.CONCEPT, TokenKind.PLAIN_TAG)) {
                Reply reply = read.send().apply(shop.as(kind), "");
                assertThat(reply.isDenied()).as("%s with %s", read, kind).isEqualTo(read.limits() == Limits.DENY);
                assertThat(reply.text()).as("%s with %s", read, kind).doesNotContain("ledger", HIDDEN_TAG);
            }
        }
    }

    @Test
    void consulsWildcardMeansTheOnlyNamespaceThatTheCallerCanRead() {
        succeed(shop.full().http("PUT", "namespaces/solo", "{}"));
        succeed(shop.full().consul("PUT", "agent/service/register?ns=solo", "{'Name':'lonely','Port':7190}"));
        Client reader = shop.withToken(shop.createToken(AccessShop.rules("read namespace=solo; register")));

        assertThat(reader.consul("GET", "catalog/service/lonely?ns=*", "").ports())
                .containsExactly("7190");
    }

    @Test
    void aHiddenTagAffectsNoFilter() {
        Client limited = shop.as(TokenKind.CONCEPT);
        // The word "retired" is a concept within the limits, and also a plain tag outside them.
        for (String path : List.of("query?all=payment&not=retired", "watch?all=payment&not=retired")) {
            assertThat(shop.full().http("GET", path, "").ports()).as(path).hasSize(3);
            assertThat(limited.http("GET", path, "").ports()).as(path).hasSize(4);
        }
        for (String path : List.of(
                "instances?tag=pci-zone",
                "instances?metadata.consul.tags=pci-zone,eu",
                "query?all=payment&metadata.consul.tags=pci-zone,eu",
                "matches?concept=payment&metadata.eureka.vipAddress=adyen,pci-zone",
                "watch?tag=adyen&metadata.eureka.vipAddress=adyen,pci-zone",
                "sd?service=cards&metadata.consul.tags=pci-zone,eu")) {
            assertThat(shop.full().http("GET", path, "").ports()).as(path).isNotEmpty();
            assertThat(succeed(limited.http("GET", path, "")).ports()).as(path).isEmpty();
        }
        assertThat(shop.full()
                        .consul("GET", "health/service/cards?tag=pci-zone", "")
                        .ports())
                .hasSize(1);
        assertThat(limited.consul("GET", "health/service/cards?tag=pci-zone", "")
                        .ports())
                .isEmpty();
        assertThat(limited.consul("GET", "catalog/services?concepts", "").text())
                .contains("payment")
                .doesNotContain("audited", HIDDEN_TAG);
        assertThat(shop.full().eureka("GET", "vips/pci-zone", "").ports()).hasSize(1);
        assertThat(limited.eureka("GET", "vips/pci-zone", "").ports()).isEmpty();
    }

    @Test
    void aHiddenInstanceAffectsNoResult() {
        Client limited = shop.as(TokenKind.CONCEPT);
        List<String> paths = List.of(
                "services/cards/instances",
                "lookups?tag=cards",
                "watch?tag=cards",
                "watch?concept=invoice-reminder&mode=cover",
                "matches?concept=payment&mode=any",
                "query?all=payment&not=cards");
        List<Reply> before = paths.stream()
                .map(path -> succeed(limited.http("GET", path, "")))
                .toList();
        try {
            // It has the name of a concept, a visible service's name as a tag, and a concept above the limit.
            succeed(shop.full().register("impostor", "payment", 7199, "'cards','" + NS + "money'"));
            shop.catchUp();
            assertThat(paths.stream().map(path -> limited.http("GET", path, "")))
                    .containsExactlyElementsOf(before);
            assertThat(limited.consul("GET", "health/service/payment", "").ports())
                    .hasSize(4)
                    .doesNotContain("7199");
            assertThat(limited.eureka("GET", "vips/payment", "").ports())
                    .hasSize(4)
                    .doesNotContain("7199");
        } finally {
            succeed(shop.full().http("DELETE", "instances/impostor", ""));
        }
    }

    @Test
    void hiddenMatchesDoNotCountTowardsALimit() {
        try {
            // The token's prefix covers the more distant of these two concepts, but not the nearer one.
            succeed(shop.full().register("near", "near", 7198, "'" + NS + "warning'"));
            succeed(shop.full().register("far", "far", 7199, "'" + NS + "invoice-final-warning'"));
            assertThat(shop.as(TokenKind.TAG_PREFIX)
                            .http("GET", "matches?concept=invoice-reminder&limit=1", "")
                            .ports())
                    .containsExactly("7199");
        } finally {
            List.of("near", "far").forEach(id -> succeed(shop.full().http("DELETE", "instances/" + id, "")));
        }
    }

    @Test
    void aCursorNamesNoHiddenEntryHoweverManyAreAdjacent() {
        try {
            for (int i = 0; i < 12; i++) {
                String prefix = "'hidden-" + i + "-";
                String tags = IntStream.range(0, 1_000)
                        .mapToObj(n -> prefix + n + "'")
                        .collect(Collectors.joining(","));
                succeed(shop.full().register("hidden-" + i, "hidden", 1, tags));
            }
            JsonNode page = shop.as(TokenKind.NAME).send("GET", "entries", "").json();
            assertThat(page.path("entries")).hasToString("[\"web\"]");
            assertThat(page.has("nextCursor")).isFalse();
        } finally {
            IntStream.range(0, 12).forEach(i -> shop.full().http("DELETE", "instances/hidden-" + i, ""));
        }
    }

    // ------------------------------------------------------------ writes

    /** The default build makes each write to one service, which some limited tokens may change and others may not. */
    static Stream<Arguments> writes() {
        Stream<Arguments> ofInstances = Suites.split(1, Stream.of("cards", "web", "invoices"))
                .flatMap(name -> AccessWrites.OF_INSTANCES.stream().map(write -> Arguments.of(write, name)));
        return Stream.concat(ofInstances, AccessWrites.OF_THE_REGISTRY.stream().map(write -> Arguments.of(write, "")));
    }

    @Tag(Suites.SPLIT)
    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("writes")
    void aWriteTakesEffectOnlyIfTheTokenMayMakeIt(Write write, String service) {
        Map<Boolean, List<TokenKind>> byPermission = Stream.of(TokenKind.values())
                // The service makes a difference only to a limited token.
                .filter(kind -> kind.hasLimitedWrites() || service.equals("web") || service.isEmpty())
                .collect(Collectors.partitioningBy(kind -> kind.hasScope(write.scopes()) && kind.changes(service)));
        for (AccessShop each : List.of(shop, publicShop)) {
            List<TokenKind> denied = byPermission.getOrDefault(false, List.of()).stream()
                    .filter(kind -> shopOf(kind).equals(each))
                    .toList();
            if (!denied.isEmpty()) {
                assertDenied(each, write, service, denied);
            }
        }
        for (TokenKind kind : byPermission.getOrDefault(true, List.of())) {
            Target target = create(shop, write, service);
            try {
                String before = state(shop, write.origin());
                Reply reply = write.send().apply(shop.as(kind), target);
                assertThat(reply.status()).as("%s: %s", kind, reply).isBetween(200, 204);
                assertThat(state(shop, write.origin()).equals(before))
                        .as("unchanged by %s", kind)
                        .isEqualTo(write.isRenewal());
            } finally {
                remove(shop, write.origin(), target);
            }
        }
    }

    private static void assertDenied(AccessShop at, Write write, String service, List<TokenKind> kinds) {
        Target target = create(at, write, service);
        try {
            String before = state(at, write.origin());
            long leftMillis = leaseLeftMillis(at, target);
            for (TokenKind kind : kinds) {
                Reply reply = write.send().apply(at.as(kind), target);
                String description = kind + ": " + reply;
                assertThat(reply.isDenied()).as(description).isTrue();
                if (!service.isEmpty() && !kind.sees(service) && !write.sendsServiceName()) {
                    assertThat(reply.text()).as(description).doesNotContain(service, "@");
                }
                assertThat(state(at, write.origin())).as(description).isEqualTo(before);
            }
            assertThat(leaseLeftMillis(at, target)).isLessThanOrEqualTo(leftMillis);
        } finally {
            remove(at, write.origin(), target);
        }
    }

    @Test
    void aDenialDoesNotTellWhetherAnInstanceOfEurekaExists() {
        for (TokenKind kind : List.of(TokenKind.READ, TokenKind.NAME)) {
            for (String request : List.of(
                    "PUT %s", "DELETE %s", "PUT %s/status?value=DOWN", "DELETE %s/status", "PUT %s/metadata?a=1")) {
                String[] parts = request.split(" ", 2);
                List<Reply> replies = Stream.of("apps/ADYEN/adyen-1", "apps/ADYEN/adyen-2", "apps/PURSE/purse-1")
                        .map(instance -> shop.as(kind).eureka(parts[0], parts[1].formatted(instance), ""))
                        .distinct()
                        .toList();
                assertThat(replies)
                        .as("%s with %s", request, kind)
                        .singleElement()
                        .matches(Reply::isDenied);
            }
        }
    }

    private static Target create(AccessShop at, Write write, String service) {
        Target target = create(at, write.origin(), service);
        if (write.toString().endsWith("DELETE instances/{id}/weight")) {
            succeed(at.full().http("PUT", target.in("instances/{id}/weight"), "{'weight':7}"));
        }
        return target;
    }

    private static Target create(AccessShop at, Origin origin, String service) {
        Client full = at.full();
        Target target = new Target(service, service.equals("invoices") ? NS + "invoice-payment" : "", ID, 0);
        String id = switch (origin) {
            case NATIVE -> {
                succeed(full.register(ID, service, 1, target.quotedTags()));
                yield ID;
            }
            case CONSUL -> {
                succeed(
                        full.consul(
                                "PUT",
                                "agent/service/register",
                                target.in(
                                        "{'ID':'target','Name':'{service}','Port':1,'Tags':[{tags}],'Check':{'CheckID':'alive','TTL':'1h','Status':'passing'}}")));
                yield ID + "@127-0-0-1";
            }
            case EUREKA -> {
                succeed(full.eureka(
                        "POST", "apps/" + service, AccessShop.eurekaInstance(service, ID, 1, target.tag())));
                yield service + "/" + ID;
            }
            case ONTOLOGY -> {
                succeed(full.http("PUT", "ontologies/urn:target", AccessWrites.TAXONOMY.formatted("first")));
                yield "urn:target";
            }
            case TOKEN ->
                full.send("POST", "tokens", "{'scopes':['operate']}")
                        .json()
                        .findValue("id")
                        .asString();
        };
        long generation = full.send("GET", "instances/" + TestingWeb.encoded(id), "")
                .json()
                .path("generation")
                .asLong();
        return new Target(service, target.tag(), id, generation);
    }

    private static void remove(AccessShop at, Origin origin, Target target) {
        Client full = at.full();
        if (origin == Origin.ONTOLOGY) {
            full.http("DELETE", target.in("ontologies/{id}"), "");
        } else if (origin != Origin.TOKEN) {
            if (full.send("GET", target.in("instances/{id}"), "").json().has("operatorStatus")) {
                succeed(full.http("PUT", target.in("instances/{id}/status"), "{'status':'up'}"));
            }
            if (full.send("GET", target.in("instances/{id}"), "").json().has("weightOverride")) {
                succeed(full.http("DELETE", target.in("instances/{id}/weight"), ""));
            }
            full.http("DELETE", target.in("instances/{id}"), "");
            at.catchUp();
        }
    }

    /** Returns all that a write of this kind could change, except the time that leases have left and the last use of tokens. */
    private static String state(AccessShop at, Origin origin) {
        String path = origin == Origin.ONTOLOGY ? "ontologies" : origin == Origin.TOKEN ? "tokens" : "instances";
        JsonNode state = at.full().send("GET", path, "").json();
        state.findParents("leaseLeftMillis").forEach(instance -> ((ObjectNode) instance).remove("leaseLeftMillis"));
        state.findParents("lastUsedMillis").forEach(token -> ((ObjectNode) token).remove("lastUsedMillis"));
        return state.toString();
    }

    private static long leaseLeftMillis(AccessShop at, Target target) {
        return at.full()
                .send("GET", target.in("instances/{id}"), "")
                .json()
                .path("leaseLeftMillis")
                .asLong();
    }
}
