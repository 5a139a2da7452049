// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.node.TestingWeb.Answer;
import io.tagbahn.server.node.disk.TokenInbox;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Type;
import tools.jackson.databind.JsonNode;

/** Consul's API and DNS domain on one node that requires tokens for writes. Each test has its own service names. */
final class ConsulApiTest {

    @TempDir
    private static Path folder;

    private static Node node;
    private static TestingConsul consul;
    private static TestingDns dns;

    @BeforeAll
    static void start() throws IOException {
        Token.Created first = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
        TokenInbox.of(folder).put(first.token());
        Map<String, String> settings = new HashMap<>(TestingConsul.SETTINGS);
        settings.putAll(Map.of(
                "dns.listen", "127.0.0.1:0",
                "lease.default", "1h",
                "access.mode", "tokens",
                "access.anonymous", "read"));
        node = TestNodes.start(folder, settings);
        consul = TestingConsul.of(node).with(first.text().reveal());
        dns = new TestingDns(node.dnsAddress().orElseThrow());
        await().until(() -> own("GET", "tokens", "").status() == 200
                && consul.get("status/leader").status() == 200);
    }

    @AfterAll
    static void stop() {
        dns.close();
        node.close();
    }

    /** Calls Tagbahn's own API. */
    private static Answer own(String method, String path, String body) {
        return own(consul, method, path, body);
    }

    private static Answer own(TestingConsul caller, String method, String path, String body) {
        return caller.web()
                .send(caller.request(path)
                        .header("authorization", "Bearer " + caller.token())
                        .header("content-type", body.startsWith("ontology") ? "application/yaml" : "application/json")
                        .method(method, TestingWeb.body(body)));
    }

    private static List<String> resolve(String name, int type) {
        return dns.udp(name + ".consul.", type).answers().stream()
                .map(each -> each.rdataToString())
                .sorted()
                .toList();
    }

    private static String statusOf(String checkId) {
        return consul.json("agent/checks").path(checkId).path("Status").asString();
    }

    @Test
    void aRegistrationComesBackAsItWasSentAndIsAnOrdinaryInstance() {
        consul.register(
                "{'name':'Web','id':'a/1','port':'81','tags':['z','Host(`x`) && y,%','','a','Web'],'meta':{'a.b':'c'},"
                        + "'weights':{'passing':3,'warning':2},'enable_tag_override':true,'Check':null,'Unknown':[{}]}");

        assertThat(consul.json("health/service/wEB?tag=A&tag=z&passing&stale=&x=1")
                        .at("/0/Service")
                        .toString())
                .isEqualTo(("{'ID':'a/1','Service':'Web','Kind':'','Tags':['z','Host(`x`) && y,%','','a','Web'],"
                                + "'Address':'10.0.0.1','Port':81,'Meta':{'a.b':'c'},'Weights':{'Passing':3,'Warning':2},'EnableTagOverride':true}")
                        .replace('\'', '"'));
        assertThat(consul.ids("Web?tag=a&tag=other")).isEmpty();
        assertThat(consul.json("agent/service/a/1").path("Port").asInt()).isEqualTo(81);
        assertThat(consul.json("catalog/node/10-0-0-1").path("Services").has("a/1"))
                .isTrue();
        JsonNode instance = own("GET", "instances/" + TestingWeb.encoded("a/1@10-0-0-1"), "")
                .json();
        assertThat(instance.path("persistent").asBoolean()).isTrue();
        assertThat(instance.path("weight").asInt()).isEqualTo(300);
        assertThat(own("GET", "lookups?tag=z", "").json().findValuesAsString("id"))
                .containsExactly("a/1@10-0-0-1");

        consul.put("agent/service/deregister/a/1", "");
        assertThat(consul.ids("Web")).isEmpty();
        assertThat(own("GET", "instances/" + TestingWeb.encoded("a/1@10-0-0-1"), "")
                        .status())
                .isEqualTo(404);
    }

