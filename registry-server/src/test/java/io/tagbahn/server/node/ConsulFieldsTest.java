// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tagbahn.server.node.TestingWeb.Answer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Every field in the body of a write to Consul's API is honoured or refused. */
@Tag("extended")
final class ConsulFieldsTest {

    /** The path of each kind of write, and its body with a place for further fields. */
    private static final Map<String, List<String>> WRITES = Map.of(
            "service", List.of("agent/service/register", "{'Name':'shop',%s}"),
            "inline", List.of("agent/service/register", "{'Name':'shop','Check':{%s}}"),
            "probe", List.of("agent/check/register", "{'Name':'c','ServiceID':'shop','Interval':'1s',%s}"),
            "ttl", List.of("agent/check/register", "{'Name':'c','ServiceID':'shop','TTL':'1h',%s}"),
            "update", List.of("agent/check/update/service:shop", "{'Status':'warning',%s}"),
            "node",
                    List.of(
                            "catalog/register",
                            "{'Node':'127-0-0-1','Address':'127.0.0.1','Service':{'Service':'shop'},%s}"),
            "entry",
                    List.of(
                            "catalog/register",
                            "{'Node':'127-0-0-1','Address':'127.0.0.1','Service':{'Service':'shop',%s}}"),
            "status",
                    List.of(
                            "catalog/register",
                            "{'Node':'127-0-0-1','Address':'127.0.0.1','Service':{'Service':'shop'},'Check':{'Name':'c',%s}}"),
            "remove", List.of("catalog/deregister", "{'Node':'127-0-0-1',%s}"));

    @TempDir
    private static Path folder;

    private static Node node;
    private static TestingConsul consul;
    private static HttpServer backend;

    private static final List<String> requests = new CopyOnWriteArrayList<>();
    private static final AtomicInteger status = new AtomicInteger();

    @BeforeAll
    static void start() throws IOException {
        node = TestNodes.start(folder, TestingConsul.SETTINGS);
        consul = TestingConsul.of(node).from("127.0.0.1");
        backend = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        backend.createContext("/", ConsulFieldsTest::serve);
        backend.start();
        await().until(() -> consul.get("status/leader").status() == 200);
    }

    private static void serve(HttpExchange exchange) {
        String path = exchange.getRequestURI().getPath();
        requests.add(exchange.getRequestMethod() + " " + path + " "
                + exchange.getRequestHeaders().getFirst("Host"));
        switch (path) {
            case "/slow" ->
                CompletableFuture.delayedExecutor(900, TimeUnit.MILLISECONDS).execute(() -> respond(exchange, 200));
            case "/moved" -> redirect(exchange, "ready?from=moved");
            case "/loop" -> redirect(exchange, "/loop");
            case "/away" -> redirect(exchange, "http://localhost:" + port() + "/ready");
            case "/switched" -> respond(exchange, status.get());
            default -> respond(exchange, 200);
        }
    }

    private static void redirect(HttpExchange exchange, String location) {
        exchange.getResponseHeaders().add("Location", location);
        respond(exchange, 302);
    }

    private static void respond(HttpExchange exchange, int code) {
        try (exchange) {
            exchange.sendResponseHeaders(code, -1);
        } catch (IOException e) {
            requests.add("abandoned");
        }
    }

    private static int port() {
        return backend.getAddress().getPort();
    }

    @AfterEach
    void deregister() {
        consul.put("catalog/deregister", "{'Node':'127-0-0-1'}");
        requests.clear();
    }

    @AfterAll
    static void stop() {
        node.close();
        backend.stop(0);
    }

    private static Answer write(String kind, String fields) {
        if (List.of("probe", "ttl", "update", "remove").contains(kind)) {
            consul.register("{'Name':'shop','Check':{'TTL':'1h'}}");
        }
        List<String> write = WRITES.getOrDefault(kind, List.of());
        return consul.tryPut(write.get(0), write.get(1).formatted(fields).replace("HERE", "127.0.0.1:" + port()));
    }

    private static void accepted(String kind, String fields) {
        Answer answer = write(kind, fields);
        assertThat(answer.status()).as(answer.response().body()).isEqualTo(200);
    }

    private static JsonNode check() {
        return consul.json("agent/checks").path("c");
    }

    private static void awaitCheck(String expected) {
        await().untilAsserted(() -> assertThat(check().path("Status").asString() + " "
                        + check().path("Output").asString())
                .startsWith(expected));
    }

