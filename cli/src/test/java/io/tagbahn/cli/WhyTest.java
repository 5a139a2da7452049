// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tagbahn.cli.TestingRun.Outcome;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** For each cause of a missing or unexpected instance, one command or one request names the cause. */
@Tag("extended")
final class WhyTest {

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @TempDir
    private static Path folder;

    private static TestingNode node;
    private static String operator = "";

    @BeforeAll
    static void startShop() throws Exception {
        Path data = folder.resolve("data");
        node = TestingNode.start(data, Map.of("access.mode", "tokens", "http.listen", "127.0.0.1:0"));
        Path tokenFile = folder.resolve("operator.token");
        TestingRun.of("token", "bootstrap", "--data-dir", data.toString(), "--out", tokenFile.toString());
        operator = Files.readString(tokenFile).strip();
        await().until(() -> send(operator, "GET", "tokens", "").statusCode() == 200);
        assertThat(run(operator, "ontology put ../examples/shop/shop.yaml").exitCode())
                .isZero();
        put("namespaces/prod", "{}");
        put("namespaces/preview", "{'fallback':['prod']}");

        register("parcels-1", "'leaseMillis':1000");
        register("express-1", "'leaseMillis':1000,'generation':7");
        register("cards-1", "'tags':['pci'],'locality':{'zone':'east'},'metadata':{'version':'1'}");
        register("adyen-1", "'concepts':['card-payment'],'tags':['deprecated']");
        register("gateway-1", "'concepts':['payment']");
        // The node has no such route, so the check fails.
        register("wallet-1", "'check':{'kind':'http','path':'/broken','intervalMillis':500,'down':1}");
        register("mail-1", "'status':'draining'");
        for (String id : List.of("books-1", "books-2", "books-3")) {
            register(id, "'weight':1");
            put("instances/" + id + "/status", "{'status':'draining','reason':'kernel update'}");
        }
        register("fax-1", "'weight':1");
        put("instances/fax-1/status", "{'status':'out-of-service','reason':'\\u202Eevil'}");
        register("canary-1", "'weight':1");
        put("instances/canary-1/weight", "{'weight':0}");
        register("old-1", "'weight':1");
        assertThat(send(operator, "DELETE", "instances/old-1", "").statusCode()).isEqualTo(204);
        register("catalog-1?ns=prod", "'weight':1");
        register("cards-2?ns=prod", "'weight':1");
        register("wallet-2?ns=preview", "'weight':1");
        register("ledger-1?ns=prod", "'weight':1");
        register(
                "ledger-2?ns=preview",
                "'leaseMillis':3600000,'metadata':{'tagbahn.import':'east','tagbahn.import.trust-millis':'100'}");

        for (String service : List.of("parcels", "express", "wallet")) {
            await().until(() -> String.join("", diagnostics("lookups?explain=true&tag=" + service))
                    .contains("would match"));
        }
        String unknownToken = "tgb_aaaaaaaaaa_" + "b".repeat(32);
        assertThat(send(unknownToken, "PUT", "instances/express-1/lease?generation=7", "")
                        .statusCode())
                .isEqualTo(401);
    }

