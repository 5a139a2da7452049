// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.AccessShop.succeed;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.node.AccessReads.Limits;
import io.tagbahn.server.node.AccessReads.Read;
import io.tagbahn.server.node.AccessShop.Client;
import io.tagbahn.server.node.AccessShop.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The record of lookups against the table of {@link AccessTableTest}: every read is recorded, and each token sees only its part. */
@Tag("extended")
final class CallersAccessTest {

    private static AccessShop shop;
    private static AccessShop publicShop;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        shop = new AccessShop(folder.resolve("private"), "none");
        publicShop = new AccessShop(folder.resolve("public"), "read");
        for (AccessShop each : List.of(shop, publicShop)) {
            AccessShop.PORTS
                    .keySet()
                    .forEach(service -> ask(each, "of-" + service, "services/" + service + "/instances"));
            ask(each, "several", "query?any=web&any=ledger&any=cards");
            ask(each, "tagged", "lookups?tag=" + AccessShop.HIDDEN_TAG);
        }
    }

    @AfterAll
    static void stop() {
        shop.close();
        publicShop.close();
    }

    private static void ask(AccessShop at, String caller, String path) {
        TestingWeb web = at.full().web();
        succeed(Reply.of(web.send(web.request("/v1/" + path)
                .header("tagbahn-token", at.full().token())
                .header("tagbahn-caller", caller))));
    }

    static Stream<Arguments> reads() {
        return Stream.of(
                        // A node's services are what its agent has registered, and not what a caller depends on.
                        AccessReads.OF_ALL.stream()
                                .filter(read -> !read.name().contains("catalog/node/"))
                                .map(read -> Arguments.of(read, "*")),
                        AccessReads.OF_SERVICE.stream().map(read -> Arguments.of(read, "cards")),
                        AccessReads.OF_CONCEPT.stream().map(read -> Arguments.of(read, "payment")))
                .flatMap(rows -> rows);
    }

    /** The table has every operation, so a new interface fails here unless it is recorded. The first read fills any cache. */
    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("reads")
    void everyReadIsRecorded(Read read, String term) {
        AccessShop at = read.limits() == Limits.NO_TOKENS ? publicShop : shop;
        succeed(read.send().apply(at.full(), term));
        String token = at.createToken(AccessShop.rules("read"));
        long sinceMillis = System.currentTimeMillis();
        succeed(read.send().apply(at.withToken(token), term));

        String caller = read.limits() == Limits.NO_TOKENS ? "127.0.0.1" : "token " + token.split("_", -1)[1];
        assertThat(at.full()
                        .send("GET", "callers?service=cards&sinceMillis=" + sinceMillis, "")
                        .json()
                        .get("callers"))
                .anySatisfy(row -> {
                    assertThat(row.get("caller").asString()).isEqualTo(caller);
                    assertThat(row.get("interface").asString())
                            .isEqualToIgnoringCase(read.name().split(" ", -1)[0]);
                    assertThat(row.get("query").asString())
                            .isEqualTo(
                                    switch (read.name()) {
                                        case "HTTP sparql" -> "*";
                                        case "Thrift select" -> "--sparql " + AccessReads.selectorOf(term);
                                        default -> term;
                                    });
                    assertThat(row.get("services").toString()).contains("cards");
                });
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource(TokenKind.class)
    void aTokenSeesTheCallersOfTheServicesThatItMayRead(TokenKind kind) {
        Client client = (kind == TokenKind.ANONYMOUS ? publicShop : shop).as(kind);
        for (Read read : AccessReads.OF_CALLERS) {
            for (String service : AccessShop.PORTS.keySet()) {
                Reply reply = read.send().apply(client, service);
                assertThat(reply.isDenied()).as("%s: %s", read, reply).isEqualTo(!kind.hasScope("read"));
                assertThat(reply.text().contains("of-" + service))
                        .as("%s %s: %s", read, service, reply)
                        .isEqualTo(kind.hasScope("read") && kind != TokenKind.ANONYMOUS && kind.sees(service));
            }
        }
        if (kind.hasScope("read") && kind.isLimited()) {
            assertThat(succeed(client.http("GET", "callers", "")).text())
                    .doesNotContain("ledger", AccessShop.HIDDEN_TAG, "audited");
            for (String filter :
                    List.of("service=ledger", "service=nothing", "concept=audited", "without=ledger@127-0-0-1")) {
                assertThat(client.send("GET", "callers?" + filter, "")
                                .json()
                                .get("callers")
                                .findValuesAsString("query"))
                        .as(filter)
                        .isSubsetOf("*");
            }
        }
    }

    @Test
    void aCallerIsNotNamedAfterAServiceThatTheTokenMayNotRead() {
        succeed(shop.full().http("PUT", "namespaces/edge", "{}"));
        Client full = new Client(
                shop.full().web(), shop.full().thrift(), null, shop.full().token(), "edge");
        succeed(full.register("vault-1", "vault", 7190, ""));
        succeed(full.http("PUT", "instances/shop-1", "{'service':'shop','host':'127.0.0.2','port':7191}"));
        succeed(full.http("GET", "services/shop/instances", ""));
        Client limited = shop.withToken(shop.createToken(AccessShop.rules("read namespace=edge name=shop")));

        assertThat(full.send("GET", "callers", "").json().findValuesAsString("caller"))
                .containsExactly("vault");
        assertThat(limited.send("GET", "callers?ns=edge", "").json().findValuesAsString("caller"))
                .containsExactly("(hidden)");
    }
}
