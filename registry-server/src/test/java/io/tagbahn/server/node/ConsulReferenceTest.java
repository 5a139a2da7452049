// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.server.node.TestingWeb.Answer;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;
import tools.jackson.databind.JsonNode;

/**
 * The query parameters, headers and DNS names of Consul 1.22's reference. Each is honoured or refused. {@link
 * ConsulApiTest} covers tokens and the parameters of single writes.
 *
 * <p>The service {@code cart} has the instance {@code c1} on the node {@code a} in the US, and {@code c2} to {@code c4} on
 * {@code b}, {@code c} and {@code d} in the EU, where {@code c} and {@code d} share a zone. The caller has {@code mine}.
 */
@Tag("extended")
final class ConsulReferenceTest {

    private static final List<String> READS = List.of(
            "agent/self",
            "agent/members",
            "agent/services",
            "agent/checks",
            "agent/service/mine",
            "agent/health/service/id/mine",
            "agent/health/service/name/cart",
            "catalog/datacenters",
            "catalog/nodes",
            "catalog/services",
            "catalog/service/cart",
            "catalog/connect/cart",
            "catalog/node/a",
            "catalog/node-services/a",
            "health/node/a",
            "health/checks/cart",
            "health/service/cart",
            "health/connect/cart",
            "health/state/any",
            "status/leader",
            "status/peers");

    /** Each would change {@code mine} if it were served. */
    private static final Map<String, String> WRITES = Map.ofEntries(
            Map.entry("agent/service/register?", "{'Name':'cart','ID':'mine','Port':99}"),
            Map.entry("agent/service/deregister/mine?", ""),
            Map.entry("agent/service/maintenance/mine?enable=true&", ""),
            Map.entry("agent/check/register?", "{'Name':'more','ServiceID':'mine','TTL':'1h'}"),
            Map.entry("agent/check/deregister/alive?", ""),
            Map.entry("agent/check/pass/alive?note=x&", ""),
            Map.entry("agent/check/warn/alive?", ""),
            Map.entry("agent/check/fail/alive?", ""),
            Map.entry("agent/check/update/alive?", "{'Status':'critical'}"),
            Map.entry(
                    "catalog/register?",
                    "{'Node':'10-0-0-1','Address':'10.0.0.1','Service':{'Service':'cart','ID':'mine','Port':99}}"),
            Map.entry("catalog/deregister?", "{'Node':'10-0-0-1'}"));

    @TempDir
    private static Path folder;

    private static Node node;
    private static TestingConsul consul;
    private static TestingDns dns;

    @BeforeAll
    static void start() throws IOException {
        Map<String, String> settings = new HashMap<>(TestingConsul.SETTINGS);
        settings.putAll(Map.of(
                "node.id", "n1",
                "dns.listen", "127.0.0.1:0",
                "lease.default", "1h"));
        node = TestNodes.start(folder, settings);
        consul = TestingConsul.of(node);
        dns = new TestingDns(node.dnsAddress().orElseThrow());
        await().until(() -> consul.get("status/leader").status() == 200);

        registerNatively(1, "'node':'a','region':'us','zone':'us1'", "'tags':['v1'],'namedPorts':{'admin':9001}");
        registerNatively(2, "'node':'b','region':'eu','zone':'eu1'", "'tags':['v1','v2']");
        registerNatively(3, "'node':'c','region':'eu','zone':'eu2'", "'status':'DRAINING'");
        registerNatively(4, "'node':'d','region':'eu','zone':'eu2'", "'tags':['v2']");
        consul.register(
                "{'Name':'cart','ID':'mine','Port':5,'Check':{'CheckID':'alive','TTL':'1h','Status':'passing'}}");
        consul.put(
                "catalog/register",
                "{'Node':'db','Address':'10.0.2.1','NodeMeta':{'rfc1035-a':'only this','long':'%s'},'Service':{'Service':'db'}}"
                        .formatted("x".repeat(251)));
        consul.put("catalog/register", """
                {'Node':'dual','Address':'10.0.2.2','TaggedAddresses':{'lan_ipv6':'fd00::2'},
                 'Service':{'Service':'dual','Address':'fd00::3','Ports':[{'Name':'http','Port':80,'Default':true},{'Name':'rpc','Port':81}],
                            'TaggedAddresses':{'lan_ipv4':{'Address':'no address'},'lan':{'Address':'10.0.2.3'}}}}""");
    }

