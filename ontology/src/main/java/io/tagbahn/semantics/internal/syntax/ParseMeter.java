// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Meters the memory and the work that one document takes. Once either is exhausted, every later call fails too, so a
 * parser that catches the exception cannot go on.
 *
 * <p>Work is counted in steps, where a step is about the time that resolving one character of an IRI takes.
 */
public final class ParseMeter {

    /** A growing buffer holds its old array and one of twice the size, with up to two bytes for each character. */
    public static final long BUFFER_BYTES_PER_CHAR = 6;

    private static final long STEPS_LEAST = 64_000_000;
    private static final long STEPS_PER_BYTE = 16;

    private final LongConsumer chargeMemory;
    private final LongConsumer requireMemory;
    private long stepsLeft = Long.MAX_VALUE;
    private @Nullable RuntimeException exhausted;

    /** Takes the two operations of a memory budget, each of which throws if the given bytes do not fit. */
    public ParseMeter(LongConsumer chargeMemory, LongConsumer requireMemory) {
        this.chargeMemory = chargeMemory;
        this.requireMemory = requireMemory;
    }

    public static ParseMeter unlimited() {
        return new ParseMeter(bytes -> {}, bytes -> {});
    }

    /** Allows further work in proportion to a document's size. Stored documents are parsed without this limit. */
    public void limitWork(int documentBytes) {
        stepsLeft = STEPS_LEAST + STEPS_PER_BYTE * documentBytes;
    }

    /** @param cause what makes the document expensive, and how to avoid that */
    public void spend(long steps, String cause) {
        stepsLeft -= steps;
        if (stepsLeft < 0) {
            throw exhaust(cause);
        }
    }

    /** Ends the work because it would take too long, and returns the exception to throw. */
    RuntimeException exhaust(String cause) {
        if (exhausted == null) {
            exhausted = BadDocument.anywhere("would take too long to read for its size, because " + cause)
                    .asInvalidArgument();
        }
        return exhausted;
    }

    /** Counts memory that is about to be allocated and kept. */
    public void charge(long bytes) {
        apply(chargeMemory, bytes);
    }

    /** Checks that there is room for memory that is needed briefly, or is charged later. It is not counted. */
    public void require(long bytes) {
        apply(requireMemory, bytes);
    }

    private void apply(LongConsumer operation, long bytes) {
        throwIfExhausted();
        try {
            operation.accept(bytes);
        } catch (RuntimeException e) {
            exhausted = e;
            throw e;
        }
    }

    /** Checks that there is room for a text buffer to grow to this length. */
    public void requireBuffer(long chars) {
        require(BUFFER_BYTES_PER_CHAR * chars);
    }

    /** Throws the original exception, which a parser may have replaced with its own. */
    public void throwIfExhausted() {
        if (exhausted != null) {
            throw exhausted;
        }
    }

    /** Returns the memory that the characters of a string take. */
    static long bytesOf(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xFF) {
                return 2L * text.length();
            }
        }
        return text.length();
    }
}
