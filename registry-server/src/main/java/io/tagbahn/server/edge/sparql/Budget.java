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
 * What is left of what one query may cost. It belongs to the thread of the query.
 *
 * <p>Once something is used up every further step fails: the engine takes some failures for values that are errors, and
 * would go on.
 */
final class Budget {

    /** Longest text, and most digits of a number, that an expression may come to. */
    static final int VALUE_CHARS_MAX = 65_536;

    /** Characters of all values together that the expressions of a query may come to. */
    private static final long CHARS_MAX = 32_000_000;

    private static final int STEPS_PER_LOOK = 64;

    private final SparqlTerms terms;
    private final LongSupplier ticker;
    private final Duration time;
    private final long endNanos;

    private int steps;
    private long held;
    private long chars;
    private @Nullable RegistryException failure;

    /** @param time that the query may take from now on */
    Budget(SparqlTerms terms, LongSupplier ticker, Duration time) {
        this.terms = terms;
        this.ticker = ticker;
        this.time = time;
        this.endNanos = ticker.getAsLong() + time.toNanos();
    }

    /** What ended the query, if anything did. */
    Optional<RegistryException> failure() {
        return Optional.ofNullable(failure);
    }

    long nanosLeft() {
        return endNanos - ticker.getAsLong();
    }

    /** To be called for every triple, row and character that is looked at. */
    void step() {
        if (isTimeToLook()) {
            look();
        }
    }

    private boolean isTimeToLook() {
        if (failure != null) {
            throw new QueryCancelledException();
        }
        steps = (steps + 1) % STEPS_PER_LOOK;
        return steps == 0;
    }

    /** To be called before what may take as long as thousands of steps. */
    void look() {
        if (nanosLeft() <= 0) {
            throw fail(new Overloaded(
                    "the query took longer than " + time.toMillis()
                            + " ms: ask for less at a time, or begin with what narrows it most",
                    Signal.STOP,
                    Optional.empty()));
        }
    }

    /** To be called for every row that is kept in memory. */
    void hold() {
        step();
        if (++held > terms.rowsHeld()) {
            throw fail(new InvalidArgument(
                    "query",
                    "would sort, group, join or tell apart more than " + terms.rowsHeld()
                            + " rows in memory: narrow what comes before that"));
        }
    }

    /** To be called for every value that an expression comes to, before it is made where it may be long. */
    void value(long length) {
        fits(length);
        keep(length);
    }

    /** To be called for a value that grows. */
    void fits(long length) {
        step();
        if (length > VALUE_CHARS_MAX) {
            throw fail(new InvalidArgument("query", "makes a value of more than " + VALUE_CHARS_MAX + " characters"));
        }
    }

    /** To be called for a value that may stay in memory until the query ends. */
    void keep(long length) {
        chars += length;
        room(0);
    }

    /** To be called with the length of the values that are in memory for a moment, beside those that stay. */
    void room(long length) {
        if (chars + length > CHARS_MAX) {
            throw fail(new InvalidArgument("query", "makes values of more than " + CHARS_MAX + " characters in all"));
        }
    }

    QueryCancelledException fail(RegistryException reason) {
        if (failure == null) {
            failure = reason;
        }
        return new QueryCancelledException();
    }
}
