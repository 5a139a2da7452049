// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.Causes;
import io.tagbahn.text.FileState;
import io.tagbahn.text.TextFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares the files of a data directory with its {@link Manifest}, and decides whether a node may start on them. */
final class StartupCheck {

    private static final Logger log = LoggerFactory.getLogger(StartupCheck.class);

    /** Bounds the length of the error. */
    private static final int PROBLEMS_SHOWN_MAX = 10;

    private static final int INCARNATION_BYTES_MAX = 32;

    private final Path directory;
    private final Manifest manifest;

    /** What is wrong with each file that does not match. */
    private final Map<String, String> problems = new LinkedHashMap<>();

    private StartupCheck(Path directory, Manifest manifest) {
        this.directory = directory;
        this.manifest = manifest;
    }

    /**
     * Logs the differences that a node can start with, and removes those files from the manifest.
     *
     * @throws UncheckedIOException if starting would silently lose acknowledged changes
     */
    static void run(Path directory, Manifest manifest) {
        new StartupCheck(directory, manifest).run();
    }

    private void run() {
        Map<String, Manifest.Entry> entries = manifest.entries();
        entries.remove(CheckpointFile.NAME); // It checks itself, and a node can start without it.
        entries.forEach(this::compare);
        boolean outdated = isOutdated();
        List<String> fatal = problems.keySet().stream()
                .filter(name -> !outdated && isFatal(name))
                .toList();
        if (!fatal.isEmpty()) {
            throw refusal(fatal, entries);
        }
        if (outdated) {
            manifest.put(CheckpointFile.NAME, Fingerprint.ABSENT, Fingerprint.ABSENT);
        }
        problems.forEach((name, problem) -> {
            if (outdated) {
                log.warn(
                        "{} does not match the manifest, as after a rollback; it is accepted as it is",
                        directory.resolve(name));
            } else if (!isSetAside(name)) {
                log.warn("{}{}", problem, holdsData(name) ? "; the node copies its contents from the other nodes" : "");
            }
            manifest.put(name, Fingerprint.ABSENT, Fingerprint.ABSENT);
        });
    }

    private void compare(String name, Manifest.Entry entry) {
        Path file = directory.resolve(name);
        try {
            if (matches(name, entry.current()) || matches(name, entry.next())) {
                return;
            }
            long written = entry.current().bytes();
            if (isMissing(name)) {
                problems.put(name, file + " is missing");
            } else if (size(name) < written) {
                problems.put(
                        name,
                        file + " is damaged or an older copy: it has " + size(name) + " bytes, but the node wrote "
                                + written);
            } else {
                problems.put(name, file + " is damaged or an older copy: its checksum is wrong");
            }
        } catch (IOException e) {
            problems.put(name, file + " cannot be read: " + Causes.reason(e));
        }
    }

    /** The log may continue with a write that was never acknowledged. */
    private boolean matches(String name, Fingerprint expected) throws IOException {
        return (name.equals(PersistentLog.NAME) || size(name) == expected.bytes())
                && expected.begins(directory.resolve(name));
    }

    /**
     * Returns true if a release that keeps no manifest seems to have run here since it was written. Such a release
     * changes the incarnation at every start, unless it runs standalone.
     */
    private boolean isOutdated() {
        try {
            return problems.containsKey(MemberFiles.INCARNATION)
                    && TextFile.read(directory.resolve(MemberFiles.INCARNATION), INCARNATION_BYTES_MAX)
                            .text()
                            .matches("[0-9]+\n");
        } catch (BadTextFile e) {
            return false;
        }
    }

    private boolean isFatal(String name) {
        if (name.equals(VoterFile.NAME)) {
            // With too few voters, a node takes itself for a majority. One that is being moved discards them anyway.
            return isMissing(name)
                    ? size(MemberFiles.PEERS) > 0
                    : !(isMissing(MemberFiles.CLUSTER_ID) && isMissing(MemberFiles.PEERS));
        }
        if (isMissing(name)) {
            // Deleting the node's id or its member files is how an operator moves or renames a node.
            return holdsData(name) && size(MemberFiles.PEERS) <= 0;
        }
        return name.equals(DataDirectory.NODE_ID) || (holdsData(name) && !isSetAside(name));
    }

    private static boolean holdsData(String name) {
        return name.equals(PersistentLog.NAME)
                || name.equals(AccessFiles.NAME)
                || name.startsWith(OperatorStatusFile.NAME)
                || name.equals(OperatorWeightFile.NAME)
                || name.startsWith(TableFile.PREFIX)
                || OntologyFolder.holds(name);
    }

    /** {@link OntologyFolder} renames and reports such a file itself. */
    private boolean isSetAside(String name) {
        return OntologyFolder.holds(name) && OntologyFolder.isDamaged(directory.resolve(name));
    }

    private UncheckedIOException refusal(List<String> names, Map<String, Manifest.Entry> entries) {
        List<String> sentences = new ArrayList<>();
        names.stream().limit(PROBLEMS_SHOWN_MAX).forEach(name -> sentences.add(problems.get(name)));
        if (names.size() > PROBLEMS_SHOWN_MAX) {
            sentences.add((names.size() - PROBLEMS_SHOWN_MAX) + " more files do not match");
        }
        List<String> present = names.stream().filter(name -> !isMissing(name)).toList();
        if (present.isEmpty()) {
            sentences.add("Put back what is missing, or delete " + manifest.file() + " to start without it");
        } else {
            sentences.add(
                    names.equals(List.of(DataDirectory.NODE_ID))
                            ? "Restore it, or move the file away to start as a new node"
                            : "To start without a file's contents, move the file away; the node then copies them from"
                                    + " the other nodes, or you can restore a snapshot");
            sentences.add("To accept the files as they are, as after a rollback, delete " + manifest.file());
            allowRemoval(present, entries);
        }
        if (names.contains(VoterFile.NAME)) {
            sentences.add("Without its voters, this node makes no durable changes until other nodes are running");
        }
        String message = String.join(". ", sentences);
        return new UncheckedIOException(message, new IOException(message));
    }

    /** Once a file has been reported, its absence is the operator's decision. */
    private void allowRemoval(List<String> names, Map<String, Manifest.Entry> entries) {
        entries.forEach((name, entry) -> {
            if (names.contains(name)) {
                manifest.put(name, entry.current(), Fingerprint.ABSENT);
            }
        });
        try {
            manifest.save();
        } catch (IOException e) {
            log.warn("cannot write {}: {}", manifest.file(), Causes.reason(e));
        }
    }

    private boolean isMissing(String name) {
        return Files.notExists(directory.resolve(name));
    }

    /** Returns -1 if the file is missing. */
    private long size(String name) {
        return FileState.of(directory.resolve(name)).bytes();
    }
}
