// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.harness;

/** Measures the work of the nodes' JIT compilers by the size of a log that has a line for each compilation and deoptimization. */
public final class CompilationLog {

    private static final String FILE = "jit.log";

    /** Enables the log, without rotation, in a node that {@link ClusterStarter} starts. */
    public static final String JVM_ARGUMENT = "-Xlog:jit+compilation=debug:file=%FOLDER%/" + FILE + ":none:filecount=0";

    private CompilationLog() {}

    /** Returns the total size of the nodes' logs, which is 0 if their JVMs write none. */
    public static long bytes(RunningCluster cluster) {
        return cluster.nodes().stream()
                .mapToLong(node -> node.folder().resolve(FILE).toFile().length())
                .sum();
    }
}
