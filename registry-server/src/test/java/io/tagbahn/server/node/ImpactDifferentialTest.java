// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.server.node.TestingWeb.Answer;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Makes random changes to a random taxonomy, and compares each impact report with what lookups and watches then show. */
@Tag("slow")
final class ImpactDifferentialTest {

    private static final long SEED = Long.getLong("differential.seed", 46);
    private static final int ROUNDS = Integer.getInteger("differential.rounds", 8);
    private static final int WATCHES_PER_ROUND = 8;
    private static final int INSTANCES = 24;
    private static final List<String> NAMESPACES = List.of("default", "preview");
    private static final String ONTOLOGY = "/v1/ontologies/" + TestingWeb.encoded(RandomTaxonomy.IRI);
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** @param before the service of each instance in the result, by the instance's id */
    private record Watch(String caller, String path, String token, Map<String, String> before) {}

    private final Random random = new Random(SEED);
    private final Set<String> kindsSeen = new TreeSet<>();

    @SuppressWarnings("NullAway.Init") // set before each test
    private TestingCluster cluster;

    @SuppressWarnings("NullAway.Init")
    private TestingWeb first;

    @SuppressWarnings("NullAway.Init")
    private TestingWeb second;

    @BeforeEach
    void start(@TempDir Path folder) {
        cluster = new TestingCluster(folder, 2, Map.of());
        cluster.start("n1", "n2");
        first = new TestingWeb(cluster.node("n1").httpAddress().orElseThrow());
        second = new TestingWeb(cluster.node("n2").httpAddress().orElseThrow());
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void reportPredictsWhatLookupsAndWatchesShow() {
        RandomTaxonomy taxonomy = new RandomTaxonomy(random);
        upload(taxonomy.yaml());
        register();
        for (int round = 0; round < ROUNDS; round++) {
            String oldYaml = taxonomy.yaml();
            List<String> oldNames = taxonomy.names();
            Set<String> oldFormerNames = taxonomy.formerNames();
            taxonomy.change(3);
            String context = "seed " + SEED + ", round " + round + ", from\n" + oldYaml + "to\n" + taxonomy.yaml();
            Map<String, Set<String>> before = lookups(oldNames);
            List<Watch> watches = openWatches(round, oldNames, taxonomy.names());

            JsonNode impact = until(
                            first,
                            put("?dryRun", taxonomy.yaml()),
                            receipt -> receipt.at("/impact/incomplete").isEmpty())
                    .get("impact");
            upload(taxonomy.yaml());

            assertThat(impact.get("omitted").asInt()).isZero();
            impact.get("changes")
                    .forEach(change -> kindsSeen.add(change.get("kind").asString()));
            assertLookups(impact, before, lookups(taxonomy.names()), oldFormerNames, context);
            watches.forEach(watch -> assertWatch(impact, watch, context));
        }
        assertThat(kindsSeen).contains("services-lost", "services-gained", "concept-removed", "watch-changed");
    }

    @Test
    void silentNodeMakesOnlyALossUnsafe() {
        cluster.silence("n2");
        String added = new RandomTaxonomy(random).yaml();
        Answer accepted = await().atMost(PATIENCE)
                .until(() -> first.send(put("?ifSafe&dryRun", added)), answer -> answer.status() != 503);
        assertThat(accepted.status()).as(accepted.response().body()).isEqualTo(200);
        await().atMost(PATIENCE).until(() -> first.send(put("", added)).status() == 200);
        String yaml = "ontology: " + RandomTaxonomy.IRI + "\nconcepts:\n  other:";

        Answer refused = await().atMost(PATIENCE)
                .until(() -> first.send(put("?ifSafe&dryRun", yaml)), answer -> answer.status() != 503);

        assertThat(refused.status()).isEqualTo(409);
        assertThat(refused.problem()).isEqualTo("unsafe-change");
        assertThat(refused.json().at("/impact/breaking").asBoolean()).isTrue();
        assertThat(refused.json().at("/impact/incomplete").toString())
                .contains("watches on node n2", "--allow-incomplete");
    }

    // ------------------------------------------------------------ requests

    /** Repeats a request until it gets a complete response, which a stalled node can prevent for a while. */
    private static JsonNode until(TestingWeb node, HttpRequest.Builder request, Predicate<JsonNode> isComplete) {

        return await().atMost(PATIENCE)
                .pollInSameThread()
                .until(() -> node.send(request), answer -> {
                    assertThat(answer.status()).as(answer.response().body()).isIn(200, 201, 429, 503, 504);
                    return answer.status() < 300
                            && !answer.json().path("degraded").asBoolean()
                            && isComplete.test(answer.json());
                })
                .json();
    }

    private HttpRequest.Builder put(String parameters, String yaml) {
        return first.request(ONTOLOGY + parameters)
                .header("content-type", "application/yaml")
                .PUT(HttpRequest.BodyPublishers.ofString(yaml));
    }

    private void putJson(String path, String json) {
        until(
                first,
                first.request(path).header("content-type", "application/json").PUT(TestingWeb.body(json)),
                done -> true);
    }

    private void upload(String yaml) {
        until(
                first,
                put("?force", yaml),
                receipt -> !receipt.get("warnings").toString().contains("in effect"));
    }

    private void register() {
        putJson("/v1/namespaces/preview", "{'fallback':['default']}");
        until(second, second.request("/v1/namespaces"), all -> all.toString().contains("preview"));
        for (int i = 0; i < INSTANCES; i++) {
            String concept = RandomTaxonomy.IRI + "#c" + random.nextInt(RandomTaxonomy.CONCEPTS + 4);
            String tag = pick(List.of(
                    concept, concept, "t" + random.nextInt(RandomTaxonomy.TAGS), "<urn:x:s> a <" + concept + ">"));
            putJson(
                    "/v1/instances/i" + i + "?ns=" + NAMESPACES.get(i % 4 == 0 ? 1 : 0),
                    "{'service':'s%d','host':'10.0.0.1','port':%d,'tags':['%s'],'metadata':{'v':'%d'},'leaseMillis':3600000}"
                            .formatted(random.nextInt(RandomTaxonomy.SERVICES), i + 1, tag, i % 2));
        }
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    // ------------------------------------------------------------ lookups

    /** Returns the services that each name finds, by "NAMESPACE NAME". */
    private Map<String, Set<String>> lookups(List<String> names) {
        Map<String, Set<String>> found = new TreeMap<>();
        for (String namespace : NAMESPACES) {
            for (String name : names) {
                String path = "/v1/matches?ns=" + namespace + "&concept=" + name;
                found.put(
                        namespace + " " + name,
                        new TreeSet<>(
                                until(first, first.request(path).header("tagbahn-caller-kind", "person"), all -> true)
                                        .findValuesAsString("service")));
            }
        }
        return found;
    }

    private static Set<String> texts(JsonNode array) {
        Set<String> texts = new TreeSet<>();
        array.forEach(text -> texts.add(text.asString()));
        return texts;
    }

    private static Set<String> services(JsonNode impact, String kind, String key) {
        Set<String> services = new TreeSet<>();
        for (JsonNode change : impact.get("changes")) {
            if (change.get("kind").asString().equals(kind)
                    && key.equals(change.path("namespace").asString() + " "
                            + change.get("concept").asString())) {
                services.addAll(texts(change.get("services")));
            }
        }
        return services;
    }

    private static void assertLookups(
            JsonNode impact,
            Map<String, Set<String>> before,
            Map<String, Set<String>> after,
            Set<String> formerNames,
            String context) {
        Set<String> removed = new TreeSet<>();
        Stream.concat(before.keySet().stream(), after.keySet().stream())
                .distinct()
                .forEach(key -> {
                    String name = key.substring(key.indexOf(' ') + 1);
                    if (!after.containsKey(key)) {
                        removed.add(name);
                    }
                    if (formerNames.contains(name)) {
                        return; // the report covers a former name through its concept
                    }
                    Set<String> old = before.getOrDefault(key, Set.of());
                    Set<String> next = after.getOrDefault(key, old);
                    // A namespace that only repeats the change of its fallback is left out.
                    boolean isListed = !services(impact, "services-lost", key).isEmpty()
                            || !services(impact, "services-gained", key).isEmpty();
                    boolean isSame = old.equals(next);
                    String listed = isListed || isSame ? key : "default " + name;
                    assertThat(services(impact, "services-lost", listed))
                            .as("lost by %s, %s", key, context)
                            .isEqualTo(without(old, next));
                    assertThat(services(impact, "services-gained", listed))
                            .as("gained by %s, %s", key, context)
                            .isEqualTo(without(next, old));
                    if (!after.containsKey(key)) {
                        assertThat(Stream.of(key, "default " + name)
                                        .flatMap(each -> services(impact, "concept-removed", each).stream()))
                                .as("users of %s, %s", key, context)
                                .containsAll(old);
                    }
                });
        assertThat(impact.get("changes"))
                .filteredOn(change -> change.get("kind").asString().equals("concept-removed"))
                .map(change -> change.get("concept").asString())
                .as(context)
                .hasSameElementsAs(removed);
    }

    private static Set<String> without(Set<String> some, Set<String> others) {
        return some.stream().filter(each -> !others.contains(each)).collect(Collectors.toSet());
    }

    // ------------------------------------------------------------ watches

    /** Opens watches on the node that does not make the report. A limit of its own keeps each apart from the others. */
    private List<Watch> openWatches(int round, List<String> names, List<String> nextNames) {
        List<String> lasting = names.stream().filter(nextNames::contains).toList();
        List<Watch> watches = new ArrayList<>();
        for (int i = 0; i < WATCHES_PER_ROUND; i++) {
            int number = round * WATCHES_PER_ROUND + i;
            String query = pick(List.of(
                    "concept=" + pick(names),
                    "concept=" + pick(lasting) + "&mode=" + pick(List.of("cover", "any")),
                    "all=" + pick(names) + "&not=" + pick(names),
                    "any=" + pick(names) + "&any=s" + random.nextInt(RandomTaxonomy.SERVICES),
                    "all=" + pick(names) + "&all=" + pick(names) + "&substitutes=true"));
            String path = "/v1/watch?" + query + pick(List.of("", "", "&metadata.v=1", "&tag=t0")) + "&ns="
                    + pick(NAMESPACES) + "&limit=" + (1_000 + number);
            String caller = "caller-" + number;
            JsonNode result = until(second, second.request(path).header("tagbahn-caller", caller), all -> true);
            Watch watch = new Watch(caller, path, result.get("token").asString(), instances(result));
            var _ = second.client().sendAsync(poll(watch, 45_000).build(), HttpResponse.BodyHandlers.discarding());
            watches.add(watch);
        }
        return watches;
    }

    private HttpRequest.Builder poll(Watch watch, int waitMillis) {
        return second.request(
                        watch.path() + "&waitMillis=" + waitMillis + "&token=" + TestingWeb.encoded(watch.token()))
                .header("tagbahn-caller", watch.caller());
    }

    private static Map<String, String> instances(JsonNode result) {
        Map<String, String> services = new HashMap<>();
        result.findParents("service")
                .forEach(instance -> services.put(
                        instance.get("id").asString(), instance.get("service").asString()));
        return services;
    }

    private void assertWatch(JsonNode impact, Watch watch, String context) {
        List<JsonNode> changes = IntStream.range(0, impact.get("changes").size())
                .mapToObj(impact.get("changes")::get)
                .filter(change -> change.get("kind").asString().equals("watch-changed")
                        && texts(change.get("callers")).contains(watch.caller()))
                .toList();
        String version = cluster.at("n2").status().getOntologyVersion();
        second.send(second.request(
                watch.path() + "&waitMillis=0&token=other")); // a new reader makes the node run the query again at once
        JsonNode result = until(
                second,
                poll(watch, 0),
                update -> update.get("changed").asBoolean()
                        ? update.get("ontologyVersion").asString().equals(version)
                        : changes.isEmpty());

        Map<String, String> after = result.get("changed").asBoolean() ? instances(result) : watch.before();
        Set<String> lost = without(watch.before().keySet(), after.keySet());
        Set<String> services = Stream.concat(
                        lost.stream().map(watch.before()::get),
                        without(after.keySet(), watch.before().keySet()).stream()
                                .map(after::get))
                .collect(Collectors.toSet());
        String description = watch + " became " + after + ", " + context;
        assertThat(changes).as(description).hasSize(services.isEmpty() ? 0 : 1);
        for (JsonNode change : changes) {
            assertThat(texts(change.get("services"))).as(description).isEqualTo(services);
            if (!lost.isEmpty() || !watch.path().contains("&not=")) {
                assertThat(change.get("breaking").asBoolean()).as(description).isEqualTo(!lost.isEmpty());
            }
        }
    }
}
