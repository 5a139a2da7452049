// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.server.cluster.replica.OverrideStore;
import io.tagbahn.server.store.OperatorStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Persists status overrides. After a header, each line has these tab-separated fields: status, the time the instance
 * disappeared in epoch milliseconds ({@code -} if it is registered), version, instance id and reason. The last line
 * gives the count.
 *
 * <p>Cleared overrides are in a second file of the same format, with the suffix {@code -cleared}, because older versions
 * would refuse to start with them in the first. Where both have an instance, the higher version counts.
 *
 * <p>Each file is replaced atomically.
 */
public final class OperatorStatusFile implements OverrideStore, AutoCloseable {

    static final String NAME = "operator-statuses";

    private static final String HEADER = "tagbahn operator statuses 2";
    /** The header of the older format, which has no version field. */
    private static final String HEADER_V1 = "tagbahn operator statuses 1";

    private static final String PRESENT = "-";

    private final StoredFile file;
    private final StoredFile clearedFile;
    private final SidecarFile authors;
    private final SidecarFile services;
    private final OperatorWeightFile weights;
    private final BatchedWriter writer;

    /** Used by one write at a time. */
    private List<OperatorStatus> savedCleared = List.of();

    /** Null if the file's content is unknown. Used by one write at a time. */
    private @Nullable Set<OperatorStatus> savedActive;

    private volatile List<OperatorStatus> latest = List.of();

    public OperatorStatusFile(DataDirectory directory) {
        this.file = directory.stored(NAME, DiskWriter.Content.OVERRIDES);
        this.clearedFile = directory.stored(NAME + "-cleared", DiskWriter.Content.OVERRIDES);
        this.authors = new SidecarFile(directory, "authors-of-overrides");
        this.services = new SidecarFile(directory, "services-of-statuses");
        this.weights = new OperatorWeightFile(directory);
        this.writer =
                new BatchedWriter(directory.writer(), DiskWriter.Content.OVERRIDES, file.path(), () -> replace(latest));
    }

    /** @throws UncheckedIOException if the file exists but is unreadable; an override must never be lost silently */
    public List<OperatorStatus> load() {
        savedCleared = load(clearedFile);
        Stream<OperatorStatus> statuses = Stream.concat(load(file).stream(), savedCleared.stream())
                .map(each -> each.withOrigin(
                        authors.of(each.id().value(), each.version()),
                        services.of(each.id().value(), each.version())));
        return Stream.concat(statuses, weights.load().stream()).toList();
    }

    private static List<OperatorStatus> load(StoredFile file) {
        return CountedLines.load(
                file,
                "status override",
                Map.of(HEADER, OperatorStatusFile::parse, HEADER_V1, OperatorStatusFile::parseVersion1));
    }

    private static OperatorStatus parse(String line) {
        String[] fields = line.split("\t", 5);
        return new OperatorStatus(
                new InstanceId(fields[3]),
                InstanceStatus.valueOf(fields[0]),
                fields[4],
                Long.parseLong(fields[2]),
                fields[1].equals(PRESENT) ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(fields[1])));
    }

    private static OperatorStatus parseVersion1(String line) {
        String[] fields = line.split("\t", 3);
        return parse(String.join("\t", fields[0], fields[1], "1", fields[2]));
    }

    private static String format(List<OperatorStatus> overrides) {
        return CountedLines.format(
                HEADER, overrides.stream().map(OperatorStatusFile::line).toList());
    }

    private static String line(OperatorStatus override) {
        OptionalLong gone = override.goneSinceEpochMillis();
        return override.status() + "\t" + (gone.isPresent() ? Long.toString(gone.getAsLong()) : PRESENT) + "\t"
                + override.version() + "\t" + override.id().value() + "\t" + override.reason();
    }

    @Override
    public CompletionStage<Void> save(List<OperatorStatus> overrides) {
        latest = overrides;
        return writer.requestOrFail(
                "the status is in effect but not on disk, so a restart may lose it; check the node's free space and its log");
    }

    private void replace(List<OperatorStatus> overrides) throws IOException {
        replaceStatuses(overrides.stream()
                .flatMap(each -> each.withoutWeight().stream())
                .toList());
        weights.replace(overrides);
    }

    /** Orders the two writes so that a crash between them loses neither an override nor its clearing. */
    private void replaceStatuses(List<OperatorStatus> overrides) throws IOException {
        List<OperatorStatus> active = new ArrayList<>();
        List<OperatorStatus> cleared = new ArrayList<>();
        overrides.forEach(override -> (override.isCleared() ? cleared : active).add(override));
        if (!new HashSet<>(savedCleared).containsAll(cleared)) {
            Set<InstanceId> setAgain = active.stream().map(OperatorStatus::id).collect(Collectors.toSet());
            savedCleared.stream().filter(old -> setAgain.contains(old.id())).forEach(cleared::add);
            clearedFile.replace(format(cleared));
            savedCleared = cleared;
        }
        authors.replace(fields(active, OperatorStatus::author));
        services.replace(fields(active, OperatorStatus::service));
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

    private static Map<String, SidecarFile.Change> fields(
            List<OperatorStatus> overrides, Function<OperatorStatus, String> field) {
        Map<String, SidecarFile.Change> byId = new HashMap<>();
        overrides.forEach(
                each -> byId.put(each.id().value(), new SidecarFile.Change(each.version(), field.apply(each))));
        return byId;
    }

    /** Returns true if the file of cleared overrides already supersedes each one that has gone. */
    private boolean areCleared(Set<OperatorStatus> before, Set<OperatorStatus> after) {
        Map<InstanceId, Long> versions =
                savedCleared.stream().collect(Collectors.toMap(OperatorStatus::id, OperatorStatus::version, Math::max));
        return before.stream()
                .allMatch(old -> after.contains(old) || versions.getOrDefault(old.id(), 0L) > old.version());
    }

    @Override
    public void close() {
        writer.close();
    }
}
