// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.AccessShop.succeed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.server.node.AccessShop.Client;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** What operators see of services whose last instance expired. */
@SuppressWarnings("NullAway.Init") // start() sets the fields
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LostServicesTest {

    private final Instant started = Instant.now();

    private AccessShop shop;
    private Path deniedLog;
    private Client prod;

    /** Loses services in three namespaces. The token of prod's {@code cards} is revoked first. */
    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        shop = new AccessShop(folder, "none", Map.of());
        deniedLog = folder.resolve("denied.log");
        prod = in("prod");
        JsonNode token = shop.full()
                .send("POST", "tokens", AccessShop.rules("register namespace=prod"))
                .json();
        Client team = shop.withToken(token.get("token").asString());
        long generation = register(team, "cards", 60_000);
        succeed(shop.full().http("DELETE", "tokens/" + token.findValue("id").asString(), ""));
        register(prod, "cards", 1_000);
        assertThat(team.register("cards-2", "cards", 7201, "").status()).isEqualTo(401);
        assertThat(team.eureka("PUT", "apps/CARDS/three", "").status()).isEqualTo(401);
        assertThat(team.consul("PUT", "agent/check/pass/four", "").status()).isEqualTo(403);
        Client reader = shop.withToken(shop.createToken(AccessShop.rules("read namespace=prod")));
        assertThat(reader.eureka("PUT", "apps/SHELF/five", "").status()).isEqualTo(403);
        register(prod, "mail", 1_000);
        succeed(prod.register("shelf-1", "shelf", 7202, ""));
        Client staging = in("staging");
        register(staging, "search", 1_000);
        register(staging, "cart", 1_000);
        Client preview = in("preview");
        register(preview, "cart", 1_000);
        await().until(() -> Stream.of(
                        service(prod, "cards"),
                        service(prod, "mail"),
                        service(staging, "search"),
                        service(staging, "cart"),
                        service(preview, "cart"))
                .allMatch(service -> service.has("lost")));
        // Sent last, so that a stall cannot make it look older than the lease.
        String heartbeat = "{'leases':[{'instanceId':'cards-1','generation':" + generation + "}]}";
        assertThat(team.http("POST", "heartbeats", heartbeat).status()).isEqualTo(401);
    }

    @AfterAll
    void stop() {
        shop.close();
    }

    private Client in(String namespace) {
        Client full = shop.full();
        succeed(full.http("PUT", "namespaces/" + namespace, "{}"));
        return new Client(full.web(), full.thrift(), null, full.token(), namespace);
    }

    private static long register(Client client, String service, int leaseMillis) {
        String body =
                "{'service':'%s','host':'127.0.0.1','port':7200,'leaseMillis':%d}".formatted(service, leaseMillis);
        TestingWeb.Answer grant = client.send("PUT", "instances/" + service + "-1", body);
        succeed(AccessShop.Reply.of(grant));
        return grant.json().get("generation").asLong();
    }

    private static JsonNode service(Client client, String name) {
        return client.send("GET", "summary?search=" + name, "").json().at("/services/0");
    }

    @Test
    void lostServicesComeFirstWithTheTimeAndTheCause() {
        assertThat(prod.send("GET", "summary", "").json().get("services"))
                .extracting(service -> service.get("name").asString() + " "
                        + service.get("health").asString())
                .containsExactly("cards DOWN", "mail DOWN", "shelf UP");
        JsonNode lost = service(prod, "mail").get("lost");
        assertThat(Instant.parse(lost.get("at").asString())).isAfter(started);
        assertThat(lost.get("cause").asString()).isEqualTo("the lease of mail-1 expired without a heartbeat");
        assertThat(service(prod, "cards").at("/lost/cause").asString())
                .startsWith("the heartbeats of cards-1 were denied because the token is unknown, expired or revoked");
        assertThat(service(shop.full(), "mail")).as("in another namespace").isEmpty();
    }

    @Test
    void theSeriesOfALostServiceAndOfItsConceptsAreZero() {
        assertThat(prod.metrics("/metrics/services").text().lines())
                .contains(
                        "tagbahn_service_instances{namespace=\"prod\",service=\"cards\",status=\"up\"} 0",
                        "tagbahn_service_instances{namespace=\"prod\",service=\"shelf\",status=\"up\"} 1",
                        "tagbahn_service_lost{namespace=\"prod\",service=\"cards\"} 1",
                        "tagbahn_concept_instances{namespace=\"prod\",concept=\"payment\"} 0",
                        "tagbahn_concept_instances{namespace=\"prod\",concept=\"money\"} 0")
                .noneMatch(line -> line.contains("default") || line.contains("audited"));
        assertThat(shop.full().metrics("/metrics/services").text().lines())
                .contains("tagbahn_concept_instances{namespace=\"default\",concept=\"payment\"} 4");
        assertThat(shop.full().metrics("/metrics/services?namespace=prod").status())
                .isEqualTo(400);
        assertThat(shop.full().metrics("/metrics/services?ns=prud").status()).isEqualTo(404);
        JsonNode offering = prod.send("GET", "summary?concept=money", "").json().get("services");
        assertThat(offering.findValuesAsString("name")).containsExactly("cards", "payment");
    }

    @Test
    void onlyTheNarrowestConceptOfALostServiceIsReportedWithTheCause() {
        assertThat(prod.metrics("/metrics/services").text().lines())
                .filteredOn(line -> line.startsWith("tagbahn_concept_unavailable") && line.contains("cards"))
                .containsExactly(
                        "tagbahn_concept_unavailable{namespace=\"prod\",concept=\"payment\",service=\"cards\",cause=\"lost\"} 1");
    }

    @Test
    void metricsGiveTheAgeOfImportsAndTheExpiryOfTokens() {
        Client copies = in("copies");
        succeed(copies.http(
                "PUT",
                "instances/copy",
                "{'service':'a','host':'127.0.0.1','port':1,'metadata':{'tagbahn.import':'eu \\\"1\\\"'}}"));
        JsonNode token = shop.full()
                .send("POST", "tokens", "{'scopes':['read'],'ttlMillis':3600000}")
                .json();
        double expires =
                Instant.ofEpochMilli(token.findValue("expiresMillis").asLong()).getEpochSecond();

        assertThat(copies.metrics("/metrics/services").text())
                .contains("tagbahn_import_age_seconds{namespace=\"copies\",import=\"eu \\\"1\\\"\"} ");
        assertThat(shop.full().metrics("/metrics").text().lines())
                .contains(
                        "tagbahn_token_expiry_timestamp_seconds{lifetime=\"short\"} " + expires,
                        "tagbahn_token_expiry_timestamp_seconds{lifetime=\"long\"} +Inf",
                        "tagbahn_voters 1.0",
                        "tagbahn_voters_absent 0.0");
    }

    @Test
    void aLimitedTokenSeesOnlyItsOwnLostServices() {
        Client team = shop.withToken(shop.createToken(AccessShop.rules("read,operate namespace=prod name=cards")));

        assertThat(team.http("GET", "summary", "").text()).contains("cards-1").doesNotContain("mail");
        assertThat(team.http("DELETE", "instances/mail-1", "").status()).isEqualTo(404);
        assertThat(service(prod, "mail").has("lost")).isTrue();
    }

    @Test
    void deniedRegistrationsAndHeartbeatsAreLogged() throws IOException {
        await().until(() ->
                Files.exists(deniedLog) && Files.readString(deniedLog).contains("cards-1"));

        assertThat(Files.readAllLines(deniedLog))
                .anyMatch(line -> line.matches(".*heartbeat.*cards-1.*namespace.:.prod.*was revoked.*"))
                .anyMatch(line -> line.matches(".*register.*cards-2.*namespace.:.prod.*"))
                .anyMatch(line -> line.matches(".*heartbeat.*cards/three.*"))
                .anyMatch(line -> line.matches(".*heartbeat.*check/pass/four.*"))
                .anyMatch(line -> line.matches(".*register.*service.:.shelf.*"))
                .noneMatch(line -> line.contains("u0001"));
    }

    @Test
    void deregisteringRetiresAService() {
        Client staging = in("staging");
        register(staging, "search", 600_000);
        assertThat(service(staging, "search").has("lost")).isFalse();

        succeed(staging.http("DELETE", "instances/search-1", ""));
        assertThat(staging.http("DELETE", "instances/cart-1", "").status())
                .as("a lost instance is not registered")
                .isEqualTo(404);

        assertThat(staging.send("GET", "summary", "").json().get("services")).isEmpty();
    }

    @Test
    void aNewNamespaceAcceptsTheGenerationsOfItsPredecessor() {
        String body = "{'service':'cart','host':'127.0.0.1','port':7200,'generation':1}";
        succeed(in("review").http("PUT", "instances/cart-1", body));
        succeed(shop.full().http("DELETE", "namespaces/review?force=true", ""));

        succeed(in("review").http("PUT", "instances/cart-1", body));
    }

    @Test
    void aNewNamespaceInheritsNoLostServices() {
        succeed(shop.full().http("DELETE", "namespaces/preview", ""));

        assertThat(shop.full().metrics("/metrics/services").text()).doesNotContain("preview");
        Client again = in("preview");
        assertThat(service(again, "cart")).isEmpty();
        assertThat(succeed(again.metrics("/metrics/services")).text()).doesNotContain("cart");
    }
}
