// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.server.protocol.WeightOverride;
import io.tagbahn.server.store.OperatorStatus;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Persists weight overrides for {@link OperatorStatusFile}, in a file that earlier releases leave alone. Not thread-safe.
 *
 * <p>Each line has these tab-separated fields: weight ({@code -} once cleared), the time the instance disappeared in epoch
 * milliseconds ({@code -} if it is registered), version, instance id, author and reason.
 */
final class OperatorWeightFile {

    static final String NAME = "operator-weights";

    private static final String HEADER = "tagbahn operator weights 1";
    private static final String NONE = "-";

    private final StoredFile file;
    private final SidecarFile services;

    /** Null if the file's content is unknown. */
    private @Nullable List<String> saved = List.of();

    OperatorWeightFile(DataDirectory directory) {
        this.file = directory.stored(NAME, DiskWriter.Content.OVERRIDES);
        this.services = new SidecarFile(directory, "services-of-weights");
    }

    /** @throws java.io.UncheckedIOException if the file exists but is unreadable */
    List<OperatorStatus> load() {
        List<OperatorStatus> overrides = CountedLines.load(file, "weight override", Map.of(HEADER, this::parse));
        saved = lines(overrides);
        return overrides;
    }

    /** Writes the weights of these overrides, unless the file has them already. */
    void replace(List<OperatorStatus> overrides) throws IOException {
        Map<String, SidecarFile.Change> byId = new HashMap<>();
        overrides.forEach(each -> byId.put(
                each.id().value(),
                new SidecarFile.Change(each.weight().version(), each.weight().service())));
        services.replace(byId);
        List<String> lines = lines(overrides);
        if (!lines.equals(saved)) {
            saved = null;
            file.replace(CountedLines.format(HEADER, lines));
            saved = lines;
        }
    }

    private OperatorStatus parse(String line) {
        String[] fields = line.split("\t", 6);
        OptionalInt value = fields[0].equals(NONE) ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(fields[0]));
        OptionalLong gone = fields[1].equals(NONE) ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(fields[1]));
        long version = Long.parseLong(fields[2]);
        WeightOverride weight =
                new WeightOverride(value, fields[5], version, fields[4], services.of(fields[3], version));
        return new OperatorStatus(new InstanceId(fields[3]), InstanceStatus.UP, "", 0, gone, "", "", weight);
    }

    private static List<String> lines(List<OperatorStatus> overrides) {
        return overrides.stream()
                .filter(override -> override.weight().version() > 0)
                .map(OperatorWeightFile::line)
                .toList();
    }

    private static String line(OperatorStatus override) {
        WeightOverride weight = override.weight();
        OptionalLong gone = override.goneSinceEpochMillis();
        return String.join(
                "\t",
                weight.isSet() ? Integer.toString(weight.value().getAsInt()) : NONE,
                gone.isPresent() ? Long.toString(gone.getAsLong()) : NONE,
                Long.toString(weight.version()),
                override.id().value(),
                weight.author(),
                weight.reason());
    }
}
