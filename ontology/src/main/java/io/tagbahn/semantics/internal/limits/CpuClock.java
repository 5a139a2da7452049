// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.limits;

import java.lang.management.ManagementFactory;
import java.util.OptionalLong;

/** Measures the CPU time of a thread, including the runs of the reasoner for which it has waited. Thread-safe. */
public final class CpuClock {

    private static final ThreadLocal<Long> DELEGATED_NANOS = ThreadLocal.withInitial(() -> 0L);

    private CpuClock() {}

    /** Reads the clock of the current thread, or returns empty if the JVM cannot measure CPU time. */
    public static OptionalLong nanos() {
        OptionalLong own = ownNanos();
        return own.isPresent() ? OptionalLong.of(own.getAsLong() + DELEGATED_NANOS.get()) : own;
    }

    /** Counts CPU time that another thread has spent on behalf of the current one. */
    public static void addDelegated(long nanos) {
        DELEGATED_NANOS.set(DELEGATED_NANOS.get() + nanos);
    }

    /** Returns the CPU time since the current thread started, if the JVM can measure it. */
    private static OptionalLong ownNanos() {
        try {
            long nanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            return nanos < 0 ? OptionalLong.empty() : OptionalLong.of(nanos);
        } catch (UnsupportedOperationException | NoClassDefFoundError e) {
            return OptionalLong.empty(); // a custom runtime may lack the module java.management
        }
    }
}
