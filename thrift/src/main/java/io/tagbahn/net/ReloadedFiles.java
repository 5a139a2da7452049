// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.text.Causes;
import io.tagbahn.text.FileState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * A value that is loaded from files, such as a certificate with its key, and follows their changes. Thread-safe.
 *
 * <p>If a reload fails, the last good value stays in use, the cause is reported once, and every later {@link #refresh} tries again.
 * Files can become usable without changing: a certificate becomes valid, or their permissions are corrected.
 */
public final class ReloadedFiles<T> {

    /** Reads and validates the files. */
    @FunctionalInterface
    public interface Loader<T, E extends Exception> {
        /** @param current the value in use; empty for the first load */
        T load(Optional<T> current) throws E;
    }

    private final String name;
    private final List<Path> files;
    private final Loader<T, ?> loader;
    private final Consumer<String> warnings;
    private final AtomicLong failures = new AtomicLong();
    private volatile T current;

    /** The state of the files before they were loaded; empty if a reload is due in any case. */
    @GuardedBy("this")
    private Optional<List<FileState>> loaded;

    @GuardedBy("this")
    private Optional<String> reported = Optional.empty();

    /**
     * Loads the first value, or throws the loader's exception.
     *
     * @param name describes the files in warnings, such as "the TLS files"
     */
    public <E extends Exception> ReloadedFiles(
            String name, List<Path> files, Loader<T, E> loader, Consumer<String> warnings) throws E {
        this.name = name;
        // A pipe can be read only once, so its changes cause no reload.
        this.files = files.stream()
                .filter(file -> Files.isRegularFile(file) || !Files.exists(file))
                .toList();
        this.loader = loader;
        this.warnings = warnings;
        this.loaded = Optional.of(states());
        this.current = loader.load(Optional.empty());
    }

    /** Returns the last good value. Never blocks. */
    public T current() {
        return current;
    }

    /** Reloads the files if they have changed or the last attempt failed. Returns true if that gave a new value. */
    public synchronized boolean refresh() {
        List<FileState> states = states();
        if (loaded.equals(Optional.of(states))) {
            return false;
        }
        loaded = Optional.empty();
        try {
            current = loader.load(Optional.of(current));
            loaded = Optional.of(states);
            reported = Optional.empty();
        } catch (Exception e) {
            report(Causes.describe(e));
        }
        return loaded.isPresent();
    }

    @GuardedBy("this")
    private void report(String cause) {
        if (!reported.equals(Optional.of(cause))) {
            reported = Optional.of(cause);
            failures.incrementAndGet();
            warnings.accept("cannot reload " + name + "; keeping the last good version and retrying: " + cause);
        }
    }

    /** Makes the next refresh read the files, and report a failure, even if they seem unchanged. */
    public synchronized void invalidate() {
        loaded = Optional.empty();
        reported = Optional.empty();
    }

    /** Returns the number of failures that were reported. Retries do not count. */
    public long failures() {
        return failures.get();
    }

    private List<FileState> states() {
        return files.stream().map(FileState::of).toList();
    }
}
