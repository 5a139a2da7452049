// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.server.access.Token;
import io.tagbahn.server.node.TestingWeb.Answer;
import io.tagbahn.server.node.disk.TokenInbox;
import io.tagbahn.server.sim.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Type;
import tools.jackson.databind.JsonNode;

/**
 * The ids and nodes that Consul's callers choose. The tokens of {@code blog} and {@code orders} are each limited to that
 * service, and all callers share an address unless a test says otherwise.
 */
@Tag("slow")
final class ConsulIdsTest {

    @TempDir
    private static Path folder;

    private static Node node;
    private static TestingDns dns;
    private static TestingConsul admin;
    private static TestingConsul blog;
    private static TestingConsul orders;

    @BeforeAll
    static void start() throws IOException {
        Token.Created first = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
        TokenInbox.of(folder).put(first.token());
        Map<String, String> settings = new HashMap<>(TestingConsul.SETTINGS);
        settings.putAll(Map.of(
                "dns.listen", "127.0.0.1:0",
                "compat.eureka", "true",
                "access.mode", "tokens",
                "access.anonymous", "read"));
        node = TestNodes.start(folder, settings);
        dns = new TestingDns(node.dnsAddress().orElseThrow());
        admin = TestingConsul.of(node).with(first.text().reveal());
        await().until(() -> own(admin, "GET", "/v1/tokens", "").status() == 200
                && admin.get("status/leader").status() == 200);
        blog = limitedTo("blog");
        orders = limitedTo("orders");
    }

    private static TestingConsul limitedTo(String name) {
        String body = "{'scopes':['read','register','operate'],'limits':{'names':['" + name + "']}}";
        return admin.with(
                own(admin, "POST", "/v1/tokens", body).json().path("token").asString());
    }

    @AfterEach
    void deregisterAll() {
        for (String id : instanceIds()) {
            own(admin, "DELETE", "/v1/instances/" + TestingWeb.encoded(id), "");
        }
        await().until(() -> admin.json("catalog/nodes").isEmpty());
    }

    @AfterAll
    static void stop() {
        dns.close();
        node.close();
    }

    /** Calls an API other than Consul's. */
    private static Answer own(TestingConsul caller, String method, String path, String body) {
        return caller.web()
                .send(caller.web()
                        .request(path)
                        .header("authorization", "Bearer " + caller.token())
                        .header("content-type", "application/json")
                        .method(method, TestingWeb.body(body)));
    }

    private static List<String> instanceIds() {
        return own(admin, "GET", "/v1/instances", "").json().findValuesAsString("id");
    }

    private static TestingConsul caller(String token) {
        return token.equals("limited") ? orders : admin;
    }

