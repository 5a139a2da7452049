// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.Host;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.edge.http.LenientJson;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.protocol.NamedCheck;
import io.tagbahn.server.protocol.NamedChecks;
import io.tagbahn.server.protocol.ProbeOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Maps Consul's check definitions to named checks. What cannot be run as defined is refused, not approximated. */
final class CheckDefinition {

    /** As in Consul. Checks begin critical, so a shorter delay could remove a service that is still starting. */
    private static final Duration DEREGISTER_MIN = Duration.ofMinutes(1);

    private static final Duration RESOLUTION = Duration.ofMillis(1);
    private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(10);
    private static final List<String> KINDS = List.of("TTL", "HTTP", "TCP", "GRPC");
    private static final List<String> OTHER_KINDS =
            List.of("Script", "DockerContainerID", "AliasService", "AliasNode", "H2PING", "UDP", "OSService");
    private static final Pattern URL =
            Pattern.compile("(https?)://([^/?#@]+)([/?][^#]*)?(#.*)?", Pattern.CASE_INSENSITIVE);

    private static final Pattern SERVER_NAME = Pattern.compile("[\\w.:-]{0,255}");

    private final LenientJson json;
    private final Host host;
    private final ConsulNode node;

    private CheckDefinition(LenientJson json, Host host, ConsulNode node) {
        this.node = node;
        this.json = json;
        this.host = host;
    }

    /** Returns the elements of {@code Check} and {@code Checks}. Some clients send an empty {@code Check}. */
    static List<LenientJson> listedIn(LenientJson body) {
        LenientJson single = body.get("Check");
        List<LenientJson> all = new ArrayList<>(BodyFields.isZero(single) ? List.of() : List.of(single));
        all.addAll(body.get("Checks").items());
        return all;
    }

    private static boolean hasArguments(LenientJson check) {
        return !check.get("Args").items().isEmpty()
                || !check.get("ScriptArgs").items().isEmpty();
    }

    /** Reads the checks of a service definition, and numbers them as Consul does. */
    static NamedChecks ofService(LenientJson body, String serviceId, Instance instance, ConsulNode node) {
        List<LenientJson> listed = listedIn(body);
        List<NamedCheck> checks = new ArrayList<>();
        for (LenientJson json : listed) {
            requireSame(json.get("ServiceID"), serviceId::equals, "the service's id");
            String id = "service:" + serviceId + (listed.size() == 1 ? "" : ":" + (checks.size() + 1));
            checks.add(of(json, id, "Service '" + instance.serviceName() + "' check", instance.host(), node));
        }
        return new NamedChecks(checks);
    }

    private static void requireSame(LenientJson field, Predicate<String> same, String what) {
        if (!field.text().isEmpty() && !same.test(field.text())) {
            throw new InvalidArgument(field.path(), "must be empty or " + what + "; register other checks separately");
        }
    }

    /**
     * Reads a check that the registry runs.
     *
     * @param host the service's address
     * @param node the caller's node
     */
    static NamedCheck of(LenientJson json, String defaultId, String defaultName, Host host, ConsulNode node) {
        NamedCheck.Kind kind = new CheckDefinition(json, host, node).kind();
        BodyFields.AGENT_CHECK.checked(json);
        if (json.get("OutputMaxSize").integer(0) < 0) {
            throw new InvalidArgument(json.get("OutputMaxSize").path(), "must not be negative");
        }
        Optional<Duration> deregisterAfter = duration(json.get("DeregisterCriticalServiceAfter"), DEREGISTER_MIN);
        return named(json, defaultId, defaultName, kind, deregisterAfter, KeptFields.AGENT_CHECK.text(json));
    }

    /** Reads the checks in a body of {@code catalog/register}, which only state a status. */
    static NamedChecks ofCatalog(LenientJson body, String serviceId) {
        List<NamedCheck> checks = new ArrayList<>();
        for (LenientJson json : listedIn(body)) {
            BodyFields.CATALOG_CHECK.checked(json);
            requireSame(json.get("ServiceID"), serviceId::equals, "the service's id");
            requireSame(json.get("Node"), body.get("Node").text()::equalsIgnoreCase, "the request's Node");
            checks.add(fixed(json, KeptFields.CATALOG_CHECK.text(json)));
        }
        return new NamedChecks(checks);
    }

