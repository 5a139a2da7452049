// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.concurrent.Threads;
import io.tagbahn.server.service.gateway.Audit;
import io.tagbahn.server.service.gateway.AuditEntry;
import io.tagbahn.text.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An audit log with one JSON object per line, written on a dedicated thread and rotated by size. Each entry also goes
 * to the logger {@code io.tagbahn.audit}.
 */
public final class AuditFile implements Audit, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(AuditFile.class);
    private static final Logger auditLog = LoggerFactory.getLogger("io.tagbahn.audit");

    private static final long BYTES_DEFAULT = 10_000_000;
    private static final int FILES_DEFAULT = 5;

    /** When the queue is full, entries go only to the logger. */
    private static final int WAITING_MAX = 1_000;

    private static final int IDLE_SECONDS = 10;
    private static final int CLOSE_SECONDS = 2;

    private final Path file;
    private final DiskWriter disk;
    private final long bytesMax;
    private final int filesMax;
    /** The entries that are not on disk yet, oldest first. */
    private final Queue<String> waiting = new ArrayBlockingQueue<>(WAITING_MAX);
    /** One queued task is enough, because each writes all waiting entries. */
    private final ThreadPoolExecutor writer = new ThreadPoolExecutor(
            1,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(1),
            Threads.daemon("audit"),
            new ThreadPoolExecutor.DiscardPolicy());

    public AuditFile(Path file, DiskWriter disk) {
        this(file, disk, BYTES_DEFAULT, FILES_DEFAULT);
    }

    /**
     * Creates an audit log.
     *
     * @param bytesMax the size at which the file is rotated
     * @param filesMax the number of rotated files to keep; {@code .1} is the newest
     */
    public AuditFile(Path file, DiskWriter disk, long bytesMax, int filesMax) {
        this.file = file;
        this.disk = disk;
        this.bytesMax = bytesMax;
        this.filesMax = filesMax;
        writer.allowCoreThreadTimeOut(true);
    }

    @Override
    public void record(AuditEntry entry) {
        String line = entry.toJson();
        auditLog.info("{}", line);
        if (!waiting.offer(line)) {
            log.warn("the write queue of {} is full; an audit entry appears only in this log", file);
        }
        writer.execute(() -> disk.writeOrRetry(DiskWriter.Content.AUDIT, file, this::writeWaiting));
    }

    private void writeWaiting() throws IOException {
        while (!waiting.isEmpty()) {
            if (size() >= bytesMax) {
                rotate();
            }
            long room = bytesMax - size();
            StringBuilder text = new StringBuilder(endsInMidLine() ? "\n" : ""); // ends a line that a crash has cut off
            int count = 0;
            for (Iterator<String> lines = waiting.iterator();
                    lines.hasNext() && (count == 0 || text.length() < room);
                    count++) {
                text.append(lines.next()).append('\n');
            }
            append(text.toString());
            for (int i = 0; i < count; i++) {
                waiting.remove();
            }
        }
    }

    /** Appends and syncs all of the text, or nothing. */
    private void append(String text) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            long size = channel.size();
            try {
                DurableFiles.Content.of(text).writeTo(channel);
                channel.force(false);
                if (size == 0) {
                    DurableFiles.syncDirectoryOf(file); // which also covers the renames of a rotation
                }
            } catch (IOException e) {
                channel.truncate(size);
                throw e;
            }
        }
    }

    private boolean endsInMidLine() throws IOException {
        long size = size();
        if (size == 0) {
            return false;
        }
        try (FileChannel channel = FileChannel.open(file)) {
            ByteBuffer last = ByteBuffer.allocate(1);
            return channel.read(last, size - 1) == 1 && last.get(0) != '\n';
        }
    }

    private long size() throws IOException {
        try {
            return Files.size(file);
        } catch (NoSuchFileException e) {
            return 0;
        }
    }

    private void rotate() throws IOException {
        for (int number = filesMax; number > 0; number--) {
            Path from = number == 1 ? file : numbered(number - 1);
            if (Files.exists(from)) {
                Files.move(from, numbered(number), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private Path numbered(int number) {
        return file.resolveSibling(file.getFileName() + "." + number);
    }

    /** Waits up to two seconds for queued entries. */
    @Override
    public void close() {
        writer.shutdown();
        try {
            if (!writer.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                log.warn("some audit entries were not written to {}", file);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
