// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.cluster.replica.StatusOverrideStore;
import io.tagbahn.server.store.OperatorStatus;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists status overrides. After a header, each line has these tab-separated fields: status, the time the instance
 * disappeared in epoch milliseconds ({@code -} if it is registered), version, instance id and reason. The last line
 * gives the count.
 *
 * <p>Cleared overrides are in a second file of the same format, with the suffix {@code -cleared}, because older versions
 * would refuse to start with them in the first. Where both have an instance, the higher version counts.
 *
 * <p>Each file is replaced atomically. Changes that arrive during a write are batched into the next.
 */
public final class OperatorStatusFile implements StatusOverrideStore, AutoCloseable {

    static final String NAME = "operator-statuses";

    private static final Logger log = LoggerFactory.getLogger(OperatorStatusFile.class);
    private static final String HEADER = "tagbahn operator statuses 2";
    /** The header of the older format, which has no version field. */
    private static final String HEADER_V1 = "tagbahn operator statuses 1";

    private static final String PRESENT = "-";

    private final StoredFile file;
    private final StoredFile clearedFile;
    private final ExecutorService writer;
    private final DiskWriter disk;

    /** Used by one write at a time. */
    private List<OperatorStatus> savedCleared = List.of();

    /** Null if the file's content is unknown. Used by one write at a time. */
    private @Nullable Set<OperatorStatus> savedActive;

    private List<OperatorStatus> latest = List.of();
    private @Nullable CompletableFuture<Void> next;

    public OperatorStatusFile(DataDirectory directory) {
        this.disk = directory.writer();
        this.file = directory.stored(NAME, DiskWriter.Content.OVERRIDES);
        this.clearedFile = directory.stored(NAME + "-cleared", DiskWriter.Content.OVERRIDES);
        this.writer = Executors.newSingleThreadExecutor(Threads.daemon("operator-status-file"));
    }

    /** @throws UncheckedIOException if the file exists but is unreadable; an override must never be lost silently */
    public List<OperatorStatus> load() {
        savedCleared = load(clearedFile);
        return Stream.concat(load(file).stream(), savedCleared.stream()).toList();
    }

    private static List<OperatorStatus> load(StoredFile file) {
        try {
            Optional<List<String>> lines = file.loadLines();
            return lines.isPresent() ? parse(lines.get()) : List.of();
        } catch (IOException e) {
            file.disown();
            throw new UncheckedIOException(
                    file.path() + ": " + Causes.reason(e) + "; move the file away to start without its overrides", e);
        }
    }

    private static List<OperatorStatus> parse(List<String> lines) throws IOException {
        int last = lines.size() - 1;
        boolean version1 = last >= 1 && lines.get(0).equals(HEADER_V1);
        if (last < 1
                || !(version1 || lines.get(0).equals(HEADER))
                || !lines.get(last).equals(end(last - 1))) {
            throw new IOException("the status override file is truncated or corrupt");
        }
        List<OperatorStatus> overrides = new ArrayList<>();
        for (int i = 1; i < last; i++) {
            String[] parts = lines.get(i).split("\t", version1 ? 4 : 5);
            try {
                int id = version1 ? 2 : 3;
                overrides.add(new OperatorStatus(
                        new InstanceId(parts[id]),
                        InstanceStatus.valueOf(parts[0]),
                        parts[id + 1],
                        version1 ? 1 : Long.parseLong(parts[2]),
                        parts[1].equals(PRESENT) ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(parts[1]))));
            } catch (RuntimeException e) {
                throw new IOException("cannot parse line " + (i + 1) + ": " + e.getMessage(), e);
            }
        }
        return overrides;
    }

    private static String end(int count) {
        return "end " + count;
    }

    private static String format(List<OperatorStatus> overrides) {
        StringBuilder text = new StringBuilder(HEADER).append('\n');
        for (OperatorStatus override : overrides) {
            OptionalLong gone = override.goneSinceEpochMillis();
            text.append(override.status()).append('\t');
            text.append(gone.isPresent() ? Long.toString(gone.getAsLong()) : PRESENT)
                    .append('\t');
            text.append(override.version()).append('\t');
            text.append(override.id()).append('\t').append(override.reason()).append('\n');
        }
        return text.append(end(overrides.size())).append('\n').toString();
    }

    @Override
    public synchronized CompletionStage<Void> save(List<OperatorStatus> overrides) {
        latest = overrides;
        CompletableFuture<Void> waiting = next;
        if (waiting == null) {
            waiting = new CompletableFuture<>();
            next = waiting;
            writer.execute(this::write);
        }
        return waiting;
    }

    private void write() {
        List<OperatorStatus> overrides;
        CompletableFuture<Void> written;
        synchronized (this) {
            overrides = latest;
            written = next;
            next = null;
        }
        if (written == null) {
            return;
        }
        if (disk.writeOrRetry(DiskWriter.Content.OVERRIDES, file.path(), () -> replace(overrides))) {
            written.complete(null);
        } else {
            written.completeExceptionally(new NotReady(
                    "the status is in effect but not on disk, so a restart may lose it; check the node's free space"
                            + " and its log",
                    Optional.empty()));
        }
    }

    /** Orders the two writes so that a crash between them loses neither an override nor its clearing. */
    private void replace(List<OperatorStatus> overrides) throws IOException {
        List<OperatorStatus> active = new ArrayList<>();
        List<OperatorStatus> cleared = new ArrayList<>();
        overrides.forEach(override -> (override.isCleared() ? cleared : active).add(override));
        if (!new HashSet<>(savedCleared).containsAll(cleared)) {
            Set<InstanceId> setAgain = active.stream().map(OperatorStatus::id).collect(Collectors.toSet());
            savedCleared.stream().filter(old -> setAgain.contains(old.id())).forEach(cleared::add);
            clearedFile.replace(format(cleared));
            savedCleared = cleared;
        }
        Set<OperatorStatus> before = savedActive;
        Set<OperatorStatus> after = new HashSet<>(active);
        if (after.equals(before)) {
            return;
        }
        savedActive = null;
        if (before != null && before.containsAll(after) && areCleared(before, after)) {
            file.tidy(format(active));
        } else {
            file.replace(format(active));
        }
        savedActive = after;
    }

    /** Returns true if the file of cleared overrides already supersedes each one that has gone. */
    private boolean areCleared(Set<OperatorStatus> before, Set<OperatorStatus> after) {
        Map<InstanceId, Long> versions =
                savedCleared.stream().collect(Collectors.toMap(OperatorStatus::id, OperatorStatus::version, Math::max));
        return before.stream()
                .allMatch(old -> after.contains(old) || versions.getOrDefault(old.id(), 0L) > old.version());
    }

    /** Waits up to two seconds for a pending write. */
    @Override
    public void close() {
        writer.shutdown();
        try {
            if (!writer.awaitTermination(2, TimeUnit.SECONDS)) {
                log.error("status overrides may be lost: timed out writing {}", file.path());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
