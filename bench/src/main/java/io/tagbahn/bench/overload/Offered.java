// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.overload;

import io.tagbahn.bench.harness.LoopOutcome;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.stream.Collectors;
import java.util.zip.DataFormatException;
import org.HdrHistogram.Histogram;

/** Counts the outcomes of offered calls. Mutable during a run. */
final class Offered {

    /** Width of the time buckets that group calls by due time. */
    static final long SLOT_MILLIS = 100;

    /** Calls that were due, excluding retries. */
    long calls;

    /** Requests sent, including retries. */
    long sent;

    /** Successful responses within the deadline. */
    long good;

    /**
     * Successful responses that arrived during the first rate. A backlog cleared later does not count as its goodput.
     */
    long goodDuring;

    long refused;
    long timedOut;

    /** Requests dropped because the send buffer or the table of open calls was full. */
    long unsent;

    /** Calls rejected by client-side throttling. */
    long keptBack;

    /** Other errors. */
    long failed;

    final Histogram latencyNanos = new Histogram(LoopOutcome.LATENCY_NANOS_MAX, 3);
    private final long[] dueInSlot;
    private final long[] goodInSlot;

    Offered(int slots) {
        this(new long[slots], new long[slots]);
    }

    private Offered(long[] dueInSlot, long[] goodInSlot) {
        this.dueInSlot = dueInSlot;
        this.goodInSlot = goodInSlot;
    }

    void due(int slot) {
        calls++;
        dueInSlot[Math.min(slot, dueInSlot.length - 1)]++;
    }

    void good(int slot, long nanos) {
        good++;
        latencyNanos.recordValue(Math.max(0, Math.min(nanos, LoopOutcome.LATENCY_NANOS_MAX)));
        goodInSlot[Math.min(slot, goodInSlot.length - 1)]++;
    }

    int slots() {
        return dueInSlot.length;
    }

    long dueIn(int slot) {
        return dueInSlot[slot];
    }

    long goodIn(int slot) {
        return goodInSlot[slot];
    }

    /** Encodes the counts as a line of text for the parent process. */
    String line() {
        ByteBuffer bytes = ByteBuffer.allocate(latencyNanos.getNeededByteBufferCapacity());
        int length = latencyNanos.encodeIntoCompressedByteBuffer(bytes);
        return String.join(
                " ",
                Long.toString(calls),
                Long.toString(sent),
                Long.toString(good),
                Long.toString(refused),
                Long.toString(timedOut),
                Long.toString(unsent),
                Long.toString(keptBack),
                Long.toString(failed),
                text(dueInSlot),
                text(goodInSlot),
                Base64.getEncoder().encodeToString(Arrays.copyOf(bytes.array(), length)),
                Long.toString(goodDuring));
    }

    private static String text(long[] numbers) {
        return Arrays.stream(numbers).mapToObj(Long::toString).collect(Collectors.joining(","));
    }

    private static long[] numbers(String text) {
        return Arrays.stream(text.split(",", -1)).mapToLong(Long::parseLong).toArray();
    }

    static Offered of(String line) {
        String[] words = line.split(" ", -1);
        Offered offered = new Offered(numbers(words[8]), numbers(words[9]));
        offered.calls = Long.parseLong(words[0]);
        offered.sent = Long.parseLong(words[1]);
        offered.good = Long.parseLong(words[2]);
        offered.refused = Long.parseLong(words[3]);
        offered.timedOut = Long.parseLong(words[4]);
        offered.unsent = Long.parseLong(words[5]);
        offered.keptBack = Long.parseLong(words[6]);
        offered.failed = Long.parseLong(words[7]);
        offered.goodDuring = Long.parseLong(words[11]);
        try {
            offered.latencyNanos.add(Histogram.decodeFromCompressedByteBuffer(
                    ByteBuffer.wrap(Base64.getDecoder().decode(words[10])), 0));
        } catch (DataFormatException e) {
            throw new IllegalArgumentException("invalid result line '" + line + "'", e);
        }
        return offered;
    }
}
