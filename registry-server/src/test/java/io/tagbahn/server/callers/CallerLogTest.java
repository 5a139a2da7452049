// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Host;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Origin;
import io.tagbahn.model.Origin.Family;
import io.tagbahn.model.Selector;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.description.JudgedDescriptions;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import io.tagbahn.server.inference.MeaningSince;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("extended")
final class CallerLogTest {

    private static final long MIB = 1 << 20;
    private static final Namespace PROD = new Namespace("prod");
    private static final Namespace TEST = new Namespace("test");

    private long nowMillis = 1_800_000_000_000L;
    private CallerLog log = new CallerLog(() -> nowMillis, 16 * MIB);

    private static CallerIdentity caller(String name, Namespace namespace) {
        return new CallerIdentity(
                name, false, null, "open", Origin.Api.HTTP, namespace, true, false, MeaningSince.EVER);
    }

    private static Instance instance(String service) {
        return Instance.of(new ServiceName(service), HostPort.parse("127.0.0.7:80"));
    }

    private void find(CallerIdentity caller, String service, int network) {
        log.lookedUp(
                caller,
                RecordedQuery.of(List.of(service), Where.NONE),
                network,
                Family.ANY,
                () -> Stream.of(instance(service)));
        sweepIfFull();
    }

    private void report(int value, long atMillis, String... tags) {
        report(value, atMillis, List.of(), tags);
    }

    private void report(int value, long atMillis, List<String> terms, String... tags) {
        var question = new SelectionReport.Question(
                1, value, "--sparql cheapest.rq", "--bind days=" + value, Optional.empty());
        SelectionReport report = new SelectionReport(question, List.of(tags), terms, JudgedDescriptions.NOT_READ);
        log.reported(
                caller("checkout", PROD),
                1,
                new SelectionReport.Delivery(
                        report, List.of(new ServiceName("cards")), Duration.ZERO, OptionalLong.of(atMillis)),
                term -> term.startsWith("urn:format"));
    }

    private List<RecordedQuery.Inferred> reports() {
        return rows().stream().map(row -> (RecordedQuery.Inferred) row.query()).toList();
    }

    private void sweepIfFull() {
        if (log.isFull()) {
            log.sweep(namespace -> true);
        }
    }

    private List<RecordedLookup> rows() {
        List<RecordedLookup> rows = new ArrayList<>();
        OptionalLong after = OptionalLong.empty();
        do {
            CallerLogPage page = log.page(new RowSelection(Set.of(), OptionalLong.empty()), after, Ledger.EMPTY);
            rows.addAll(page.lookups());
            after = page.next();
        } while (after.isPresent());
        return rows;
    }

    private List<String> callers() {
        return rows().stream().map(row -> row.caller().label()).toList();
    }

    private List<String> realCallers(Namespace namespace, int count) {
        List<String> names = IntStream.range(0, count)
                .mapToObj(i -> namespace + "-real-" + i)
                .toList();
        names.forEach(name -> find(caller(name, namespace), "cards", 1));
        nowMillis++;
        return names;
    }

    @Test
    void lateReportReplacesNoNewerOneAndAWrongClockPrevailsOnlyForAMinute() {
        report(1, nowMillis, "urn:new");
        report(1, nowMillis - 1, "urn:old");
        assertThat(reports()).flatMap(each -> each.report().tags()).containsExactly("urn:new");

        report(1, Long.MAX_VALUE, "urn:ahead");
        nowMillis += 60_001;
        report(1, nowMillis, "urn:later");
        assertThat(reports()).flatMap(each -> each.report().tags()).containsExactly("urn:later");
    }

    @Test
    void tenThousandValuesWithDifferentSelectionsTakeFewRowsForADay() {
        IntStream.range(0, 10_000)
                .forEach(value -> report(value, nowMillis, "urn:best" + value / 200, "urn:next" + value % 200));

        assertThat(rows()).hasSizeLessThanOrEqualTo(2 * ValueRows.ROWS_MAX + 50);
        assertThat(reports().stream().map(each -> each.report().tags().get(0)).distinct())
                .hasSize(50);
        assertThat(log.droppedUntilMillis()).isEmpty();

        nowMillis += Duration.ofHours(25).toMillis();
        log.sweep(namespace -> true);
        report(10_000, nowMillis, "urn:best");
        assertThat(reports()).map(each -> each.report().question().values()).containsExactly("--bind days=10000");
    }

