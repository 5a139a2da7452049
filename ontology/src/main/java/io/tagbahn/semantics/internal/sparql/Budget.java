// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import java.time.Duration;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.jena.query.ARQ;
import org.apache.jena.query.QueryCancelledException;
import org.apache.jena.sparql.ARQConstants;
import org.apache.jena.sparql.algebra.optimize.RewriteFactory;
import org.apache.jena.sparql.engine.main.QC;
import org.apache.jena.sparql.expr.ExprEvalException;
import org.apache.jena.sparql.function.FunctionRegistry;
import org.apache.jena.sparql.pfunction.PropertyFunctionRegistry;
import org.apache.jena.sparql.util.Context;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the time and memory that one query may still use. Confined to the query's thread.
 *
 * <p>Once a limit is exceeded, every later step fails too, because Jena treats some exceptions as expression errors and
 * would otherwise continue.
 */
public final class Budget {

    /** Maximum length of a computed string, and maximum digits of a computed number. */
    static final int VALUE_CHARS_MAX = 65_536;

    /** Maximum total characters of all values that a query computes. */
    private static final long CHARS_MAX = 32_000_000;

    /** Maximum steps of one match of a regular expression, if rows are isolated. */
    private static final int MATCH_STEPS_MAX = 10_000_000;

    private static final int STEPS_PER_CHECK = 64;

    // Estimates of memory. A value that was not computed is shared with the graph.
    private static final int ROW_BYTES = 200;
    private static final int SHARED_VALUE_BYTES = 32;
    private static final int COMPUTED_VALUE_BYTES = 160;

    /** Memory is reserved in steps of this size, and the first is free. */
    private static final int RESERVATION_BYTES = 1 << 18;

    private final int rowsMax;
    private final LongConsumer memory;
    private final LongSupplier ticker;
    private final Supplier<RegistryException> timeout;
    private final long endNanos;

    /** The comparisons that have failed. They are here because every part of a run has the budget. */
    public final Mismatches mismatches = new Mismatches();

    /** What the negations of a selector need. It is null for a node's own queries. */
    public Doubt.@Nullable Run run;

    private boolean isolatesRows;
    private long steps;
    private long stepsMax = Long.MAX_VALUE;
    private long retainedRows;
    private long chars;
    private long valuesSinceLastRow;

    // Together, these bound the computed values that are still in memory.
    private long constantChars = Long.MAX_VALUE;
    private long keptRows = 1;
    private long functions;
    private long longestValue;

    private long retainedBytes;
    private long reservedBytes = RESERVATION_BYTES;
    private @Nullable RegistryException failure;

    /**
     * @param rowsMax the most rows in memory
     * @param time the time limit, starting now
     * @param timeout creates the error for a query that reaches the time limit
     */
    public Budget(int rowsMax, LongSupplier ticker, Duration time, Supplier<RegistryException> timeout) {
        this(rowsMax, _ -> {}, ticker, time, timeout);
    }

    /** @param memory reserves more bytes until the query ends, or throws a {@link RegistryException} */
    public Budget(
            int rowsMax, LongConsumer memory, LongSupplier ticker, Duration time, Supplier<RegistryException> timeout) {
        this.rowsMax = rowsMax;
        this.memory = memory;
        this.ticker = ticker;
        this.timeout = timeout;
        this.endNanos = ticker.getAsLong() + time.toNanos();
    }

    /**
     * Returns a budget for work that the query can do without. It ends with an {@link InvalidArgument} after this many
     * steps, or after half of the remaining time.
     */
    public Budget part(long steps) {
        Budget part = new Budget(
                rowsMax,
                bytes -> {
                    try {
                        memory.accept(bytes);
                    } catch (RegistryException _) {
                        throw new InvalidArgument("query", "takes too much memory");
                    }
                },
                ticker,
                Duration.ofNanos(nanosLeft() / 2),
                () -> new InvalidArgument("query", "takes too long"));
        part.limitSteps(steps);
        return part;
    }

    /** Runs a query, and throws the failure that aborted it, even if Jena has replaced or swallowed that. */
    public <T> T enforce(Supplier<T> query) {
        T result;
        try {
            result = query.get();
        } catch (RuntimeException e) {
            throw failure == null ? e : failure;
        }
        if (failure != null) {
            throw failure;
        }
        return result;
    }

    /**
     * Like {@link #enforce}, but a value that is too costly is only an error of its row. Selectors need that, because
     * the value may come from any provider.
     */
    public <T> T enforceIsolatingRows(Supplier<T> query) {
        isolatesRows = true;
        return enforce(query);
    }

    /** Creates an execution context that disables all external access and enforces the budget. */
    public Context newContext() {
        Context context = newContext(PatternOrder.ASSUMED::optimizer);
        context.set(ARQ.stageGenerator, PatternOrder.ASSUMED.stages());
        return context;
    }