    @Test
    void idsBelongToTheCallersAddress() {
        TestingConsul second = consul.from("10.9.9.9, 10.0.0.2, 127.0.0.9");
        consul.register("{'Name':'same'}");
        second.register("{'Name':'same'}");
        second.register("{'Name':'same','ID':'unique'}");
        assertThat(consul.json("catalog/service/same").findValuesAsString("ServiceAddress"))
                .containsExactly("10.0.0.1", "10.0.0.2", "10.0.0.2");
        assertThat(consul.json("agent/services").has("unique")).isFalse();
        assertThat(second.json("agent/services").path("same").path("Port").asInt(-1))
                .isZero();

        consul.put("agent/service/deregister/unique", "");
        consul.put("agent/service/deregister/same", "");
        consul.put("agent/service/deregister/same", "");
        assertThat(consul.json("catalog/service/same").findValuesAsString("Node"))
                .containsExactly("10-0-0-2");
    }

    @ParameterizedTest
    @CsvSource({"shop, shop", "cart, cart-8080", "till, till-prod-8080"})
    void aHostNeverActsOnAnotherHostsDefaultId(String name, String id) {
        consul.register(
                "{'Name':'%s','ID':'%s','Port':8080,'Check':{'TTL':'1h','Status':'passing'}}".formatted(name, id));
        TestingConsul other = consul.from("10.0.0.4");
        other.put("agent/service/deregister/" + id, "");
        assertThat(other.tryPut("agent/check/fail/service:" + id, "").status()).isEqualTo(404);
        assertThat(other.tryPut("agent/service/maintenance/" + id + "?enable=true", "")
                        .status())
                .isEqualTo(404);
        assertThat(consul.ids(name + "?passing")).containsExactly(id);

        other.put("agent/service/deregister/" + id + "@10-0-0-1", "");
        assertThat(consul.ids(name)).isEmpty();
    }

    @Test
    void theWorstCheckCountsOnEveryInterface() {
        String body =
                "{'Name':'pay','Port':1,'Weights':{'Passing':7,'Warning':2},'Checks':[{'TTL':'1h'},{'TTL':'1h','Status':'passing'}]}";
        consul.register(body);
        assertThat(consul.ids("pay")).containsExactly("pay");
        assertThat(consul.ids("pay?passing=1")).isEmpty();
        assertThat(resolve("pay.service", Type.A)).isEmpty();
        assertThat(own("GET", "instances/pay@10-0-0-1", "")
                        .json()
                        .path("status")
                        .asString())
                .isEqualTo("OUT_OF_SERVICE");

        consul.put("agent/check/pass/service:pay:1", "");
        consul.register(body);
        assertThat(consul.ids("pay?passing=true")).containsExactly("pay");
        assertThat(own("GET", "instances/pay@10-0-0-1", "")
                        .json()
                        .path("health")
                        .asString())
                .isEqualTo("PASSING");
        assertThat(resolve("_pay._tcp.service.dc1", Type.SRV)).containsExactly("0 7 1 0a000001.addr.consul.");

        consul.put("agent/check/warn/service:pay:2", "");
        assertThat(consul.ids("pay?passing")).isEmpty();
        assertThat(resolve("pay.service", Type.SRV)).containsExactly("0 2 1 0a000001.addr.consul.");
        assertThat(consul.get("agent/health/service/id/pay").status()).isEqualTo(429);

        consul.put("agent/check/update/service:pay:1", "{'Status':'critical','Output':'disk full'}");
        assertThat(consul.json("health/state/critical?filter=ServiceID==pay").findValuesAsString("Output"))
                .containsExactly("disk full");
        assertThat(own("GET", "instances/pay@10-0-0-1", "")
                        .json()
                        .path("healthReason")
                        .asString())
                .isEqualTo("check service:pay:1: disk full");

        consul.put("agent/check/deregister/service:pay:1", "");
        assertThat(own("GET", "services/pay/instances", "").json().findValuesAsString("id"))
                .hasSize(1);
        assertThat(consul.tryPut("agent/check/pass/service:pay:1", "").status()).isEqualTo(404);
    }