    @Test
    void sharedRowsKeepEveryDefinedTermUpToTheirLimitAndThenStandForAllTerms() {
        log = new CallerLog(() -> nowMillis, 256 * MIB);
        int formats = ValueRows.ROWS_MAX + ValueRows.TERM_ROWS_MAX;
        IntConsumer bind = value ->
                report(value, nowMillis, List.of("urn:customer" + value, "urn:format" + value % formats), "urn:best");
        IntStream.range(0, formats).forEach(bind);
        IntStream.range(formats + ValueRows.ROWS_MAX, 2 * formats).forEach(bind);

        assertThat(reportedTerms())
                .containsAll(IntStream.range(0, formats)
                        .mapToObj(i -> "urn:format" + i)
                        .toList())
                .doesNotContainAnyElementsOf(SelectionReport.ALL_TERMS);

        IntStream.range(0, 50).forEach(i -> report(-1 - i, nowMillis, List.of("urn:format-new" + i), "urn:best"));

        assertThat(reportedTerms()).containsAll(SelectionReport.ALL_TERMS);
        assertThat(rows()).hasSize(formats + 2);
    }

    private Set<String> reportedTerms() {
        return reports().stream()
                .flatMap(each -> each.report().terms().stream())
                .collect(Collectors.toSet());
    }

    @Test
    void aWaiverOutlivesALateResultAndARestartButNotTheReturnOfTheService() {
        CallerIdentity traefik = caller("traefik", PROD);
        Runnable pollInVain = () -> {
            nowMillis += 15_000;
            log.lookedUp(traefik, RecordedQuery.of(List.of("cards"), Where.NONE), 1, Family.ANY, Stream::empty);
        };
        find(traefik, "cards", 1);
        log.waive(rows());
        nowMillis += 2_000;
        find(traefik, "cards", 1);
        pollInVain.run();
        List<RecordedLookup> saved = rows();
        log = new CallerLog(() -> nowMillis, 16 * MIB);
        log.merge(saved);
        assertThat(rows()).map(RecordedLookup::showsDemand).containsExactly(false);

        find(traefik, "cards", 1);
        pollInVain.run();

        assertThat(rows()).map(RecordedLookup::showsDemand).containsExactly(true);
    }

    @Test
    void aLookupOfSeveralNamesIsSampledOnlyForThoseNames() {
        for (String name : List.of("cards", "wallet")) {
            log.lookedUp(
                    caller(name, PROD),
                    RecordedQuery.of(List.of("stock", name), Where.NONE),
                    1,
                    Family.ANY,
                    Stream::empty);
        }
        RowSelection ofCards = new RowSelection(
                Set.of(), OptionalLong.empty(), Optional.of(Set.of(RowSelection.digest("cards"))), true);

        assertThat(log.page(ofCards, OptionalLong.empty(), Ledger.EMPTY).lookups())
                .map(row -> row.caller().name())
                .containsExactly("cards");
    }

    @Test
    void aFloodOfUnknownNamesPushesOutNoCallerAndLosesNothingThatMatters() {
        List<String> real = realCallers(PROD, 2_000);
        for (int i = 0; i < 20_000; i++) {
            log.lookedUp(
                    caller("flood", PROD),
                    RecordedQuery.of(List.of("name-" + i), Where.NONE),
                    1,
                    Family.ANY,
                    Stream::empty);
            sweepIfFull();
        }
        find(caller("late", PROD), "cards", 1);

        assertThat(Set.copyOf(callers()).containsAll(real)).isTrue();
        assertThat(callers()).contains("late").hasSizeLessThan(6_000);
        assertThat(log.droppedUntilMillis()).isEmpty();
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {1, 20_000})
    void aFloodOfCallerNamesPushesOutNoEarlierCallerAndCrowdsOutNoNamespace(int networks) {
        List<String> real = new ArrayList<>(realCallers(PROD, 100));
        for (int i = 0; i < 20_000; i++) {
            nowMillis++;
            find(caller("flood-" + i, PROD), "cards", 1 + i % networks);
            if (i == 10_000) {
                real.addAll(realCallers(TEST, 900));
            }
        }

        assertThat(Set.copyOf(callers()).containsAll(real)).isTrue();
        assertThat(log.droppedUntilMillis()).containsOnlyKeys(PROD);
    }

