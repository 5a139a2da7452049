// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Signal;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.jena.query.QueryCancelledException;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the time and memory that one query may still use. Confined to the query's thread.
 *
 * <p>Once a limit is exceeded, every later step fails too, because Jena treats some exceptions as expression errors and
 * would otherwise continue.
 */
final class Budget {

    /** Maximum length of a computed string, and maximum digits of a computed number. */
    static final int VALUE_CHARS_MAX = 65_536;

    /** Maximum total characters of all values that a query computes. */
    private static final long CHARS_MAX = 32_000_000;

    private static final int STEPS_PER_CHECK = 64;

    private final SparqlTerms config;
    private final LongSupplier ticker;
    private final Duration time;
    private final long endNanos;

    private int steps;
    private long retainedRows;
    private long chars;
    private @Nullable RegistryException failure;

    /** @param time the time limit, starting now */
    Budget(SparqlTerms config, LongSupplier ticker, Duration time) {
        this.config = config;
        this.ticker = ticker;
        this.time = time;
        this.endNanos = ticker.getAsLong() + time.toNanos();
    }

    /** Returns the failure that aborted the query, if any. */
    Optional<RegistryException> failure() {
        return Optional.ofNullable(failure);
    }

    long nanosLeft() {
        return endNanos - ticker.getAsLong();
    }

    /** Call for every triple, row and character examined. */
    void step() {
        if (isCheckDue()) {
            checkDeadline();
        }
    }

    private boolean isCheckDue() {
        if (failure != null) {
            throw new QueryCancelledException();
        }
        steps = (steps + 1) % STEPS_PER_CHECK;
        return steps == 0;
    }

    /** Checks the deadline now. Call before an operation that may cost thousands of steps. */
    void checkDeadline() {
        if (nanosLeft() <= 0) {
            throw fail(new Overloaded(
                    "query took longer than " + time.toMillis()
                            + " ms; narrow it, or put its most selective pattern first",
                    Signal.STOP,
                    Optional.empty()));
        }
    }

    /** Call for every row kept in memory. */
    void retainRow() {
        step();
        if (++retainedRows > config.rowsHeld()) {
            throw fail(
                    new InvalidArgument(
                            "query",
                            "needs more than " + config.rowsHeld()
                                    + " rows in memory to sort, group, join or deduplicate; narrow the input of these operations"));
        }
    }

    /** Call for every computed value. If the value may be large, call before allocating it. */
    void chargeValue(long length) {
        checkLength(length);
        retainChars(length);
    }

    /** Checks the length of a value that is still being built. */
    void checkLength(long length) {
        step();
        if (length > VALUE_CHARS_MAX) {
            throw fail(new InvalidArgument("query", "computes a value longer than " + VALUE_CHARS_MAX + " characters"));
        }
    }

    /** Call for a value that may stay in memory until the query ends. */
    void retainChars(long length) {
        chars += length;
        checkTotal(0);
    }

    /** Checks that temporary values of this total length fit in addition to the retained ones. */
    void checkTotal(long length) {
        if (chars + length > CHARS_MAX) {
            throw fail(
                    new InvalidArgument("query", "computes values of more than " + CHARS_MAX + " characters in total"));
        }
    }

    QueryCancelledException fail(RegistryException reason) {
        if (failure == null) {
            failure = reason;
        }
        return new QueryCancelledException();
    }
}
