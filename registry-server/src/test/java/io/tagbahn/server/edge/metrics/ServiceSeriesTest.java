// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.CallerRow;
import io.tagbahn.model.InstanceCounts;
import io.tagbahn.model.Loss;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceSummary;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ServiceSeriesTest {

    private final ServiceSeries series = new ServiceSeries();

    @Test
    void aNameCannotEndItsLabel() {
        series.add(Namespace.DEFAULT, new ServiceSummary("a\"} 1\\", new InstanceCounts(2, 0, 0, 0)));

        assertThat(series.finish().lines())
                .contains("tagbahn_service_instances{namespace=\"default\",service=\"a\\\"} 1\\\\\",status=\"up\"} 2");
    }

    @Test
    void aFloodOfUnmetQueriesDoesNotPushOutTheOneWithMostCallers() {
        List<CallerRow> rows = new ArrayList<>(List.of(unmet("checkout", "payment"), unmet("refunds", "payment")));
        for (int i = 0; i < ServiceSeries.UNMET_MAX + 4; i++) {
            rows.add(unmet("flood", "--all cards --prefer " + i));
        }
        series.addUnmet(Namespace.DEFAULT, rows);

        assertThat(series.finish().lines())
                .contains(
                        "tagbahn_unmet_callers{namespace=\"default\",query=\"payment\"} 2",
                        "tagbahn_service_series_omitted 5");
    }

    private static CallerRow unmet(String caller, String query) {
        return new CallerRow(
                caller,
                Namespace.DEFAULT,
                "http",
                query,
                List.of(),
                List.of("cards"),
                0,
                0,
                false,
                true,
                false,
                false,
                false,
                List.of());
    }

    @Test
    void seriesBeyondTheLimitAreCounted() {
        for (int i = 0; i < ServiceSeries.SERIES_MAX / 4 + 2; i++) {
            series.add(Namespace.DEFAULT, new ServiceSummary("s" + i, new InstanceCounts(1, 0, 0, 0)));
        }

        String text = series.finish();

        assertThat(text.lines()
                        .filter(line -> line.startsWith("tagbahn_service_instances"))
                        .count())
                .isEqualTo(ServiceSeries.SERIES_MAX);
        assertThat(text.lines().filter(line -> line.startsWith("tagbahn_service_series_omitted")))
                .containsExactly("tagbahn_service_series_omitted 8");
    }

    @Test
    void lostAndFailingServicesOfLaterNamespacesAreKeptAtTheLimit() {
        for (int i = 0; i < ServiceSeries.SERIES_MAX / 4; i++) {
            series.add(Namespace.DEFAULT, new ServiceSummary("s" + i, new InstanceCounts(1, 0, 0, 0)));
        }
        Loss loss = new Loss(Instant.EPOCH, "its lease expired");
        series.add(new Namespace("prod"), new ServiceSummary("cards", InstanceCounts.NONE, Optional.of(loss)));
        series.add(new Namespace("test"), new ServiceSummary("wallet", new InstanceCounts(0, 2, 0, 0)));

        List<String> lines =
                series.finish().lines().filter(line -> !line.startsWith("#")).toList();

        assertThat(lines).hasSize(ServiceSeries.SERIES_MAX + 1);
        assertThat(lines.stream().filter(line -> !line.contains("default")))
                .containsExactly(
                        "tagbahn_service_instances{namespace=\"test\",service=\"wallet\",status=\"failing\"} 2",
                        "tagbahn_service_lost{namespace=\"prod\",service=\"cards\"} 1",
                        "tagbahn_service_series_omitted 9");
    }
}
