// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.ChangeVerdict;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Namespace;
import io.tagbahn.server.node.TestingWeb.Answer;
import io.tagbahn.server.sim.Seeds;
import io.tagbahn.thrift.CallContext;
import io.tagbahn.thrift.ChangeInstancesQuery;
import io.tagbahn.thrift.ChangeInstancesResult;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.DiscoveryQuery;
import io.tagbahn.thrift.InstanceStatus;
import io.tagbahn.wire.WireInstanceChange;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Type;

/**
 * Makes random conditional changes among random callers, and checks every verdict against a model that shares no code with the registry,
 * and against a {@link FullScan}. Each round has a namespace and a taxonomy of its own. Later rounds have a crashed node, a restarted one and a full record.
 */
@Tag("extended")
final class SafeChangeOracleTest {
    private static final int ROUNDS = 12;
    private static final int CRASH_ROUND = 6;
    private static final int RESTART_ROUND = 8;
    private static final int STEPS = 12;

    private record Registered(String id, String service, String tag, String version) {}

    /** A reader copies the whole registry, so its need is not recorded. */
    private enum Kind {
        DIRECT,
        READER
    }

    private record Caller(String name, Kind kind, String node, Predicate<Registered> needs) {}

    private final List<Registered> instances = new ArrayList<>();
    private final Set<Registered> usable = new HashSet<>();
    private final Set<String> underConcept = new TreeSet<>();
    private final List<Caller> callers = new ArrayList<>();
    private final Set<Caller> maybeForgotten = new HashSet<>();
    private final Map<String, TestingWeb> webs = new HashMap<>();
    private final Set<String> outcomes = new TreeSet<>();
    private final Random random = new Random(0);
    private TestingCluster cluster;
    private int round;