    private static void registerNatively(int number, String locality, String more) {
        String body = "{'service':'cart','host':'10.0.1.%1$d','port':%1$d,'locality':{%2$s},%3$s}"
                .formatted(number, locality, more);
        Answer answer = consul.web()
                .send(consul.request("instances/c" + number)
                        .header("content-type", "application/json")
                        .PUT(TestingWeb.body(body)));
        assertThat(answer.status()).as(answer.response().body()).isBetween(200, 201);
    }

    @AfterAll
    static void stop() {
        dns.close();
        node.close();
    }

    /** @param option a query parameter, or a header as {@code NAME: VALUE} */
    private static HttpRequest.Builder request(String pathAndSeparator, String option) {
        String[] header = option.split(": ", 2);
        return header.length == 2
                ? consul.request(pathAndSeparator).header(header[0], header[1])
                : consul.request(pathAndSeparator + option);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ns=staging                  | 404 | namespace 'staging' does not exist
            ns=&ns=staging              | 404 | namespace 'staging' does not exist
            namespace=staging           | 404 | namespace 'staging' does not exist
            X-Consul-Namespace: staging | 404 | namespace 'staging' does not exist
            ns=default&ns=staging       | 400 | ns: is 'staging', but the request is for the namespace 'default'
            X-Consul-Namespace: a_b     | 400 | X-Consul-Namespace: must consist of lower-case letters
            partition=shop              | 400 | partition: Tagbahn does not support admin partitions
            ap=shop                     | 400 | ap: Tagbahn does not support admin partitions
            X-Consul-Partition: shop    | 400 | X-Consul-Partition: Tagbahn does not support admin partitions
            peer=west                   | 400 | peer: Tagbahn does not support cluster peering
            sg=shops                    | 400 | sg: Tagbahn does not support sameness groups
            sameness-group=shops        | 400 | sameness-group: Tagbahn does not support sameness groups
            dc=dc2                      | 500 | No path to datacenter
            datacenter=dc2              | 500 | No path to datacenter
            """)
    void everyRouteRefusesAnotherTenant(String option, int status, String message) {
        JsonNode before = consul.json("agent/health/service/id/mine");
        List<Answer> answers = new ArrayList<>();
        // The leader is read without a token, so it must not reveal which namespaces exist.
        READS.stream()
                .filter(path -> status != 404 || !path.equals("status/leader"))
                .forEach(path -> answers.add(consul.web().send(request(path + "?", option))));
        WRITES.forEach((path, body) ->
                answers.add(consul.web().send(request(path, option).PUT(TestingWeb.body(body)))));

        for (Answer answer : answers) {
            assertThat(answer.status()).as("%s", answer.response().uri()).isEqualTo(status);
            assertThat(answer.response().body()).startsWith(message);
        }
        assertThat(consul.json("agent/health/service/id/mine")).isEqualTo(before);
    }

    /** These name the default tenant, there is no central configuration, and a current result satisfies every consistency mode. */
    @ParameterizedTest
    @CsvSource({
        "ns=default&partition=default&peer=&dc=DC1&datacenter=dc1",
        "ns=*",
        "X-Consul-Namespace: default",
        "X-Consul-Partition: default",
        "merge-central-config",
        "stale&cached&wait=1s",
        "consistent",
        "leader&max_stale=1s",
        "pretty"
    })
    void everyReadAcceptsWhatSelectsTheSameResult(String option) {
        for (String path : READS) {
            Answer answer = consul.web().send(request(path + "?", option));
            assertThat(answer.status()).as(path).isEqualTo(200);
            assertThat(answer.json()).as(path).isEqualTo(consul.json(path));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            health/service/cart?tag=v1&tag=v2                | ID          | c2
            health/service/cart?passing                      | ID          | c1 c2 c4 mine
            health/service/cart?node-meta=zone:eu2           | ID          | c3 c4
            health/service/cart?filter=Service.Port==2       | ID          | c2
            health/service/cart?near=d                       | ID          | c4 c3 c2 c1 mine
            health/service/cart?near=_agent                  | ID          | mine c1 c2 c3 c4
            health/service/cart?near=nowhere                 | ID          | c1 c2 c3 c4 mine
            health/checks/cart?near=d                        | ServiceID   | c4 c3 c2 c1 mine
            health/checks/cart?node-meta=region:us           | ServiceID   | c1
            health/checks/cart?filter=Status==critical       | ServiceID   | c3
            health/state/any?near=d&node-meta=zone:eu2       | Node        | d d c c
            health/state/passing?filter=CheckID==alive       | ServiceID   | mine
            health/node/a?filter=ServiceID!=c1               | CheckID     | serfHealth
            catalog/service/cart?tag=v2&near=c               | ServiceID   | c4 c2
            catalog/service/cart?node-meta=zone:eu1          | ServiceID   | c2
            catalog/service/cart?filter=ServicePort==5       | ServiceID   | mine
            catalog/nodes?near=d&node-meta=region:eu         | Node        | d c b
            catalog/nodes?filter=Meta.zone==us1              | Node        | a
            catalog/node/a?filter=Port!=1                    | Service     | ''
            catalog/node-services/a?filter=Port==1           | Service     | cart
            agent/services?filter=Port!=5                    | Service     | ''
            agent/checks?filter=Status==critical             | CheckID     | ''
            agent/members?segment=_all                       | Name        | n1
            agent/members?wan=1                              | Name        | n1.dc1
            agent/members?filter=Tags.role==consul           | Name        | n1
            agent/members?filter=Name!=n1                    | Name        | ''
            """)
    void selectsAndSorts(String path, String field, String values) {
        assertThat(String.join(" ", consul.json(path).findValuesAsString(field)).strip())
                .isEqualTo(values);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            GET | catalog/services?      | node-meta=zone:us1    | 200 | {"cart":["v1"]}
            GET | catalog/services?      | filter=ServicePort==4 | 200 | {"cart":["v2"]}
            GET | catalog/datacenters?   | pretty                | 200 | [\\n    "dc1"\\n]\\n
            GET | status/peers?          | pretty                | 200 | [\\n    "127.0.0.1:
            GET | agent/health/service/id/mine?   | format=text        | 200 | passing
            GET | agent/health/service/id/mine?   | Accept: text/plain | 200 | passing
            GET | agent/health/service/id/mine?   | Accept: */*        | 200 | {
            GET | agent/health/service/name/cart? | Accept: text/plain | 200 | passing
            GET | agent/members?         | segment=alpha         | 400 | segment: Tagbahn does not support
            GET | agent/members?         | filter=Age==1         | 400 | filter: unknown selector
            GET | catalog/nodes?         | max_stale=soon        | 400 | max_stale: must be a duration
            GET | agent/service/mine?    | hash=0&wait=soon      | 400 | wait: must be a duration
            PUT | agent/check/pass/alive? | ns=*                 | 400 | ns: must consist of
            PUT | agent/check/pass/alive? | ns=default           | 200 | ''
            """)
    void shapesTheResponse(String method, String path, String option, int status, String start) {
        Answer answer = consul.web().send(request(path, option).method(method, TestingWeb.body("")));
        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.response().body()).startsWith(start.replace("\\n", "\n"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''      | stale                          | stale      | ''
            ''      | consistent                     | consistent | ''
            ''      | leader                         | leader     | ''
            ''      | stale&max_stale=2s             | leader     | ''
            ''      | cached                         | stale      | HIT
            cached  | Cache-Control: max-age=3       | leader     | MISS
            cached  | Cache-Control: must-revalidate | leader     | MISS
            """)
    void saysHowCurrentTheResultIs(String query, String option, String consistency, String cache) {
        Answer answer = consul.web().send(request("health/service/cart?" + query, option));
        assertThat(answer.header("x-consul-effective-consistency")).isEqualTo(consistency);
        assertThat(answer.response().headers().firstValue("x-cache").orElse("")).isEqualTo(cache);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            v1.cart.service                               | A   | 10.0.1.1, 10.0.1.2
            v1.cart.service.dc1                           | A   | 10.0.1.1, 10.0.1.2
            v1.cart.service.DC1.DC                        | A   | 10.0.1.1, 10.0.1.2
            v1.cart.service.default.dc1                   | A   | 10.0.1.1, 10.0.1.2
            v1.cart.service.default.ns                    | A   | 10.0.1.1, 10.0.1.2
            v1.cart.service.default.ns.default.ap.dc1.dc  | A   | 10.0.1.1, 10.0.1.2
            _db._tcp                                      | A   | 10.0.2.1
            _cart._v2                                     | SRV | 0 1 2 0a000102.addr.consul., 0 1 4 0a000104.addr.consul.
            _cart._v2.dc1                                 | SRV | 0 1 2 0a000102.addr.consul., 0 1 4 0a000104.addr.consul.
            _cart._v2.service.dc1.dc                      | SRV | 0 1 2 0a000102.addr.consul., 0 1 4 0a000104.addr.consul.
            cart.service.admin.port                       | SRV | 0 1 9001 0a000101.addr.consul.
            _cart._tcp.admin.port.dc1.dc                  | SRV | 0 1 9001 0a000101.addr.consul.
            cart.service.other.port                       | SRV | ''
            a.node.default.ap.dc1.dc                      | A   | 10.0.1.1
            a.node                                        | TXT | "region=us", "zone=us1"
            a.node                                        | SRV | ''
            dual.node                                     | AAAA | fd00:0:0:0:0:0:0:2
            dual.service                                  | A   | 10.0.2.3
            dual.service                                  | AAAA | fd00:0:0:0:0:0:0:3
            dual.service.rpc.port                         | SRV | 0 1 81 fd000000000000000000000000000003.addr.consul.
            0a000101.addr.dc1.dc                          | A   | 10.0.1.1
            consul.service                                | A   | 127.0.0.1
            ns                                            | A   | 127.0.0.1
            dc                                            | A   | ''
            dc1.dc                                        | A   | ''
            service.dc1.dc                                | A   | ''
            default.ap                                    | A   | ''
            admin.port                                    | A   | ''
            _tcp                                          | SRV | ''
            cart.service.dc2                              | A   | NXDOMAIN
            cart.service.dc2.dc                           | A   | NXDOMAIN
            cart.service.staging.ns                       | A   | NXDOMAIN
            cart.service.staging.dc1                      | A   | NXDOMAIN
            cart.service.shop.ap                          | A   | NXDOMAIN
            cart.service.west.peer                        | A   | NXDOMAIN
            cart.service.shops.sg                         | A   | NXDOMAIN
            _cart._tcp.west.peer                          | SRV | NXDOMAIN
            a.node.admin.port                             | A   | NXDOMAIN
            cart.connect                                  | A   | NXDOMAIN
            cart.virtual                                  | A   | NXDOMAIN
            cart.ingress                                  | A   | NXDOMAIN
            cart.query                                    | A   | NXDOMAIN
            """)
    void resolves(String name, String type, String expected) {
        TestingDns.Answer answer = dns.udp(name + ".consul.", Type.value(type));
        String records = answer.answers().stream()
                .map(ConsulReferenceTest::text)
                .sorted()
                .collect(Collectors.joining(", "));
        assertThat(answer.code() == Rcode.NOERROR ? records : Rcode.string(answer.code()))
                .isEqualTo(expected);
    }

    /** Quotes every string of a TXT record, which dnsjava does only where it must. */
    private static String text(org.xbill.DNS.Record record) {
        return record instanceof TXTRecord strings
                ? '"' + String.join("\" \"", strings.getStrings()) + '"'
                : record.rdataToString();
    }

    @Test
    void splitsLongTextRecords() {
        assertThat(dns.udp("db.node.consul.", Type.TXT).answers().stream().map(ConsulReferenceTest::text))
                .containsExactlyInAnyOrder("\"only this\"", "\"long=" + "x".repeat(250) + "\" \"x\"");
    }

    @Test
    void describesAnAgentThatNomadAccepts() {
        JsonNode self = consul.json("agent/self");
        assertThat(Stream.of(
                                "/Config/Version",
                                "/Config/NodeName",
                                "/Member/Tags/segment",
                                "/DebugConfig/ConnectEnabled",
                                "/DebugConfig/GRPCPort",
                                "/DebugConfig/GRPCTLSPort")
                        .map(field -> self.at(field).toString()))
                .containsExactly("\"1.22.0\"", "\"10-0-0-1\"", "\"\"", "false", "-1", "-1");
        assertThat(self.at("/DebugConfig/DNSPort").isInt()).isTrue();
        assertThat(self.at("/DebugConfig/DNSAddrs").isArray()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"'', 10.0.0.5", "Till.Example, till.example", "FD00:0::1, fd00::1"})
    void anAgentReturnsAnAddressAsItWasSent(String sent, String inCatalog) {
        TestingConsul agent = consul.from("10.0.0.5");
        agent.register("{'Name':'till','Address':'%s'}".formatted(sent));
        assertThat(agent.json("agent/services").at("/till/Address").asString("absent"))
                .isEqualTo(sent);
        assertThat(agent.json("agent/service/till").path("Address").asString("absent"))
                .isEqualTo(sent);
        assertThat(agent.json("catalog/service/till").findValuesAsString("ServiceAddress"))
                .containsExactly(inCatalog);
    }

    /** Sends a blocking query, sees it wait, and then makes a change that must end the wait. */
    private static Answer wokenBy(String path, Runnable change) {
        await().until(() -> consul.waiting() == 0);
        CompletableFuture<Answer> waiting = consul.later(path);
        await().during(Duration.ofMillis(200)).until(() -> consul.waiting() == 1);
        change.run();
        await().until(waiting::isDone);
        return waiting.join();
    }

    @Test
    void blocksOnAnIndexThatWasKeptInADouble() {
        double index = Double.parseDouble(consul.index("health/service/lua"));
        assertThat(index).isLessThan(1e14);

        Answer answer = wokenBy(
                "health/service/lua?index=" + (long) index,
                () -> consul.from("10.0.0.2").register("{'Name':'lua'}"));

        assertThat(answer.json()).hasSize(1);
        assertThat(Double.parseDouble(answer.header("x-consul-index")))
                .isGreaterThan(index)
                .isLessThan(1e14);
    }

    @Tag("slow")
    @Test
    void aClientWithTheIndexOfAnEarlierReleaseNeverSeesItFall() {
        long earlier = 946_512_345_678_901_234L;
        long first = Long.parseLong(consul.index("health/service/upgraded?index=" + earlier));
        assertThat(first).isGreaterThan(earlier);

        Answer answer = wokenBy(
                "health/service/upgraded?index=" + first,
                () -> consul.from("10.0.0.2").register("{'Name':'upgraded'}"));

        assertThat(Long.parseLong(answer.header("x-consul-index"))).isGreaterThan(first);
    }

    @Test
    void theIndexOfTheServiceListFollowsEveryInstance() {
        TestingConsul other = consul.from("10.0.0.3");
        other.register("{'Name':'stock','ID':'s1','Port':1}");
        JsonNode names = consul.json("catalog/services");
        List<Runnable> changes = List.of(
                () -> other.register("{'Name':'stock','ID':'s2','Port':2}"),
                () -> other.register("{'Name':'stock','ID':'s2','Port':3}"),
                () -> other.register("{'Name':'stock','ID':'s2','Port':3,'Meta':{'management-port':'4'}}"),
                () -> other.put("agent/service/deregister/s2", ""));
        for (Runnable change : changes) {
            long before = Long.parseLong(consul.index("catalog/services"));
            assertThat(wokenBy("catalog/services?index=" + before, change).json())
                    .isEqualTo(names);
            assertThat(Long.parseLong(consul.index("catalog/services?consistent")))
                    .as("for a client that polls without an index")
                    .isGreaterThan(before);
        }
    }

    @Test
    void blocksOnTheHashOfOneService() {
        TestingConsul other = consul.from("10.0.0.4");
        other.register("{'Name':'mail','ID':'mail-x','Port':1}");
        Answer first = other.get("agent/service/mail-x");
        String hash = first.header("x-consul-contenthash");
        assertThat(first.json().path("ContentHash").asString()).isNotEmpty().isEqualTo(hash);

        Answer changed = wokenBy(
                "agent/service/mail-x?hash=" + hash, () -> other.register("{'Name':'mail','ID':'mail-x','Port':2}"));
        assertThat(changed.json().path("Port").asInt()).isEqualTo(2);
        assertThat(other.json("agent/service/mail-x?hash=" + hash)).isEqualTo(changed.json());

        Answer gone = wokenBy(
                "agent/service/mail-x?hash=" + changed.header("x-consul-contenthash"),
                () -> other.put("agent/service/deregister/mail-x", ""));
        assertThat(gone.status()).isEqualTo(404);
    }
}
