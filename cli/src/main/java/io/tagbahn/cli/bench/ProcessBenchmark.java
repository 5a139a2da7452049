// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.bench;

import io.tagbahn.bench.harness.Progress;
import io.tagbahn.bench.process.ChildProcesses;
import io.tagbahn.bench.process.Launcher;
import io.tagbahn.bench.process.RunFailure;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.Folders;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.model.NotReady;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A benchmark that starts its programs through {@link ChildProcesses}. */
interface ProcessBenchmark<T> {

    T run(ChildProcesses children, Progress progress) throws IOException, InterruptedException;

    /** Finds the launcher of an unpacked distribution. */
    static Launcher launcherOf(Path distribution) {
        Path script = distribution.resolve("bin").resolve("tagbahn").toAbsolutePath();
        if (!Files.isExecutable(script)) {
            throw new UsageError(distribution + " is not a Tagbahn distribution: cannot find " + script);
        }
        return new Launcher(script, List.of());
    }

    /** Runs a benchmark in a temporary directory. Its processes and files are removed afterwards, also on a signal. */
    static <T> T execute(Environment environment, ProcessBenchmark<T> benchmark) {
        environment.stop().enableGracefulStop();
        Path folder = Folders.temporary();
        ProgressLine progress = new ProgressLine(environment);
        try (ChildProcesses children = new ChildProcesses(folder, environment.stop()::check)) {
            return benchmark.run(children, progress::at);
        } catch (IOException e) {
            environment.stop().check(); // Ctrl-C reaches the child processes too
            throw new UncheckedIOException(e.getMessage(), e);
        } catch (RunFailure e) {
            throw new NotReady(String.valueOf(e.getMessage()), Optional.empty());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        } finally {
            progress.endLine();
            Folders.remove(folder);
        }
    }
}
