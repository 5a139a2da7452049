// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Origin;
import io.tagbahn.model.Origin.Family;
import io.tagbahn.model.Selector;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.description.ReportedPatterns;
import io.tagbahn.semantics.internal.local.JudgedCounts;
import io.tagbahn.semantics.internal.local.PersistentMap;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import io.tagbahn.server.callers.CallerIdentity;
import io.tagbahn.server.callers.CallerLogPage;
import io.tagbahn.server.callers.ConsulFilter;
import io.tagbahn.server.callers.Ledger;
import io.tagbahn.server.callers.LookupOutcome;
import io.tagbahn.server.callers.RecordedLookup;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.edge.WireQueries;
import io.tagbahn.server.inference.MeaningSince;
import io.tagbahn.thrift.ReportSelectionQuery;
import io.tagbahn.thrift.ReportedSelection;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@org.junit.jupiter.api.Tag("extended")
final class WireCallerLogTest {

    private static CallerLogPage page() {
        Where where = new Where(Map.of("zone", "eu-1"));
        Selector selector = new Selector(where, List.of(Tag.parse("tls")));
        CallerIdentity named = new CallerIdentity(
                "café", true, null, "open", Origin.Api.CONSUL, new Namespace("prod"), false, true, new MeaningSince(5));
        CallerIdentity nameless = new CallerIdentity(
                "",
                false,
                InetAddress.getLoopbackAddress(),
                "abc",
                Origin.Api.DNS,
                Namespace.DEFAULT,
                true,
                false,
                MeaningSince.EVER);
        SelectionReport report = new SelectionReport(
                new SelectionReport.Question(1, 2, "fast", "", Optional.of(MatchQuery.parse("fast"))),
                List.of("urn:acme"),
                List.of("urn:days"),
                new JudgedCounts().update(List.of(PersistentMap.setOf(List.of("urn:acme")))),
                new ReportedPatterns(List.of(List.of("?provider <urn:days> $1")), true));
        List<RecordedLookup> rows = Stream.<RecordedQuery>of(
                        new RecordedQuery.Inferred(report, 9),
                        new RecordedQuery.Inferred(report, 9).key(),
                        RecordedQuery.Everything.INSTANCES,
                        RecordedQuery.Everything.WITH_CONCEPTS,
                        new RecordedQuery.Entries(List.of("cards", "tls"), where),
                        new RecordedQuery.Service("Cards", false, selector),
                        new RecordedQuery.Service("cards", true, Selector.NONE),
                        new RecordedQuery.Semantic(
                                MatchQuery.parse("payment")
                                        .inMode(MatchMode.COVER)
                                        .withSubjects()
                                        .limitedTo(3),
                                selector),
                        new RecordedQuery.Semantic(MatchQuery.parse("https://shop.example/ns#payment"), Selector.NONE),
                        new RecordedQuery.Compound(InstanceQuery.builder()
                                .all("payment")
                                .not("cards")
                                .where("zone", "eu-1")
                                .substitutes(true)
                                .build()),
                        new RecordedQuery.DnsLabel("payment"),
                        new RecordedQuery.ConsulName("cards", List.of("any <text"), Optional.of(ConsulFilter.NONE)),
                        new RecordedQuery.ConsulName("cards", List.of(), Optional.empty()),
                        new RecordedQuery.ConsulName(
                                "cards",
                                List.of(),
                                Optional.of(new ConsulFilter(
                                        ConsulFilter.Document.CATALOG,
                                        "ServicePort == 80",
                                        List.of("zone:eu-1"),
                                        true))),
                        new RecordedQuery.AtPort(new RecordedQuery.DnsLabel("payment"), "grpc"),
                        new RecordedQuery.EurekaVip("cards", RecordedQuery.EurekaVip.Kind.SECURE),
                        new RecordedQuery.EurekaVip("cards", RecordedQuery.EurekaVip.Kind.EITHER))
                .flatMap(query -> Stream.of(named, nameless)
                        .map(caller -> new RecordedLookup(
                                caller,
                                query,
                                7,
                                1,
                                2,
                                true,
                                List.of("cards"),
                                caller.isInferred() ? LookupOutcome.LOST : LookupOutcome.UNKNOWN,
                                caller.isInferred() ? Family.IPV6 : Family.ANY,
                                caller.isInferred() ? 3 : 0,
                                caller.isInferred() ? 4 : 0)))
                .toList();
        Ledger ledger =
                new Ledger(1, List.of(new Ledger.Part("a", 1, Ledger.State.CRASHED, 2)), Map.of(Namespace.DEFAULT, 3L));
        return new CallerLogPage(rows, ledger, OptionalLong.of(-4));
    }

    @Test
    void everyKindOfQuestionSurvivesEncoding() throws IOException {
        assertThat(WireCallerLog.fromBytes(WireCallerLog.toBytes(page()))).isEqualTo(page());
    }

    @Test
    void invalidReportIsRejectedWithItsField() {
        assertRejected("tags", wire -> wire.getSelection().setTags(Collections.nCopies(201, "urn:acme")));
        assertRejected("tags", wire -> wire.getSelection().setTags(List.of("<urn:acme")));
        assertRejected("terms", wire -> wire.getSelection().setTerms(List.of("x".repeat(20_481))));
        assertRejected("patterns", wire -> wire.getSelection().setPatterns(List.of(List.of("?provider ?1 ?2"))));
        assertRejected("patterns", wire -> wire.getSelection().setPatterns(Collections.nCopies(101, List.of())));
        assertRejected("judged", wire -> wire.getSelection().setJudged(Collections.nCopies(513, 0L)));
        assertRejected("question", wire -> wire.getSelection().setQuestion("two\nlines"));
        assertRejected("question", wire -> wire.getSelection().setBoundValues("x".repeat(1_001)));
        assertRejected("services", wire -> wire.setServices(Collections.nCopies(9, "cards")));
        assertRejected("services", wire -> wire.setServices(List.of("")));
        assertRejected("idleMillis", wire -> wire.setIdleMillis(-1));
    }

    private static void assertRejected(String field, Consumer<ReportSelectionQuery> damage) {
        ReportSelectionQuery wire = new ReportSelectionQuery(
                new ReportedSelection(1, 1, "fast", "", List.of(), List.of(), List.of()), List.of());
        damage.accept(wire);
        assertThatThrownBy(() -> WireQueries.fromWire(wire))
                .isInstanceOfSatisfying(
                        InvalidArgument.class,
                        error -> assertThat(error.field()).isEqualTo(field));
    }

    @Test
    void damagedBytesAreRejectedOrDecodeToAValidPage() throws IOException {
        long seed = Long.getLong("fuzz.seed", 1);
        Random random = new Random(seed);
        byte[] whole = WireCallerLog.toBytes(page());
        for (int round = 0; round < 2_000; round++) {
            byte[] damaged = whole.clone();
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            CallerLogPage read;
            try {
                read = WireCallerLog.fromBytes(damaged);
            } catch (IOException e) {
                continue;
            }
            assertThat(WireCallerLog.fromBytes(WireCallerLog.toBytes(read)))
                    .as("seed %d, round %d", seed, round)
                    .isEqualTo(read);
        }
    }
}