    private static void inOrder(boolean blogFirst, Runnable ofBlog, Runnable ofOrders) {
        (blogFirst ? List.of(ofBlog, ofOrders) : List.of(ofOrders, ofBlog)).forEach(Runnable::run);
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"limited, true", "limited, false", "unlimited, true", "unlimited, false"})
    void aCheckIdThatAnotherServiceRepeatsStillWorks(String token, boolean blogFirst) {
        TestingConsul owner = caller(token);
        inOrder(
                blogFirst,
                () -> blog.register("{'Name':'blog','Check':{'CheckID':'beat','TTL':'1h'}}"),
                () -> owner.register("{'Name':'orders','Check':{'CheckID':'beat','TTL':'1h'}}"));

        owner.put("agent/check/pass/beat", "");
        blog.put("agent/check/fail/beat", "");
        assertThat(admin.ids("orders?passing")).containsExactly("orders");
        assertThat(owner.json("agent/checks").at("/beat/Status").asString()).isEqualTo("passing");

        blog.put("agent/check/deregister/beat", "");
        assertThat(admin.json("agent/checks").at("/beat/ServiceName").asString())
                .isEqualTo("orders");
    }

    /** An empty {@code tag} selects everything, but makes the registry look at each instance. */
    @Seeds(count = 2)
    void nodesAndChecksInAStateEqualThoseAmongAllInstances(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<String> states = List.of("passing", "warning", "critical");
        List<TestingConsul> callers = List.of(admin, blog, orders);
        for (int step = 0; step < 40; step++) {
            String service = random.nextBoolean() ? "blog" : "orders";
            TestingConsul writer = random.nextBoolean() ? admin : service.equals("blog") ? blog : orders;
            List<String> ids = instanceIds();
            if (ids.size() > 3 && random.nextInt(3) == 0) {
                own(admin, "DELETE", "/v1/instances/" + TestingWeb.encoded(ids.get(random.nextInt(ids.size()))), "");
            } else {
                String id = service + "-" + random.nextInt(3);
                writer.put("catalog/register", """
                        {'Node':'node-%d','Address':'10.0.0.%d','Service':{'ID':'%s','Service':'%s','Port':80},
                         'Check':{'CheckID':'beat-%s','Name':'beat','ServiceID':'%s','Status':'%s'}}
                        """.formatted(
                        random.nextInt(3), 1 + random.nextInt(2), id, service, id, id, states.get(random.nextInt(3))));
            }

            TestingConsul reader = callers.get(step % callers.size());
            String where = "seed " + seed + ", step " + step;
            assertThat(reader.json("catalog/nodes?consistent"))
                    .as(where)
                    .isEqualTo(reader.json("catalog/nodes?consistent&tag="));
            List<JsonNode> checks = new ArrayList<>();
            reader.json("health/state/any?consistent&tag=").forEach(checks::add);
            for (String state : states) {
                assertThat(reader.json("health/state/" + state + "?consistent"))
                        .as(where)
                        .containsExactlyElementsOf(checks.stream()
                                .filter(check -> check.path("Status").asString().equals(state))
                                .toList());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"serfHealth", "_node_maintenance", "_service_maintenance:orders"})
    void aLimitedTokenCannotImitateConsulsOwnChecks(String id) {
        Answer answer =
                blog.tryPut("agent/service/register", "{'Name':'blog','Check':{'CheckID':'" + id + "','TTL':'1h'}}");
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.response().body()).startsWith("CheckID: ");
    }

    @Test
    void aServiceLearnsThatItsCheckIsGoneAlthoughAnotherHasItsId() {
        blog.register("{'Name':'blog','Check':{'CheckID':'service:orders','TTL':'1h'}}");
        assertThat(orders.tryPut("agent/check/pass/service:orders", "").status())
                .isEqualTo(404);
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"limited, true", "limited, false", "unlimited, true", "unlimited, false"})
    void aServiceIdThatAnotherServiceRepeatsStillWorks(String token, boolean blogFirst) {
        TestingConsul owner = caller(token);
        inOrder(
                blogFirst,
                () -> {
                    blog.register("{'Name':'blog','ID':'orders','Port':1,'Check':{'CheckID':'never','TTL':'1h'}}");
                    blog.put("agent/service/maintenance/orders?enable=true", "");
                },
                () -> owner.register("{'Name':'orders','Port':2}"));
        owner.register("{'Name':'orders','Port':3}");

        assertThat(admin.json("health/service/orders?passing").findValuesAsString("Port"))
                .containsExactly("3");
        assertThat(owner.json("agent/service/orders").path("Port").asInt()).isEqualTo(3);
        assertThat(owner.json("agent/services").at("/orders/Port").asInt()).isEqualTo(3);
        assertThat(owner.json("catalog/node/10-0-0-1")
                        .at("/Services/orders/Port")
                        .asInt())
                .isEqualTo(3);

        owner.put("agent/check/register", "{'Name':'added','ServiceID':'orders','TTL':'1h'}");
        assertThat(admin.json("health/checks/orders").findValuesAsString("CheckID"))
                .containsExactly("added");
        // An unlimited token replaces an earlier holder of the id, so this may be denied.
        blog.tryPut("agent/service/deregister/orders", "");
        assertThat(admin.ids("orders")).containsExactly("orders");
        owner.put("agent/service/deregister/orders", "");
        assertThat(instanceIds()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"limited", "unlimited"})
    void aServiceInheritsNoCheckFromAnotherWithItsId(String token) {
        blog.register("{'Name':'blog','ID':'orders','Check':{'CheckID':'never','TTL':'1h'}}");
        caller(token).register("{'Name':'orders'}");
        assertThat(admin.ids("orders?passing")).containsExactly("orders");
    }

    @Test
    void anOverrideThatAnotherServiceLeftOnTheIdDoesNotApply() {
        blog.register("{'Name':'blog','ID':'orders'}");
        blog.put("agent/service/maintenance/orders?enable=true&reason=backup", "");
        own(blog, "DELETE", "/v1/instances/orders@10-0-0-1", "");
        blog.register("{'Name':'blog','ID':'orders'}");
        assertThat(blog.json("health/checks/blog").findValuesAsString("Notes")).containsExactly("backup");
        own(blog, "DELETE", "/v1/instances/orders@10-0-0-1", "");

        orders.register("{'Name':'orders'}");
        assertThat(admin.ids("orders?passing")).containsExactly("orders");
    }

    @Test
    void instanceIdsThatAnotherServiceHoldsAreSkipped() {
        for (String id : List.of("orders@10-0-0-1", "orders@10-0-0-1~2")) {
            own(blog, "PUT", "/v1/instances/" + id, "{'service':'blog','host':'10.0.0.1','port':1}");
        }
        orders.register("{'Name':'orders'}");
        orders.register("{'Name':'orders'}");
        assertThat(instanceIds())
                .containsExactlyInAnyOrder("orders@10-0-0-1", "orders@10-0-0-1~2", "orders@10-0-0-1~3");

        orders.put("agent/service/deregister/orders", "");
        assertThat(instanceIds()).hasSize(2);
    }

    @Test
    void anIdOnAnotherNodeStaysUniqueWithinTheTokensLimits() {
        orders.from("10.0.0.2").register("{'Name':'orders','ID':'o-7'}");
        blog.from("10.0.0.3").register("{'Name':'blog','ID':'o-7'}");
        orders.put("agent/service/deregister/o-7", "");
        assertThat(instanceIds()).containsExactly("o-7@10-0-0-3");
    }

    @Test
    void aLimitedTokenDeregistersOnlyItsOwnPartOfANode() {
        blog.register("{'Name':'blog'}");
        orders.register("{'Name':'orders'}");
        orders.put("catalog/deregister", "{'Node':'10-0-0-1'}");
        assertThat(orders.tryPut("catalog/deregister", "{'Node':'10-0-0-1'}").status())
                .isEqualTo(403);
        assertThat(instanceIds()).containsExactly("blog@10-0-0-1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"consul.id", "consul.node-address", "tagbahn.check.1", "eureka.vipAddress"})
    void onlyAnUnlimitedTokenSetsReservedKeysThroughAnotherApi(String key) {
        String body = "{'service':'blog','host':'10.0.0.1','port':1,'metadata':{'" + key + "':'orders'}}";
        Answer denied = own(blog, "PUT", "/v1/instances/b", body);
        assertThat(denied.status()).isEqualTo(403);
        assertThat(denied.response().body()).contains("reserved");
        Answer indirect = key.startsWith("eureka.")
                ? blog.tryPut("agent/service/register", "{'Name':'blog','Meta':{'" + key + "':'orders'}}")
                : own(
                        blog,
                        "POST",
                        "/eureka/apps/BLOG",
                        "{'instance':{'app':'BLOG','hostName':'h','ipAddr':'10.0.0.1',"
                                + "'port':{'$':1,'@enabled':true},'dataCenterInfo':{'name':'MyOwn'},'metadata':{'" + key
                                + "':'orders'}}}");
        assertThat(indirect.status()).isIn(400, 403);
        assertThat(indirect.response().body()).contains("reserved");
        assertThat(instanceIds()).isEmpty();

        assertThat(own(admin, "PUT", "/v1/instances/b", body).status()).isEqualTo(200);
        assertThat(own(blog, "PUT", "/v1/instances/b", body).status())
                .as("unchanged")
                .isEqualTo(200);
        assertThat(own(blog, "PUT", "/v1/instances/b", body.replace("10.0.0.1", "10.0.0.2"))
                        .status())
                .isEqualTo(403);
    }

    @Test
    void aStoredConsulIdOfAnotherServiceHidesNothing() {
        own(
                admin,
                "PUT",
                "/v1/instances/b",
                "{'service':'blog','host':'10.0.0.1','port':1,'metadata':{'consul.id':'orders'}}");
        orders.register("{'Name':'orders','Port':2}");
        assertThat(orders.json("agent/service/orders").path("Port").asInt()).isEqualTo(2);
        orders.put("agent/service/deregister/orders", "");
        assertThat(instanceIds()).containsExactly("b");
    }

    private static void registerOn(TestingConsul caller, String service, String name, String address, String rack) {
        caller.put(
                "catalog/register",
                "{'Node':'%s','Address':'%s','NodeMeta':{'rack':'%s'},'Service':{'Service':'%s'}}"
                        .formatted(name, address, rack, service));
    }

    private static void assertNode(String name, String address, String rack) {
        JsonNode nodes = admin.json("catalog/nodes?consistent");
        assertThat(nodes.findValuesAsString("Address")).containsExactly(address);
        assertThat(nodes.at("/0/Meta/rack").asString()).isEqualTo(rack);
        assertThat(admin.json("catalog/nodes?node-meta=rack:other")).isEmpty();
        assertThat(admin.json("catalog/node/" + name).at("/Node/Address").asString())
                .isEqualTo(address);
        assertThat(dns.udp(name + ".node.consul.", Type.A).answers())
                .extracting(answer -> answer.rdataToString())
                .containsExactly(address);
    }

    @ParameterizedTest
    @ValueSource(strings = {"limited", "unlimited"})
    void aLimitedTokenDoesNotChangeAnotherServicesNode(String token) {
        registerOn(caller(token), "orders", "db1", "10.1.0.1", "r1");
        registerOn(blog, "blog", "db1", "10.1.0.1", "r1");
        registerOn(blog, "blog", "db1", "10.1.0.1", "other");
        assertNode("db1", "10.1.0.1", "r1");
        registerOn(blog, "blog", "DB1", "10.1.0.66", "other");
        own(blog, "PUT", "/v1/instances/a", "{'service':'blog','host':'10.1.0.66','port':1,'locality':{'node':'db1'}}");
        assertNode("db1", "10.1.0.1", "r1");

        registerOn(caller(token), "orders", "db1", "10.1.0.2", "r2");
        registerOn(blog, "blog", "db1", "10.1.0.66", "other");
        assertNode("db1", "10.1.0.2", "r2");
    }

    @Test
    void comingFirstTakesNoNodeFromAnUnlimitedTokenOrFromItsAddress() {
        registerOn(blog, "blog", "db1", "10.1.0.66", "other");
        registerOn(admin, "orders", "db1", "10.1.0.1", "r1");
        assertNode("db1", "10.1.0.1", "r1");
        admin.put("catalog/deregister", "{'Node':'db1'}");

        registerOn(blog, "blog", "10-0-0-1", "10.1.0.66", "other");
        orders.register("{'Name':'orders'}");
        assertNode("10-0-0-1", "10.0.0.1", "");
    }

    @Test
    void aNodeIsUpdatedOnlyWithAServiceAndUnlessThatIsSkipped() {
        registerOn(admin, "orders", "db1", "10.1.0.1", "r1");
        admin.put(
                "catalog/register",
                "{'Node':'db1','Address':'10.1.0.9','SkipNodeUpdate':true,'Service':{'Service':'blog'}}");
        assertNode("db1", "10.1.0.1", "r1");
        String check =
                "{'Node':'db1','Address':'10.1.0.9','SkipNodeUpdate':%s,'Check':{'Name':'c','ServiceID':'blog'}}";
        assertThat(admin.tryPut("catalog/register", check.formatted(false)).status())
                .isEqualTo(400);
        admin.put("catalog/register", check.formatted(true));
    }

    @ParameterizedTest
    @CsvSource({"limited, orders", "unlimited, orders-eu-1"})
    void anInstanceFollowsARegistrarWhoseAddressChanges(String token, String id) {
        String body = "{'Name':'orders','ID':'" + id + "','Address':'10.2.0.1','Port':80,'Check':{'TTL':'1h'}}";
        TestingConsul before = caller(token);
        TestingConsul after = before.from("10.0.0.2");
        before.register(body);
        before.put("agent/check/pass/service:" + id, "");

        after.register(body);
        assertThat(admin.ids("orders")).containsExactly(id);
        assertThat(admin.ids("orders?passing")).containsExactly(id);
        assertThat(after.json("agent/services").has(id)).isTrue();

        after.put("agent/service/deregister/" + id, "");
        assertThat(instanceIds()).isEmpty();
    }

    @Test
    void theNextUserOfARegistrarsAddressLeavesTheMovedInstanceAlone() {
        String body = "{'Name':'orders','Address':'10.2.0.1','Port':80}";
        admin.register(body);
        admin.from("10.0.0.2").register(body);

        admin.put("agent/service/deregister/orders", "");
        admin.register("{'Name':'orders','Address':'10.2.0.2','Port':80}");
        assertThat(admin.json("catalog/service/orders").findValuesAsString("ServiceAddress"))
                .containsExactly("10.2.0.1", "10.2.0.2");
        admin.put("agent/service/deregister/orders@10-0-0-2", "");
        assertThat(admin.json("catalog/service/orders").findValuesAsString("ServiceAddress"))
                .containsExactly("10.2.0.2");
    }

    @Test
    void aDeregistrationRemovesTheCopiesThatAnEarlierReleaseMade() {
        admin.register("{'Name':'orders','Address':'10.2.0.1','Port':80}");
        own(
                admin,
                "PUT",
                "/v1/instances/orders@10-0-0-2",
                "{'service':'orders','host':'10.2.0.1','port':80,'persistent':true,"
                        + "'locality':{'node':'10-0-0-2'},'metadata':{'consul.id':'orders','consul.node-address':'10.0.0.2'}}");
        assertThat(admin.ids("orders?consistent")).hasSize(2);
        admin.put("agent/service/deregister/orders", "");
        assertThat(instanceIds()).isEmpty();
    }

    @Test
    void instancesOnTheLoopbackOfDifferentHostsStayApart() {
        String body = "{'Name':'orders','Address':'127.0.0.1','Port':80}";
        admin.register(body);
        admin.from("10.0.0.2").register(body);
        assertThat(admin.ids("orders")).hasSize(2);
    }
}
