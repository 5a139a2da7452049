// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.text.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds one more field, such as the author, of the changes in another file. Each line has a version, a value and a key, separated
 * by tabs. Thread-safe.
 *
 * <p>The other file's format has no room for a field that an earlier release would accept. This file is not in the manifest,
 * so a node starts without it, and a line counts only for the version that it names.
 */
final class SidecarFile {

    private static final Logger log = LoggerFactory.getLogger(SidecarFile.class);

    record Change(long version, String value) {}

    private final DataDirectory directory;
    private final String name;

    @GuardedBy("this")
    private Map<String, Change> saved = new HashMap<>();

    /** Reads the file. */
    SidecarFile(DataDirectory directory, String name) {
        this.directory = directory;
        this.name = name;
        try {
            for (String line : Files.readAllLines(directory.file(name))) {
                List<String> fields = List.of(line.split("\t", 3));
                saved.put(fields.get(2), new Change(Long.parseLong(fields.get(0)), fields.get(1)));
            }
        } catch (NoSuchFileException e) {
            log.debug("{} does not exist", name);
        } catch (IOException | NumberFormatException | IndexOutOfBoundsException e) {
            log.warn("cannot read {}, so details of some changes are unknown: {}", name, e.toString());
        }
    }

    /** Returns the value for a change, or an empty string if it is unknown. */
    synchronized String of(String key, long version) {
        Change change = saved.get(key);
        return change != null && change.version() == version ? change.value() : "";
    }

    synchronized void put(String key, Change change) throws IOException {
        Map<String, Change> changes = new HashMap<>(saved);
        changes.put(key, change);
        replace(changes);
    }

    synchronized void replace(Map<String, Change> changes) throws IOException {
        Map<String, Change> known = new HashMap<>(changes);
        known.values().removeIf(change -> change.value().isEmpty());
        if (known.equals(saved)) {
            return;
        }
        StringBuilder text = new StringBuilder();
        known.forEach((key, change) -> text.append(change.version() + "\t" + change.value() + "\t" + key + "\n"));
        directory.prepareFor(name);
        DurableFiles.replace(directory.file(name), DurableFiles.Content.of(text.toString()));
        saved = known;
    }
}
