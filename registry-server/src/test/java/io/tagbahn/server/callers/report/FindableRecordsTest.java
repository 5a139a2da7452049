// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Origin;
import io.tagbahn.model.Selector;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.internal.closure.ConceptHistory;
import io.tagbahn.semantics.internal.closure.PatternTerms;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.closure.TermsInUse;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.callers.CallerIdentity;
import io.tagbahn.server.callers.ConsulFilter;
import io.tagbahn.server.callers.LookupOutcome;
import io.tagbahn.server.callers.RecordedLookup;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.callers.Replay;
import io.tagbahn.server.inference.MeaningSince;
import io.tagbahn.server.protocol.RecordFilter;
import io.tagbahn.server.sim.Seeds;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A replay of the selected records answers a random query as a replay of all records does. */
@org.junit.jupiter.api.Tag("extended")
final class FindableRecordsTest {

    private static final String NS = "https://shop.example/ns#";
    private static final int TERMS = 8;

    private record Registered(Instance instance, List<String> tags, Replay.Standing standing) {}

    private final Random random = new Random(0);

    @Seeds(count = 4)
    void selectedRecordsAnswerLikeAllRecords(long seed) {
        random.setSeed(seed);
        int answered = 0;
        int leftOut = 0;
        for (int round = 0; round < 30; round++) {
            Namespace namespace = round % 2 == 0 ? Namespace.DEFAULT : new Namespace("staging");
            TermClosure closure = closureWithHistory();
            List<Registered> all =
                    IntStream.range(0, 25).mapToObj(i -> register(i, namespace)).toList();
            PatternTerms terms = new PatternTerms(closure);
            for (int i = 0; i < 60; i++) {
                RecordedQuery query = anyQuery();
                FindableRecords findable = new FindableRecords(namespace, closure, terms);
                findable.add(row(query, namespace));
                Optional<RecordFilter> filter = findable.filter();
                List<Registered> selected = all.stream()
                        .filter(each -> FindableRecords.selects(filter, each.instance(), each.tags()))
                        .toList();
                for (MeaningSince since : List.of(MeaningSince.NOW, MeaningSince.EVER)) {
                    Set<Replay.Group> expected = answer(query, since, all, namespace, closure);
                    assertThat(answer(query, since, selected, namespace, closure))
                            .as("seed %d, round %d, %s, %s", seed, round, query, since)
                            .isEqualTo(expected);
                    answered += expected.isEmpty() ? 0 : 1;
                }
                leftOut += all.size() - selected.size();
            }
        }
        assertThat(answered).as("answers that are not empty").isGreaterThan(1_000);
        assertThat(leftOut).as("records that were not selected").isGreaterThan(30 * 60 * 25 / 2);
    }

    private static Set<Replay.Group> answer(
            RecordedQuery query,
            MeaningSince since,
            List<Registered> records,
            Namespace namespace,
            TermClosure closure) {
        Replay replay = new Replay(List.of(query));
        records.forEach(each -> replay.add(each.instance(), each.tags(), each.standing(), Replay.ForeignView.ANY));
        Principal anybody = CallerReplay.UNLIMITED.in(namespace);
        try {
            return replay.matches(query, since, namespace, closure, anybody, Set.of(Replay.Standing.AVAILABLE)).stream()
                    .mapToObj(replay::group)
                    .collect(Collectors.toSet());
        } catch (InvalidArgument | NotReady e) {
            return Set.of();
        }
    }

    private RecordedLookup row(RecordedQuery query, Namespace namespace) {
        CallerIdentity caller = new CallerIdentity(
                "checkout", false, null, "open", Origin.Api.DNS, namespace, false, false, MeaningSince.EVER);
        return new RecordedLookup(
                caller, query, 0, 0, 0, true, List.of(name("s")), LookupOutcome.FOUND, Origin.Family.ANY, 0, 0);
    }

    private String name(String kind) {
        return kind + random.nextInt(TERMS);
    }

