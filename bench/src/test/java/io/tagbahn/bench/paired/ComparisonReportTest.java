// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.paired;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ComparisonReportTest {

    private static Comparison.Result result(String name, Contender.Role role, long errors, double... values) {
        return new Comparison.Result(
                name,
                role,
                DoubleStream.of(values)
                        .mapToObj(value -> new Sample(value, 2, 100, errors))
                        .toList());
    }

    private static ComparisonReport report(Comparison.Result... results) {
        Comparison lookups = new Comparison("http", 3, Comparison.Unit.PER_SECOND, List.of(results));
        Comparison alone = new Comparison("dns", 1, Comparison.Unit.PER_SECOND, List.of(results[0]));
        return new ComparisonReport("Title", List.of(lookups, alone), List.of("consul: may be stale"));
    }

    @Test
    void ratioIsTheMedianOfTheRoundsRatios() {
        ComparisonReport report = report(
                result("tagbahn", Contender.Role.BUILD, 0, 20, 60, 100),
                result("consul", Contender.Role.PEER, 0, 10, 10, 50));
        assertThat(report.overview())
                .containsExactly(
                        List.of("row", "nodes", "unit", "tagbahn", "consul"),
                        List.of("http", "3", "per second", "60", "10 (2x)"),
                        List.of("dns", "1", "per second", "60", "-"));
        assertThat(report.ratios().get(1)).containsExactly("http", "3", "tagbahn", "consul", "2", "2", "6");
        assertThat(report.conclusion()).containsExactly("No request failed, and no response was wrong.");
    }

    @Test
    void eachBuildIsComparedWithEveryLaterProgram() {
        ComparisonReport report = report(
                result("tagbahn", Contender.Role.BUILD, 0, 8),
                result("other", Contender.Role.BUILD, 0, 4),
                result("consul", Contender.Role.PEER, 0, 2),
                result("floor", Contender.Role.FLOOR, 0, 16));
        assertThat(report.ratios().stream().skip(1).map(row -> String.join(" ", row.subList(2, 5))))
                .containsExactly(
                        "tagbahn other 2",
                        "tagbahn consul 4",
                        "tagbahn floor 0.5",
                        "other consul 2",
                        "other floor 0.25");
        assertThat(report.plots()).containsOnlyKeys("http", "dns");
        assertThat(report.html("a machine")).contains("a machine", "<svg", "consul: may be stale");
    }

    @Test
    void programThatOnlyFailedHasNoRatioAndIsNamedFirst() {
        ComparisonReport report =
                report(result("tagbahn", Contender.Role.BUILD, 0, 5, 5), result("etcd", Contender.Role.PEER, 9, 0, 0));
        assertThat(report.conclusion()).singleElement().asString().startsWith("etcd had 18 errors in http on 3 nodes");
        assertThat(report.ratios().get(1)).endsWith("-", "-", "-");
        assertThat(report.csv()).contains("http,3,etcd,per second,0,0,0,2,-,18\n");
    }

    @Test
    void contendersTakeTurnsInRotatingOrder() throws IOException, InterruptedException {
        List<String> turns = new ArrayList<>();
        List<Contender> contenders = Stream.of("a", "b")
                .map(name -> new Contender(name, Contender.Role.PEER, List.of(), duration -> {
                    turns.add(name);
                    return Sample.of(turns.size());
                }))
                .toList();
        List<Comparison.Result> results = new PairedRounds(2, Duration.ofSeconds(1), Duration.ZERO).run(contenders);
        assertThat(turns).containsExactly("a", "b", "b", "a");
        assertThat(results)
                .extracting(Comparison.Result::values)
                .containsExactly(new Spread(2.5, 1, 4), new Spread(2.5, 2, 3));
    }
}
