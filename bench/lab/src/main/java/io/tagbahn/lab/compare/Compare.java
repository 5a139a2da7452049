// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.compare;

import io.tagbahn.lab.compare.Difference.Verdict;
import java.io.IOException;
import java.util.List;

/**
 * Runs the micro-benchmarks of two builds and reports significant changes. {@code bench/compare} builds the two commits
 * and starts this class.
 *
 * <p>Exits with 1 if a benchmark is slower, 2 on a usage error, 3 if the benchmarks fail, and 0 otherwise.
 */
public final class Compare {

    private Compare() {}

    public static void main(String[] args) throws InterruptedException {
        System.exit(exitCode(List.of(args)));
    }

    private static int exitCode(List<String> args) throws InterruptedException {
        try {
            CommitRuns runs = CommitRuns.of(args);
            List<Difference> differences = runs.run(System.err::println);
            System.out.print(runs.isJsonWanted() ? runs.json(differences) : runs.table(differences));
            System.out.flush();
            return differences.stream().anyMatch(each -> each.verdict() == Verdict.SLOWER) ? 1 : 0;
        } catch (IllegalArgumentException e) {
            System.err.println("compare: " + e.getMessage());
            return 2;
        } catch (IOException e) {
            System.err.println("compare: " + e.getMessage());
            return 3;
        }
    }
}
