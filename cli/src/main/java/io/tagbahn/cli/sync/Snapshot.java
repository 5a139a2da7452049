// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.sync;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import io.tagbahn.client.OntologyFile;
import io.tagbahn.model.AdminState;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.text.Causes;
import io.tagbahn.text.DurableFiles;
import io.tagbahn.text.Plural;
import io.tagbahn.text.TextFile;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * A backup of everything that a cluster keeps on disk, and its file.
 *
 * <p>The file is a ZIP archive, so every entry has a checksum and standard tools can open it. {@code manifest.json} comes
 * first. It has the format's version, the origin, the tokens, the status overrides and the list of ontologies. {@code
 * instances.yaml}, in the format of {@code apply}, and {@code ontologies/N} follow.
 *
 * <p>The overrides and instances named so far are those of the default namespace. Version 2 adds the definitions and overrides
 * of namespaces to the manifest, and the files {@code namespaces/NAME/instances.yaml}. It is written only if there are any, and
 * releases without namespaces refuse it. In the same way, version 3 adds weight overrides to each namespace.
 *
 * @param history the file {@code concept-history.gz}, which earlier releases neither write nor read; absent if there is no history
 * @param namespaces the default namespace first
 */
record Snapshot(
        List<OntologyFile> ontologies, Optional<byte[]> history, List<String> tokens, List<Contents> namespaces) {

    /** A namespace with what the cluster keeps on disk for it. */
    record Contents(
            NamespaceInfo definition,
            List<AdminState.OverriddenStatus> overrides,
            List<AdminState.OverriddenWeight> weights,
            Map<InstanceId, ServiceName> services,
            List<RegisterRequest> registrations) {

        Namespace name() {
            return definition.name();
        }

        private @Nullable String serviceOf(InstanceId id) {
            ServiceName service = services.get(id);
            return service == null ? null : service.value();
        }

        /** Returns true for the default namespace as a new cluster defines it. */
        boolean isPredefined() {
            return definition.equals(PREDEFINED);
        }
    }

    static final NamespaceInfo PREDEFINED = new NamespaceInfo(Namespace.DEFAULT, List.of());

    private static final int VERSION_WITHOUT_NAMESPACES = 1;
    private static final int VERSION_WITHOUT_WEIGHTS = 2;
    private static final int VERSION = 3;
    private static final String MANIFEST = SnapshotArchive.MANIFEST;
    private static final String INSTANCES = "instances.yaml";
    private static final String ONTOLOGIES = "ontologies/";
    private static final String HISTORY = "concept-history.gz";

    private record Manifest(
            int version,
            List<OntologyEntry> ontologies,
            List<String> tokens,
            List<OverrideEntry> overrides,
            @Nullable List<NamespaceEntry> namespaces,
            @Nullable SnapshotOrigin origin) {}

    /**
     * @param overrides absent for the default namespace
     * @param weights absent if there are none
     */
    private record NamespaceEntry(
            String name,
            List<String> fallback,
            @Nullable Integer instancesMax,
            @Nullable List<OverrideEntry> overrides,
            @Nullable List<WeightEntry> weights) {}

    private record OntologyEntry(String iri, String mediaType) {}

    private record OverrideEntry(
            String id,
            String status,
            String reason,
            @Nullable String service) {}

    private record WeightEntry(
            String id,
            @Nullable Integer weight,
            String reason,
            @Nullable String service) {}

    String summary() {
        return (namespaces.size() > 1 ? Plural.of(namespaces.size(), "namespace") + ", " : "")
                + Plural.of(ontologies.size(), "ontology", "ontologies") + ", "
                + Plural.of(tokens.size(), "token") + ", "
                + Plural.of(overrideCount(), "status override")
                + (weightCount() > 0 ? ", " + Plural.of(weightCount(), "weight override") : "") + " and "
                + Plural.of(registrationCount(), "persistent registration");
    }

    /** Returns whether a new cluster could have this. Tokens are created at its start, and overrides come and go. */
    boolean isBlank() {
        return ontologies.isEmpty()
                && registrationCount() == 0
                && namespaces.stream().allMatch(Contents::isPredefined);
    }

    int overrideCount() {
        return namespaces.stream().mapToInt(each -> each.overrides().size()).sum();
    }

    int weightCount() {
        return namespaces.stream().mapToInt(each -> each.weights().size()).sum();
    }

    int registrationCount() {
        return namespaces.stream().mapToInt(each -> each.registrations().size()).sum();
    }

    private static String instancesFile(Namespace namespace) {
        return namespace.isDefault() ? INSTANCES : "namespaces/" + namespace + "/" + INSTANCES;
    }

    /**
     * Replaces the file atomically with one that only its owner can read.
     *
     * @param keptAs the name that the present file gets once the new one is written, if it is to be kept
     */
    void save(Path file, SnapshotOrigin origin, Optional<Path> keptAs) throws IOException {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new IOException("not a regular file");
        }
        Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
        DurableFiles.replacePrivate(target, channel -> {
            OutputStream keptOpen = new BufferedOutputStream(Channels.newOutputStream(channel)) {
                @Override
                public void close() throws IOException {
                    flush();
                }
            };
            try (ZipOutputStream zip = new ZipOutputStream(keptOpen)) {
                writeEntries(zip, origin);
            }
            if (keptAs.isPresent()) {
                Files.move(target, keptAs.get());
            }
        });
    }

    /** Returns the lowest version that can hold the contents. */
    private int version() {
        if (weightCount() > 0) {
            return VERSION;
        }
        return namespaces.stream().allMatch(Contents::isPredefined)
                ? VERSION_WITHOUT_NAMESPACES
                : VERSION_WITHOUT_WEIGHTS;
    }

    private Manifest manifest(SnapshotOrigin origin) {
        boolean plain = version() == VERSION_WITHOUT_NAMESPACES;
        return new Manifest(
                version(),
                ontologies.stream()
                        .map(document -> new OntologyEntry(document.iri().value(), document.mediaType()))
                        .toList(),
                tokens,
                overrideEntries(namespaces.get(0)),
                plain ? null : namespaces.stream().map(Snapshot::entry).toList(),
                origin);
    }

    private static NamespaceEntry entry(Contents namespace) {
        OptionalInt limit = namespace.definition().instancesMax();
        return new NamespaceEntry(
                namespace.name().name(),
                namespace.definition().fallback().stream().map(Namespace::name).toList(),
                limit.isPresent() ? limit.getAsInt() : null,
                namespace.name().isDefault() ? null : overrideEntries(namespace),
                namespace.weights().isEmpty() ? null : weightEntries(namespace));
    }

    private static List<WeightEntry> weightEntries(Contents namespace) {
        return namespace.weights().stream()
                .map(override -> new WeightEntry(
                        override.id().value(),
                        override.weight(),
                        override.reason(),
                        namespace.serviceOf(override.id())))
                .toList();
    }

    private static List<OverrideEntry> overrideEntries(Contents namespace) {
        return namespace.overrides().stream()
                .map(override -> new OverrideEntry(
                        override.id().value(),
                        override.status().name(),
                        override.reason(),
                        namespace.serviceOf(override.id())))
                .toList();
    }

    private void writeEntries(ZipOutputStream zip, SnapshotOrigin origin) throws IOException {
        Map<String, byte[]> entries = new LinkedHashMap<>();
        entries.put(MANIFEST, new Gson().toJson(manifest(origin)).getBytes(StandardCharsets.UTF_8));
        for (Contents namespace : namespaces) {
            StringBuilder instances = new StringBuilder();
            InstancesWriter.write(
                    namespace.registrations(), line -> instances.append(line).append('\n'));
            entries.put(instancesFile(namespace.name()), instances.toString().getBytes(StandardCharsets.UTF_8));
        }
        for (int i = 0; i < ontologies.size(); i++) {
            entries.put(ONTOLOGIES + i, ontologies.get(i).document());
        }
        history.ifPresent(bytes -> entries.put(HISTORY, bytes));
        if (entries.values().stream().mapToLong(bytes -> bytes.length).sum() > SnapshotArchive.BYTES_MAX) {
            throw SnapshotArchive.tooLarge();
        }
        for (Map.Entry<String, byte[]> entry : entries.entrySet()) {
            zip.putNextEntry(new ZipEntry(entry.getKey()));
            zip.write(entry.getValue());
        }
    }

    /**
     * Reads and checks a whole file.
     *
     * @throws InvalidArgument if it is unreadable, damaged or has another version
     */
    static Snapshot load(Path file) {
        try {
            return of(SnapshotArchive.read(file));
        } catch (ZipException | EOFException | JsonParseException | IllegalArgumentException e) {
            throw new InvalidArgument(file.toString(), "the snapshot is damaged: " + Causes.reason(e));
        } catch (IOException e) {
            throw new InvalidArgument(file.toString(), Causes.reason(e));
        }
    }

    /** Reads only the origin. It is empty if the file is unreadable or damaged, or if an earlier release saved it. */
    static Optional<SnapshotOrigin> originOf(Path file) {
        try {
            String manifest = new String(SnapshotArchive.manifestOf(file), StandardCharsets.UTF_8);
            return Optional.ofNullable(new Gson().fromJson(manifest, Manifest.class))
                    .map(Manifest::origin);
        } catch (IOException | JsonParseException _) {
            return Optional.empty();
        }
    }

    private static Snapshot of(Map<String, byte[]> entries) throws IOException {
        Manifest manifest = present(
                new Gson()
                        .fromJson(
                                new String(present(entries.get(MANIFEST), MANIFEST), StandardCharsets.UTF_8),
                                Manifest.class),
                MANIFEST);
        if (manifest.version() < VERSION_WITHOUT_NAMESPACES || manifest.version() > VERSION) {
            throw new IOException("the snapshot has version " + manifest.version()
                    + " and this release reads versions up to " + VERSION + "; use the release that saved it");
        }
        List<OntologyFile> ontologies = new ArrayList<>();
        for (OntologyEntry entry : all(manifest.ontologies(), "ontologies")) {
            String name = ONTOLOGIES + ontologies.size();
            String mediaType = present(entry.mediaType(), "mediaType");
            ontologies.add(
                    OntologyFile.of(new Iri(present(entry.iri(), "iri")), mediaType, present(entries.get(name), name)));
        }
        List<NamespaceEntry> listed = manifest.version() > VERSION_WITHOUT_NAMESPACES || manifest.namespaces() != null
                ? all(manifest.namespaces(), "namespaces")
                : List.of(new NamespaceEntry(Namespace.DEFAULT.name(), List.of(), null, null, null));
        List<Contents> namespaces = new ArrayList<>();
        for (NamespaceEntry entry : listed) {
            NamespaceInfo definition = definition(entry);
            String file = instancesFile(definition.name());
            List<OverrideEntry> overrides =
                    all(definition.name().isDefault() ? manifest.overrides() : entry.overrides(), "overrides");
            List<WeightEntry> weights = entry.weights() == null ? List.of() : entry.weights();
            namespaces.add(new Contents(
                    definition,
                    overrides(overrides),
                    weights(weights),
                    services(overrides, weights),
                    InstancesReader.read(TextFile.decode(file, present(entries.get(file), file)))));
        }
        checkConsistent(namespaces);
        return new Snapshot(
                ontologies, Optional.ofNullable(entries.get(HISTORY)), all(manifest.tokens(), "tokens"), namespaces);
    }

    private static NamespaceInfo definition(NamespaceEntry entry) throws ZipException {
        Integer limit = entry.instancesMax();
        return new NamespaceInfo(
                new Namespace(present(entry.name(), "name")),
                all(entry.fallback(), "fallback").stream().map(Namespace::new).toList(),
                limit == null ? OptionalInt.empty() : OptionalInt.of(limit));
    }

    private static List<AdminState.OverriddenStatus> overrides(List<OverrideEntry> entries) throws ZipException {
        List<AdminState.OverriddenStatus> overrides = new ArrayList<>();
        for (OverrideEntry entry : entries) {
            overrides.add(new AdminState.OverriddenStatus(
                    new InstanceId(present(entry.id(), "id")),
                    InstanceStatus.valueOf(present(entry.status(), "status")),
                    present(entry.reason(), "reason")));
        }
        return overrides;
    }

    private static List<AdminState.OverriddenWeight> weights(List<WeightEntry> entries) throws ZipException {
        List<AdminState.OverriddenWeight> weights = new ArrayList<>();
        for (WeightEntry entry : all(entries, "weights")) {
            weights.add(new AdminState.OverriddenWeight(
                    new InstanceId(present(entry.id(), "id")),
                    present(entry.weight(), "weight"),
                    present(entry.reason(), "reason")));
        }
        return weights;
    }

    private static Map<InstanceId, ServiceName> services(List<OverrideEntry> overrides, List<WeightEntry> weights) {
        Map<InstanceId, ServiceName> services = new HashMap<>();
        overrides.forEach(entry -> addService(services, entry.id(), entry.service()));
        weights.forEach(entry -> addService(services, entry.id(), entry.service()));
        return services;
    }

    private static void addService(Map<InstanceId, ServiceName> services, String id, @Nullable String service) {
        if (service != null) {
            services.put(new InstanceId(id), new ServiceName(service));
        }
    }

    private static void checkConsistent(List<Contents> namespaces) throws ZipException {
        if (namespaces.isEmpty() || !namespaces.get(0).name().isDefault()) {
            throw new ZipException("the first namespace must be 'default'");
        }
        if (namespaces.stream().map(Contents::name).distinct().count() < namespaces.size()) {
            throw new ZipException("a namespace is listed twice");
        }
    }

    private static <T> List<T> all(@Nullable List<T> items, String name) throws ZipException {
        List<T> list = present(items, name);
        for (T item : list) {
            present(item, "an item of " + name);
        }
        return list;
    }

    private static <T> T present(@Nullable T value, String name) throws ZipException {
        if (value == null) {
            throw new ZipException(name + " is missing");
        }
        return value;
    }
}
