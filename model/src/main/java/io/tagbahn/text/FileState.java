// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text;

import io.tagbahn.annotation.Internal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;

/**
 * The attributes that reveal a change to a file without reading it.
 *
 * @param identity the device and inode, where the platform has them
 * @hidden
 */
@Internal
public record FileState(String identity, long bytes, FileTime modified) {

    /** The state of a file that does not exist or cannot be reached. */
    public static final FileState MISSING = new FileState("", -1, FileTime.fromMillis(0));

    public static FileState of(Path file) {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return new FileState(
                    String.valueOf(attributes.fileKey()), attributes.size(), attributes.lastModifiedTime());
        } catch (IOException e) {
            return MISSING;
        }
    }
}
