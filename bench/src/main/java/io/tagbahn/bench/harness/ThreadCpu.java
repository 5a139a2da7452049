// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.harness;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;

/** Measures CPU time per thread, which stays meaningful when other processes load the machine. */
public final class ThreadCpu {

    private ThreadCpu() {}

    /** Total CPU time of the live threads whose name starts with a prefix. */
    public static long nanos(String namePrefix) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long nanos = 0;
        for (ThreadInfo thread : threads.getThreadInfo(threads.getAllThreadIds())) {
            if (thread != null && thread.getThreadName().startsWith(namePrefix)) {
                nanos += Math.max(threads.getThreadCpuTime(thread.getThreadId()), 0);
            }
        }
        return nanos;
    }
}
