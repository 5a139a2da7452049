// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.routes;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.TextFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Reads files and remembers their content, so that a later change of any of them can be detected. */
final class FileSnapshot {

    private static final int BYTES_MAX = 1 << 20;

    /** @param failure why the file was unreadable, or empty */
    private record Content(ByteBuffer bytes, String failure) {

        static Content of(Path file) {
            try {
                return new Content(ByteBuffer.wrap(TextFile.readBytes(file, BYTES_MAX)), "");
            } catch (BadTextFile e) {
                return new Content(ByteBuffer.allocate(0), e.reason());
            }
        }
    }

    private final Map<Path, Content> contents = new HashMap<>();

    /**
     * Returns what a file held when this snapshot first read it.
     *
     * @throws InvalidArgument if it was unreadable or too large
     */
    byte[] read(Path file) {
        Content content = contents.computeIfAbsent(file, Content::of);
        if (!content.failure().isEmpty()) {
            throw new InvalidArgument(file.toString(), content.failure());
        }
        return content.bytes().array();
    }

    /** Reads the files again, and returns whether all are unchanged. */
    boolean isCurrent() {
        return contents.entrySet().stream().allMatch(entry -> entry.getValue().equals(Content.of(entry.getKey())));
    }
}
