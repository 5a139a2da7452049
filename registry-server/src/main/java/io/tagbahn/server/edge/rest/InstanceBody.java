// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.Host;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Locality;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses the JSON bodies of the instance routes: registrations, heartbeats, overrides and lookups. */
final class InstanceBody {

    /** Only a memory bound. It is far above the node's own limits, which give better error messages. */
    private static final int TAGS_MAX = 1_000_001;

    private static final int ENTRIES_MAX = 10_000;
    private static final int CONCEPTS_MAX = 1_000;

    @FunctionalInterface
    private interface Field {
        void read(InstanceBody body, JsonReader json);
    }

    private static final Map<String, Field> FIELDS = Map.ofEntries(
            Map.entry("id", (body, json) -> body.id = json.text()),
            Map.entry("service", (body, json) -> body.service = json.text()),
            Map.entry("host", (body, json) -> body.host = json.text()),
            Map.entry("port", (body, json) -> body.port = json.integer()),
            Map.entry("namedPorts", (body, json) -> body.namedPorts = json.map(ENTRIES_MAX, json::integer)),
            Map.entry("locality", (body, json) -> body.locality = locality(json, "locality")),
            Map.entry("weight", (body, json) -> body.weight = json.integer()),
            Map.entry("metadata", (body, json) -> body.metadata = json.map(ENTRIES_MAX, json::text)),
            Map.entry("status", (body, json) -> body.status = InstanceFilter.status("status", json.text())),
            Map.entry("check", (body, json) -> body.check = Optional.of(CheckBody.read(json))),
            Map.entry("tags", (body, json) -> body.tags = json.list(TAGS_MAX, () -> tag(json))),
            Map.entry("concepts", (body, json) -> body.concepts = json.list(CONCEPTS_MAX, json::text)),
            Map.entry("leaseMillis", (body, json) -> body.lease = Optional.of(Duration.ofMillis(json.number()))),
            Map.entry("persistent", (body, json) -> body.persistent = json.bool()),
            Map.entry("mode", (body, json) -> body.mode = mode(json.text())),
            Map.entry("generation", (body, json) -> body.generation = OptionalLong.of(json.number())));

    private @Nullable String id;
    private @Nullable String service;
    private @Nullable String host;
    private @Nullable Integer port;
    private Map<String, Integer> namedPorts = Map.of();
    private Locality locality = Locality.UNKNOWN;
    private int weight = Instance.WEIGHT_DEFAULT;
    private Map<String, String> metadata = Map.of();
    private InstanceStatus status = InstanceStatus.UP;
    private Optional<HealthCheck> check = Optional.empty();
    private List<Tag> tags = List.of();
    private List<String> concepts = List.of();
    private Optional<Duration> lease = Optional.empty();
    private RegisterMode mode = RegisterMode.REPLACE;
    private OptionalLong generation = OptionalLong.empty();
    private boolean persistent;

    /** A registration, and the concepts that become tags of it once their names are resolved. */
    record Parsed(RegisterRequest request, List<String> concepts) {

        RegisterRequest with(List<Iri> resolved) {
            return new RegisterRequest(
                    request.instance(),
                    Stream.concat(request.tags().stream(), resolved.stream()).toList(),
                    request.lease(),
                    request.mode(),
                    request.generation(),
                    request.persistent());
        }
    }

    private InstanceBody() {}

    /**
     * Parses a registration.
     *
     * @param id the instance id from the URL; if empty, the body may give one
     */
    static Parsed read(ByteBuffer bytes, Optional<String> id) {
        InstanceBody body = JsonReader.read(bytes, json -> {
            InstanceBody read = new InstanceBody();
            json.object(FIELDS, field -> field.read(read, json));
            return read;
        });
        return new Parsed(body.request(id), body.concepts);
    }

    private static Tag tag(JsonReader json) {
        try {
            return Tag.parse(json.text());
        } catch (InvalidArgument e) {
            throw e.at(json.path());
        }
    }

    static Locality locality(JsonReader json, String field) {
        String[] places = new String[3];
        json.object(Map.of(
                "node", () -> places[0] = json.text(),
                "zone", () -> places[1] = json.text(),
                "region", () -> places[2] = json.text()));
        try {
            return new Locality(
                    Optional.ofNullable(places[0]), Optional.ofNullable(places[1]), Optional.ofNullable(places[2]));
        } catch (InvalidArgument e) {
            throw e.within(field);
        }
    }