    @AfterAll
    static void stopShop() {
        node.close();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            failing check      | --concept wallet-payment            | 'wallet' would match, but its instance 'wallet-1' is failing its health check:
            drained            | books                               | 'books-1', like 2 others, is draining by an operator's override: kernel update
            out of service     | --name fax                          | 'fax-1' is out of service by an operator's override: \\u202Eevil
            own status         | --tag mail                          | its instance 'mail-1' reports that it is draining
            expired lease      | --concept shipping                  | the lease of parcels-1 expired without a heartbeat
            denied heartbeats  | --concept express-shipping          | the heartbeats of express-1 were denied because the token is unknown
            retired            | --name old                          | no instance of 'old' is registered in the namespace 'default'
            other namespace    | --concept product-search            | this lookup does not search the namespace 'prod', which has 'catalog'
            fallback is off    | catalog --namespace preview --no-fallback | this lookup does not search the namespace 'prod', which has 'catalog'
            broader concept    | --concept invoice-payment           | the broader concept 'payment' has 'adyen', 'cards' and 'gateway'
            zone filter        | --all card-payment --where zone=west | the filter zone=west removed the last candidates: 'adyen' (no zone) and 'cards' (zone=east)
            metadata filter    | cards --where metadata.version=2    | removed the last candidates: 'cards' (metadata.version=1)
            required term      | --all pci --all deprecated          | the required term 'deprecated' removed the last candidates: 'cards'
            excluded term      | --all card-payment --not pci --not deprecated | the excluded term 'deprecated' removed the last candidates: 'adyen'
            """)
    void anEmptyResultNamesItsCause(String cause, String arguments, String sentence) {
        Outcome outcome = run(operator, "discover " + arguments);

        assertThat(outcome.exitCode()).as(cause).isEqualTo(1);
        assertThat(outcome.out()).isEmpty();
        assertThat(outcome.err()).containsIgnoringCase(sentence).doesNotContain("\u0001", "\\u0001", "incomplete");
    }

    @Test
    void unconfirmedCopyIsNamedAsTheReasonForAFallback() {
        for (String question : List.of("explain=true", "why=ledger")) {
            await().untilAsserted(() -> assertThat(
                            String.join("\n", diagnostics("lookups?ns=preview&tag=ledger&" + question)))
                    .contains("'ledger-2' is an imported copy that its source has not confirmed lately")
                    .doesNotContain("became available", "has no available match"));
        }
    }

    @Test
    void noWarningDeniesANameThatAFallbackHas() {
        Outcome outcome = run(operator, "discover --all catalog --where zone=west --namespace preview");

        assertThat(outcome.err())
                .contains("removed the last candidates: 'catalog'")
                .doesNotContain("is not a concept");
        assertThat(run(operator, "discover --all katalog --namespace preview").err())
                .contains("is not a concept");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            path by name     | --concept payment      | cards   | is     | matches 'payment' by its name: cards is a card-payment, which is a payment
            path by tag      | --all payment          | adyen   | is     | by its tag 'https://shop.example/ns#card-payment': card-payment is a payment
            fallback         | cards --namespace preview | cards | is    | the namespace 'preview' has no available match, so its fallback 'prod' answered
            substitute       | --all invoice-payment --substitutes | cards | is | it is only under the broader concept 'payment'
            unused fallback  | --concept payment --namespace preview | cards | is not | is not used, because the namespace 'preview' answered first
            status           | --concept payment      | wallet  | is not | its instance 'wallet-1' is failing its health check
            lost             | --concept shipping     | parcels | is not | its instance 'parcels-1' was lost at 20
            other concept    | --concept payment      | books   | is not | no ontology puts its name or any of its tags under that concept
            too broad        | --concept card-payment | gateway | is not | is broader, and matches in the mode 'cover'
            missing tag      | --all payment --all pci | adyen  | is not | does not match 'pci': it has no such name or tag
            excluded         | --all payment --not deprecated | adyen | is not | matches the excluded term 'deprecated' by its tag 'deprecated'
            filter           | --all payment --where zone=west | cards | is not | fails the filter zone=west: it has zone=east
            limit            | --all payment --limit 1 | cards  | is not | its instance 'cards-1' ranks below the limit of the result
            other namespace  | --concept payment      | catalog | is not | this lookup does not search the namespace 'prod', which has 'catalog'
            weight           | --name canary          | canary  | is     | its instance 'canary-1' has weight 0, so it gets no calls
            unknown          | --concept payment      | nobody  | is not | no instance of 'nobody' is registered
            """)
    void whyNamesTheCauseForOneService(String cause, String arguments, String service, String verb, String sentence) {
        Outcome outcome = run(operator, "discover " + arguments + " --why " + service);

        assertThat(outcome.out()).as(cause).contains("'" + service + "' " + verb + " in the result", sentence);
    }

    @Test
    void lostServiceIsListedButDoesNotCountAsFound() {
        Outcome lost = run(operator, "services parcels");

        assertThat(lost.out()).containsPattern("parcels +down +0");
        assertThat(lost.err()).contains("parcels was lost at");
        assertThat(lost.exitCode()).isEqualTo(1);
        assertThat(run(operator, "services").exitCode()).isZero();
    }

    @Test
    void substitutesComeWithTheReasonForThem() {
        Outcome outcome = run(operator, "discover --all wallet-payment --substitutes");

        assertThat(outcome.exitCode()).isZero();
        assertThat(outcome.err()).contains("the result has substitutes", "'wallet-1' is failing its health check");
    }

    @Test
    void jsonHasTheExplanationOnceInItsDiagnostics() {
        for (String arguments : List.of("mail", "--all mail", "--all mail --explain")) {
            JsonObject document =
                    run(operator, "discover --json " + arguments).json().getAsJsonObject();
            assertThat(texts(document.get("diagnostics")))
                    .as(arguments)
                    .containsOnlyOnce("'mail' would match, but its instance 'mail-1' reports that it is draining");
        }
    }

