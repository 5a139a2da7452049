// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.AccessShop.succeed;
import static io.tagbahn.server.node.TestingWeb.encoded;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.node.AccessShop.Client;
import io.tagbahn.server.node.AccessShop.Reply;
import io.tagbahn.server.node.TestingWeb.Answer;
import io.tagbahn.server.sim.Seeds;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.SemanticQuery;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Makes random changes to a taxonomy and an ontology with {@code ifSafe}, and checks each verdict by really asking: through every interface,
 * with the drained instances out of service and back in it, and by registering every instance again with every token.
 */
@Tag("extended")
final class ImpactSafetyTest {
    private static final int ROUNDS = Integer.getInteger("impact.rounds", 16);
    private static final int INSTANCES = 14;
    private static final List<String> NAMESPACES = List.of("default", "prod", "preview");

    /** @param port identifies the instance on every interface */
    private record Registered(String namespace, String service, int port, String tag, boolean isDrained) {}

    /**
     * @param api as the report names it, or "watch"; "person" for a question that nobody is recorded to ask
     * @param excluded the term that the question excludes, or empty
     */
    private record Caller(
            String api, Client client, String term, String excluded, String description, Supplier<Reply> ask) {
        @Override
        public String toString() {
            return api + " " + description + " in " + client.namespace();
        }
    }

    /** @param isAllUp whether the drained instances were back in service */
    private record Asked(Caller caller, boolean isAllUp) {}

    /** @param excluded the instances under the excluded term, in any namespace */
    private record Result(boolean fails, Set<Registered> found, Set<Registered> excluded) {
        Set<String> services() {
            return found.stream()
                    .map(each -> each.namespace() + "/" + each.service())
                    .collect(Collectors.toSet());
        }
    }

    private record Attempt(String token, Registered instance) {}

    private final List<Registered> instances = new ArrayList<>();
    private final List<String> tokens = new ArrayList<>();
    private final List<Caller> callers = new ArrayList<>();
    private final Map<String, Caller> people = new LinkedHashMap<>();

    @SuppressWarnings("NullAway.Init") // set for each seed
    private Random random;

    private AccessShop shop;

    @SuppressWarnings("NullAway.Init") // set for each seed
    private RandomTaxonomy taxonomy;