    @Test
    void aFloodIsRefusedWhileTheSweepIsLateButAnotherNamespaceIsNot() {
        for (int i = 0; i < 20_000; i++) {
            log.asked(caller("flood-" + i, PROD), RecordedQuery.Everything.INSTANCES, 1);
        }
        log.asked(caller("real", TEST), RecordedQuery.Everything.INSTANCES, 1);

        assertThat(callers()).contains("real").hasSizeLessThan(5_000);
        assertThat(log.droppedUntilMillis()).containsOnlyKeys(PROD);
    }

    @Test
    void aFullRecordEvictsTheUnnamedAndLeastRecentlySeenFirst() {
        for (int i = 0; i < 10_000; i++) {
            CallerIdentity pod = new CallerIdentity(
                    "",
                    false,
                    Host.parse("127.1." + i / 250 + "." + i % 250).address().orElseThrow(),
                    "open",
                    Origin.Api.DNS,
                    PROD,
                    true,
                    false,
                    MeaningSince.EVER);
            find(pod, "cards", i);
            nowMillis += 2_000;
            find(pod, "cards", i);
            if (i == 6_000) {
                find(caller("nightly", PROD), "cards", -1);
            }
        }

        assertThat(callers()).contains("nightly", "127.1.38.0").doesNotContain("127.1.0.0");
    }

    @Test
    void aReadGetsOneRowOfEachQuestionOrTheRowsOfSomeQuestions() {
        realCallers(PROD, 100);
        find(caller("gifts", PROD), "wallet", 1);
        log.asked(caller("proxy", PROD), new RecordedQuery.DnsLabel("payment"), 1);
        Optional<Set<Integer>> wallet = Optional.of(Set.of(RowSelection.digest("WALLET")));
        Optional<Set<Integer>> tooMany = Optional.of(
                IntStream.rangeClosed(0, RowSelection.DIGESTS_MAX).boxed().collect(Collectors.toSet()));

        assertThat(terms(Optional.empty(), true)).containsExactlyInAnyOrder("cards", "wallet", "payment");
        assertThat(terms(wallet, true)).containsExactlyInAnyOrder("wallet", "payment");
        assertThat(terms(wallet, false)).containsExactly("wallet");
        assertThat(terms(tooMany, false)).hasSize(102);
    }

    private List<String> terms(Optional<Set<Integer>> digests, boolean samples) {
        return log
                .page(
                        new RowSelection(Set.of(), OptionalLong.empty(), digests, samples),
                        OptionalLong.empty(),
                        Ledger.EMPTY)
                .lookups()
                .stream()
                .map(row -> row.query().terms().get(0))
                .toList();
    }

    @Test
    void rowsLastFor35DaysUnlessTheyAreWatching() {
        find(caller("monthly", PROD), "cards", 1);
        CallerLog.OpenPoll poll = log.watching(caller("stream", PROD), RecordedQuery.Everything.INSTANCES, 1, true);
        nowMillis += Duration.ofDays(35).toMillis();
        log.sweep(namespace -> true);
        assertThat(callers()).containsExactlyInAnyOrder("monthly", "stream");

        nowMillis++;
        log.sweep(namespace -> true);
        poll.end();
        assertThat(log.batches().next()).singleElement().matches(RecordedLookup::watching);
        nowMillis += 60_000;
        assertThat(rows()).singleElement().matches(row -> !row.watching());
    }