    @Test
    void aLimitedTokenLearnsOnlyThatItIsLimited() throws Exception {
        String rules = "{'scopes':['read'],'limits':{'names':['catalog']}}";
        String token =
                json(send(operator, "POST", "tokens", rules)).get("token").getAsString();

        assertThat(run(token, "discover catalog --why books").out())
                .contains("no instance of 'books' is registered", "the token is limited")
                .doesNotContain("draining", "prod");
        assertThat(run(token, "discover catalog").err()).doesNotContain("prod");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            --name cards --concept payment --why cards   | --why explains one lookup
            cards --concept payment --reasoner rdfs --why cards | --why explains one lookup
            cards --why <cards>                          | --why: is not a service name
            """)
    void whyRejectsWhatItCannotExplain(String arguments, String message) {
        Outcome outcome = run(operator, "discover " + arguments);

        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err()).contains(message);
    }

    @ParameterizedTest
    @CsvSource({"services/mail/instances?", "lookups?tag=mail&", "query?all=mail&", "matches?concept=wallet-payment&"})
    void overHttpOnlyARequestThatAsksIsExplained(String path) throws Exception {
        assertThat(diagnostics(path + "explain=false")).noneMatch(sentence -> sentence.contains("would match"));
        assertThat(diagnostics(path + "explain=true")).anyMatch(sentence -> sentence.contains("would match"));
        assertThat(diagnostics(path + "why=mail")).contains("'mail' is not in the result");
        assertThat(json(send(operator, "GET", path + "why=%3C", ""))
                        .get("field")
                        .getAsString())
                .isEqualTo("why");
    }

    @Test
    void overHttpAnExplanationCoversTheFiltersAndKeepsTheStatusCode() throws Exception {
        assertThat(send(operator, "GET", "services/mail/instances?explain=true", "")
                        .statusCode())
                .isEqualTo(404);
        assertThat(diagnostics("services/cards/instances?explain=true")).isEmpty();
        assertThat(diagnostics("services/cards/instances?explain=true&tag=beta"))
                .containsExactly("the required term 'beta' removed the last candidates: 'cards'");
        assertThat(diagnostics("matches?explain=true&concept=card-payment&service=cards&zone=west"))
                .containsExactly("the filter zone=west removed the last candidates: 'cards' (zone=east)");
        assertThat(send(operator, "GET", "lookups?tag=mail&status=draining&explain=true", "")
                        .statusCode())
                .isEqualTo(400);
    }

    @Test
    void anExplanationStatesTheLimitsThatItReaches() throws Exception {
        for (int i = 0; i < 33; i++) {
            put("namespaces/review-" + i, "{'fallback':['prod']}");
        }
        for (int i = 0; i < 23; i++) {
            register("many" + i + "-1", "'tags':['crowd'],'status':'draining'");
        }

        assertThat(diagnostics("lookups?explain=true&tag=crowd"))
                .hasSize(22)
                .endsWith(
                        "this explanation leaves out 3 more findings",
                        "this explanation does not cover 3 further namespaces");
        assertThat(diagnostics("lookups?explain=true" + "&tag=none".repeat(33)))
                .containsExactly("only a lookup of at most 32 tags can be explained");
        for (int i = 0; i < 33; i++) {
            assertThat(send(operator, "DELETE", "namespaces/review-" + i, "").statusCode())
                    .isEqualTo(204);
        }
    }

    private static Outcome run(String token, String command) {
        List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
        arguments.addAll(List.of("--timeout", "2m", "--registry", node.address()));
        return new TestingRun().with("TAGBAHN_TOKEN", token).run(arguments.toArray(String[]::new));
    }

    /** Registers an instance whose id is its service's name and a number. */
    private static void register(String id, String fields) throws Exception {
        String lease = fields.contains("leaseMillis") ? "" : ",'leaseMillis':3600000";
        put(
                "instances/" + id,
                "{'service':'%s','host':'127.0.0.1','port':%d,%s%s}"
                        .formatted(id.substring(0, id.indexOf('-')), node.httpPort(), fields, lease));
    }

    private static void put(String path, String body) throws Exception {
        HttpResponse<String> response = send(operator, "PUT", path, body);
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
    }

    private static List<String> diagnostics(String path) throws Exception {
        JsonObject response = json(send(operator, "GET", path, ""));
        return response.has("diagnostics") ? texts(response.get("diagnostics")) : List.of();
    }

    private static List<String> texts(JsonElement array) {
        return array.getAsJsonArray().asList().stream()
                .map(JsonElement::getAsString)
                .toList();
    }

    private static JsonObject json(HttpResponse<String> response) {
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }

    private static HttpResponse<String> send(String token, String method, String path, String body)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + "/v1/" + path))
                .version(HttpClient.Version.HTTP_1_1)
                .header("authorization", "Bearer " + token)
                .header("content-type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    }
}
