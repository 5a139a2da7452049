// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.console;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Prints aligned columns, separated by two spaces, within {@link #WIDTH_MAX} characters.
 *
 * <p>Nothing is left out, and no word is split, so that an id can always be copied. Long text wraps within its column. If
 * the table is still too wide, its last columns move to an indented line below each row.
 */
public final class Table {

    public static final int WIDTH_MAX = 120;

    private static final int GAP = 2;
    private static final int CONTINUATION_INDENT = 4;

    /** Text does not wrap in a narrower column, where it would be hard to read. */
    private static final int WRAPPED_WIDTH_MIN = 32;

    /** The columns that share a line, starting with the column {@code first}. */
    private record Band(int first, int indent, List<Integer> widths) {}

    private Table() {}

    /** @param cells the rows, of which the first has the headings, unless the caller has printed a title instead */
    public static void print(Output out, List<List<String>> cells) {
        List<List<String>> rows = cells.stream()
                .map(row -> row.stream().map(TerminalText::line).toList())
                .toList();
        List<Band> bands = bands(rows);
        for (List<String> row : rows) {
            bands.forEach(band -> print(out, row, band));
        }
    }

    /**
     * Prints a table of figures, which mean nothing apart from their headings. If it is too wide, it is transposed: each
     * line starts with a heading, and the rows become columns, in as many blocks as they need.
     *
     * @param cells rows of equal length, of which the first has the headings
     */
    public static void printFigures(Output out, List<List<String>> cells) {
        if (cells.size() < 2 || fits(cells)) {
            print(out, cells);
            return;
        }
        int first = 1;
        while (first < cells.size()) {
            int end = first + 1;
            while (end < cells.size() && fits(transpose(cells.get(0), cells.subList(first, end + 1)))) {
                end++;
            }
            if (first > 1) {
                out.line("");
            }
            print(out, transpose(cells.get(0), cells.subList(first, end)));
            first = end;
        }
    }

    private static boolean fits(List<List<String>> rows) {
        return bands(rows).size() <= 1;
    }

    private static List<List<String>> transpose(List<String> headings, List<List<String>> rows) {
        return IntStream.range(0, headings.size())
                .mapToObj(i -> Stream.concat(Stream.of(headings), rows.stream())
                        .map(row -> row.get(i))
                        .toList())
                .toList();
    }

    private static List<Band> bands(List<List<String>> rows) {
        int columns = rows.stream().mapToInt(List::size).max().orElse(0);
        int[] full = new int[columns];
        int[] least = new int[columns];
        for (List<String> row : rows) {
            for (int i = 0; i < row.size(); i++) {
                int width = width(row.get(i));
                full[i] = Math.max(full[i], width);
                least[i] = Math.max(least[i], Math.min(width, WRAPPED_WIDTH_MIN));
                for (String word : words(row.get(i))) {
                    least[i] = Math.max(least[i], width(word));
                }
            }
        }
        List<Band> bands = new ArrayList<>();
        int first = 0;
        while (first < columns) {
            int indent = first == 0 ? 0 : CONTINUATION_INDENT;
            int spare = WIDTH_MAX - indent - least[first];
            int end = first + 1;
            while (end < columns && GAP + least[end] <= spare) {
                spare -= GAP + least[end++];
            }
            int[] widths = Arrays.copyOfRange(least, first, end);
            widen(widths, Arrays.copyOfRange(full, first, end), spare);
            bands.add(new Band(first, indent, Arrays.stream(widths).boxed().toList()));
            first = end;
        }
        return bands;
    }

    /** Shares the spare width evenly among the columns that would otherwise wrap. */
    private static void widen(int[] widths, int[] full, int spare) {
        int left = spare;
        while (left > 0 && !Arrays.equals(widths, full)) {
            for (int i = 0; i < widths.length && left > 0; i++) {
                if (widths[i] < full[i]) {
                    widths[i]++;
                    left--;
                }
            }
        }
    }

    private static void print(Output out, List<String> row, Band band) {
        List<List<String>> cells = new ArrayList<>();
        for (int i = 0; i < band.widths().size() && band.first() + i < row.size(); i++) {
            cells.add(wrap(row.get(band.first() + i), band.widths().get(i)));
        }
        int height = cells.stream().mapToInt(List::size).max().orElse(0);
        for (int number = 0; number < height; number++) {
            StringBuilder line = new StringBuilder(" ".repeat(band.indent()));
            for (int i = 0; i < cells.size(); i++) {
                String text = number < cells.get(i).size() ? cells.get(i).get(number) : "";
                line.append(text).append(" ".repeat(band.widths().get(i) - width(text) + GAP));
            }
            String text = line.toString().stripTrailing();
            if (!text.isEmpty()) {
                out.line(text);
            }
        }
    }

    private static List<String> wrap(String cell, int width) {
        if (width(cell) <= width) {
            return List.of(cell);
        }
        List<String> lines = new ArrayList<>();
        for (String word : words(cell)) {
            int last = lines.size() - 1;
            if (last >= 0 && width(lines.get(last)) + 1 + width(word) <= width) {
                lines.set(last, lines.get(last) + " " + word);
            } else {
                lines.add(word);
            }
        }
        return Collections.unmodifiableList(lines);
    }

    /** A cell's indentation counts as a part of its first word. */
    private static List<String> words(String cell) {
        return List.of(cell.split("(?<! |^) ", -1));
    }

    private static int width(String cell) {
        return cell.codePointCount(0, cell.length());
    }
}