    private String iri(String kind) {
        return "<" + NS + name(kind) + ">";
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    /** Removes a concept, whose last meaning a watch then keeps. */
    private TermClosure closureWithHistory() {
        List<String> axioms = new ArrayList<>();
        IntStream.range(0, TERMS).forEach(i -> axioms.add("<" + NS + "k" + i + "> a owl:Class"));
        IntStream.range(0, 14).forEach(i -> axioms.add(anyAxiom()));
        TermClosure before = compile(axioms);
        String removed = iri("k");
        axioms.removeIf(axiom -> axiom.contains(removed));
        TermClosure after = compile(axioms);
        ConceptHistory history = after.history().copy();
        history.record(before, after, 1, () -> TermsInUse.UNKNOWN);
        return after.withHistory(history);
    }

    private String anyAxiom() {
        return switch (random.nextInt(9)) {
            case 0, 1, 2 -> iri("k") + " rdfs:subClassOf " + iri("k");
            case 3 -> iri("k") + " owl:equivalentClass " + iri("k");
            case 4 -> iri("p") + " rdfs:subPropertyOf " + iri("p");
            case 5 -> iri("p") + " owl:inverseOf " + iri("p");
            case 6 -> iri("x") + " a " + iri("k");
            case 7 -> "<urn:tagbahn:tag:" + name("t") + "> a " + iri("k");
            default -> "<urn:tagbahn:service:" + name("s") + "> a " + iri("k");
        };
    }

    private static TermClosure compile(List<String> axioms) {
        String turtle = """
                @prefix owl: <http://www.w3.org/2002/07/owl#> .
                @prefix rdfs: <http://www.w3.org/2000/01/rdf-schema#> .
                <https://shop.example/ns> a owl:Ontology .
                """ + String.join(" .\n", axioms) + " .\n";
        return TermClosure.of(List.of(new OntologyReader()
                .read(turtle.getBytes(StandardCharsets.UTF_8))
                .ontology()));
    }

    private Registered register(int number, Namespace namespace) {
        // Some services have the name of a concept, which they then hide from Consul's and Eureka's clients.
        String service = name(pick(List.of("s", "s", "s", "s", "s", "S", "K")));
        Instance instance = Instance.of(new ServiceName(service), HostPort.parse("10.0.0.1:" + (number + 1)))
                .withNamespace(namespace);
        return new Registered(
                instance,
                Stream.generate(this::anyTag).limit(2).distinct().sorted().toList(),
                random.nextInt(4) == 0 ? Replay.Standing.UNAVAILABLE : Replay.Standing.AVAILABLE);
    }

    private String anyTag() {
        return Tag.parse(pick(List.of(
                        name("t"),
                        iri("k"),
                        iri("x"),
                        iri("x") + " " + Statement.RDF_TYPE.ntriples() + " " + iri("k"),
                        iri("x") + " " + iri("p") + " " + iri("k"),
                        iri("k") + " " + iri("p") + " \"a > b\"")))
                .spelling();
    }

    private String anyPattern() {
        return pick(List.of(
                name("k"),
                iri("k"),
                iri("x") + " * *",
                "* " + iri("p") + " *",
                "* * " + iri("k"),
                "* " + iri("p") + " \"a > b\""));
    }

    private String anyTerm() {
        return pick(List.of(name("s"), name("t"), name("k"), anyPattern()));
    }

    private RecordedQuery anyQuery() {
        MatchMode mode = pick(List.of(MatchMode.values()));
        String name = name(pick(List.of("s", "k")));
        return switch (random.nextInt(9)) {
            case 0 -> new RecordedQuery.Entries(List.of(anyTag(), name("s")), Where.NONE);
            case 1 -> new RecordedQuery.Service(name, random.nextBoolean(), Selector.NONE);
            case 2 -> new RecordedQuery.DnsLabel(name("k"));
            case 3 -> new RecordedQuery.ConsulName(name, List.of(), Optional.of(ConsulFilter.NONE));
            case 4 -> new RecordedQuery.EurekaVip(name, RecordedQuery.EurekaVip.Kind.PLAIN);
            case 5, 6 -> {
                MatchQuery query = MatchQuery.parse(anyPattern()).inMode(mode);
                yield new RecordedQuery.Semantic(random.nextBoolean() ? query : query.withSubjects(), Selector.NONE);
            }
            default -> {
                InstanceQuery.Builder query = InstanceQuery.builder().all(anyTerm());
                if (random.nextBoolean()) {
                    query.any(anyTerm(), anyTerm());
                }
                if (random.nextInt(4) == 0) {
                    query.not(anyTerm());
                }
                yield new RecordedQuery.Compound(
                        (random.nextBoolean() ? query.substitutes(true) : query.mode(mode)).build());
            }
        };
    }
}
