// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.server.callers.CallerLogPage;
import io.tagbahn.server.callers.cluster.CallerLogStore;
import io.tagbahn.server.edge.peer.WireCallerLog;
import io.tagbahn.text.Causes;
import io.tagbahn.text.DurableFiles;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's part of the record of callers in the file {@code callers}: a sequence of pages, each with its length and checksum. Unlike a
 * {@link StoredFile}, it is not kept in memory a second time, and its loss does not stop the node.
 */
public final class CallerLogFile implements CallerLogStore {

    private static final Logger log = LoggerFactory.getLogger(CallerLogFile.class);

    private static final String NAME = "callers";
    private static final int PAGE_BYTES_MAX = 16 << 20;

    private final DataDirectory directory;
    private final Path path;

    public CallerLogFile(DataDirectory directory) {
        this.directory = directory;
        this.path = directory.file(NAME);
    }

    @Override
    public Contents load(Consumer<CallerLogPage> visitor) {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(path)))) {
            CallerLogPage page;
            do {
                page = read(in);
                visitor.accept(page);
            } while (page.next().isPresent());
            return Contents.WHOLE;
        } catch (NoSuchFileException e) {
            return directory.lastUse().isEmpty() ? Contents.NEW : Contents.PARTIAL;
        } catch (IOException e) {
            log.warn(
                    "cannot read {}: {}; the record of callers is incomplete",
                    path,
                    e instanceof EOFException ? "it ends early" : Causes.reason(e));
            return Contents.PARTIAL;
        }
    }

    private static CallerLogPage read(DataInputStream in) throws IOException {
        int length = in.readInt();
        int checksum = in.readInt();
        if (length > 0 && length <= PAGE_BYTES_MAX) {
            byte[] bytes = in.readNBytes(length);
            if (bytes.length == length && checksum(bytes) == checksum) {
                return WireCallerLog.fromBytes(bytes);
            }
        }
        throw new IOException("it is damaged");
    }

    @Override
    public boolean save(Supplier<Iterator<CallerLogPage>> pages) {
        return directory.writer().writeOrRetry(DiskWriter.Content.CALLERS, path, () -> {
            directory.prepareFor(NAME);
            DurableFiles.replace(path, channel -> {
                for (Iterator<CallerLogPage> each = pages.get(); each.hasNext(); ) {
                    byte[] bytes = WireCallerLog.toBytes(each.next());
                    DurableFiles.Content.of(ByteBuffer.allocate(2 * Integer.BYTES)
                                    .putInt(bytes.length)
                                    .putInt(checksum(bytes))
                                    .array())
                            .writeTo(channel);
                    DurableFiles.Content.of(bytes).writeTo(channel);
                }
            });
        });
    }

    private static int checksum(byte[] bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes);
        return (int) checksum.getValue();
    }
}