    @Test
    void checksThatAreRegisteredAtOnceAreAllKept() {
        consul.register("{'Name':'many'}");
        List<CompletableFuture<Void>> writes = IntStream.range(0, 12)
                .mapToObj(i -> CompletableFuture.runAsync(
                        () -> consul.put(
                                "agent/check/register", "{'Name':'many" + i + "','ServiceID':'many','TTL':'1h'}"),
                        task -> new Thread(task).start()))
                .toList();
        writes.forEach(CompletableFuture::join);
        consul.register("{'Name':'many'}");
        assertThat(consul.json("health/checks/many").findValuesAsString("CheckID"))
                .hasSize(12);

        consul.put("agent/service/register?replace-existing-checks", "{'Name':'many'}");
        assertThat(consul.ids("many?passing")).containsExactly("many");
    }

    @Test
    void probesEachPortAndExpiresTtls() throws IOException {
        AtomicInteger status = new AtomicInteger(200);
        HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.createContext("/ready", exchange -> {
            exchange.sendResponseHeaders(status.get(), -1);
            exchange.close();
        });
        http.start();
        try {
            consul.register(
                    ("{'Name':'probed','Address':'127.0.0.1','Port':1,'Checks':[{'CheckID':'http','Interval':'1ms',"
                                    + "'HTTP':'http://localhost:%1$d/ready','Timeout':'9s'},{'CheckID':'tcp','TCP':'127.0.0.1:%1$d','Interval':'1ms'},"
                                    + "{'CheckID':'ttl','TTL':'1ms','Status':'passing'}]}")
                            .formatted(http.getAddress().getPort()));
            await().until(() -> statusOf("http").equals("passing")
                    && statusOf("tcp").equals("passing")
                    && statusOf("ttl").equals("critical"));
            status.set(429);
            await().until(() -> statusOf("http").equals("warning"));
            status.set(500);
            await().until(() ->
                    statusOf("http").equals("critical") && statusOf("tcp").equals("passing"));
        } finally {
            consul.put("agent/service/deregister/probed", "");
            http.stop(0);
        }
    }

    @Test
    void maintenanceIsAnOverrideThatEndsWithTheRegistration() {
        consul.register("{'Name':'db','Port':1}");
        consul.put("agent/service/maintenance/db?enable=true&reason=new+disk", "");
        consul.register("{'Name':'db','Port':1}");
        assertThat(consul.json("agent/checks")
                        .path("_service_maintenance:db")
                        .path("Notes")
                        .asString())
                .isEqualTo("new disk");
        assertThat(own("GET", "instances/db@10-0-0-1", "")
                        .json()
                        .path("operatorStatus")
                        .asString())
                .isEqualTo("OUT_OF_SERVICE");

        consul.put("agent/service/deregister/db", "");
        consul.register("{'Name':'db','Port':1}");
        assertThat(consul.ids("db?passing")).containsExactly("db");
    }

    @Test
    void showsTheInstancesOfOtherApis() {
        own(
                "PUT",
                "instances/n1",
                "{'service':'native','host':'10.0.0.1','port':1,'tags':['eu'],'locality':{'zone':'z1'}}");
        own("PUT", "instances/n2", "{'service':'native','host':'10.0.0.7','port':2,'status':'DRAINING'}");
        assertThat(consul.ids("native?consistent")).containsExactly("n1", "n2");
        assertThat(consul.ids("native?passing&node-meta=zone:z1")).containsExactly("n1");
        assertThat(consul.json("health/checks/native").findValuesAsString("Status"))
                .containsExactly("passing", "critical");
        assertThat(consul.json("agent/services").has("n1")).isFalse();
        assertThat(resolve("EU.native.service", Type.A)).containsExactly("10.0.0.1");
        assertThat(resolve("_native._us.service", Type.SRV)).isEmpty();
        assertThat(resolve("10-0-0-7.node.dc1", Type.A)).containsExactly("10.0.0.7");
        assertThat(resolve("0a000007.addr", Type.A)).containsExactly("10.0.0.7");
        assertThat(dns.udp("native.service.consul.", Type.A).answers().get(0).getTTL())
                .isZero();
        assertThat(dns.udp("native.service.dc2.consul.", Type.A).code()).isEqualTo(Rcode.NXDOMAIN);
        assertThat(dns.udp("nothing.service.consul.", Type.A).code()).isEqualTo(Rcode.NXDOMAIN);
        assertThat(dns.udp("native.service.tagbahn.", Type.A).answers()).hasSize(1);
    }

