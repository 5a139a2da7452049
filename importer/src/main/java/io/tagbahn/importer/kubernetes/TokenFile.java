// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.net.ReloadedFiles;
import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.TextFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A token that is rotated on disk. Thread-safe. */
final class TokenFile {

    private final Path file;
    private final Optional<String> fallback;
    private final Consumer<String> warnings;
    private Optional<ReloadedFiles<String>> loaded = Optional.empty();

    /** @param fallback is used until the file has been read for the first time */
    TokenFile(Path file, Optional<String> fallback, Consumer<String> warnings) {
        this.file = file;
        this.fallback = fallback;
        this.warnings = warnings;
    }

    /** @throws InvalidArgument if the file has never been usable, and there is no fallback */
    synchronized String current() {
        loaded.ifPresent(ReloadedFiles::refresh);
        if (loaded.isEmpty()) {
            try {
                loaded = Optional.of(
                        new ReloadedFiles<>("the token for Kubernetes", List.of(file), current -> read(), warnings));
            } catch (BadTextFile e) {
                return fallback.orElseThrow(() -> new InvalidArgument(e.location(), e.reason()));
            }
        }
        return loaded.orElseThrow().current();
    }

    private String read() throws BadTextFile {
        return TextFile.read(file, ApiServerConfig.FILE_BYTES_MAX).onlyValue("token");
    }
}
