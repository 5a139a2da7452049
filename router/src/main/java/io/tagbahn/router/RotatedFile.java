// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

import io.tagbahn.text.FileState;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Appends to a log file, and opens it again if it has been renamed or deleted. It looks only at the first write after a
 * flush, so that no line is split between two files. Not thread-safe.
 */
public final class RotatedFile extends OutputStream {

    private final Path path;
    private OutputStream file;
    private String identity;
    private boolean flushed = true;

    public RotatedFile(Path path) throws IOException {
        this.path = path;
        this.file = open(path);
        this.identity = FileState.of(path).identity();
    }

    private static OutputStream open(Path path) throws IOException {
        return Files.newOutputStream(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    @Override
    public void write(int oneByte) throws IOException {
        current().write(oneByte);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        current().write(bytes, offset, length);
    }

    private OutputStream current() throws IOException {
        if (flushed && !FileState.of(path).identity().equals(identity)) {
            OutputStream rotated = file;
            file = open(path);
            identity = FileState.of(path).identity();
            rotated.close();
        }
        flushed = false;
        return file;
    }

    @Override
    public void flush() {
        flushed = true;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
