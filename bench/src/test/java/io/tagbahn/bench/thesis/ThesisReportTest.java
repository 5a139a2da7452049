// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.xml.sax.InputSource;

final class ThesisReportTest {

    private static ThesisReport report() {
        List<ThesisRow> rows = new ArrayList<>();
        for (Experiment experiment : EnumSet.range(Experiment.REGISTER_SINGLE, Experiment.LIST)) {
            for (int nodes : List.of(2, 5)) {
                for (int replicas : List.of(1, 10)) {
                    rows.add(new ThesisRow(
                            experiment,
                            nodes,
                            replicas,
                            3,
                            new Summary(15, 4.5, 4.25, 9, 1.5, 4.25, 9),
                            0.5,
                            0.2,
                            0,
                            120));
                }
            }
        }
        return new ThesisReport(rows);
    }

    @Test
    void tableHasARowForEachExperimentAndSetup() {
        List<List<String>> table = report().table();
        assertThat(table).hasSize(1 + 6 * 4).allSatisfy(row -> assertThat(row).hasSameSizeAs(table.get(0)));
        assertThat(table.get(1))
                .startsWith("T2", "single", "2", "1", "3", "15", "4.5", "4.25", "9", "1.5", "0.5", "8.5", "0.2");
        assertThat(report().csv().lines()).hasSize(25).first().asString().startsWith("table,mode,nodes,replicas");
    }

    @Test
    void plotsAreWellFormedAndThereIsOneForEachTableAndNumberOfReplicas() throws Exception {
        assertThat(report().plots())
                .containsOnlyKeys("T2", "T3", "T4", "T2-k1", "T2-k10", "T3-k1", "T3-k10", "T4-k1", "T4-k10");
        for (String svg : report().plots().values()) {
            Document document = DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(new InputSource(new StringReader(svg)));
            assertThat(document.getDocumentElement().getTagName()).isEqualTo("svg");
            assertThat(document.getElementsByTagName("rect").getLength()).isGreaterThan(2);
        }
    }

    @Test
    void pageIsSelfContained() {
        String html = report().html("a machine of <two> & more");
        assertThat(html)
                .contains("&lt;two&gt; &amp; more")
                .doesNotContain("<script", "src=", "href=", "@import", "url(");
        assertThat(html.split("<svg ", -1)).hasSize(4);
        assertThat(html).doesNotContain("stdevMillis");
        assertThat(html.replace("http://www.w3.org/2000/svg", "")).doesNotContain("http");
    }

    @Test
    void eachRowIsComparedWithTheSingleNamesOfItsTableAndCluster() {
        List<ThesisRow> rows = List.of(
                row(Experiment.REGISTER_SINGLE, 2, 20),
                row(Experiment.REGISTER_SINGLE, 5, 30),
                row(Experiment.REGISTER_AT_ONCE, 5, 4),
                row(Experiment.LIST, 5, 1));
        assertThat(new ThesisReport(rows).table())
                .extracting(line -> line.get(15))
                .containsExactly("singleToThis", "1", "1", "7.5", "-");
    }

    @Test
    void thesisFiguresAreQuotedUnroundedWithTheirSource() {
        ThesisReport report = new ThesisReport(List.of(
                row(Experiment.REGISTER_SINGLE, 5, 30).withColdJvm(new Summary(3, 900, 800, 1200, 50, 800, 1200), 932),
                row(Experiment.REGISTER_AT_ONCE, 5, 4)));
        List<String> lines = report.csv().lines().toList();
        assertThat(lines.get(0))
                .contains("coldJvmRuns,coldJvmMeanMillis,coldJvmMedianMillis,thesisMillis,thesisSource");
        assertThat(lines.get(1)).endsWith(",3,900,800,2847.2,Barrozo 2016 (another machine),30,30,800,1200,932");
        assertThat(lines.get(2)).endsWith(",0,-,-,-,-,4,4,-,-,-");
        assertThat(report.overview().get(1)).endsWith("2847.2", "900", "800 to 1200", "932", "30", "30 to 30", "0");
        assertThat(report.plots().get("T2-k1"))
                .contains("single, thesis", "single, cold", "single, warm", "another machine")
                .doesNotContain("multi, thesis", "multi, cold", "NaN");
    }

    @Test
    void allSixtyFiguresOfTheThesisAreFound() {
        List<Double> found = new ArrayList<>();
        for (Experiment experiment : Experiment.values()) {
            for (int nodes = 1; nodes <= 6; nodes++) {
                for (int replicas = 1; replicas <= 10; replicas++) {
                    ThesisFigures.meanMillis(experiment, nodes, replicas).ifPresent(found::add);
                }
            }
        }
        assertThat(found).hasSize(60).startsWith(2185.8).endsWith(74.9);
    }