    public Context newContext(RewriteFactory optimizers) {
        // The global context belongs to the application, and could turn off the optimizer that enforces the limits.
        Context context = new Context();
        context.set(ARQ.optimization, true);
        context.set(ARQ.httpServiceAllowed, false);
        context.set(ARQ.propertyFunctions, false);
        FunctionRegistry.set(context, new Functions(this));
        context.set(Doubt.RUN, run);
        PropertyFunctionRegistry.set(context, new PropertyFunctionRegistry());
        QC.setFactory(context, execution -> new BoundedExecutor(execution, this));
        BoundedFunctions functions = new BoundedFunctions(this);
        RewriteFactory optimizer = where -> operation -> {
            var optimized = optimizers.create(where).rewrite(functions.bound(operation));
            constantChars = chars;
            return new MeteredValues(this).metered(optimized);
        };
        context.set(ARQConstants.sysOptimizerFactory, optimizer);
        return context;
    }

    /**
     * Returns whether the query is a selector's, whose values follow the {@link ValueOrder}. A node's own queries are
     * standard SPARQL.
     */
    boolean isForSelector() {
        return isolatesRows;
    }

    public long nanosLeft() {
        return endNanos - ticker.getAsLong();
    }

    /** Returns the work so far, in a unit that does not depend on the machine. */
    public long steps() {
        return steps;
    }

    /** Makes the time end after about this many {@link #steps}. */
    public void limitSteps(long max) {
        stepsMax = max;
    }

    /** Call for every triple, row and character examined. */
    public void step() {
        if (isCheckDue()) {
            checkDeadline();
        }
    }

    /** Call for every step of a regular expression, with the steps of that match so far. */
    void matchStep(long matchSteps) {
        step();
        if (isolatesRows && matchSteps > MATCH_STEPS_MAX) {
            throw new ExprEvalException("a regular expression takes more than " + MATCH_STEPS_MAX + " steps");
        }
    }

    private boolean isCheckDue() {
        if (failure != null) {
            throw new QueryCancelledException();
        }
        return ++steps % STEPS_PER_CHECK == 0;
    }

    /** Checks the deadline now. Call before an operation that may cost thousands of steps. */
    public void checkDeadline() {
        if (nanosLeft() <= 0 || steps > stepsMax || Thread.currentThread().isInterrupted()) {
            throw fail(timeout.get());
        }
    }

    /** Call for every row kept in memory, with its number of values. */
    public void retainRow(int width) {
        keptRows++;
        retainBytes(ROW_BYTES
                + (long) SHARED_VALUE_BYTES * width
                + COMPUTED_VALUE_BYTES * Math.min(width, valuesSinceLastRow));
        valuesSinceLastRow = 0;
        countRow();
    }

    /** Call for every row of a join's other side, which counts against the limit on rows, but takes no memory. */
    void countRow() {
        step();
        if (++retainedRows > rowsMax) {
            throw fail(new InvalidArgument(
                    "query",
                    "needs more than " + rowsMax
                            + " rows in memory to sort, group, join or deduplicate;"
                            + " narrow the input of these operations"));
        }
    }

    /** Call before allocating memory that the query keeps until it ends. */
    public void retainBytes(long bytes) {
        retainedBytes += bytes;
        reserve(0);
    }

    /** Call if ARQ may keep the computed values of this many further rows. */
    void mayKeepRows(int rows) {
        keptRows += rows;
    }

    /** Call for every function of the query. */
    void addFunction() {
        functions++;
    }

    /** A selector also keeps values outside of ARQ's rows. Elsewhere, a row holds at most one value of each function. */
    private long liveChars() {
        double bound = (double) constantChars + (double) keptRows * (double) functions * (double) longestValue;
        return isolatesRows ? chars : Math.min(chars, (long) bound);
    }

    private void reserve(long temporaryChars) {
        long missing = retainedBytes + Character.BYTES * (liveChars() + temporaryChars) - reservedBytes;
        if (missing > 0) {
            try {
                memory.accept(missing + RESERVATION_BYTES);
            } catch (RegistryException e) {
                throw fail(e);
            }
            reservedBytes += missing + RESERVATION_BYTES;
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
            throw valueTooCostly(
                    new InvalidArgument("query", "computes a value longer than " + VALUE_CHARS_MAX + " characters"));
        }
    }

    /** Call for a value that may stay in memory until the query ends. */
    void retainChars(long length) {
        chars += length;
        valuesSinceLastRow++;
        longestValue = Math.max(longestValue, length);
        checkTotal(0);
    }

    /** Checks that temporary values of this total length fit in addition to the retained ones. */
    void checkTotal(long length) {
        if (chars + length > CHARS_MAX) {
            throw fail(
                    new InvalidArgument("query", "computes values of more than " + CHARS_MAX + " characters in total"));
        }
        reserve(length);
    }

    /** Returns the exception that ends the row if rows are isolated, and otherwise the query. */
    RuntimeException valueTooCostly(InvalidArgument reason) {
        return isolatesRows ? new ExprEvalException(reason.reason()) : fail(reason);
    }

    public QueryCancelledException fail(RegistryException reason) {
        if (failure == null) {
            failure = reason;
        }
        return new QueryCancelledException();
    }
}
