// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.console;

import io.tagbahn.text.Causes;
import io.tagbahn.text.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Objects;
import java.util.stream.Stream;

/** File system operations that report failures with the path. */
public final class Folders {

    private Folders() {}

    /** Creates a temporary directory. */
    public static Path temporary() {
        try {
            return Files.createTempDirectory("tagbahn-");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create a temporary directory: " + Causes.describe(e), e);
        }
    }

    /** Writes a file, creating its directory if needed. */
    public static void write(Path file, String text) {
        try {
            DurableFiles.createDirectories(
                    Objects.requireNonNull(file.toAbsolutePath().getParent()));
            DurableFiles.replace(file, DurableFiles.Content.of(text));
        } catch (FileAlreadyExistsException e) {
            throw new UncheckedIOException("cannot write " + file + ": " + e.getFile() + " is not a directory", e);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file + ": " + Causes.reason(e), e);
        }
    }

    /** Deletes a directory recursively. */
    public static void remove(Path folder) {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot remove " + folder + ": " + Causes.reason(e), e);
        }
    }
}