    private static RegisterMode mode(String text) {
        try {
            return RegisterMode.valueOf(text.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw new InvalidArgument("mode", "must be one of replace, add, remove, got '" + text + "'");
        }
    }

    private RegisterRequest request(Optional<String> idInUrl) {
        ServiceName name = new ServiceName(required("service", service));
        Host at = Host.parse(required("host", host));
        int mainPort = required("port", port);
        String named = id;
        if (idInUrl.isPresent() && named != null && !named.equals(idInUrl.get())) {
            throw new InvalidArgument("id", "differs from the id in the URL; omit it from the body");
        }
        Optional<String> given = idInUrl.or(() -> Optional.ofNullable(named));
        InstanceId instanceId = given.map(InstanceId::new).orElseGet(() -> InstanceId.of(name, at, mainPort));
        Instance instance =
                new Instance(instanceId, name, at, mainPort, namedPorts, locality, weight, metadata, status, check);
        return new RegisterRequest(instance, tags, lease, mode, generation, persistent);
    }

    private static <T> T required(String field, @Nullable T value) {
        if (value == null) {
            throw new InvalidArgument(field, "missing");
        }
        return value;
    }

    /** Parses the leases of a heartbeat. */
    static List<LeaseRef> leases(ByteBuffer bytes) {
        return JsonReader.read(bytes, json -> {
            LeaseList list = new LeaseList();
            json.object(Map.of("leases", () -> list.leases = json.list(TAGS_MAX, () -> lease(json))));
            return required("leases", list.leases);
        });
    }

    private static final class LeaseList {
        private @Nullable List<LeaseRef> leases;
    }

    private static final class LeaseBody {
        private @Nullable InstanceId id;
        private @Nullable Long generation;
    }

    private static LeaseRef lease(JsonReader json) {
        String at = json.path();
        LeaseBody lease = new LeaseBody();
        json.object(Map.of(
                "instanceId",
                () -> {
                    try {
                        lease.id = new InstanceId(json.text());
                    } catch (InvalidArgument e) {
                        throw e.at(json.path());
                    }
                },
                "generation",
                () -> {
                    long number = json.number();
                    if (number < 0) {
                        throw new InvalidArgument(json.path(), "must be at least 0, got " + number);
                    }
                    lease.generation = number;
                }));
        return new LeaseRef(required(at + ".instanceId", lease.id), required(at + ".generation", lease.generation));
    }

    /** A status override. */
    record StatusChange(InstanceStatus status, Optional<String> reason) {}

    private static final class StatusBody {
        private @Nullable InstanceStatus status;
        private Optional<String> reason = Optional.empty();
    }

    static StatusChange status(ByteBuffer bytes) {
        return JsonReader.read(bytes, json -> {
            StatusBody body = new StatusBody();
            json.object(Map.of(
                    "status", () -> body.status = InstanceFilter.status("status", json.text()),
                    "reason", () -> body.reason = Optional.of(json.text())));
            return new StatusChange(required("status", body.status), body.reason);
        });
    }

    /** A weight override. */
    record WeightChange(int weight, Optional<String> reason) {}

    private static final class WeightBody {
        private @Nullable Integer weight;
        private Optional<String> reason = Optional.empty();
    }

    static WeightChange weight(ByteBuffer bytes) {
        return JsonReader.read(bytes, json -> {
            WeightBody body = new WeightBody();
            json.object(Map.of(
                    "weight",
                    () -> body.weight = json.integer(),
                    "reason",
                    () -> body.reason = Optional.of(json.text())));
            return new WeightChange(required("weight", body.weight), body.reason);
        });
    }

    /** Parses the tags of a lookup. */
    static List<String> tags(ByteBuffer bytes) {
        return JsonReader.read(bytes, json -> {
            TagList list = new TagList();
            json.object(Map.of("tags", () -> list.tags = json.list(TAGS_MAX, json::text)));
            return required("tags", list.tags);
        });
    }

    private static final class TagList {
        private @Nullable List<String> tags;
    }
}
