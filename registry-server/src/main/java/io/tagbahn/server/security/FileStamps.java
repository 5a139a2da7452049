// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;

/** Detects changes to files from their attributes, without reading them. */
final class FileStamps {

    private FileStamps() {}

    /**
     * Returns the files' modification times, sizes and identities. Time alone could miss two writes in quick
     * succession.
     */
    static String of(List<Path> files) {
        StringBuilder state = new StringBuilder();
        for (Path each : files) {
            try {
                BasicFileAttributes file = Files.readAttributes(each, BasicFileAttributes.class);
                state.append(file.lastModifiedTime()).append(' ').append(file.size());
                state.append(' ').append(file.fileKey()).append('\n');
            } catch (IOException e) {
                state.append("none\n");
            }
        }
        return state.toString();
    }
}
