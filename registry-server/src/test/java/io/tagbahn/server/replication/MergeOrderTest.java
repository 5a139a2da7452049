// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Origin;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.internal.description.JudgedDescriptions;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import io.tagbahn.server.callers.CallerIdentity;
import io.tagbahn.server.callers.Ledger;
import io.tagbahn.server.callers.LookupOutcome;
import io.tagbahn.server.callers.RecordedLookup;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.cluster.table.TableRow;
import io.tagbahn.server.inference.MeaningSince;
import io.tagbahn.server.namespace.cluster.NamespaceRow;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.KnownGenerations;
import io.tagbahn.server.protocol.OntologyHead;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.RecordFingerprint;
import io.tagbahn.server.protocol.RestoredLeases;
import io.tagbahn.server.protocol.VoterSet;
import io.tagbahn.server.protocol.WeightOverride;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Any three copies of a replicated value merge to the same result in all orders, and a repeated copy changes nothing. {@code ReplicaMergeTest} checks that
 * for registrations, and {@code TokenSetTest} for tokens.
 */
final class MergeOrderTest {

    private static final long SEED = Long.getLong("merge.seed", 1);
    private static final int TRIPLES = 500;

    private final Random random = new Random(SEED);

    @Test
    void recordedLookups() {
        checkRows(() -> RecordedQuery.of(List.of("payment"), Where.NONE));
    }

    @Test
    void reports() {
        var question = new SelectionReport.Question(1, 1, "payment", "", Optional.empty());
        checkRows(() -> new RecordedQuery.Inferred(
                new SelectionReport(question, List.of(name()), List.of(), JudgedDescriptions.NOT_READ), number()));
    }

    private void checkRows(Supplier<RecordedQuery> queries) {
        CallerIdentity caller = new CallerIdentity(
                "checkout", false, null, "open", Origin.Api.THRIFT, Namespace.DEFAULT, true, false, MeaningSince.EVER);
        check(
                () -> {
                    List<String> found = oneOf(List.of(List.of(), List.of("cards"), List.of("cards", "wallets")));
                    return new RecordedLookup(
                            caller,
                            queries.get(),
                            number(),
                            number(),
                            number(),
                            random.nextBoolean(),
                            found,
                            oneOf(List.of(LookupOutcome.values())),
                            oneOf(List.of(Origin.Family.values())),
                            found.isEmpty() ? 0 : number() - 1,
                            number());
                },
                RecordedLookup::merge);
    }

    @Test
    void ledgers() {
        check(
                () -> new Ledger(
                        number(),
                        List.of(new Ledger.Part(name(), 1, oneOf(List.of(Ledger.State.values())), number())),
                        Map.of(new Namespace(name()), (long) number())),
                (one, other) -> one.merge(other, 10));
    }

    /** Earlier releases drop the service of a write, or its service and its author. */
    @Test
    void overrides() {
        check(
                () -> {
                    int known = number();
                    return new OperatorOverride(
                            oneOf(List.of(InstanceStatus.DRAINING, InstanceStatus.OUT_OF_SERVICE)),
                            name(),
                            number(),
                            known > 1 ? "operator" : "",
                            known > 2 ? "cards" : "",
                            new WeightOverride(
                                    OptionalInt.of(number()), "", number(), name(), oneOf(List.of("", "cards"))));
                },
                OperatorOverride::merge);
    }

    @Test
    void tableRows() {
        check(
                () -> new TableRow("key", number(), oneOf(List.of(Optional.empty(), Optional.of(name())))),
                TableRow::newer);
    }

    /** A namespace that is created after its tombstone has a later epoch than all rows before that. */
    @Test
    void namespaces() {
        check(
                () -> {
                    int life = 10 * number();
                    String row = (life + number()) + " " + oneOf(List.of(NamespaceRow.Phase.values())) + " " + number()
                            + " - " + name();
                    return number() == 1
                            ? new TableRow("prod", life, Optional.empty())
                            : new TableRow("prod", life + number(), Optional.of(row));
                },
                NamespaceRow.TABLE::merge);
    }

    @Test
    void versionedValues() {
        check(() -> new HealthVerdict(random.nextBoolean(), name(), number()), winner(HealthVerdict::supersedes));
        check(() -> new OntologyHead("urn:shop", number(), name(), name(), 1), winner(OntologyHead::supersedes));
        check(
                () -> new VoterSet(
                        number(), List.of(name(), name()), oneOf(List.of(Optional.empty(), Optional.of("c")))),
                winner(VoterSet::supersedes));
        check(() -> new KnownGenerations(number(), number()), KnownGenerations::union);
        check(() -> new RecordFingerprint(number(), number()), RecordFingerprint::later);
    }

    @Test
    void restoredLeases() {
        check(
                () -> RestoredLeases.of(
                        Set.of(Namespace.DEFAULT, new Namespace(name())),
                        oneOf(List.of(Set.of(), Set.of(new InstanceId(name()))))),
                (one, other) -> RestoredLeases.union(List.of(one, other)));
    }

    private static <T> BinaryOperator<T> winner(BiPredicate<T, T> supersedes) {
        return (known, received) -> supersedes.test(received, known) ? received : known;
    }

    private static <T> void check(Supplier<T> copies, BinaryOperator<T> merge) {
        for (int i = 0; i < TRIPLES; i++) {
            List<T> three = Stream.generate(copies).limit(3).toList();
            Set<T> results = new HashSet<>();
            for (int first = 0; first < 3; first++) {
                for (int step = 1; step < 3; step++) {
                    T pair = merge.apply(three.get(first), three.get((first + step) % 3));
                    T last = three.get((first + 2 * step) % 3);
                    results.add(merge.apply(pair, last));
                    results.add(merge.apply(last, pair));
                    results.add(merge.apply(merge.apply(pair, last), three.get(first)));
                }
            }
            assertThat(results).as("seed %d: %s", SEED, three).hasSize(1);
        }
    }

    /** The range is small, so that ties are frequent. */
    private int number() {
        return 1 + random.nextInt(3);
    }

    private String name() {
        return oneOf(List.of("a", "b"));
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
