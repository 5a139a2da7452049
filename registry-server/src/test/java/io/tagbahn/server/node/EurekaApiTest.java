// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.node.TestingWeb.Answer;
import io.tagbahn.server.node.disk.TokenInbox;
import io.tagbahn.thrift.RegisterQuery;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Eureka's API on one node that requires tokens. Each test has its own applications. */
@Tag("extended")
final class EurekaApiTest {

    @TempDir
    private static Path folder;

    private static Node node;
    private static TestingEureka eureka;

    @BeforeAll
    static void start() throws IOException {
        Token.Created admin = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
        TokenInbox.of(folder).put(admin.token());
        node = TestNodes.start(
                folder,
                Map.of(
                        "compat.eureka", "true",
                        "compat.consul", "true",
                        "lease.default", "1h",
                        "access.mode", "tokens"));
        eureka = TestingEureka.of(node).with(admin.text().reveal());
        await().until(() -> eureka.status("GET", "apps") == 200);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /** Calls Tagbahn's own API, or Consul's. */
    private static Answer other(String method, String path, String body) {
        Answer answer = eureka.web()
                .send(eureka.web()
                        .request("/v1/" + path)
                        .header("tagbahn-token", eureka.token())
                        .header("content-type", body.startsWith("ontology") ? "application/yaml" : "application/json")
                        .method(method, TestingWeb.body(body)));
        assertThat(answer.status()).as(answer.response().body()).isIn(200, 201, 204, 404);
        return answer;
    }

    private static List<String> nativeIds(String service) {
        return other("GET", "services/" + service + "/instances", "").json().findValuesAsString("id");
    }

    private static TestingEureka withNewToken(String request) {
        return eureka.with(other("POST", "tokens", request).json().path("token").asString());
    }

    private static JsonNode inDelta(String id) {
        return eureka.json("apps/delta").findParents("instanceId").stream()
                .filter(instance -> instance.path("instanceId").asString().equals(id))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void givesBackWhatWasRegistered() throws IOException {
        String fields = """
                {'instanceId':'Web-1:orders:8080','app':'ORDERS','hostName':'Web-1.example','ipAddr':'10.0.0.7',
                 'status':'STARTING','port':{'@enabled':'false','$':8080},'securePort':{'@enabled':'true','$':8443},
                 'isCoordinatingDiscoveryServer':'true',
                 'countryId':2,'vipAddress':'Orders,shop.example','secureVipAddress':'orders','appGroupName':'SHOP',
                 'homePageUrl':'http://web-1:8080/?a=1&b=2','lastDirtyTimestamp':'1700000000000',
                 'dataCenterInfo':{'@class':'com.netflix.appinfo.AmazonInfo','name':'Amazon',
                   'metadata':{'availability-zone':'eu-1a'}},'metadata':{'management.port':'9090','empty':''}}""";
        assertThat(eureka.send("POST", "v2/apps/orders/", "{'instance':" + fields + "}")
                        .status())
                .isEqualTo(204);

        JsonNode found = eureka.json("apps/Orders/Web-1:orders:8080").path("instance");
        new ObjectMapper()
                .readTree(fields.replace('\'', '"'))
                .properties()
                .forEach(field -> assertThat(found.path(field.getKey())).isEqualTo(field.getValue()));
        for (String path : List.of("apps/", "v2/apps", "apps/orders", "vips/shop.example", "svips/ORDERS")) {
            assertThat(eureka.json(path).findParents("instanceId")).as(path).contains(found);
        }
        assertThat(eureka.json("instances/Web-1:orders:8080").path("instance")).isEqualTo(found);
        assertThat(nativeIds("orders")).as("not UP").isEmpty();
        JsonNode own = other("GET", "instances/orders%2FWeb-1:orders:8080", "").json();
        assertThat(own.findValuesAsString("port")).containsExactly("8443");
        assertThat(own.findValuesAsString("zone")).containsExactly("eu-1a");
    }

    @Test
    void heartbeatsFollowTheDirtyTimestamp() {
        eureka.register("BEAT", "a", ",'lastDirtyTimestamp':20,'metadata':{'v':'new'}");
        eureka.register("BEAT", "a", ",'lastDirtyTimestamp':10,'metadata':{'v':'old'}");
        assertThat(eureka.values("apps/BEAT", "v")).containsExactly("new");
        eureka.register("BEAT", "a", ",'lastDirtyTimestamp':20,'metadata':{'v':'equal'}");
        assertThat(eureka.values("apps/BEAT", "v")).containsExactly("equal");

        assertThat(eureka.status("PUT", "apps/BEAT/a?status=DOWN&lastDirtyTimestamp=20"))
                .isEqualTo(200);
        assertThat(eureka.send("PUT", "apps/beat/a", "{}").status()).isEqualTo(200);
        assertThat(nativeIds("beat")).containsExactly("beat/a");
        for (String unknown : List.of("BEAT/a?lastDirtyTimestamp=21", "BEAT/b", "OTHER/a", "BEAT/%00")) {
            Answer answer = eureka.send("PUT", "apps/" + unknown, "");
            assertThat(answer.status() + answer.response().body()).as(unknown).isEqualTo("404");
        }

        assertThat(eureka.status("DELETE", "apps/BEAT/a")).isEqualTo(200);
        assertThat(List.of("PUT", "DELETE", "GET")).allMatch(method -> eureka.status(method, "apps/BEAT/a") == 404);
        assertThat(eureka.status("GET", "apps/BEAT")).isEqualTo(404);
        assertThat(inDelta("a").path("actionType").asString()).isEqualTo("DELETED");
    }

    @Test
    void anInstanceWithoutHeartbeatsExpires() {
        eureka.register("BRIEF", "brief", ",'leaseInfo':{'durationInSecs':1}");
        await().until(() -> eureka.status("GET", "apps/BRIEF") == 404);
    }

    @Test
    void anOverrideOutlastsRegistrationAndIsAudited() {
        eureka.register("OPS", "o", "");
        assertThat(eureka.status("PUT", "apps/OPS/o/status?value=DOWN")).isEqualTo(200);
        eureka.register("OPS", "o", "");
        assertThat(eureka.values("apps/OPS", "status")).containsExactly("DOWN");
        assertThat(eureka.values("apps/OPS", "overriddenStatus")).containsExactly("DOWN");
        assertThat(nativeIds("ops")).isEmpty();
        await().ignoreException(NoSuchFileException.class)
                .until(() -> Files.readString(folder.resolve("audit.log")).contains("ops/o"));

        assertThat(eureka.status("DELETE", "apps/OPS/o/status")).isEqualTo(200);
        assertThat(eureka.values("apps/OPS", "status")).containsExactly("UNKNOWN");
        assertThat(eureka.status("PUT", "apps/OPS/o")).isEqualTo(404);
        eureka.register("OPS", "o", ",'status':'STARTING'");
        assertThat(eureka.status("PUT", "apps/OPS/o/status?value=UP")).isEqualTo(200);
        assertThat(eureka.status("PUT", "apps/OPS/o/metadata?a=1&zone=east")).isEqualTo(200);
        assertThat(eureka.status("PUT", "apps/OPS/o/metadata?a=2")).isEqualTo(200);
        assertThat(eureka.json("apps/OPS").findValue("metadata")).hasToString("{\"a\":\"2\",\"zone\":\"east\"}");
        assertThat(eureka.status("PUT", "apps/OPS/o")).isEqualTo(200);
        assertThat(nativeIds("ops")).containsExactly("ops/o");

        assertThat(eureka.status("PUT", "apps/OPS/o/status?value=ASLEEP")).isEqualTo(400);
        assertThat(eureka.status("PUT", "apps/OPS/none/status?value=DOWN")).isEqualTo(404);
        eureka.status("PUT", "apps/OPS/o/status?value=OUT_OF_SERVICE");
        eureka.status("DELETE", "apps/OPS/o");
        eureka.register("OPS", "o", "");
        assertThat(eureka.values("apps/OPS", "status"))
                .as("after a cancellation")
                .containsExactly("UP");
    }

    @Test
    void anOverrideFromThisApiEndsWithTheLeaseAndAnyOtherOutlastsIt() {
        TestingEureka service = withNewToken("{'scopes':['register'],'limits':{'names':['batch']}}");
        // Each instance gets its short lease only after its override, so that a slow machine cannot end it too early.
        service.register("BATCH", "by-eureka", "");
        service.register("BATCH", "by-operator", "");
        assertThat(eureka.status("PUT", "apps/BATCH/by-eureka/status?value=OUT_OF_SERVICE"))
                .isEqualTo(200);
        other("PUT", "instances/batch%2Fby-operator/status", "{'status':'out-of-service'}");
        service.register("BATCH", "by-eureka", "");
        assertThat(nativeIds("batch")).isEmpty();
        List<String> ids = List.of("by-eureka", "by-operator");
        ids.forEach(id -> service.register("BATCH", id, ",'leaseInfo':{'durationInSecs':1}"));
        await().until(() -> eureka.status("GET", "apps/BATCH") == 404);

        ids.forEach(id -> service.register("BATCH", id, ""));
        assertThat(eureka.values("apps/BATCH", "status")).containsExactly("UP", "OUT_OF_SERVICE");
        assertThat(nativeIds("batch")).containsExactly("batch/by-eureka");
    }

    @Test
    void aReportedDownOrStartingWinsOverAnOverride() {
        eureka.register("SLOW", "slow", "");
        assertThat(eureka.status("PUT", "apps/SLOW/slow/status?value=OUT_OF_SERVICE"))
                .isEqualTo(200);
        for (String reported : List.of("DOWN", "STARTING", "UP")) {
            eureka.register("SLOW", "slow", ",'status':'" + reported + "'");
            assertThat(eureka.values("apps/SLOW", "status"))
                    .containsExactly(reported.equals("UP") ? "OUT_OF_SERVICE" : reported);
            assertThat(eureka.values("apps/SLOW", "overriddenStatus")).containsExactly("OUT_OF_SERVICE");
        }
    }

    @Test
    void aRegistrationCanBringItsOverrideIfTheTokenMayOperate() {
        String held = ",'overriddenstatus':'OUT_OF_SERVICE'";
        TestingEureka service = withNewToken("{'scopes':['register']}");
        assertThat(service.send("POST", "apps/HELD", TestingEureka.instance("HELD", "held", held))
                        .status())
                .isEqualTo(403);
        assertThat(eureka.status("GET", "apps/HELD")).isEqualTo(404);

        eureka.register("HELD", "held", held);
        service.register("HELD", "held", held);
        service.register("HELD", "held", ",'overriddenStatus':'UNKNOWN'");
        assertThat(eureka.values("apps/HELD", "overriddenStatus")).containsExactly("OUT_OF_SERVICE");
        assertThat(nativeIds("held")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"PUT,UP", "DELETE,UP", "DELETE,STARTING"})
    void aDeniedStatusChangeLeavesTheOverride(String method, String value) {
        eureka.register("SICK", "sick", ",'status':'DOWN'");
        assertThat(eureka.status("PUT", "apps/SICK/sick/status?value=OUT_OF_SERVICE"))
                .isEqualTo(200);
        JsonNode before = eureka.json("apps/SICK/sick");

        TestingEureka operator = withNewToken("{'scopes':['operate']}");
        assertThat(operator.status(method, "apps/SICK/sick/status?value=" + value))
                .isEqualTo(403);
        assertThat(other("GET", "instances/sick%2Fsick", "").json().has("operatorStatus"))
                .isTrue();
        assertThat(eureka.json("apps/SICK/sick")).isEqualTo(before);
    }

    @Test
    void anotherServiceCannotTakeAnInstancesId() {
        String limits = "{'scopes':['read','register','operate'],'limits':{'names':['%s']}}";
        TestingEureka thief = withNewToken(limits.formatted("blog"));
        TestingEureka owner = withNewToken(limits.formatted("till"));
        try (AccessCaller blog = new AccessCaller(node, thief.token())) {
            blog.register("till/rack/7", "blog");
            owner.register("TILL", "rack/7", "");
            assertThat(nativeIds("blog")).containsExactly("till/rack/7");
            String id = nativeIds("till").get(0);
            assertThatThrownBy(() -> blog.register(id, "blog")).isInstanceOf(Unauthorized.class);

            blog.deregister("till/rack/7", 0);
            owner.register("TILL", "rack/7", "");
            assertThat(owner.values("apps/TILL", "instanceId")).containsExactly("rack/7");
            assertThat(owner.status("PUT", "apps/TILL/rack%2F7")).isEqualTo(200);
            assertThat(owner.status("DELETE", "apps/TILL/rack%2F7")).isEqualTo(200);
            assertThatThrownBy(() -> blog.register(id, "blog")).isInstanceOf(Unauthorized.class);

            long future = System.currentTimeMillis() + 120_000;
            blog.register(new RegisterQuery(TestingCaller.instance("till/8", "blog", "10.0.0.1", 80), List.of())
                    .setGeneration(future));
            blog.setStatus("till/8");
            assertThat(other("GET", "instances/till%2F8", "").json().has("operatorReason"))
                    .isFalse();
            blog.deregister("till/8", future);
            owner.register("TILL", "8", "");
            assertThat(nativeIds("till")).containsExactly("till/8");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            GET    | apps?regions=us-east-1            | regions: remote regions are not supported
            GET    | apps/delta?regions=us-east-1      | regions: remote regions are not supported
            GET    | vips/gate?regions=us-east-1       | regions: remote regions are not supported
            PUT    | apps/GATE/gate/metadata?a=1&a=2   | a: must be given only once
            PUT    | apps/GATE/gate/metadata?@class=x  | metadata: the key '@class' is reserved
            DELETE | apps/GATE/own/status?value=DOWN   | value: the instance registered through another API
            """)
    void aParameterThatCannotBeHonouredIsRefused(String method, String path, String message) {
        eureka.register("GATE", "gate", "");
        other("PUT", "instances/own", "{'service':'gate','host':'10.0.0.2','port':81}");
        assertThat(eureka.status("PUT", "apps/GATE/own/status?value=OUT_OF_SERVICE"))
                .isEqualTo(200);
        Answer answer = eureka.send(method, path, "");
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.response().body()).startsWith(message);
        assertThat(eureka.status("GET", "apps?regions=")).isEqualTo(200);
    }

    @Test
    void concurrentMetadataChangesAreAllKept() {
        eureka.register("MERGE", "merge", "");
        List<CompletableFuture<HttpResponse<Void>>> writes = IntStream.range(0, 20)
                .mapToObj(i ->
                        eureka.request("apps/MERGE/merge/metadata?k" + i + "=v").PUT(TestingWeb.body("")))
                .map(put -> eureka.web().client().sendAsync(put.build(), HttpResponse.BodyHandlers.discarding()))
                .toList();
        assertThat(writes).allMatch(write -> write.join().statusCode() == 200);
        assertThat(eureka.json("apps/MERGE").findValue("metadata")).hasSize(20);
    }

    @Test
    void sharesInstancesAndConceptsWithTheOtherApis() {
        other("PUT", "instances/n%2F1", "{'service':'Adyen','host':'10.0.0.2','port':81,'locality':{'zone':'west'}}");
        other("PUT", "agent/service/register", "{'Name':'stripe','Port':82}");
        eureka.register("WALLET", "w", ",'vipAddress':'wallet'");
        assertThat(other("GET", "health/service/wallet", "").json()).hasSize(1);
        assertThat(eureka.values("apps/ADYEN/n%2F1", "zone")).containsExactly("west");
        assertThat(eureka.status("PUT", "apps/ADYEN/n%2F1/metadata?a=1")).isEqualTo(400);
        assertThat(inDelta("w").path("actionType").asString()).isEqualTo("ADDED");

        other(
                "PUT",
                "ontologies/urn:shop",
                "ontology: urn:shop\nconcepts:\n  payment:\n    services: [Adyen, stripe, wallet]");
        assertThat(eureka.values("vips/payment", "app")).containsExactly("ADYEN", "STRIPE", "WALLET");
        assertThat(inDelta("w").path("actionType").asString()).isEqualTo("MODIFIED");
        assertThat(inDelta("w").path("vipAddress").asString()).isEqualTo("wallet,payment");
        assertThat(eureka.status("GET", "apps/PAYMENT")).isEqualTo(404);

        eureka.register("PAYMENT", "real", ",'vipAddress':'payment'");
        assertThat(eureka.values("vips/payment", "instanceId")).containsExactly("real");
        eureka.status("DELETE", "apps/PAYMENT/real");
        eureka.status("PUT", "apps/ADYEN/n%2F1/status?value=OUT_OF_SERVICE");
        assertThat(eureka.values("vips/payment", "apps__hashcode")).containsExactly("OUT_OF_SERVICE_1_UP_2_");
        assertThat(eureka.values("apps/delta", "apps__hashcode")).isEqualTo(eureka.values("apps", "apps__hashcode"));
        assertThat(nativeIds("Adyen")).isEmpty();
    }

    @Test
    void speaksXmlByDefaultAndCompressesOnRequest() throws IOException, InterruptedException {
        String xml = """
                <instance><hostName>x.example</hostName><app>XML</app><ipAddr>10.0.0.3</ipAddr>
                  <port enabled='true'>80</port><dataCenterInfo class='any'><name>MyOwn</name></dataCenterInfo>
                  <metadata><a__b>&lt;i&gt;</a__b></metadata></instance>""";
        assertThat(eureka.send("POST", "apps/XML", xml).status()).isEqualTo(204);
        assertThat(eureka.values("apps/XML/x.example", "a_b")).containsExactly("<i>");

        HttpResponse<InputStream> response = eureka.web()
                .client()
                .send(
                        eureka.request("apps").header("accept-encoding", "gzip").build(),
                        HttpResponse.BodyHandlers.ofInputStream());
        assertThat(response.headers().firstValue("content-type")).hasValue("application/xml");
        try (InputStream body = new GZIPInputStream(response.body())) {
            assertThat(new String(body.readAllBytes(), StandardCharsets.UTF_8))
                    .startsWith("<applications><versions__delta>1<")
                    .contains("<port enabled=\"true\">80</port>", "<overriddenstatus>", "<a__b>&lt;i&gt;</a__b>");
        }
    }

    @Test
    void aLimitedTokenSeesAndClaimsOnlyItsOwnNames() {
        eureka.register("SECRET", "s", ",'vipAddress':'secret'");
        TestingEureka limited = withNewToken("{'scopes':['read','register'],'limits':{'names':['mine']}}");
        limited.register("MINE", "m", ",'vipAddress':'mine'");
        assertThat(limited.status("PUT", "apps/MINE/m")).isEqualTo(200);
        assertThat(eureka.values("apps", "app")).contains("SECRET");
        for (String path : List.of("apps", "apps/delta")) {
            assertThat(limited.values(path, "app")).containsExactly("MINE");
            assertThat(limited.values(path, "apps__hashcode")).containsExactly("UP_1_");
        }
        assertThat(limited.status("GET", "apps/SECRET/s")).isEqualTo(404);
        assertThat(limited.status("PUT", "apps/SECRET/s")).isEqualTo(403);
        assertThat(limited.status("DELETE", "apps/SECRET/s")).isEqualTo(403);
        assertThat(limited.status("PUT", "apps/SECRET/s/metadata?a=1")).isEqualTo(403);
        assertThat(limited.status("PUT", "apps/MINE/m/status?value=DOWN")).isEqualTo(403);
        String foreignVip = TestingEureka.instance("MINE", "m", ",'vipAddress':'mine,SECRET'");
        assertThat(limited.send("POST", "apps/MINE", foreignVip).status()).isEqualTo(403);

        Answer anonymous = eureka.with("").send("PUT", "apps/MINE/none", "");
        assertThat(anonymous.status()).isEqualTo(401);
        assertThat(anonymous.header("www-authenticate")).startsWith("Basic ");
    }

    @Test
    void metadataFromAnotherApiCannotForgeAVipOrBreakAListing() {
        other("PUT", "instances/forged%2Ff", """
                {'service':'forged','host':'10.0.0.4','port':1,'metadata':{'eureka.dataCenterInfo':'Mars',
                 'eureka.vipAddress':'forged,bank','eureka.port':'x','eureka.countryId':'y','@class':'z'}}""");
        await().until(() -> eureka.status("GET", "apps/FORGED/f") == 200);
        JsonNode found = eureka.json("apps/FORGED/f").path("instance");
        assertThat(found.path("vipAddress").asString()).isEqualTo("forged");
        assertThat(found.at("/dataCenterInfo/name").asString()).isEqualTo("MyOwn");
        assertThat(found.at("/port/$").asInt()).isEqualTo(1);
        assertThat(found.path("metadata")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {}                                              | hostName: missing
            {'instance':{'hostName':'h'}}                   | ipAddr: missing
            {'instance':                                    | body: is malformed JSON
            <instance><app>                                 | body: is not the XML of an instance
            <!DOCTYPE a [<!ENTITY e 'x'>]><a>&e;</a>        | body: must not contain
            ,'port':{'$':70000}                             | port: must be between
            ,'metadata':{'eureka.vipAddress':'x'}           | metadata: the key
            ,'lastDirtyTimestamp':'now'                     | lastDirtyTimestamp: must be
            ,'vipAddress':'valid'                           | app: must be the application in the path
            """)
    void badInputIsA400ThatNamesTheField(String body, String message) {
        Answer answer =
                eureka.send("POST", "apps/BAD", body.startsWith(",") ? TestingEureka.instance("NOT", "b", body) : body);
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.response().body()).startsWith(message);
    }
}