    @Test
    void clusterSizeWithoutAThesisFigureLeavesAGapInThePlot() {
        ThesisReport report = new ThesisReport(List.of(row(Experiment.LIST, 1, 2), row(Experiment.LIST, 5, 3)));
        assertThat(report.plots().get("T4-k1")).contains("1 node", ">35.8<").doesNotContain("NaN");
    }

    @Test
    void consumerFlowHasItsOwnRowAndPlotButNoThesisFigure() {
        ThesisReport report = new ThesisReport(List.of(row(Experiment.CONSUMER_FLOW, 5, 6)));
        assertThat(report.overview().get(1))
                .endsWith("list, infer with Jena, fetch hosts", "-", "-", "-", "-", "6", "6 to 6", "0");
        assertThat(report.table().get(1)).startsWith("flow", "jena");
        assertThat(report.plots()).containsOnlyKeys("flow", "flow-k1");
    }

    @Test
    void conclusionLeadsWithTheLikeForLikeRatioOnTheLargestCluster() {
        ThesisReport report = new ThesisReport(List.of(
                row(Experiment.REGISTER_SINGLE, 2, 20),
                row(Experiment.REGISTER_SINGLE, 5, 30).withColdJvm(new Summary(1, 900, 900, 900, 0, 900, 900), 932),
                row(Experiment.REGISTER_BATCHES, 5, 6).withColdJvm(new Summary(1, 450, 450, 450, 0, 450, 450), 0),
                row(Experiment.REGISTER_AT_ONCE, 2, 10),
                row(Experiment.REGISTER_AT_ONCE, 5, 4).withColdJvm(new Summary(1, 300, 300, 300, 0, 300, 300), 0)));
        assertThat(report.conclusion())
                .containsExactly(
                        "Multi-tag registration is 2 times as fast as single-name registration (5 nodes, k = 1).",
                        "  Like for like (cold, 30 tags per call):   2 times as fast, 450 ms against 900 ms",
                        "  The thesis (the same, another machine):   6.36 times as fast, 448 ms against 2850 ms",
                        "  Best case (warm, all tags in one call):   7.5 times as fast, 4 ms against 30 ms",
                        "The figures come from 1 cold run, and from 1 sample in 1 warm run.",
                        "The nodes were overloaded, so the times to register include 932 repeated calls.",
                        "'tagbahn bench register' limits the calls in flight, which avoids that.");
    }

    @Test
    void conclusionSaysSoIfMultiTagRegistrationIsSlower() {
        ThesisReport report = new ThesisReport(
                List.of(row(Experiment.REGISTER_SINGLE, 1, 5), row(Experiment.REGISTER_AT_ONCE, 1, 10)));
        assertThat(report.conclusion())
                .hasSize(4)
                .first()
                .asString()
                .contains("2 times as slow as", "in the best case");
    }

    @Test
    void summaryHasOneSmallTableForEachExperimentAndDetailsHaveEverything() {
        assertThat(report().summaries().keySet())
                .containsExactly(
                        "Registering all tags (5 nodes, k = 1)",
                        "Discovering 100 names (5 nodes, k = 1)",
                        "Listing all entries (5 nodes, k = 1)");
        assertThat(report().summaries().get("Listing all entries (5 nodes, k = 1)"))
                .containsExactly(
                        List.of(
                                "operation",
                                "thesis ms",
                                "cold ms",
                                "cold range",
                                "cold repeated",
                                "warm ms",
                                "warm range",
                                "warm repeated"),
                        List.of("list all entries", "35.8", "-", "-", "-", "4.25", "4.25 to 9", "0"));
        ThesisReport details = new ThesisReport(
                List.of(row(Experiment.LIST, 5, 3)),
                ThesisReport.Form.DETAILS,
                new NodeCache(List.of("-XX:AOTCache=1.aot")));
        assertThat(details.legend()).anyMatch(line -> line.contains("cold runs use the AOT cache"));
        assertThat(details.summaries()).isEmpty();
        assertThat(details.html("a machine")).contains("stdevMillis");
    }

    @Test
    void summaryPlotIsLinear() {
        ThesisReport report = new ThesisReport(
                List.of(row(Experiment.DISCOVER_SINGLE, 1, 100), row(Experiment.DISCOVER_AT_ONCE, 1, 25)));
        assertThat(report.plots().get("T3"))
                .contains("height=\"220.0\"", "height=\"55.0\"", ">0 ms<", "discover, one name per call");
    }

    private static ThesisRow row(Experiment experiment, int nodes, double millis) {
        return new ThesisRow(
                experiment, nodes, 1, 1, new Summary(1, millis, millis, millis, 0, millis, millis), 1, 1, 0, 1);
    }
}
