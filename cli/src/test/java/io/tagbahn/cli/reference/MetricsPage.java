// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.reference;

import static io.tagbahn.cli.reference.Markdown.code;
import static io.tagbahn.cli.reference.Markdown.codes;
import static io.tagbahn.cli.reference.Markdown.escape;

import java.util.Comparator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The reference of a node's own metrics. */
public final class MetricsPage {

    /** A metric's help text, its name and type, and its first sample. */
    private static final Pattern METRIC =
            Pattern.compile("(?m)^# HELP \\S+ (.*)\\n# TYPE (tagbahn_\\w+) (\\w+)\\n(.*)");

    /** A label's name, unless it is the bound of a histogram's bucket. */
    private static final Pattern LABEL = Pattern.compile("[{,](?!le=)(\\w+)=\"");

    private MetricsPage() {}

    /** @param scrape the response of {@code /metrics}, in Prometheus's text format */
    public static String of(String scrape) {
        List<List<String>> rows = METRIC.matcher(scrape)
                .results()
                .sorted(Comparator.comparing(metric -> metric.group(2)))
                .map(MetricsPage::row)
                .toList();
        return new Markdown()
                .add("""
                        # Metrics

                        A node serves these metrics at `/metrics`. [Monitoring](../guides/monitoring.md) describes how to scrape them.
                        [Services](service-metrics.md) and the [router](router.md#metrics) have their own metrics.
                        """)
                .table(List.of("Name", "Type", "Labels", "Description"), rows)
                .toString();
    }

    private static List<String> row(MatchResult metric) {
        List<String> labels = LABEL.matcher(metric.group(4))
                .results()
                .map(label -> label.group(1))
                .toList();
        return List.of(code(metric.group(2)), metric.group(3), codes(labels), escape(metric.group(1)));
    }
}