    /** The pointer is into the entry of {@code health/service}, whose first check is the node's. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            service | 'ID':'shop-1'                                   | /Service/ID                | 'shop-1'
            service | 'Kind':'typical'                                | /Service/Kind              | ''
            service | 'Tags':['b','a']                                | /Service/Tags              | ['b','a']
            service | 'Address':'shop.example'                        | /Service/Address           | 'shop.example'
            service | 'Port':81                                       | /Service/Port              | 81
            service | 'Ports':[{'Name':'z','Port':2},{'Name':'a','Port':3,'Default':true}] | /Service/Port | 3
            service | 'ports':[{'name':'z','port':2,'default':true},{'name':'a','port':3}] | /Service/Ports | [{'Name':'z','Port':2,'Default':true},{'Name':'a','Port':3,'Default':false}]
            service | 'tagged_addresses':{'wan':{'address':'w.example'}} | /Service/TaggedAddresses | {'wan':{'Address':'w.example','Port':0}}
            service | 'SocketPath':'/run/shop'                        | /Service/SocketPath        | '/run/shop'
            service | 'Meta':{'k':'v'}                                | /Service/Meta              | {'k':'v'}
            service | 'Weights':{'Passing':0,'Warning':4}             | /Service/Weights           | {'Passing':1,'Warning':4}
            service | 'Weights':{'Passing':900,'Warning':0}           | /Service/Weights           | {'Passing':900,'Warning':0}
            service | 'EnableTagOverride':true                        | /Service/EnableTagOverride | true
            service | 'Locality':{'Region':'eu','Zone':'eu-1'}        | /Service/Locality          | {'Region':'eu','Zone':'eu-1'}
            service | 'Locality':{'Zone':'eu-1'}                      | /Node/Meta                 | {}
            service | 'Namespace':'default','Partition':'default'     | /Service/Service           | 'shop'
            service | 'Checks':[{'TTL':'1h'},{'TTL':'1h'}]            | /Checks/2/CheckID          | 'service:shop:2'
            service | 'Kind':'','Ports':null,'TaggedAddresses':{},'Namespace':'','Check':{'TTL':'0s'},'Connect':{},'Proxy':{'Mode':'','MeshGateway':{},'Expose':{}} | /Service/EnableTagOverride | false
            inline  | 'TTL':'1h','CheckID':'mine','ServiceID':'shop'  | /Checks/1/CheckID          | 'mine'
            inline  | 'TTL':'1h','Name':'alive'                       | /Checks/1/Name             | 'alive'
            ttl     | 'ID':'other'                                    | /Checks/2/CheckID          | 'other'
            ttl     | 'Notes':'n'                                     | /Checks/2/Notes            | 'n'
            ttl     | 'Status':'warning'                              | /Checks/2/Status           | 'warning'
            ttl     | 'Timeout':'2s','Interval':'','Header':null,'TLSSkipVerify':false,'ScriptArgs':[],'UDP':'','FailuresBeforeWarning':0,'Partition':'' | /Checks/2/Type | 'ttl'
            probe   | 'TCP':'HERE','TCPUseTLS':false                  | /Checks/2/Type             | 'tcp'
            probe   | 'GRPC':'HERE/shop','GRPCUseTLS':false           | /Checks/2/Type             | 'grpc'
            update  | 'Output':'slow'                                 | /Checks/1/Output           | 'slow'
            node    | 'ID':'40e4a748-2192-161a-0510-9bf59fe950b5'     | /Node/ID                   | '40e4a748-2192-161a-0510-9bf59fe950b5'
            node    | 'TaggedAddresses':{'wan':'w.example'}           | /Node/TaggedAddresses      | {'wan':'w.example'}
            node    | 'NodeMeta':{'rack':'7'}                         | /Node/Meta                 | {'rack':'7'}
            node    | 'Locality':{'Region':'eu'}                      | /Node/Locality             | {'Region':'eu'}
            node    | 'ID':'','Datacenter':'dc1','Check':null,'Checks':null,'SkipNodeUpdate':false,'Locality':null | /Node/Address | '127.0.0.1'
            entry   | 'TaggedAddresses':{'lan':{'Address':'l','Port':1}} | /Service/TaggedAddresses | {'lan':{'Address':'l','Port':1}}
            entry   | 'EnableTagOverride':true,'CreateIndex':7        | /Service/EnableTagOverride | true
            entry   | 'Ports':[{'Name':'a','Port':3,'Default':true}]  | /Service/Port              | 3
            status  | 'Output':'HTTP 200','Node':'127-0-0-1'          | /Checks/1/Output           | 'HTTP 200'
            status  | 'Type':'http','ServiceID':'shop'                | /Checks/1/Type             | 'http'
            status  | 'ExposedPort':9                                 | /Checks/1/ExposedPort      | 9
            status  | 'Definition':{'http':'http://shop.example/','Header':{'A':['b']}} | /Checks/1/Definition/Header | {'A':['b']}
            status  | 'Status':'passing','Definition':{'HTTP':'','Header':null,'Interval':'0s','TLSSkipVerify':false} | /Checks/1/Status | 'passing'
            remove  | 'CheckID':'service:shop','Address':'127.0.0.1'  | /Checks/1/CheckID          | '_registration:shop'
            remove  | 'ServiceID':'other','Namespace':'default'       | /Service/ID                | 'shop'
            """)
    void keepsAndReturns(String kind, String fields, String pointer, String expected) {
        accepted(kind, fields);
        assertThat(consul.json("health/service/shop").at("/0" + pointer).toString())
                .isEqualTo(expected.replace('\'', '"'));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            service | 'Namespace':'stag_ng'                           | Namespace
            service | 'Partition':'eu'                                | Partition
            service | 'Kind':'mesh-gateway'                           | Connect
            service | 'Connect':{'Native':true}                       | Connect
            service | 'Proxy':{'DestinationServiceName':'cart'}       | Connect
            service | 'Adress':'shop.example'                         | Adress
            service | 'Weights':{'Critical':1}                        | Weights.Critical
            service | 'TaggedAddresses':{'wan':{'Host':'w'}}          | TaggedAddresses.wan.Host
            service | 'TaggedAddresses':{'wan':'w'}                   | TaggedAddresses.wan
            service | 'Ports':[{'Name':'a','Port':1}]                 | Ports
            service | 'Ports':[{'Port':1,'Default':true}]             | Ports[0].Name
            service | 'Ports':[{'Name':'a','Port':1,'Default':true},{'Name':'a','Port':2}] | Ports[1].Name
            service | 'Ports':[{'Name':'a','Port':1,'Default':true}],'Port':2 | Port
            inline  | 'Status':'critical'                             | Check
            inline  | 'TTL':'1h','ServiceID':'cart'                   | Check.ServiceID
            inline  | 'TTL':'1h','Namespace':'staging'                | Check.Namespace
            ttl     | 'Namespace':'stag_ng'                           | Namespace
            ttl     | 'Partition':'eu'                                | Partition
            ttl     | 'OutputMaxSize':-1                              | OutputMaxSize
            ttl     | 'DeregisterCriticalServiceAfter':'soon'         | DeregisterCriticalServiceAfter
            probe   | 'Args':['true']                                 | body
            probe   | 'ScriptArgs':['true']                           | body
            probe   | 'DockerContainerID':'f97','Shell':'sh'          | body
            probe   | 'AliasNode':'db1'                               | body
            probe   | 'AliasService':'cart'                           | body
            probe   | 'H2PING':'HERE','H2PingUseTLS':true             | body
            probe   | 'UDP':'HERE'                                    | body
            probe   | 'OSService':'shop'                              | body
            probe   | 'HTTP':'http://HERE','Method':'POST'            | Method
            probe   | 'HTTP':'http://HERE','Body':'{}'                | Method
            probe   | 'HTTP':'http://HERE','Header':{'Key':['a']}     | Header.Key
            probe   | 'HTTP':'http://HERE','Header':{'Host':['a','b']} | Header.Host
            probe   | 'HTTP':'https://HERE','TLSServerName':'a b'     | TLSServerName
            probe   | 'TCP':'HERE','Timeout':'301s'                   | Timeout
            probe   | 'TCP':'HERE','SuccessBeforePassing':101         | SuccessBeforePassing
            probe   | 'TCP':'HERE','FailuresBeforeCritical':101       | FailuresBeforeCritical
            probe   | 'TCP':'HERE','FailuresBeforeWarning':2          | FailuresBeforeWarning
            update  | 'Note':'slow'                                   | Note
            node    | 'Partition':'eu'                                | Partition
            node    | 'PeerName':'west'                               | PeerName
            entry   | 'Namespace':'stag_ng'                           | Service.Namespace
            entry   | 'PeerName':'west'                               | Service.PeerName
            entry   | 'Check':{'TTL':'1h'}                            | Service.Check
            status  | 'TTL':'1h'                                      | Check.TTL
            status  | 'ServiceID':'cart'                              | Check.ServiceID
            status  | 'Node':'db1'                                    | Check.Node
            status  | 'Definition':{'Script':'true'}                  | Check.Definition.Script
            remove  | 'Namespace':'stag_ng'                           | Namespace
            remove  | 'Partition':'eu'                                | Partition
            remove  | 'Service':'shop'                                | Service
            """)
    void refusesAndNames(String kind, String fields, String field) {
        Answer answer = write(kind, fields);
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.response().body()).startsWith(field + ": ");
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'HTTP':'http://HERE/slow','Interval':'500ms','Timeout':'30s' | passing
            'HTTP':'http://HERE/slow','Interval':'500ms'                 | passing
            'HTTP':'http://HERE/slow','Interval':'2h','Timeout':'5ms'    | critical no
            'HTTP':'http://HERE/moved','Interval':'9s'                   | passing
            'HTTP':'http://HERE/moved','Interval':'9s','DisableRedirects':true | critical HTTP 302 (redirects are not
            'HTTP':'http://HERE/loop','Interval':'9s'                    | critical HTTP 302 (too many
            'HTTP':'http://HERE/away','Interval':'9s'                    | critical HTTP 302 (too many
            """)
    void probesAsDefined(String fields, String result) {
        accepted("inline", "'CheckID':'c'," + fields);
        awaitCheck(result);
    }

    @Test
    void sendsTheMethodAndTheHostHeader() {
        accepted("probe", "'HTTP':'http://HERE/head','Method':'HEAD','Header':{'Host':['shop.example']}");
        await().until(() -> requests.contains("HEAD /head shop.example"));
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'HTTP':'https://127.0.0.1:%d/'
            'TCP':'127.0.0.1:%d','TCPUseTLS':true
            'GRPC':'127.0.0.1:%d','GRPCUseTLS':true
            """)
    void sendsTheServerNameInTheHandshake(String target) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            server.setSoTimeout(60_000);
            accepted(
                    "probe",
                    target.formatted(server.getLocalPort()) + ",'TLSServerName':'tls.example','TLSSkipVerify':true");
            try (Socket socket = server.accept()) {
                byte[] header = socket.getInputStream().readNBytes(5);
                byte[] hello = socket.getInputStream().readNBytes((header[3] & 0xFF) << 8 | (header[4] & 0xFF));
                assertThat(new String(hello, StandardCharsets.ISO_8859_1)).contains("tls.example");
                consul.put("agent/check/deregister/c", "");
            }
        }
    }

    @Tag("slow")
    @Test
    void warnsBeforeItTurnsCritical() {
        status.set(200);
        accepted(
                "inline",
                "'CheckID':'c','HTTP':'http://HERE/switched','Interval':'500ms','SuccessBeforePassing':2,"
                        + "'FailuresBeforeWarning':2,'FailuresBeforeCritical':100");
        awaitCheck("passing");
        status.set(500);
        awaitCheck("warning");
        status.set(200);
        awaitCheck("passing");
    }

    @Test
    void cutsTheOutputToItsMaximumSize() {
        accepted("ttl", "'OutputMaxSize':4");
        consul.put("agent/check/update/c", "{'Status':'passing','Output':'caf\u00e9 is open'}");
        awaitCheck("passing");
        assertThat(check().path("Output").asString()).isEqualTo("caf");
    }

    @Test
    void probesTheCallersAddressForAServiceAtAnother() {
        consul.register("{'Name':'shop','Address':'127.0.0.3'}");
        String check = "{'Name':'c','ServiceID':'shop','Interval':'1s','TCP':'127.0.0.1:" + port() + "'}";
        consul.put("agent/check/register", check);
        awaitCheck("passing");
    }

    @Test
    void filtersOnTheKeptFields() {
        consul.register("{'Name':'shop','ID':'plain'}");
        consul.register(
                "{'Name':'shop','ID':'full','EnableTagOverride':true,'Ports':[{'Name':'grpc','Port':9,'Default':true}],"
                        + "'TaggedAddresses':{'wan':{'Address':'w','Port':443}},'Locality':{'Zone':'z1'}}");
        for (String filter : List.of(
                "Service.EnableTagOverride == true",
                "Service.Ports.Name == grpc",
                "Service.TaggedAddresses.wan.Port == 443",
                "wan in Service.TaggedAddresses",
                "Service.Locality.Zone == z1")) {
            assertThat(consul.ids("shop?filter=" + TestingWeb.encoded(filter)))
                    .as(filter)
                    .containsExactly("full");
        }
        assertThat(consul.json("catalog/service/shop?filter=ServiceEnableTagOverride==false")
                        .findValuesAsString("ServiceID"))
                .containsExactly("plain");
        JsonNode instance = consul.json("instances/full@127-0-0-1");
        assertThat(instance.at("/namedPorts/grpc").asInt()).isEqualTo(9);
        assertThat(instance.at("/locality/zone").asString()).isEqualTo("z1");
    }

    @Test
    void aReportToAnUnknownCheckIsNotFound() {
        Answer answer = consul.tryPut("agent/check/update/gone", "{'Status':'passing'}");
        assertThat(answer.status()).isEqualTo(404);
        assertThat(answer.response().body()).contains("Unknown check ID \"gone\"", "does not have associated TTL");
    }
}