    @Test
    void theCatalogKeepsTheStatusThatItIsGiven() {
        String check = "'Check':{'CheckID':'ext','Name':'ext','ServiceID':'ext','Status':'%s'}";
        consul.put(
                "catalog/register",
                "{'Node':'far','Address':'db.example','Service':{'Service':'ext','Port':5},"
                        + check.formatted("critical") + "}");
        assertThat(own("GET", "instances/ext@far", "").json().path("status").asString())
                .isEqualTo("OUT_OF_SERVICE");
        consul.put("catalog/register", "{'Node':'far','Address':'db.example'," + check.formatted("passing") + "}");
        assertThat(consul.ids("ext?passing")).containsExactly("ext");
        consul.put("catalog/deregister", "{'Node':'far'}");
        assertThat(consul.json("catalog/node/far").isNull()).isTrue();
    }

    @Test
    void aConceptIsAServiceThatTheCatalogDoesNotList() {
        consul.register("{'Name':'stripe','Port':1,'Tags':['traefik.enable=true']}");
        consul.from("10.0.0.3").register("{'Name':'paypal','Port':2,'Tags':['wallet']}");
        consul.register("{'Name':'adyen','Port':3,'Check':{'TTL':'1h'}}");
        CompletableFuture<Answer> waiting =
                consul.later("health/service/payment?index=" + consul.index("health/service/payment"));

        own("PUT", "ontologies/urn:shop", """
                ontology: urn:shop
                concepts:
                  payment:
                  card: {is-a: payment, services: [stripe, adyen]}
                  by-wallet: {is-a: payment, tags: [wallet]}
                """);

        assertThat(waiting.join().json().findValuesAsString("ID")).containsExactly("adyen", "paypal", "stripe");
        assertThat(resolve("Payment.service", Type.A)).containsExactly("10.0.0.1", "10.0.0.3");
        assertThat(consul.json("catalog/services").has("payment")).isFalse();
        assertThat(consul.json("catalog/services?concepts").path("payment").toString())
                .isEqualTo("[]");
        consul.register("{'Name':'card','Port':4}");
        assertThat(consul.ids("card")).containsExactly("card");
    }

    @Test
    void tokensAndTheirLimitsApply() throws IOException {
        Answer created = own("POST", "tokens", "{'scopes':['read','register'],'limits':{'names':['mine']}}");
        TestingConsul limited = consul.with(created.json().path("token").asString());
        consul.register("{'Name':'theirs','Check':{'TTL':'1h'}}");
        assertThat(consul.ids("theirs")).hasSize(1);

        Answer anonymous = consul.with("").tryPut("agent/service/register?token=", "{'Name':'mine'}");
        assertThat(anonymous.status()).isEqualTo(403);
        assertThat(anonymous.response().body()).startsWith("Permission denied");
        assertThat(consul.with("wrong").get("catalog/services").status()).isEqualTo(403);
        consul.with("")
                .put(
                        "agent/service/register?token=" + limited.token(),
                        "{'Name':'mine','Check':{'TTL':'1h'},'Meta':{'large':'" + "x".repeat(8_000) + "'}}");
        limited.put("agent/check/pass/service:mine", "");
        for (String path : List.of(
                "check/pass/service:theirs",
                "check/deregister/service:theirs",
                "service/deregister/theirs",
                "service/maintenance/mine?enable=1",
                "service/register")) {
            assertThat(limited.tryPut("agent/" + path, "{'Name':'theirs'}").status())
                    .as(path)
                    .isEqualTo(403);
        }
        assertThat(limited.ids("theirs")).as("what anyone may read").hasSize(1);
        await().ignoreException(NoSuchFileException.class)
                .until(() -> Files.readString(folder.resolve("denied.log")).contains("theirs@10-0-0-1"));
    }

