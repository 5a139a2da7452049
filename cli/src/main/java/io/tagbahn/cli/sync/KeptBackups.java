// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.sync;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NodeStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The backups that a save renames instead of replacing them. A scheduled save keeps running after a cluster has lost its data,
 * which is just when the last file is needed. {@code backup.zip} then becomes {@code backup.kept-20300131T120000Z.zip}, by the
 * time at which it was written.
 */
final class KeptBackups {

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    private KeptBackups() {}

    /** Returns why a file must outlive the snapshot that takes its name, or empty if it need not. */
    static Optional<String> reasonToKeep(Path file, Snapshot next, NodeStatus node, Instant now) throws IOException {
        if (!Files.isRegularFile(file) || Files.size(file) == 0) {
            return Optional.empty();
        }
        if (Snapshot.originOf(file).filter(origin -> origin.includes(node, now)).isEmpty()) {
            return Optional.of("it may be the backup of a lost cluster");
        }
        return next.isBlank() && !isBlank(file) ? Optional.of("the cluster has become empty") : Optional.empty();
    }

    private static boolean isBlank(Path file) {
        try {
            return Snapshot.load(file).isBlank();
        } catch (InvalidArgument _) {
            return false;
        }
    }

    /** Returns a name beside the file that no other file has. */
    static Path freeName(Path file) throws IOException {
        Path real = file.toRealPath();
        String stem =
                prefixOf(real) + TIME.format(Files.getLastModifiedTime(real).toInstant());
        Path kept = real.resolveSibling(stem + extensionOf(real));
        for (int number = 2; Files.exists(kept, LinkOption.NOFOLLOW_LINKS); number++) {
            kept = real.resolveSibling(stem + "_" + number + extensionOf(real));
        }
        return kept;
    }

    /** Returns the backups that were kept from a file, oldest first. There are none if its folder cannot be listed. */
    static List<Path> of(Path file) {
        try {
            Path real = file.toRealPath();
            try (Stream<Path> siblings = Files.list(real.resolveSibling("."))) {
                return siblings.filter(other -> nameOf(other).startsWith(prefixOf(real)))
                        .map(Path::normalize)
                        .sorted()
                        .toList();
            }
        } catch (IOException _) {
            return List.of();
        }
    }

    private static String prefixOf(Path file) {
        String name = nameOf(file);
        return name.substring(0, name.length() - extensionOf(file).length()) + ".kept-";
    }

    private static String extensionOf(Path file) {
        int dot = nameOf(file).lastIndexOf('.');
        return dot > 0 ? nameOf(file).substring(dot) : "";
    }

    private static String nameOf(Path file) {
        return String.valueOf(file.getFileName());
    }
}
