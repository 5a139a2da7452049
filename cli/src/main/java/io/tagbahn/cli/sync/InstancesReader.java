// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.sync;

import io.tagbahn.cli.command.RegisterCommand;
import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.Host;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Locality;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.TextFile;
import io.tagbahn.text.yaml.YamlFormat;
import io.tagbahn.text.yaml.YamlValue;
import io.tagbahn.text.yaml.YamlValue.Fields;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** Reads the YAML file of {@code apply}. Its keys are those of a registration over HTTP. */
final class InstancesReader {

    static final int BYTES_MAX = 128 << 20;

    private static final int PORT_MAX = 65_535;
    private static final String ONLY_PERSISTENT =
            "'apply' writes persistent registrations, and 'tagbahn register' leased ones";

    private InstancesReader() {}

    /** Reads a file that {@link InstancesWriter} wrote, which gives no cause for warnings. */
    static List<RegisterRequest> read(TextFile file) throws BadTextFile {
        return read(
                file,
                concept -> {
                    throw new InvalidArgument("concepts", "only 'apply' resolves concepts; list the IRI under 'tags'");
                },
                warning -> {});
    }

    /**
     * Returns the file's registrations, with their tags sorted and distinct.
     *
     * @param concepts resolves the name of a concept
     * @param warnings receives the likely mistakes of a valid file
     */
    static List<RegisterRequest> read(TextFile file, Function<String, Iri> concepts, Consumer<String> warnings)
            throws BadTextFile {
        ExportMarks.checkComplete(file);
        YamlValue document = YamlValue.parse(file, YamlFormat.INSTANCES);
        YamlValue instances = document.fields("instances").get("instances");
        if (instances.isAbsent()) {
            throw instances.error("a list is required; write 'instances: []' for none");
        }
        Map<InstanceId, Integer> lines = new HashMap<>();
        List<RegisterRequest> requests = new ArrayList<>();
        for (YamlValue item : instances.items()) {
            RegisterRequest request = valid(item, () -> registration(item, concepts));
            Integer first = lines.putIfAbsent(request.instance().id(), item.line());
            if (first != null) {
                throw item.error("the id '" + request.instance().id() + "' is already used on line " + first);
            }
            requests.add(request);
        }
        document.warnings().forEach(warnings);
        return requests;
    }

    private interface Parser<T> {
        T parse() throws BadTextFile;
    }

    /** Reports the model's objections at a value's line. */
    private static <T> T valid(YamlValue at, Parser<T> parser) throws BadTextFile {
        try {
            return parser.parse();
        } catch (InvalidArgument e) {
            throw at.error(at.isMapping() ? e.field() + ": " + e.reason() : e.reason());
        } catch (InvalidServiceName e) {
            throw at.error(String.valueOf(e.getMessage()));
        }
    }

    private static <T> T parsed(YamlValue value, Function<String, T> parser) throws BadTextFile {
        return valid(value, () -> parser.apply(value.text()));
    }

    private static RegisterRequest registration(YamlValue item, Function<String, Iri> concepts) throws BadTextFile {
        Fields fields = item.fields(
                "id",
                "service",
                "host",
                "port",
                "tags",
                "concepts",
                "namedPorts",
                "locality",
                "weight",
                "metadata",
                "status",
                "check",
                "persistent",
                "leaseMillis");
        if (fields.has("persistent") && !fields.get("persistent").bool()) {
            throw fields.get("persistent").error("must be true; " + ONLY_PERSISTENT);
        }
        if (fields.has("leaseMillis")) {
            throw fields.get("leaseMillis").error("remove it; " + ONLY_PERSISTENT);
        }
        fields.get("service").warnIfSeveral();
        ServiceName service = parsed(fields.get("service"), ServiceName::new);
        Host host = parsed(fields.get("host"), Host::parse);
        int port = fields.get("port").integer(1, PORT_MAX);
        Map<String, Integer> namedPorts = new HashMap<>();
        for (Map.Entry<String, YamlValue> entry :
                fields.get("namedPorts").entries().entrySet()) {
            namedPorts.put(entry.getKey(), entry.getValue().integer(1, PORT_MAX));
        }
        Map<String, String> metadata = new HashMap<>();
        for (Map.Entry<String, YamlValue> entry :
                fields.get("metadata").entries().entrySet()) {
            metadata.put(entry.getKey(), entry.getValue().text());
        }
        Instance instance = new Instance(
                fields.has("id") ? parsed(fields.get("id"), InstanceId::new) : InstanceId.of(service, host, port),
                service,
                host,
                port,
                namedPorts,
                locality(fields.get("locality")),
                number(fields.get("weight"), 0, Instance.WEIGHT_MAX, Instance.WEIGHT_DEFAULT),
                metadata,
                fields.has("status") ? status(fields.get("status")) : InstanceStatus.UP,
                fields.has("check")
                        ? Optional.of(valid(fields.get("check"), () -> check(fields.get("check"))))
                        : Optional.empty());
        Map<String, Tag> tags = new TreeMap<>(Tag.SPELLING_ORDER);
        for (YamlValue value : fields.get("tags").names()) {
            Tag tag = parsed(value, Tag::parse);
            tags.put(tag.spelling(), tag);
        }
        for (YamlValue value : fields.get("concepts").names()) {
            Iri concept = parsed(value, concepts);
            tags.put(concept.spelling(), concept);
        }
        tags.remove(service.value());
        return RegisterRequest.persistent(instance, List.copyOf(tags.values()));
    }