    @Test
    void withoutAnonymousReadsATokensLimitsApplyAlsoInTheFallback(@TempDir Path data) throws IOException {
        Token.Created first = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
        TokenInbox.of(data).put(first.token());
        Map<String, String> settings = new HashMap<>(TestingConsul.SETTINGS);
        settings.put("access.mode", "tokens");
        try (Node closed = TestNodes.start(data, settings)) {
            TestingConsul admin = TestingConsul.of(closed).with(first.text().reveal());
            await().until(() -> own(admin, "GET", "tokens", "").status() == 200
                    && admin.get("status/leader").status() == 200);
            own(admin, "PUT", "namespaces/common", "{}");
            own(admin, "PUT", "namespaces/default", "{'fallback':['common']}");
            List.of("mine", "theirs").forEach(name -> admin.register("{'Name':'" + name + "'}"));
            List.of("database", "vault")
                    .forEach(name -> admin.register("{'Name':'" + name + "','Namespace':'common'}"));
            Answer created = own(admin, "POST", "tokens", "{'scopes':['read'],'limits':{'names':['mine','database']}}");
            TestingConsul limited = admin.with(created.json().path("token").asString());

            assertThat(limited.json("catalog/services").toString()).isEqualTo("{\"mine\":[]}");
            assertThat(limited.ids("theirs")).isEmpty();
            assertThat(limited.get("catalog/services").header("x-consul-results-filtered-by-acls"))
                    .isEqualTo("true");
            assertThat(limited.get("agent/service/theirs").status()).isEqualTo(404);
            assertThat(limited.ids("database")).containsExactly("database");
            assertThat(limited.ids("vault")).isEmpty();
            assertThat(limited.get("health/service/database?ns=common").status())
                    .isEqualTo(403);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            GET | kv/a/b?recurse                  | 404 | ""
            GET | query?stale                     | 200 | []
            GET | query?all=nothing               | 200 | {
            GET | session/list                    | 200 | []
            GET | health/connect/web              | 200 | []
            PUT | kv/lock?acquire=x               | 501 | Tagbahn does not support
            PUT | session/create                  | 501 | Tagbahn does not support
            PUT | txn                             | 501 | Tagbahn does not support
            GET | acl/token/self                  | 401 | ACL support disabled
            GET | agent/connect/ca/roots          | 500 | Connect must be enabled
            GET | catalog/services?dc=dc2         | 500 | No path to datacenter
            GET | agent/check/pass/x              | 405 | GET is not supported
            GET | health/service/                 | 400 | name: missing
            GET | health/service/x?index=-1       | 400 | index: must be
            GET | health/service/x?index=1&wait=1 | 400 | wait: must be a duration
            GET | health/service/x?filter=Port==1 | 400 | filter: unknown selector Port
            PUT | agent/service/register          | 400 | Name: missing
            PUT | agent/service/maintenance/x?enable=1 | 404 | unknown service ID
            """)
    void answersWhatItCannotDoInPlainText(String method, String path, int status, String start) {
        Answer answer = consul.web().send(consul.request(path).method(method, TestingWeb.body("")));
        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.response().body()).startsWith(start);
    }

    @Test
    void anUnchangedResultKeepsItsIndexUntilTheWaitEnds() {
        String index = consul.index("kv/absent");
        long begunNanos = System.nanoTime();
        Answer answer = consul.get("kv/absent?wait=200ms&index=" + index);
        assertThat(Duration.ofNanos(System.nanoTime() - begunNanos)).isGreaterThanOrEqualTo(Duration.ofMillis(200));
        assertThat(answer.header("x-consul-index")).isEqualTo(index);
        assertThat(answer.header("x-consul-knownleader")).isEqualTo("true");
    }
}
