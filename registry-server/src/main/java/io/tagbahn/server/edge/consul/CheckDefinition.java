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
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Maps Consul's check definitions to named checks. What cannot be run as defined is refused, not approximated. */
final class CheckDefinition {

    /** As in Consul. Checks begin critical, so a shorter delay could remove a service that is still starting. */
    private static final Duration DEREGISTER_MIN = Duration.ofMinutes(1);

    private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(10);
    private static final List<String> KINDS = List.of("TTL", "HTTP", "TCP", "GRPC");
    private static final List<String> OTHER_KINDS =
            List.of("Script", "DockerContainerID", "AliasService", "AliasNode", "H2PING", "UDP", "OSService");
    private static final Pattern URL =
            Pattern.compile("(https?)://([^/?#@]+)([/?][^#]*)?(#.*)?", Pattern.CASE_INSENSITIVE);

    private final LenientJson json;
    private final Host host;

    private CheckDefinition(LenientJson json, Host host) {
        this.json = json;
        this.host = host;
    }

    /** Returns the elements of {@code Check} and {@code Checks}. Some clients send an empty {@code Check}. */
    static List<LenientJson> listedIn(LenientJson body) {
        LenientJson single = body.get("Check");
        List<LenientJson> all = new ArrayList<>(isBlank(single) ? List.of() : List.of(single));
        all.addAll(body.get("Checks").items());
        return all;
    }

    private static boolean isBlank(LenientJson check) {
        return Stream.of(KINDS, OTHER_KINDS, List.of("Interval", "Name", "CheckID", "ID"))
                        .flatMap(List::stream)
                        .allMatch(field -> check.get(field).text().isEmpty())
                && !hasArguments(check);
    }

    private static boolean hasArguments(LenientJson check) {
        return !check.get("Args").items().isEmpty()
                || !check.get("ScriptArgs").items().isEmpty();
    }

    /** Reads the checks of a service definition, and numbers them as Consul does. */
    static NamedChecks ofService(LenientJson body, String serviceId, Instance instance) {
        List<LenientJson> listed = listedIn(body);
        List<NamedCheck> checks = new ArrayList<>();
        for (LenientJson json : listed) {
            String id = "service:" + serviceId + (listed.size() == 1 ? "" : ":" + (checks.size() + 1));
            checks.add(of(json, id, "Service '" + instance.serviceName() + "' check", instance.host()));
        }
        return new NamedChecks(checks);
    }

    /** Reads a check that the registry runs on the instance at the given host. */
    static NamedCheck of(LenientJson json, String defaultId, String defaultName, Host host) {
        NamedCheck.Kind kind = new CheckDefinition(json, host).kind();
        Optional<Duration> deregisterAfter = GoDuration.of(json.get("DeregisterCriticalServiceAfter"))
                .map(delay -> clamped(delay, DEREGISTER_MIN, NamedCheck.DURATION_MAX));
        return named(json, defaultId, defaultName, kind, deregisterAfter);
    }

    /** Reads a check of the catalog, which only states a status. */
    static NamedCheck fixed(LenientJson json) {
        return named(json, json.get("Name").text(), "", new NamedCheck.Fixed(), Optional.empty());
    }

    private static NamedCheck named(
            LenientJson json,
            String defaultId,
            String defaultName,
            NamedCheck.Kind kind,
            Optional<Duration> deregisterAfter) {
        CheckStatus initial = CheckStatus.parse(
                json.get("Status").path(), or(json.get("Status").text(), "critical"));
        String id = or(json.get("CheckID").text(), or(json.get("ID").text(), defaultId));
        String name = or(json.get("Name").text(), defaultName);
        String notes = json.get("Notes").text();
        try {
            return new NamedCheck(id, name, notes, kind, initial, deregisterAfter);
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
            case "TTL" ->
                new NamedCheck.Ttl(
                        clamped(GoDuration.of(target).orElseThrow(), Duration.ofMillis(1), NamedCheck.DURATION_MAX));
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
            hostHeader = header.getValue().items().stream()
                    .findFirst()
                    .map(LenientJson::text)
                    .orElse("");
        }
        return hostHeader;
    }

    private NamedCheck.Kind probed(LenientJson target, String address, Supplier<HealthProbe> probe, boolean tls) {
        Duration interval = GoDuration.of(json.get("Interval"))
                .map(given -> clamped(given, HealthCheck.INTERVAL_MIN, HealthCheck.INTERVAL_MAX))
                .orElseThrow(
                        () -> new InvalidArgument(json.get("Interval").path(), "missing; use a duration such as 10s"));
        Duration timeout = clamped(
                GoDuration.of(json.get("Timeout")).orElse(TIMEOUT_DEFAULT),
                HealthCheck.TIMEOUT_MIN,
                Collections.min(List.of(interval, HealthCheck.TIMEOUT_MAX)));
        int up = times("SuccessBeforePassing");
        int down = times("FailuresBeforeCritical");
        try {
            HostPort parsed = HostPort.parse(address.startsWith(":") ? "localhost" + address : address);
            if (!isOwn(parsed.host())) {
                throw new InvalidArgument(
                        "host",
                        "a check may only go to the service's own address, " + host
                                + ", or to localhost, which means the same; got " + parsed.host());
            }
            return new NamedCheck.Probed(
                    parsed.port(), new HealthCheck(probe.get(), "", tls, interval, timeout, up, down));
        } catch (InvalidArgument e) {
            throw e.at(target.path());
        }
    }

    /** Consul's agent runs beside the service, so to a definition the local machine is the service's host. */
    private boolean isOwn(Host named) {
        return named.toString().equalsIgnoreCase(host.toString())
                || named.toString().equalsIgnoreCase("localhost")
                || named.address()
                        .filter(address -> address.isLoopbackAddress() || address.isAnyLocalAddress())
                        .isPresent();
    }

    private int times(String field) {
        return Math.max(1, Math.min(HealthCheck.TIMES_MAX, json.get(field).integer(1)));
    }

    private static Duration clamped(Duration duration, Duration min, Duration max) {
        return duration.compareTo(min) < 0 ? min : Collections.min(List.of(duration, max));
    }
}