    /** Reads a check that keeps the status it states. */
    static NamedCheck fixed(LenientJson json, String details) {
        return named(json, json.get("Name").text(), "", new NamedCheck.Fixed(), Optional.empty(), details);
    }

    private static NamedCheck named(
            LenientJson json,
            String defaultId,
            String defaultName,
            NamedCheck.Kind kind,
            Optional<Duration> deregisterAfter,
            String details) {
        CheckStatus initial = CheckStatus.parse(
                json.get("Status").path(), or(json.get("Status").text(), "critical"));
        String id = or(json.get("CheckID").text(), or(json.get("ID").text(), defaultId));
        String name = or(json.get("Name").text(), defaultName);
        String notes = json.get("Notes").text();
        try {
            return new NamedCheck(id, name, notes, kind, initial, deregisterAfter, details);
        } catch (InvalidArgument e) {
            throw e.at(json.get("CheckID").path());
        }
    }

    static String or(String text, String ifEmpty) {
        return text.isEmpty() ? ifEmpty : text;
    }

    private NamedCheck.Kind kind() {
        List<String> kinds = KINDS.stream().filter(this::has).toList();
        if (kinds.size() != 1 || OTHER_KINDS.stream().anyMatch(this::has) || hasArguments(json)) {
            throw new InvalidArgument(
                    json.path(),
                    "must have exactly one of TTL, HTTP, TCP, GRPC; scripts and other checks are not supported");
        }
        LenientJson target = json.get(kinds.get(0));
        return switch (kinds.get(0)) {
            case "TTL" -> new NamedCheck.Ttl(duration(target, RESOLUTION).orElseThrow());
            case "HTTP" -> http(target);
            case "TCP" ->
                probed(
                        target,
                        target.text(),
                        HealthProbe.Tcp::new,
                        json.get("TCPUseTLS").flag());
            default -> {
                String[] parts = target.text().split("/", 2);
                yield probed(
                        target,
                        parts[0],
                        () -> new HealthProbe.Grpc(parts.length == 2 ? parts[1] : ""),
                        json.get("GRPCUseTLS").flag());
            }
        };
    }

    private boolean has(String field) {
        return field.equals("TTL")
                ? GoDuration.of(json.get(field)).isPresent()
                : !json.get(field).text().isEmpty();
    }

    private NamedCheck.Kind http(LenientJson target) {
        Matcher url = URL.matcher(target.text());
        if (!url.matches()) {
            throw new InvalidArgument(target.path(), "must be an http or https URL without a user name");
        }
        if (!List.of("", "GET", "HEAD").contains(json.get("Method").text()) || has("Body")) {
            throw new InvalidArgument(json.get("Method").path(), "must be GET or HEAD, without a body");
        }
        boolean tls = url.group(1).equalsIgnoreCase("https");
        String authority = url.group(2);
        boolean hasPort = authority.lastIndexOf(':') > authority.lastIndexOf(']');
        String path = Objects.requireNonNullElse(url.group(3), "/");
        String hostHeader = hostHeader();
        return probed(
                target,
                hasPort ? authority : authority + (tls ? ":443" : ":80"),
                () -> new HealthProbe.Http(path.startsWith("?") ? "/" + path : path, hostHeader),
                tls);
    }

    private String hostHeader() {
        String hostHeader = "";
        for (Map.Entry<String, LenientJson> header : json.get("Header").fields().entrySet()) {
            if (!header.getKey().equalsIgnoreCase("Host")) {
                throw new InvalidArgument(header.getValue().path(), "a check can send no header other than Host");
            }
            List<LenientJson> values = header.getValue().items();
            if (values.size() > 1) {
                throw new InvalidArgument(header.getValue().path(), "must have one value");
            }
            hostHeader = values.isEmpty() ? "" : values.get(0).text();
        }
        return hostHeader;
    }

