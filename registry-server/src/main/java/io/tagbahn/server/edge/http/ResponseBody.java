// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.tagbahn.server.limits.ResponseMemory;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the body of a response within the {@link ResponseMemory}. It grows in chunks, because doubling one array would take
 * up to three times the body's size.
 */
public final class ResponseBody extends OutputStream {

    private static final int CHUNK_BYTES_MIN = 512;
    private static final int CHUNK_BYTES_MAX = 1 << 16;

    private final ResponseMemory memory;
    private final List<byte[]> full = new ArrayList<>(0);
    private byte[] chunk = new byte[0];
    private int used;
    private int size;

    /** Writes a body. */
    @FunctionalInterface
    public interface Content {
        void writeTo(ResponseBody body) throws IOException;
    }

    private ResponseBody(ResponseMemory memory) {
        this.memory = memory;
    }

    /** Returns the bytes in an array of their exact size. Throws as {@link ResponseMemory#add} does. */
    public static ByteBuffer of(Content content) {
        try (ResponseMemory memory = new ResponseMemory()) {
            ResponseBody body = new ResponseBody(memory);
            content.writeTo(body);
            return body.joined();
        } catch (IOException e) {
            throw new UncheckedIOException(e); // cannot happen with an in-memory stream
        }
    }

    public int size() {
        return size;
    }

    @Override
    public void write(int octet) {
        write(new byte[] {(byte) octet}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        for (int done = 0; done < length; ) {
            if (used == chunk.length) {
                nextChunk(length - done);
            }
            int part = Math.min(length - done, chunk.length - used);
            System.arraycopy(bytes, offset + done, chunk, used, part);
            used += part;
            done += part;
            size = Math.addExact(size, part);
        }
    }

    /** The first chunk fits the first write, which is the whole of a small body. */
    private void nextChunk(int wanted) {
        int length = Math.min(CHUNK_BYTES_MAX, size == 0 ? wanted : Math.max(CHUNK_BYTES_MIN, size));
        memory.add(length);
        if (size > 0) {
            full.add(chunk);
        }
        chunk = new byte[length];
        used = 0;
    }

    private ByteBuffer joined() {
        if (full.isEmpty()) {
            return ByteBuffer.wrap(chunk);
        }
        ByteBuffer all = ByteBuffer.allocate(size);
        full.forEach(all::put);
        return all.put(chunk, 0, used).flip();
    }
}