    private static Locality locality(YamlValue value) throws BadTextFile {
        Fields fields = value.fields("node", "zone", "region");
        return valid(
                value,
                () -> new Locality(
                        RegisterCommand.unlessBlank(text(fields.get("node"), "")),
                        RegisterCommand.unlessBlank(text(fields.get("zone"), "")),
                        RegisterCommand.unlessBlank(text(fields.get("region"), ""))));
    }

    private static InstanceStatus status(YamlValue value) throws BadTextFile {
        try {
            return InstanceStatus.valueOf(value.text().toUpperCase(Locale.ROOT).replace('-', '_'));
        } catch (IllegalArgumentException e) {
            throw value.error("must be up, draining or out-of-service, got '" + value.text() + "'");
        }
    }

    private static HealthCheck check(YamlValue value) throws BadTextFile {
        Fields fields = value.fields(
                "kind",
                "path",
                "hostHeader",
                "grpcService",
                "portName",
                "tls",
                "intervalMillis",
                "timeoutMillis",
                "up",
                "down",
                "hiddenUntilPass");
        int interval = millis(fields.get("intervalMillis"), HealthCheck.INTERVAL_DEFAULT.toMillis());
        return new HealthCheck(
                probe(fields),
                text(fields.get("portName"), ""),
                flag(fields.get("tls")),
                Duration.ofMillis(interval),
                Duration.ofMillis(millis(
                        fields.get("timeoutMillis"), Math.min(interval, HealthCheck.TIMEOUT_DEFAULT.toMillis()))),
                number(fields.get("up"), 1, HealthCheck.TIMES_MAX, HealthCheck.UP_DEFAULT),
                number(fields.get("down"), 1, HealthCheck.TIMES_MAX, HealthCheck.DOWN_DEFAULT),
                flag(fields.get("hiddenUntilPass")));
    }

    private static HealthProbe probe(Fields check) throws BadTextFile {
        String kind = check.get("kind").text().toLowerCase(Locale.ROOT);
        HealthProbe probe = switch (kind) {
            case "tcp" -> new HealthProbe.Tcp();
            case "http" -> new HealthProbe.Http(text(check.get("path"), "/"), text(check.get("hostHeader"), ""));
            case "grpc" -> new HealthProbe.Grpc(text(check.get("grpcService"), ""));
            default -> throw check.get("kind").error("must be tcp, http or grpc, got '" + kind + "'");
        };
        for (String key : List.of("path", "hostHeader", "grpcService")) {
            String needed = key.startsWith("grpc") ? "grpc" : "http";
            if (check.has(key) && !kind.equals(needed)) {
                throw check.get(key).error("requires 'kind: " + needed + "'");
            }
        }
        return probe;
    }

    private static String text(YamlValue value, String absent) throws BadTextFile {
        return value.isAbsent() ? absent : value.text();
    }

    private static boolean flag(YamlValue value) throws BadTextFile {
        return !value.isAbsent() && value.bool();
    }

    private static int millis(YamlValue value, long absent) throws BadTextFile {
        return number(value, 1, (int) HealthCheck.INTERVAL_MAX.toMillis(), (int) absent);
    }

    private static int number(YamlValue value, int min, int max, int absent) throws BadTextFile {
        return value.isAbsent() ? absent : value.integer(min, max);
    }
}
