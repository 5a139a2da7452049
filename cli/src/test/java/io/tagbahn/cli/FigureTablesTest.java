// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.cli.console.Output;
import io.tagbahn.cli.console.Table;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The layout of the benchmarks' tables. */
final class FigureTablesTest {

    @Test
    void tableIsTransposedOnlyIfItIsTooWide() {
        String widest = "x".repeat(Table.WIDTH_MAX - "p50  p99  ".length());
        assertThat(print(List.of(List.of("p50", "p99", "name"), List.of("1", "2", widest))))
                .containsExactly("p50  p99  name", "1    2    " + widest);
        assertThat(print(List.of(List.of("p50", "p999", "name"), List.of("1", "2", widest))))
                .containsExactly("p50   1", "p999  2", "name  " + widest);
    }

    @Test
    void everyBlockOfALongTableRepeatsTheHeadings() {
        List<List<String>> cells = IntStream.rangeClosed(0, 15)
                .mapToObj(row -> IntStream.range(0, 20)
                        .mapToObj(column -> "r%02dc%02d".formatted(row, column))
                        .toList())
                .toList();
        List<String> lines = print(cells);
        assertThat(lines).hasSize(41).allMatch(line -> line.length() <= Table.WIDTH_MAX);
        assertThat(lines.get(19)).startsWith("r00c19  r01c19").endsWith("r14c19");
        assertThat(lines.subList(20, 22)).containsExactly("", "r00c00  r15c00");
    }

    private static List<String> print(List<List<String>> cells) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Output out = new Output(bytes);
        Table.printFigures(out, cells);
        out.flush();
        return bytes.toString(StandardCharsets.UTF_8).lines().toList();
    }
}
