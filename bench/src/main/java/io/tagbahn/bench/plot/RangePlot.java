// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.plot;

import java.util.ArrayList;
import java.util.List;

/**
 * A chart of a few horizontal bars with error bars. Its notes let it stand alone in a report.
 *
 * @param axis the label of the linear axis, with its unit
 * @param notes paragraphs under the chart
 */
public record RangePlot(String title, String axis, List<Bar> bars, List<String> notes) {

    private static final int WIDTH = 760;
    private static final int MARGIN = 20;
    private static final int LEFT = 170;
    private static final int RIGHT = 590;
    private static final int TOP = 44;
    private static final int ROW = 52;
    private static final int BAR_HEIGHT = 28;
    private static final int CAP_HEIGHT = 12;
    private static final int LINE_HEIGHT = 17;
    private static final int PARAGRAPH_GAP = 7;
    private static final int LINE_CHARS_MAX = 112;

    /**
     * A bar, whose error bar reaches from {@code low} to {@code high}.
     *
     * @param label the lines to the left of the bar
     * @param result the lines to the right of the chart
     */
    public record Bar(List<String> label, double value, double low, double high, List<String> result) {}

    public RangePlot {
        bars = List.copyOf(bars);
        notes = List.copyOf(notes);
    }

    public String svg() {
        List<List<String>> paragraphs = notes.stream().map(RangePlot::wrap).toList();
        int notesHeight = paragraphs.stream().mapToInt(RangePlot::heightOf).sum();
        int bottom = TOP + bars.size() * ROW;
        int notesTop = bottom + 68;
        Svg svg = new Svg(WIDTH, notesTop + notesHeight, title);
        // The axis maps zero to its second argument, and the highest step to its first.
        LinearAxis scale = new LinearAxis(RIGHT, LEFT, bars.stream().mapToDouble(Bar::high));
        for (double tick : scale.ticks()) {
            svg.line(scale.y(tick), TOP, scale.y(tick), bottom, "#dddddd");
            svg.text(scale.y(tick), bottom + 16, "middle", Figure.of(tick));
        }
        svg.text((LEFT + RIGHT) / 2.0, bottom + 36, "middle", axis);
        for (int index = 0; index < bars.size(); index++) {
            draw(svg, scale, bars.get(index), TOP + (index + 0.5) * ROW);
        }
        int y = notesTop;
        for (List<String> lines : paragraphs) {
            for (int index = 0; index < lines.size(); index++) {
                svg.text(MARGIN, y + index * LINE_HEIGHT, "start", lines.get(index));
            }
            y += heightOf(lines);
        }
        return svg.end();
    }

    private static int heightOf(List<String> paragraph) {
        return paragraph.size() * LINE_HEIGHT + PARAGRAPH_GAP;
    }

    private static void draw(Svg svg, LinearAxis scale, Bar bar, double y) {
        svg.rectangle(LEFT, y - BAR_HEIGHT / 2.0, scale.y(bar.value()) - LEFT, BAR_HEIGHT, "#84a7d8");
        svg.line(scale.y(bar.low()), y, scale.y(bar.high()), y, "#222222");
        for (double end : new double[] {bar.low(), bar.high()}) {
            svg.line(scale.y(end), y - CAP_HEIGHT / 2.0, scale.y(end), y + CAP_HEIGHT / 2.0, "#222222");
        }
        drawLines(svg, LEFT - 10, y, "end", bar.label());
        drawLines(svg, RIGHT + 16, y, "start", bar.result());
    }

    private static void drawLines(Svg svg, double x, double middle, String anchor, List<String> lines) {
        double first = middle + 4 - (lines.size() - 1) * LINE_HEIGHT / 2.0;
        for (int index = 0; index < lines.size(); index++) {
            svg.text(x, first + index * LINE_HEIGHT, anchor, lines.get(index));
        }
    }

    /** SVG does not wrap text. */
    private static List<String> wrap(String paragraph) {
        List<String> lines = new ArrayList<>();
        for (String word : paragraph.split(" ", -1)) {
            if (lines.isEmpty() || lines.getLast().length() + word.length() >= LINE_CHARS_MAX) {
                lines.add(word);
            } else {
                lines.add(lines.removeLast() + " " + word);
            }
        }
        return lines;
    }
}
