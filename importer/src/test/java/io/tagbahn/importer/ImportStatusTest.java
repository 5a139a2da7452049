// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.concurrent.Watchdog;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ImportStatusTest {

    /** {@code promtool check metrics} requires it. */
    @Test
    void everyMetricHasAHelpText() {
        try (Watchdog watchdog = new Watchdog(Watchdog.LIMIT_DEFAULT, () -> 0)) {
            String scrape = new ImportStatus(() -> 0, Duration.ofMinutes(1), watchdog).scrape();

            assertThat(scrape.lines().filter(line -> line.startsWith("# HELP")))
                    .hasSize((int) scrape.lines()
                            .filter(line -> line.startsWith("# TYPE"))
                            .count())
                    .isNotEmpty()
                    .allMatch(line -> line.matches("# HELP \\S+ \\S.*"));
        }
    }
}