    @BeforeEach
    void start(@TempDir Path folder) {
        String namespaces = IntStream.range(0, ROUNDS).mapToObj(i -> "team" + i).collect(Collectors.joining(","));
        cluster = new TestingCluster(
                folder,
                3,
                Map.of(
                        "compat.consul",
                        "true",
                        "compat.eureka",
                        "true",
                        "compat.eureka-warm-up",
                        "0s",
                        "dns.listen",
                        "127.0.0.1:0",
                        "dns.namespaces",
                        namespaces));
        cluster.startAndSettle("n1", "n2", "n3");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Tag("slow")
    @Seeds(count = 2)
    void acceptedChangesStrandNobodyAndRefusalsAreJustified(long seed) throws IOException {
        check(seed, ROUNDS);
        assertThat(outcomes).containsExactly("accepted", "gap", "reader", "stranded", "upload 200", "upload 409");
    }

    @Test
    void verdictsOfTheFirstRoundsAreRight() throws IOException {
        check(1, 2);
        assertThat(outcomes).contains("accepted").hasSizeGreaterThan(1);
    }

    private void check(long seed, int rounds) throws IOException {
        random.setSeed(seed);
        for (round = 0; round < rounds; round++) {
            populate();
            injectFault();
            for (int step = 0; step < STEPS && !instances.isEmpty(); step++) {
                List<String> ignored = callers.stream()
                        .map(Caller::name)
                        .filter(name -> random.nextInt(5) == 0)
                        .toList();
                boolean allowIncomplete = random.nextInt(3) == 0;
                String context = "seed %d, round %d, step %d, %s, usable %s, ignored %s"
                        .formatted(seed, round, step, instances, usable, ignored);
                if (random.nextInt(5) == 0) {
                    changeTaxonomy(ignored, allowIncomplete, context);
                } else {
                    withdraw(ignored, allowIncomplete, context);
                }
            }
        }
    }

    // ------------------------------------------------------------ the registry

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private String namespace() {
        return "team" + round;
    }

    private String anyService() {
        return pick(List.of("cards", "wallet", "stock")) + round;
    }

    private Answer send(String node, String method, String path, String body, String... headers) {
        TestingWeb web = webs.computeIfAbsent(
                node, id -> new TestingWeb(cluster.node(id).httpAddress().orElseThrow()));
        HttpRequest.Builder request = web.request(path)
                .method(method, TestingWeb.body(body))
                .header("content-type", body.startsWith("ontology") ? "application/yaml" : "application/json");
        if (headers.length > 0) {
            request.headers(headers);
        }
        return await().pollInSameThread().until(() -> web.send(request), answer -> !answer.isRetryable());
    }

    private void put(String path, String body) {
        Answer answer = send("n1", "PUT", path, body);
        assertThat(answer.status()).as(answer.response().body()).isBetween(200, 204);
    }

    private Answer upload(String parameters) {
        String iri = "https://" + namespace() + ".example/ns";
        return send(
                pick(cluster.ids()),
                "PUT",
                "/v1/ontologies/" + TestingWeb.encoded(iri) + parameters,
                "ontology: %s\nconcepts:\n  payment%d: {services: %s}".formatted(iri, round, underConcept));
    }

    private void populate() throws IOException {
        Stream.of(instances, usable, underConcept, callers, maybeForgotten).forEach(Collection::clear);
        put("/v1/namespaces/" + namespace(), "{}");
        put("/v1/namespaces/preview" + round, "{'fallback':['" + namespace() + "']}");
        // A node records no lookup in a namespace that it does not know yet.
        for (String node : cluster.ids()) {
            for (String name : List.of(namespace(), "preview" + round)) {
                TestingCluster.eventually(() -> send(node, "GET", "/v1/callers?service=none&ns=" + name, "")
                                .status()
                        == 200);
            }
        }
        underConcept.addAll(List.of("cards" + round, "wallet" + round));
        assertThat(upload("").status()).isEqualTo(200);
        for (int i = 0; i < 8; i++) {
            Registered instance =
                    new Registered("i" + i, anyService(), pick(List.of("blue", "green")), pick(List.of("one", "two")));
            put(
                    "/v1/instances/" + instance.id() + "?ns=" + namespace(),
                    "{'service':'%s','host':'10.0.0.1','port':%d,'tags':['%s'],'metadata':{'version':'%s'},%s}"
                            .formatted(
                                    instance.service(),
                                    i + 1,
                                    instance.tag(),
                                    instance.version(),
                                    i % 4 == 0 ? "'persistent':true" : "'leaseMillis':3600000"));
            instances.add(instance);
            usable.add(instance);
        }
        for (int i = 0; i < 3; i++) {
            addCaller((round + 4 * i) % 12);
        }
        String observed = "/v1/health/service/" + anyService() + "?ns=" + namespace();
        send("n1", "GET", observed, "", "user-agent", "Prometheus/2.53.0");
        send("n1", "GET", "/v1/query?all=blue&ns=" + namespace(), "", "tagbahn-caller-kind", "person");
    }

    private void addCaller(int kind) throws IOException {
        String name = "caller" + kind;
        String node = pick(cluster.ids());
        String service = pick(instances).service();
        String ns = "ns=" + namespace();
        Predicate<Registered> byName = each -> each.service().equals(service);
        Predicate<Registered> byConcept = each -> underConcept.contains(each.service());
        Predicate<Registered> isBlue = each -> each.tag().equals("blue");
        Predicate<Registered> isFirst = each -> each.version().equals("one");
        BiConsumer<String, Predicate<Registered>> asks =
                (path, needs) -> ask(new Caller(name, Kind.DIRECT, node, needs), path);
        switch (kind) {
            case 0 -> asks.accept("/v1/query?all=payment" + round + "&" + ns, byConcept);
            case 1 -> asks.accept("/v1/services/" + service + "/instances?ns=preview" + round, byName);
            case 2 -> asks.accept("/v1/health/service/" + service + "?passing&tag=blue&" + ns, byName.and(isBlue));
            case 3 -> asks.accept("/ns/" + namespace() + "/eureka/vips/payment" + round, byConcept);
            case 4 -> asks.accept("/v1/watch?waitMillis=0&all=" + service + "&" + ns, byName);
            case 5 -> {
                asks.accept("/v1/lookups?tag=blue&tag=" + service + "&" + ns, byName);
                callers.add(new Caller(name, Kind.DIRECT, node, isBlue));
            }
            // The rule protects a filter on metadata only if it is recorded, so these callers use a node without
            // faults.
            case 6 ->
                ask(
                        new Caller(name, Kind.DIRECT, "n1", byName.and(isFirst)),
                        "/v1/health/service/" + service + "?" + ns + "&filter="
                                + TestingWeb.encoded("Service.Meta.version==one"));
            case 7 ->
                ask(
                        new Caller(name, Kind.DIRECT, "n1", byName.and(isFirst)),
                        "/v1/query?all=" + service + "&metadata.version=one&" + ns);
            case 8 -> {
                try (TestingDns dns =
                        new TestingDns(cluster.node(node).dnsAddress().orElseThrow())) {
                    String host = service + ".service." + namespace() + ".ns.tagbahn.";
                    TestingCluster.eventually(
                            () -> !dns.tcp(host, Type.SRV).answers().isEmpty());
                }
                callers.add(new Caller("127.0.0.1", Kind.DIRECT, node, byName));
            }
            case 9 -> ask(new Caller(name, Kind.READER, node, byName), "/v1/instances?" + ns);
            case 10 -> ask(new Caller(name, Kind.READER, node, byConcept), "/ns/" + namespace() + "/eureka/apps");
            default -> {
                DiscoveryQuery query = new DiscoveryQuery(service)
                        .setContext(new CallContext().setNs(namespace()).setCaller(name));
                cluster.at(node)
                        .call(
                                "discover",
                                new Discovery.discover_args(query),
                                Discovery.discover_result::new,
                                Discovery.discover_result::getSuccess);
                callers.add(new Caller(name, Kind.DIRECT, node, byName));
            }
        }
    }

    private void ask(Caller caller, String path) {
        // A node whose copy lags may refuse the lookup, or not find the name yet.
        await(path)
                .pollInSameThread()
                .until(
                        () -> send(caller.node(), "GET", path, "", "tagbahn-caller", caller.name())
                                .status(),
                        status -> status == 200);
        callers.add(caller);
    }

    private void injectFault() {
        if (round == RESTART_ROUND) {
            cluster.startAndSettle("n3");
            return;
        }
        if (round == CRASH_ROUND) {
            cluster.kill("n3");
            webs.remove("n3");
            cluster.startAndSettle();
        } else if (round == ROUNDS - 1) {
            fillRecord();
        } else {
            return;
        }
        callers.stream().filter(caller -> caller.node().equals("n3")).forEach(maybeForgotten::add);
    }

    private void fillRecord() {
        put(
                "/v1/instances/flood?ns=" + namespace(),
                "{'service':'flood','host':'10.0.0.2','port':1,'persistent':true}");
        String padding = IntStream.range(0, 14)
                .mapToObj(i -> "'urn:" + i + "x".repeat(4_000) + "'")
                .collect(Collectors.joining(","));
        for (int i = 0; i < 600; i++) {
            assertThat(send(
                                    "n3",
                                    "POST",
                                    "/v1/lookups?ns=" + namespace(),
                                    "{'tags':['flood','t" + i + "'," + padding + "]}",
                                    "tagbahn-caller",
                                    "flood")
                            .status())
                    .isEqualTo(200);
        }
        TestingCluster.eventually(() -> send("n3", "GET", "/v1/callers?service=none&ns=" + namespace(), "")
                .response()
                .body()
                .contains("was full"));
    }

    // ------------------------------------------------------------ the oracle

    private List<Caller> served() {
        return callers.stream()
                .filter(caller -> usable.stream().anyMatch(caller.needs()))
                .toList();
    }

    private void assertStillServed(List<Caller> before, List<String> ignored, boolean allowIncomplete, String context) {
        assertThat(before)
                .as(context)
                .allMatch(caller -> served().contains(caller)
                        || ignored.contains(caller.name())
                        || (allowIncomplete && maybeForgotten.contains(caller)));
    }

    private void withdraw(List<String> ignored, boolean allowIncomplete, String state) {
        Registered chosen = pick(instances);
        List<Registered> leaving = random.nextInt(4) > 0
                ? List.of(chosen)
                : instances.stream()
                        .filter(each -> each.service().equals(chosen.service()))
                        .toList();
        ChangeInstancesQuery query = new ChangeInstancesQuery(
                        leaving.stream().map(Registered::id).toList())
                .setIgnoreCallers(ignored)
                .setAllowIncomplete(allowIncomplete)
                .setContext(new CallContext().setNs(namespace()));
        switch (random.nextInt(3)) {
            case 0 -> query.setStatus(InstanceStatus.DRAINING);
            case 1 -> query.setWeight(0);
            default -> query.setDeregister(true);
        }
        String node = pick(cluster.ids());
        ChangeVerdict reference = FullScan.verdict(
                cluster.node(node),
                new Namespace(namespace()),
                WireInstanceChange.fromWire(query),
                DegradedReason.NONE);
        ChangeInstancesResult result = cluster.at(node)
                .call(
                        "changeInstances",
                        new Discovery.changeInstances_args(query),
                        Discovery.changeInstances_result::new,
                        Discovery.changeInstances_result::getSuccess);
        String context = state + ", " + query + ", " + result;
        assertThat(harmed(WireInstanceChange.fromWire(result))).as(context).isEqualTo(harmed(reference));
        if (result.getStrandedCallersSize() + result.getDoubtsSize() > 0) {
            assertJustified(query, result, leaving, context);
            return;
        }
        outcomes.add("accepted");
        List<Caller> before = served();
        leaving.forEach(usable::remove);
        instances.removeIf(each -> query.isDeregister() && leaving.contains(each));
        assertThat(result.getChangedIds()).as(context).isEqualTo(query.getInstanceIds());
        assertStillServed(before, ignored, allowIncomplete, context);
    }

    /** Leaves out times and gaps, which can change between two reads of the record of callers. */
    private static List<String> harmed(ChangeVerdict verdict) {
        return Stream.concat(
                        verdict.strandedCallers().stream()
                                .map(row -> row.caller() + " " + row.query() + " " + row.services()),
                        verdict.doubts().stream()
                                .filter(doubt -> doubt.caller().isPresent())
                                .map(Object::toString))
                .toList();
    }

    private void assertJustified(
            ChangeInstancesQuery query, ChangeInstancesResult result, List<Registered> leaving, String context) {
        List<Registered> remaining =
                usable.stream().filter(each -> !leaving.contains(each)).toList();
        List<Caller> counted = callers.stream()
                .filter(caller -> !query.getIgnoreCallers().contains(caller.name()))
                .toList();
        boolean takesLast = leaving.stream()
                .anyMatch(gone -> remaining.stream()
                        .noneMatch(each -> each.service().equals(gone.service())
                                && each.tag().equals(gone.tag())));
        assertThat(result.getChangedIds()).as(context).isEmpty();
        result.getStrandedCallers().forEach(row -> {
            outcomes.add("stranded");
            assertThat(counted)
                    .as(context)
                    .anyMatch(caller -> caller.name().equals(row.getCaller())
                            && leaving.stream().anyMatch(caller.needs())
                            && remaining.stream().noneMatch(caller.needs()));
        });
        result.getDoubts().forEach(doubt -> {
            outcomes.add(doubt.isSetCaller() ? "reader" : "gap");
            boolean exists = doubt.isSetCaller()
                    ? counted.stream()
                            .anyMatch(caller -> caller.kind() == Kind.READER
                                    && caller.name().equals(doubt.getCaller()))
                    : round >= CRASH_ROUND && !query.isAllowIncomplete();
            assertThat(takesLast && exists).as(context).isTrue();
        });
    }

    private void changeTaxonomy(List<String> ignored, boolean allowIncomplete, String state) {
        Registered moved = pick(instances);
        List<Caller> before = served();
        List<Caller> finding =
                callers.stream().filter(caller -> caller.needs().test(moved)).toList();
        boolean isLoss = underConcept.remove(moved.service());
        if (!isLoss) {
            underConcept.add(moved.service());
        }
        Answer answer = upload("?ifSafe&allowIncomplete=" + allowIncomplete
                + ignored.stream().map("&ignoreCaller="::concat).collect(Collectors.joining()));
        String context = state + ", " + answer.response().body();
        outcomes.add("upload " + answer.status());
        if (answer.status() == 200) {
            assertStillServed(before, ignored, allowIncomplete, context);
            return;
        }
        boolean namesHarmed = finding.stream()
                .filter(caller -> !caller.needs().test(moved) && !ignored.contains(caller.name()))
                .anyMatch(caller -> answer.response().body().contains('"' + caller.name() + '"'));
        assertThat(namesHarmed || (isLoss && round >= CRASH_ROUND && !allowIncomplete))
                .as(context)
                .isTrue();
        underConcept.add(moved.service());
    }
}
