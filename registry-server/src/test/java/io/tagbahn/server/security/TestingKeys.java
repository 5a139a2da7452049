// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.security;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Key folders for tests. Each is created once per run, because a certificate takes a second. */
public final class TestingKeys {

    private static final Map<String, Path> MADE = new ConcurrentHashMap<>();

    private TestingKeys() {}

    /** Copies a cluster's keys, with certificates for nodes a and b and one that is valid for every node. */
    public static KeyFolder of(String cluster, Path target) {
        return of("one", cluster, target);
    }

    /** The same for a named authority, each with its own keys. Reuses the target if it exists. */
    public static KeyFolder of(String authority, String cluster, Path target) {
        try {
            if (Files.exists(target)) {
                return KeyFolder.open(target, new SecureRandom());
            }
            copy(MADE.computeIfAbsent(authority + " " + cluster, key -> made(cluster)), target);
            return KeyFolder.open(target, new SecureRandom());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path made(String cluster) {
        try {
            Path folder = Files.createTempDirectory("keys-");
            KeyFolder.create(folder, cluster, List.of("a", "b"), new SecureRandom())
                    .add(Optional.empty());
            return folder;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.sorted().toList()) {
                Files.copy(
                        file,
                        to.resolve(from.relativize(file).toString()),
                        StandardCopyOption.COPY_ATTRIBUTES,
                        StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }
}
