// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.AccessShop.NS;
import static io.tagbahn.server.node.AccessShop.succeed;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.node.AccessShop.Client;
import io.tagbahn.server.node.AccessShop.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Tokens with rules, in several namespaces. Anyone may read the namespaces {@code default} and {@code public}. */
final class TokenRulesTest {

    private static AccessShop shop;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        shop = new AccessShop(folder, "read", Map.of("access.anonymous-namespaces", "public"));
        for (String name : List.of("prod", "staging", "public")) {
            succeed(shop.full().http("PUT", "namespaces/" + name, "{}"));
        }
        succeed(shop.full().http("PUT", "namespaces/preview", "{'fallback':['prod']}"));
        succeed(in("prod", shop.full()).register("db", "postgres", 7150, ""));
        succeed(in("prod", shop.full()).register("mail", "mail", 7151, ""));
        succeed(in("public", shop.full()).register("docs", "docs", 7152, ""));
    }

    @AfterAll
    static void stop() {
        shop.close();
    }

    private static Client in(String namespace, Client client) {
        return new Client(client.web(), client.thrift(), client.dns(), client.token(), namespace);
    }

    private static Client token(String rules) {
        return shop.withToken(shop.createToken(AccessShop.rules(rules)));
    }

    private static void assertForbidden(Reply reply, String message) {
        assertThat(reply.status()).as(reply.text()).isEqualTo(403);
        assertThat(reply.text()).contains(message);
    }

    @Test
    void denialListsOnlyTheLimitsOfRulesWithTheNeededScope() {
        Client team = token("register namespace=prod name=orders; read namespace=prod name=mail");
        Reply denied = team.http("GET", "services/orders/instances", "");
        assertForbidden(denied, "it is limited to names [mail]");
        assertThat(denied.text()).doesNotContain("[orders]");
    }

    @Test
    void aTeamReadsItsNamespaceAndWritesOnlyItsService() {
        Client team = token("read namespace=prod; register,operate namespace=prod name=orders");
        succeed(team.register("orders-1", "orders", 7160, ""));
        assertThat(in("prod", shop.full())
                        .http("GET", "services/orders/instances", "")
                        .ports())
                .containsExactly("7160");
        succeed(team.http("PUT", "instances/orders-1/status", "{'status':'draining'}"));
        assertThat(team.http("GET", "services/postgres/instances", "").ports()).containsExactly("7150");

        assertForbidden(team.register("other", "mail", 1, ""), "in namespace 'prod': it is limited to names [orders]");
        assertForbidden(team.register("mail", "orders", 1, ""), "may not modify");
        assertForbidden(team.http("DELETE", "instances/mail", ""), "may not modify");
        assertForbidden(
                in("staging", team).register("orders-1", "orders", 1, ""),
                "may not register in namespace 'staging': its namespaces are [prod]");
        assertForbidden(in("default", team).register("orders-1", "orders", 1, ""), "in namespace 'default'");
        assertForbidden(in("staging", team).http("GET", "instances", ""), "may not read in namespace 'staging'");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            agent/service/maintenance/ID?enable=true | {}
            agent/check/pass/service:ID              | {}
            agent/check/deregister/service:ID        | {}
            agent/check/register                     | {'Name':'alive','ServiceID':'ID','TTL':'1h'}
            """)
    void consulWritesRevealNothingAboutAnotherNamespace(String path, String body) {
        succeed(in("prod", shop.full())
                .consul("PUT", "agent/service/register", "{'Name':'search','Port':7165,'Check':{'TTL':'1h'}}"));
        shop.catchUp();
        Client outsider = in("prod", token("read,register,operate namespace=staging"));

        for (String id : List.of("search", "absent")) {
            assertForbidden(
                    outsider.consul("PUT", path.replace("ID", id), body.replace("'ID'", "'" + id + "'")),
                    "has no access in namespace 'prod'");
        }
    }

    @Test
    void anEarlierTokenCoversOtherNamespacesOnlyWithFullAccess() {
        Client almostFull = shop.withToken(shop.createToken("{'scopes':['read','register','operate']}"));
        assertForbidden(in("prod", almostFull).http("GET", "instances", ""), "its namespaces are [default]");
        assertForbidden(in("prod", almostFull).http("DELETE", "instances/db", ""), "in namespace 'prod'");
        assertForbidden(almostFull.http("PUT", "namespaces/mine", "{}"), "operate namespace=*");
    }

    @Test
    void oneRuleMustAllowTheWholeRequest() {
        Client split = token("register namespace=staging name=a tag=x; register namespace=staging name=a tag=y;"
                + " read namespace=staging name=a; read namespace=staging name=b");
        succeed(split.register("a-1", "a", 7161, "'x'"));
        succeed(split.register("a-2", "a", 7162, "'y'"));
        assertForbidden(split.register("a-3", "a", 1, "'x','y'"), "may not register");
        assertForbidden(
                split.http(
                        "PUT",
                        "instances/a-1",
                        "{'service':'a','host':'127.0.0.1','port':1,'tags':['y'],'mode':'add'}"),
                "may not register y");
        succeed(split.http("GET", "lookups?tag=a", ""));
        assertThat(split.http("GET", "lookups?tag=b", "").status()).isEqualTo(404);
        assertForbidden(split.http("GET", "lookups?tag=a&tag=b", ""), "may not read '");
    }

    @Test
    void aPlainTagDoesNotAllowAServiceOfThatName() {
        Client writer = token("register namespace=prod name=reports tag=postgres");
        succeed(writer.register("reports-1", "reports", 7163, "'postgres'"));
        assertForbidden(writer.register("reports-2", "reports", 1, "'mail'"), "may not register mail");
        assertForbidden(writer.register("reports-2", "postgres", 1, ""), "a service of this name");
        Client anyName = token("register namespace=prod tag=postgres");
        assertForbidden(anyName.register("reports-2", "postgres", 1, "'postgres'"), "a service of this name");
        assertForbidden(anyName.http("DELETE", "instances/db", ""), "may not modify");

        Client reader = token("read namespace=prod tag=postgres");
        assertThat(reader.http("GET", "lookups?tag=postgres", "").ports()).containsExactly("7163");
        succeed(writer.http("DELETE", "instances/reports-1", ""));
    }

    @Test
    void aFallbackNeedsNoRuleButKeepsTheLimits() {
        Client preview = token("read namespace=preview name=mail");
        assertThat(preview.http("GET", "services/mail/instances", "").ports()).containsExactly("7151");
        assertForbidden(preview.http("GET", "services/postgres/instances", ""), "in namespace 'preview'");
        assertForbidden(in("prod", preview).http("GET", "services/mail/instances", ""), "in namespace 'prod'");
    }

    @Test
    void aTokenReadsAtLeastWhatAnyoneCan() {
        for (Client client :
                List.of(shop.as(TokenKind.NONE), shop.as(TokenKind.NAME), token("register namespace=prod"))) {
            assertThat(in("default", client)
                            .http("GET", "services/ledger/instances", "")
                            .ports())
                    .containsExactly("7106");
            assertThat(in("public", client)
                            .http("GET", "services/docs/instances", "")
                            .ports())
                    .containsExactly("7152");
            assertThat(in("prod", client).http("GET", "instances", "").isDenied())
                    .isTrue();
            assertThat(in("public", client).http("DELETE", "instances/docs", "").isDenied())
                    .isTrue();
        }
    }

    @Test
    void aRuleForOneNamespaceGainsNothingOverTheCluster() {
        Client staging = token("read,register,operate namespace=staging");
        assertForbidden(staging.http("GET", "tokens", ""), "may not manage tokens");
        assertForbidden(staging.http("POST", "tokens", AccessShop.rules("read namespace=staging")), "manage tokens");
        assertForbidden(staging.http("PUT", "namespaces/staging", "{'fallback':['prod']}"), "manage namespaces");
        assertForbidden(staging.http("DELETE", "namespaces/prod", ""), "manage namespaces");
        assertForbidden(staging.http("DELETE", "ontologies/urn:x", ""), "the ontology scope");
        assertThat(succeed(staging.http("GET", "namespaces", "")).text()).doesNotContain("prod");
        succeed(staging.http("GET", "ontologies", ""));
        succeed(staging.http("GET", "members", ""));
    }

    @Test
    void anOntologyIsCheckedAgainstAllNamespacesButQuotesOnlyReadableOnes() {
        succeed(in("staging", shop.full()).register("vault-1", "vault", 7164, "'" + NS + "undefined'"));
        String path = "ontologies/urn:example:stores?dryRun";
        String taxonomy = "ontology: urn:example:stores\nconcepts:\n  store: {services: [vault]}\n";

        JsonNode reader = token("ontology; read namespace=staging")
                .send("PUT", path, taxonomy)
                .json();
        JsonNode other = token("ontology; read namespace=prod")
                .send("PUT", path, taxonomy)
                .json();

        for (JsonNode receipt : List.of(reader, other)) {
            assertThat(receipt.at("/effect/tagsGaining").asInt())
                    .as(receipt.toString())
                    .isEqualTo(1);
            assertThat(receipt.get("warnings").toString()).contains("1 registered tag uses");
        }
        assertThat(reader.toString()).contains("vault", NS + "undefined");
        assertThat(other.toString()).doesNotContain("vault", NS + "undefined");
    }

    @Test
    void metricsNameNamespacesOnlyToThoseWhoReadThemAll() {
        assertThat(metrics(token("read namespace=*"))).contains("tagbahn_namespace_instances{namespace=\"prod\"}");
        assertThat(metrics(shop.as(TokenKind.READ)))
                .contains("jvm_memory_used_bytes")
                .doesNotContain("\"prod\"");
    }

    private static String metrics(Client client) {
        TestingWeb web = client.web();
        return succeed(Reply.of(web.send(web.request("/metrics").header("authorization", "Bearer " + client.token()))))
                .text();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            read,operate                                        | read name=a                          | 201
            read,operate                                        | read namespace=default               | 201
            read,operate                                        | read namespace=prod                  | 403
            read,operate                                        | read namespace=*                     | 403
            operate                                             | read                                 | 403
            read,register,operate; ontology                     | read,register,operate,ontology       | 403
            operate; read namespace=prod                        | read namespace=prod                  | 403
            operate namespace=*; read namespace=prod            | read namespace=prod name=a           | 201
            operate namespace=*; read namespace=prod            | read namespace=prod; read            | 403
            operate namespace=*; register name-prefix=a tag=x   | register name=ab tag=x               | 201
            operate namespace=*; register name-prefix=a tag=x   | register name=b                      | 403
            operate namespace=*; register name-prefix=a tag=x   | register tag=x                       | 403
            operate namespace=*; register name-prefix=a tag=x   | register                             | 403
            operate namespace=*; register name=a concept=payment| register name=a concept=payment      | 201
            operate namespace=*; register name=a concept=payment| register name=a                      | 403
            operate namespace=*; register name=a concept=payment| register name=a concept=money        | 403
            """)
    void nobodyGrantsMoreThanTheyHave(String own, String granted, int status) {
        Reply reply = token(own).http("POST", "tokens", AccessShop.rules(granted));
        assertThat(reply.status()).as(reply.text()).isEqualTo(status);
    }

    @Test
    void anOperatorOfTheDefaultNamespaceDoesNotManageTheTokensOfOthers() {
        String id = shop.full()
                .send("POST", "tokens", AccessShop.rules("read namespace=prod"))
                .json()
                .findValue("id")
                .asString();
        Client operator = shop.as(TokenKind.OPERATE);
        assertThat(succeed(operator.http("GET", "tokens", "")).text()).doesNotContain(id);
        assertForbidden(operator.http("DELETE", "tokens/" + id, ""), "operate namespace=*");
        succeed(token("operate namespace=*").http("DELETE", "tokens/" + id, ""));
    }

    @Test
    void creationResolvesShortNamesAndWarnsOfAMissingNamespace() {
        JsonNode created = shop.full()
                .send("POST", "tokens", "{'scopes':['read'],'limits':{'namespaces':['prodd'],'concepts':['payment']}}")
                .json();
        assertThat(created.at("/info/rules/0/limits/concepts/0").asString()).isEqualTo(NS + "payment");
        assertThat(created.at("/info/rules/0/limits/namespaces/0").asString()).isEqualTo("prodd");
        assertThat(created.at("/warnings/0").asString()).contains("did you mean 'prod'?");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'rules':[{'scopes':['read'],'limits':{'concepts':['paymnt']}}]}          | rules[0].limits.concepts      | payment
            {'rules':[{'scopes':['read']},{'scopes':['read'],'limits':{'namespaces':['A']}}]} | rules[1].limits.namespaces[0] | lower-case
            {'rules':[{'scopes':['read'],'limits':{'namespace':['a']}}]}              | rules[0].limits.namespace     | unknown field
            {'rules':[{}]}                                                            | rules[0].scopes               | at least one
            {'rules':[]}                                                              | scopes                        | at least one
            {'rules':[{'scopes':['read']}],'limits':{'namespaces':['prod']}}          | rules                         | cannot be combined
            """)
    void aBadRuleIsRejectedWithItsField(String body, String field, String message) {
        Reply reply = shop.full().http("POST", "tokens", body);
        assertThat(reply.status()).isEqualTo(400);
        assertThat(reply.text()).contains('"' + field + '"', message);
    }
}