    private NamedCheck.Kind probed(LenientJson target, String address, Supplier<HealthProbe> probe, boolean tls) {
        // Consul, too, raises an interval to its minimum.
        Duration interval = duration(json.get("Interval"), HealthCheck.INTERVAL_MIN)
                .orElseThrow(
                        () -> new InvalidArgument(json.get("Interval").path(), "missing; use a duration such as 10s"));
        Duration timeout = duration(json.get("Timeout"), RESOLUTION).orElse(TIMEOUT_DEFAULT);
        if (timeout.compareTo(ProbeOptions.TIMEOUT_MAX) > 0) {
            throw new InvalidArgument(
                    json.get("Timeout").path(), "must be at most " + ProbeOptions.TIMEOUT_MAX.toMinutes() + "m");
        }
        // A HealthCheck holds the nearest values that it allows, and the options hold the exact ones.
        Duration nearInterval = clamped(interval, HealthCheck.INTERVAL_MIN, HealthCheck.INTERVAL_MAX);
        Duration nearTimeout = clamped(
                timeout, HealthCheck.TIMEOUT_MIN, Collections.min(List.of(nearInterval, HealthCheck.TIMEOUT_MAX)));
        int up = Math.max(1, times("SuccessBeforePassing"));
        int down = Math.max(1, times("FailuresBeforeCritical"));
        int warn = times("FailuresBeforeWarning");
        if (warn > down) {
            throw new InvalidArgument(
                    json.get("FailuresBeforeWarning").path(), "must be at most FailuresBeforeCritical, " + down);
        }
        LenientJson serverName = json.get("TLSServerName");
        if (!SERVER_NAME.matcher(serverName.text()).matches()) {
            throw new InvalidArgument(serverName.path(), "must be a host name of at most 255 characters");
        }
        boolean isHttp = has("HTTP");
        boolean head = isHttp && json.get("Method").text().equals("HEAD");
        boolean redirects = isHttp && !json.get("DisableRedirects").flag();
        try {
            HostPort parsed = HostPort.parse(address.startsWith(":") ? "localhost" + address : address);
            return new NamedCheck.Probed(
                    parsed.port(),
                    new HealthCheck(probe.get(), "", tls, nearInterval, nearTimeout, up, down),
                    new ProbeOptions(
                            otherHost(parsed.host()),
                            Optional.of(interval).filter(exact -> !exact.equals(nearInterval)),
                            Optional.of(timeout).filter(exact -> !exact.equals(nearTimeout)),
                            serverName.text(),
                            head,
                            redirects,
                            warn < down ? warn : 0));
        } catch (InvalidArgument e) {
            throw e.at(target.path());
        }
    }

    /**
     * Returns the host to probe if it is not the service's. Consul's agent runs beside the service, so to a definition
     * the local machine is the service's host.
     */
    private Optional<Host> otherHost(Host named) {
        if (named.toString().equalsIgnoreCase(host.toString())) {
            return Optional.empty();
        }
        if (named.equals(node.address())) {
            return Optional.of(named);
        }
        if (named.toString().equalsIgnoreCase("localhost")
                || named.address()
                        .filter(address -> address.isLoopbackAddress() || address.isAnyLocalAddress())
                        .isPresent()) {
            return Optional.empty();
        }
        if (node.sharesMachineWith(named)) {
            return Optional.of(named);
        }
        throw new InvalidArgument(
                "host",
                "a check may only go to the service's address, " + host + ", to the caller's, " + node.address()
                        + ", or to localhost; got " + named);
    }

    private int times(String field) {
        int times = json.get(field).integer(0);
        if (times > HealthCheck.TIMES_MAX) {
            throw new InvalidArgument(
                    json.get(field).path(), "must be at most " + HealthCheck.TIMES_MAX + ", got " + times);
        }
        return Math.max(0, times);
    }

    /** Reads a duration in whole milliseconds. No process outlives the longest, so a longer one means the same. */
    private static Optional<Duration> duration(LenientJson field, Duration min) {
        return GoDuration.of(field)
                .map(given -> clamped(Duration.ofMillis(given.toMillis()), min, NamedCheck.DURATION_MAX));
    }

    private static Duration clamped(Duration duration, Duration min, Duration max) {
        return duration.compareTo(min) < 0 ? min : Collections.min(List.of(duration, max));
    }
}
