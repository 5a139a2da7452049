// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text;

import io.tagbahn.annotation.Internal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Set;

/**
 * Writes files so that they survive a power failure. When a method returns, the file's content and its entry in the
 * directory have both been synced.
 *
 * @hidden
 */
@Internal
public final class DurableFiles {

    /** What a file system answers if it has no way to sync a directory: EINVAL and ENOTSUP. */
    private static final Set<String> UNSUPPORTED = Set.of("Invalid argument", "Operation not supported");

    /** The size of one write. The JDK copies each write to a native buffer, which it then keeps. */
    private static final int WRITE_BYTES_MAX = 64 << 10;

    /** Writes the content of a new file. It must not close the channel. */
    @FunctionalInterface
    public interface Content {

        void writeTo(FileChannel channel) throws IOException;

        static Content of(String text) {
            return of(text.getBytes(StandardCharsets.UTF_8));
        }

        static Content of(byte[] bytes) {
            return channel -> {
                for (int at = 0; at < bytes.length; ) {
                    at += channel.write(ByteBuffer.wrap(bytes, at, Math.min(WRITE_BYTES_MAX, bytes.length - at)));
                }
            };
        }
    }

    private DurableFiles() {}

    /**
     * Replaces a file atomically: it always has either the whole old content or the whole new content. Only one process
     * may write the file, because the temporary file is always {@code FILE.new}.
     */
    public static void replace(Path file, Content content) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".new");
        FileChannel channel = FileChannel.open(
                temporary, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING);
        try {
            fill(channel, content);
            rename(temporary, file);
        } finally {
            // A partial file would keep the last free blocks from smaller files.
            Files.deleteIfExists(temporary);
        }
    }

    /** Replaces a file atomically with one that only its owner can read. Several processes may do so at once. */
    public static void replacePrivate(Path file, Content content) throws IOException {
        Path temporary = Files.createTempFile(directoryOf(file), ".tagbahn", ".new"); // mode 600
        try {
            fill(FileChannel.open(temporary, StandardOpenOption.WRITE), content);
            rename(temporary, file);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    /**
     * Creates a file that only its owner can read. After a failure, the file does not exist.
     *
     * @throws FileAlreadyExistsException if the name is taken, even by a symbolic link
     */
    public static void createPrivate(Path file, Content content) throws IOException {
        FileChannel channel = FileChannel.open(
                file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), permissions(file, "rw-------"));
        try {
            fill(channel, content);
            syncDirectoryOf(file);
        } catch (IOException e) {
            Files.deleteIfExists(file);
            throw e;
        }
    }

    private static void fill(FileChannel channel, Content content) throws IOException {
        try (channel) {
            content.writeTo(channel);
            channel.force(true);
        }
    }

    /** Renames a file atomically within its directory, replacing any file that has the new name. */
    public static void rename(Path file, Path newName) throws IOException {
        Files.move(file, newName, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        syncDirectoryOf(newName);
    }

    /** Deletes a file if it exists. */
    public static void delete(Path file) throws IOException {
        if (Files.deleteIfExists(file)) {
            syncDirectoryOf(file);
        }
    }

    /** Creates a directory and its parents, unless they exist. */
    public static void createDirectories(Path directory) throws IOException {
        createDirectories(directory, new FileAttribute<?>[0]);
    }

    /** Like {@link #createDirectories}, but only its owner can use a new directory. This does not apply to parents. */
    public static void createPrivateDirectory(Path directory) throws IOException {
        createDirectories(directory, permissions(directory, "rwx------"));
    }

    private static void createDirectories(Path directory, FileAttribute<?>[] attributes) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        if (Files.notExists(directoryOf(directory))) {
            createDirectories(directoryOf(directory));
        }
        Files.createDirectories(directory, attributes);
        syncDirectoryOf(directory);
    }

    private static FileAttribute<?>[] permissions(Path file, String permissions) {
        return file.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    /** Makes the creation, renaming or deletion of a file durable, unless the platform offers no way to do so. */
    public static void syncDirectoryOf(Path file) throws IOException {
        Path directory = directoryOf(file);
        FileChannel channel;
        try {
            channel = FileChannel.open(directory);
        } catch (AccessDeniedException e) {
            return; // Windows cannot open a directory, and neither can a user who may only write to it.
        }
        try (channel) {
            channel.force(true);
        } catch (IOException e) {
            if (!UNSUPPORTED.contains(String.valueOf(e.getMessage()))) {
                FileSystemException failure = new FileSystemException(
                        directory.toString(), null, "cannot sync the directory: " + Causes.reason(e));
                failure.initCause(e);
                throw failure;
            }
        }
    }

    private static Path directoryOf(Path file) {
        Path absolute = file.toAbsolutePath();
        return Objects.requireNonNullElse(absolute.getParent(), absolute);
    }
}