    @SuppressWarnings("NullAway.Init") // set for each seed
    private RandomOntology ontology;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        shop = new AccessShop(
                folder, "none", Map.of("dns.listen", "127.0.0.1:0", "dns.namespaces", String.join(",", NAMESPACES)));
    }

    @AfterEach
    void stop() {
        shop.close();
    }

    @Tag("slow")
    @Seeds(count = 4)
    void safeChangesBreakNobodyAndBreakingOnesNameWhatChanges(long seed) {
        assertThat(check(seed, ROUNDS)).containsExactlyInAnyOrder(true, false);
    }

    @Test
    void verdictsOfTheFirstRoundsAreRight() {
        assertThat(check(1, 2)).isNotEmpty();
    }

    /** Returns whether the changes were breaking. */
    private Set<Boolean> check(long seed, int rounds) {
        populate(seed);
        Map<Asked, Result> before = askAll();
        Set<Attempt> allowedBefore = registerAll();
        Set<String> listedBefore = listing();
        Set<Boolean> verdicts = new HashSet<>();
        for (int round = 0; round < rounds; round++) {
            String old = taxonomy.yaml() + ontology.turtle();
            boolean isTaxonomy = random.nextBoolean();
            if (isTaxonomy) {
                taxonomy.change(1);
            } else {
                ontology.change();
            }
            Answer receipt = upload(isTaxonomy, "?ifSafe");
            JsonNode impact = receipt.json().get("impact");
            String context = "seed %d, round %d, from%n%s%nto%n%s%s%nwith %s"
                    .formatted(seed, round, old, taxonomy.yaml(), ontology.turtle(), receipt.json());
            boolean isBreaking = impact.get("breaking").asBoolean();
            assertThat(impact.get("incomplete")).as(context).isEmpty();
            assertThat(receipt.status()).as(context).isEqualTo(isBreaking ? 409 : 200);
            Answer byDefault = isBreaking ? upload(isTaxonomy, "") : receipt;
            if (byDefault.status() == 409) {
                succeed(Reply.of(upload(isTaxonomy, "?force")));
            }
            verdicts.add(isBreaking);
            callers.add(newCaller());
            Map<Asked, Result> after = askAll();
            Set<Attempt> allowedAfter = registerAll();
            Set<String> listedAfter = listing();
            boolean hasListingShrunk = !listedAfter.containsAll(listedBefore);
            List<Caller> harmed = harmed(before, after);
            if (hasCutOff(before, after)) {
                assertThat(byDefault.status()).as(context).isEqualTo(409);
            } else {
                assertThat(byDefault.json().path("detail").asString())
                        .as(context)
                        .doesNotContain("last host");
            }
            Set<Attempt> denied = new HashSet<>(allowedBefore);
            denied.removeAll(allowedAfter);
            if (!isBreaking) {
                assertThat(harmed).as(context).allMatch(caller -> caller.api().equals("person"));
                if (!harmed.isEmpty()) {
                    assertThat(impact.findValuesAsString("kind"))
                            .as(context)
                            .containsAnyOf("services-lost", "name-ambiguous");
                }
                assertThat(denied).as(context).isEmpty();
            }
            assertThat(impact.findValuesAsString("query").contains("*"))
                    .as(context)
                    .isEqualTo(hasListingShrunk);
            assertNamed(impact, harmed, denied, context);
            for (JsonNode change : impact.get("changes")) {
                if (change.get("breaking").asBoolean()
                        && !change.path("query").asString().equals("*")) {
                    assertThat(hasHappened(change, before, after, harmed, denied))
                            .as("%s, %s", change, context)
                            .isTrue();
                }
            }
            before = after;
            allowedBefore = allowedAfter;
            listedBefore = listedAfter;
        }
        return verdicts;
    }

    // ------------------------------------------------------------ the registry

    private void populate(long seed) {
        random = new Random(seed);
        taxonomy = new RandomTaxonomy(random);
        ontology = new RandomOntology(random);
        succeed(Reply.of(upload(true, "")));
        succeed(Reply.of(upload(false, "")));
        succeed(shop.full().http("PUT", "namespaces/prod", "{'fallback':['default']}"));
        succeed(shop.full().http("PUT", "namespaces/preview", "{'fallback':['prod','default']}"));
        for (int i = 0; i < INSTANCES; i++) {
            String concept = RandomTaxonomy.IRI + "#c" + random.nextInt(RandomTaxonomy.CONCEPTS);
            String tag = pick(List.of(
                    concept,
                    "t" + random.nextInt(RandomTaxonomy.TAGS),
                    ontology.anyClass().replaceAll("[<>]", ""),
                    ontology.anyClass() + " " + ontology.anyProperty() + " " + ontology.anyClass(),
                    ontology.anyClass() + " " + ontology.anyProperty() + " <urn:x:euro>"));
            Registered instance = new Registered(
                    NAMESPACES.get(Math.max(0, i % 4 - 1)),
                    "s" + random.nextInt(RandomTaxonomy.SERVICES),
                    7110 + i,
                    tag,
                    i % 5 == 3);
            succeed(register(shop.full(), "i" + instance.port(), instance));
            instances.add(instance);
        }
        for (String limit : List.of("c0", pick(taxonomy.names()), "k0", "k1")) {
            tokens.add(shop.createToken(AccessShop.rules("read,register namespace=* concept=" + limit)));
        }
        for (int i = 0; i < 14; i++) {
            callers.add(newCaller());
        }
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private static Client in(String namespace, Client client) {
        return new Client(client.web(), client.thrift(), client.dns(), client.token(), namespace);
    }

    private static Reply register(Client client, String id, Registered instance) {
        return in(instance.namespace(), client)
                .register(id, instance.service(), instance.port(), "'" + instance.tag() + "'");
    }

    private Answer upload(boolean isTaxonomy, String parameters) {
        TestingWeb web = shop.full().web();
        return web.send(web.request(
                        "/v1/ontologies/" + encoded(isTaxonomy ? RandomTaxonomy.IRI : RandomOntology.IRI) + parameters)
                .header("authorization", "Bearer " + shop.full().token())
                .header("content-type", isTaxonomy ? "application/yaml" : "text/turtle")
                .PUT(HttpRequest.BodyPublishers.ofString(isTaxonomy ? taxonomy.yaml() : ontology.turtle())));
    }

    // ------------------------------------------------------------ callers

    private List<String> names() {
        return Stream.concat(
                        taxonomy.names().stream(),
                        IntStream.range(0, RandomOntology.CLASSES).mapToObj(i -> "k" + i))
                .toList();
    }

    private Caller newCaller() {
        Client full = in(pick(NAMESPACES), shop.full());
        Client client = random.nextInt(3) == 0 ? in(full.namespace(), shop.withToken(pick(tokens))) : full;
        String name = pick(names());
        String other = pick(names());
        String statement = pick(List.of(
                "* " + ontology.anyProperty() + " *",
                "<urn:x:euro> " + ontology.anyProperty() + " *",
                ontology.anyClass() + " * *"));
        String service = "s" + random.nextInt(RandomTaxonomy.SERVICES);
        return switch (callers.size() % 12) {
            case 0 -> http("http", client, name, other, "query?all=" + name + "&not=" + other);
            case 1 -> http("http", client, name, "", "query?substitutes=true&all=" + name + "&all=" + other);
            case 2 -> http("http", client, "", "", "matches?statement=" + encoded(statement));
            case 3 ->
                http("http", client, name, "", "matches?concept=" + name + "&mode=" + pick(List.of("cover", "any")));
            case 4 -> http("http", client, service, "", "lookups?tag=" + service);
            // No result has this token, so the node runs the watch's query again.
            case 5 ->
                http(
                        "watch",
                        client,
                        name,
                        other,
                        "watch?waitMillis=0&token=none&any=" + name + "&any=" + service + "&not=" + other);
            case 6 -> new Caller("thrift", client, name, "", name, () -> semanticDiscover(client, name));
            case 7 -> new Caller("dns", full, name, "", name, () -> full.dns(name + ".concept.tagbahn"));
            case 8 -> new Caller("dns", full, name, "", name + " of Consul", () -> full.dns(name + ".service.consul"));
            case 9 ->
                new Caller(
                        "consul",
                        client,
                        name,
                        "",
                        name,
                        () -> client.consul("GET", "health/service/" + name + "?passing", ""));
            case 10 -> new Caller("eureka", client, name, "", name, () -> client.eureka("GET", "vips/" + name, ""));
            default -> http("http", client, "", name, "query?all=" + encoded(statement) + "&not=" + name);
        };
    }

    private static Reply semanticDiscover(Client client, String name) {
        try {
            return client.thrift(
                    "semanticDiscover",
                    context -> new Discovery.semanticDiscover_args(new SemanticQuery(name).setContext(context)),
                    Discovery.semanticDiscover_result::new);
        } catch (InvalidArgument e) {
            return new Reply(400, "");
        }
    }

    private static Caller http(String api, Client client, String term, String excluded, String path) {
        return new Caller(api, client, term, excluded, path, () -> {
            HttpRequest.Builder request = client.web()
                    .request("/v1/" + path + "&ns=" + client.namespace())
                    .header("authorization", "Bearer " + client.token());
            return Reply.of(client.web()
                    .send(api.equals("person") ? request.header("tagbahn-caller-kind", "person") : request));
        });
    }

    /** Returns the questions for every name that has ever resolved, and for every registered tag, in every namespace. */
    private Collection<Caller> people() {
        for (String namespace : NAMESPACES) {
            Client client = in(namespace, shop.full());
            names().forEach(name -> people.computeIfAbsent(
                    namespace + " " + name, key -> http("person", client, name, "", "matches?concept=" + name)));
            instances.stream()
                    .filter(instance -> instance.tag().startsWith("<")
                            && NAMESPACES.indexOf(instance.namespace()) <= NAMESPACES.indexOf(namespace))
                    .map(Registered::tag)
                    .forEach(tag -> people.computeIfAbsent(
                            namespace + " " + tag,
                            key -> http("person", client, tag, "", "query?all=" + encoded(tag))));
        }
        return people.values();
    }

    // ------------------------------------------------------------ the oracle

    private Map<Asked, Result> askAll() {
        Map<Asked, Result> results = new LinkedHashMap<>();
        for (boolean isAllUp : List.of(true, false)) {
            instances.stream()
                    .filter(Registered::isDrained)
                    .forEach(instance -> succeed(in(instance.namespace(), shop.full())
                            .http(
                                    "PUT",
                                    "instances/i" + instance.port() + "/status",
                                    "{'status':'" + (isAllUp ? "up" : "draining") + "'}")));
            succeed(shop.full()
                    .consul("GET", "catalog/service/ledger?consistent", "")); // Consul's and Eureka's copy catches up
            Stream.concat(callers.stream(), people().stream())
                    .forEach(caller -> results.put(new Asked(caller, isAllUp), ask(caller, isAllUp)));
        }
        return results;
    }

    private Result ask(Caller caller, boolean isAllUp) {
        Reply reply = await().pollInSameThread()
                .until(caller.ask()::get, each -> each.status() != 503 && each.status() != 429);
        Set<Registered> excluded = new HashSet<>();
        for (String namespace : caller.excluded().isEmpty() ? List.<String>of() : NAMESPACES) {

            excluded.addAll(found(
                    http("person", in(namespace, shop.full()), "", "", "query?fallback=false&all=" + caller.excluded())
                            .ask()
                            .get(),
                    isAllUp));
        }
        // In Consul's domain, a name without instances does not exist, which is no failure of the name.
        boolean fails = reply.status() == 400
                || reply.isDenied()
                || (reply.status() == 500 && !caller.description().endsWith("Consul"));
        return new Result(fails, found(reply, isAllUp), excluded);
    }

    /** Eureka also lists the instances that are out of service. */
    private Set<Registered> found(Reply reply, boolean isAllUp) {
        List<String> ports = reply.status() == 200 ? reply.ports() : List.of();
        return instances.stream()
                .filter(instance ->
                        ports.contains(String.valueOf(instance.port())) && (isAllUp || !instance.isDrained()))
                .collect(Collectors.toSet());
    }

    /** Returns each virtual address in Eureka's registry, with the instance that has it. */
    private Set<String> listing() {
        succeed(shop.full().consul("GET", "catalog/service/ledger?consistent", ""));
        return new TestingEureka(shop.full().web(), shop.full().token(), "")
                .send("GET", "apps", "").json().findParents("vipAddress").stream()
                        .flatMap(instance -> Stream.of(
                                        instance.get("vipAddress").asString().split(","))
                                .map(vip -> vip + " " + instance.get("port")))
                        .collect(Collectors.toSet());
    }

    /** Returns the attempts that are allowed. Each registers a copy, whose generation is new. */
    private Set<Attempt> registerAll() {
        Set<Attempt> allowed = new HashSet<>();
        for (String token : tokens) {
            for (Registered instance : instances) {
                Reply reply = register(shop.withToken(token), "copy", instance);
                if (!reply.isDenied()) {
                    succeed(reply);
                    succeed(in(instance.namespace(), shop.full()).http("DELETE", "instances/copy", ""));
                    allowed.add(new Attempt(token, instance));
                }
            }
        }
        return allowed;
    }

    /** Returns whether a program has lost its last instance. */
    private static boolean hasCutOff(Map<Asked, Result> before, Map<Asked, Result> after) {
        return before.entrySet().stream()
                .filter(each -> !each.getKey().caller().api().equals("person")
                        && !each.getValue().found().isEmpty())
                .anyMatch(each ->
                        Objects.requireNonNull(after.get(each.getKey())).found().isEmpty());
    }

    /** Returns the callers that fail, lose a service, or gain an instance that they excluded. */
    private static List<Caller> harmed(Map<Asked, Result> before, Map<Asked, Result> after) {
        return before.keySet().stream()
                .filter(asked -> {
                    Result old = Objects.requireNonNull(before.get(asked));
                    Result next = Objects.requireNonNull(after.get(asked));
                    if (asked.caller().api().equals("person") && next.fails()) {
                        return false; // a concept that nobody uses may be removed
                    }
                    return !old.fails()
                            && (next.fails()
                                    || !next.services().containsAll(old.services())
                                    || next.found().stream()
                                            .anyMatch(each -> old.excluded().contains(each)
                                                    && !old.found().contains(each)));
                })
                .map(Asked::caller)
                .distinct()
                .toList();
    }

    /** One breaking change must not hide that the report has missed another. */
    private static void assertNamed(JsonNode impact, List<Caller> harmed, Set<Attempt> denied, String context) {
        List<JsonNode> breaking = StreamSupport.stream(impact.get("changes").spliterator(), false)
                .filter(change -> change.get("breaking").asBoolean())
                .toList();
        harmed.stream()
                .filter(caller -> !caller.api().equals("person"))
                .forEach(caller ->
                        assertThat(breaking).as("%s, %s", caller, context).anyMatch(change -> isAbout(change, caller)));
        denied.forEach(attempt -> assertThat(breaking)
                .as("%s, %s", attempt.instance(), context)
                .anyMatch(change -> isAbout(change, attempt)));
    }

    private static boolean isAbout(JsonNode change, Caller caller) {
        String start = caller.api().equals("watch") ? "The watch " : "The " + caller.api() + " lookup ";
        return change.get("summary").asString().startsWith(start)
                && change.get("namespace").asString().equals(caller.client().namespace())
                && change.get("query").asString().contains(caller.term());
    }

    private static boolean isAbout(JsonNode change, Attempt attempt) {
        return change.get("kind").asString().equals("registration-denied")
                && change.get("namespace").asString().equals(attempt.instance().namespace())
                && change.get("services")
                        .get(0)
                        .asString()
                        .equals(attempt.instance().service())
                && change.get("tokens").toString().contains(attempt.token().split("_", 3)[1]);
    }

    private boolean hasHappened(
            JsonNode change,
            Map<Asked, Result> before,
            Map<Asked, Result> after,
            List<Caller> harmed,
            Set<Attempt> denied) {
        Caller named = people.get(change.path("namespace").asString("default") + " "
                + change.path("concept").asString().replaceFirst("^https[^#]*#", ""));
        return switch (change.get("kind").asString()) {
            case "lookup-changed" -> harmed.stream().anyMatch(caller -> isAbout(change, caller));
            case "watch-changed" ->
                before.keySet().stream()
                        .anyMatch(asked -> isAbout(change, asked.caller())
                                && !Objects.equals(before.get(asked), after.get(asked)));
            case "registration-denied" -> denied.stream().anyMatch(attempt -> isAbout(change, attempt));
            case "services-lost" -> harmed.contains(named);
            default ->
                named != null && !Objects.equals(before.get(new Asked(named, true)), after.get(new Asked(named, true)));
        };
    }
}