    @Test
    void nothingIsLeftToSaveUntilSomebodyAsks() {
        find(caller("checkout", PROD), "cards", 1);
        assertThat(log.change()).isEqualTo(CallerLog.Change.ROWS);
        log.markSaved();
        nowMillis += 60_000;
        log.sweep(namespace -> true);
        assertThat(log.change()).isEqualTo(CallerLog.Change.NONE);
        find(caller("checkout", PROD), "cards", 1);
        assertThat(log.change()).isEqualTo(CallerLog.Change.TIMES);
    }

    @Test
    void aCallerKeepsTheNameOfItsServiceWhenItsAddressChangesHands() {
        CallerIdentity nameless = new CallerIdentity(
                "",
                false,
                instance("any").host().address().orElseThrow(),
                "open",
                Origin.Api.DNS,
                PROD,
                true,
                false,
                MeaningSince.EVER);
        find(nameless, "cards", 1);
        assertThat(callers()).containsExactly("127.0.0.7");
        assertThat(log.takeNamespacesToName()).containsExactly(PROD);
        log.name(PROD, at("checkout"), Duration.ofSeconds(20));
        find(nameless, "cards", 1);
        assertThat(callers()).containsExactly("checkout");

        nowMillis += 21_000;
        find(nameless, "ledger", 1);
        log.name(PROD, at("billing"), Duration.ofSeconds(20));
        assertThat(rows())
                .extracting(row -> row.caller().label() + " " + row.lastFound())
                .containsExactlyInAnyOrder("checkout [cards]", "billing [ledger]");
    }

    private static ServicesByAddress at(String service) {
        ServicesByAddress services = new ServicesByAddress();
        services.add(instance(service).host(), service);
        return services;
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 100_000})
    @Tag("slow")
    void aHundredThousandRowsFitInto32MiB(int callers) {
        log = new CallerLog(() -> nowMillis, 1_024 * MIB);
        for (int i = 0; i < 100_000; i++) {
            find(
                    caller("checkout-service-" + i % callers, PROD),
                    "payment-service-" + (callers > 1_000 ? i % 500 : i / callers),
                    i % callers);
        }

        assertThat(rows()).hasSize(100_000);
        assertThat(heapOfLog()).isBetween(MIB, 32 * MIB);
    }

    @Tag("slow")
    @Test
    void aSmallHeapGivesTheRecordASixteenth() {
        log = new CallerLog(() -> nowMillis, 128 * MIB);
        for (int i = 0; i < 30_000; i++) {
            InstanceQuery query = InstanceQuery.builder()
                    .all("payment-" + i)
                    .not("deprecated-" + i)
                    .where("zone", "eu-" + i)
                    .build();
            log.asked(
                    caller("caller-" + i, PROD),
                    i % 2 == 0
                            ? new RecordedQuery.Compound(query)
                            : new RecordedQuery.Semantic(
                                    MatchQuery.parse("https://shop.example/ns#payment-" + i), Selector.NONE),
                    i);
        }

        assertThat(heapOfLog()).isBetween(MIB, 8 * MIB);
    }

    /** Returns what dropping the log frees. */
    private long heapOfLog() {
        long with = usedHeap();
        log = new CallerLog(() -> nowMillis, MIB);
        long bytes = with - usedHeap();
        System.out.printf("the record took %.1f MiB%n", (double) bytes / MIB);
        return bytes;
    }

    private static long usedHeap() {
        for (int i = 0; i < 4; i++) {
            System.gc(); // the serial collector leaves some garbage in place, except in every fourth collection
        }
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    @Test
    void namesWithOneHashCodeStayApart() {
        log = new CallerLog(() -> nowMillis, 1_024 * MIB);
        List<String> names = IntStream.range(1 << 10, 1 << 11)
                .mapToObj(
                        bits -> Integer.toBinaryString(bits).replace("0", "Aa").replace("1", "BB"))
                .toList();

        for (int round = 0; round < 2; round++) {
            names.forEach(name -> find(caller(name, PROD), "cards", 1));
            names.forEach(name -> log.asked(caller("checkout", PROD), RecordedQuery.of(List.of(name), Where.NONE), 1));
        }

        assertThat(names.stream().map(String::hashCode).distinct()).hasSize(1);
        assertThat(rows()).hasSize(2 * names.size());
    }
}
