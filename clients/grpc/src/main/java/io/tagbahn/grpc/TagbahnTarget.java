// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.MatchQuery;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A parsed {@code tagbahn:} channel target.
 *
 * <pre>
 * tagbahn:///books                                      instances of the service "books"
 * tagbahn:///?concept=http://example.org/shop%23Book    instances that offer a concept or a subclass of it
 * tagbahn:///?statement=%3Curn:a%3E%20*%20%3Curn:c%3E   instances that match a statement; terms may be *
 * tagbahn:///?tag=urn:a&amp;tag=urn:b                       instances with one of the tags, without inference
 * tagbahn://10.0.0.1:21300/books                        uses the registry node at this address
 * </pre>
 *
 * <p>Optional parameters:
 *
 * <ul>
 *   <li>{@code mode} (specialise, cover or any) and {@code subjects=true}, for concepts and statements.
 *   <li>{@code port}: the named port to call, default {@code grpc}. An instance without that port is called on its main
 *       port.
 *   <li>{@code namespace}: the namespace to look in, instead of the client's.
 *   <li>{@code authority}: the name expected in the servers' certificates.
 * </ul>
 *
 * <p>In an IRI, {@code #}, {@code %}, {@code &}, {@code +} and spaces must be percent-encoded; {@link #concept} does
 * this.
 *
 * @param registry the registry node named in the target; empty for the default
 * @param hosts the instances to call
 * @param port the name of the port to call
 * @param authority the authority of calls, which server certificates must match
 */
public record TagbahnTarget(Optional<HostPort> registry, CallTarget hosts, String port, String authority) {

    public static final String SCHEME = "tagbahn";
    static final String PORT_DEFAULT = "grpc";

    private static final Set<String> KINDS = Set.of("concept", "statement", "tag");
    private static final Set<String> PARAMETERS =
            Set.of("concept", "statement", "tag", "mode", "subjects", "port", "authority", "namespace");

    /** Returns the target string for a service name. */
    public static String name(String serviceName) {
        return SCHEME + ":///" + encoded(new ServiceName(serviceName).toString());
    }

    /** Returns the target string for instances that offer a concept or a subclass of it. */
    public static String concept(String iri) {
        return SCHEME + ":///?concept=" + encoded(iri);
    }

    /** Returns the target string for instances that match a statement, whose terms may be {@code *}. */
    public static String statement(String pattern) {
        return SCHEME + ":///?statement=" + encoded(pattern);
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("%3A", ":")
                .replace("%2F", "/")
                .replace("*", "%2A");
    }

    /**
     * Parses a target.
     *
     * @throws IllegalArgumentException if the target is invalid
     */
    public static TagbahnTarget parse(URI uri) {
        return parse(
                Optional.ofNullable(uri.getRawAuthority()),
                Optional.ofNullable(uri.getRawPath()).orElse(""),
                Optional.ofNullable(uri.getRawQuery()),
                uri.toString());
    }

    static TagbahnTarget parse(Optional<String> node, String path, Optional<String> query, String whole) {
        try {
            Optional<HostPort> registry = node.filter(text -> !text.isEmpty()).map(HostPort::parse);
            Map<String, List<String>> parameters = parameters(query.orElse(""));
            String name = decoded(path.startsWith("/") ? path.substring(1) : path);
            CallTarget hosts = name.isEmpty() ? described(parameters) : named(name, parameters);
            String authority = one(parameters, "authority").orElseGet(() -> authority(hosts));
            return new TagbahnTarget(
                    registry,
                    one(parameters, "namespace").map(hosts::inNamespace).orElse(hosts),
                    one(parameters, "port").orElse(PORT_DEFAULT),
                    authority);
        } catch (RegistryException | IllegalArgumentException e) {
            throw new IllegalArgumentException("invalid target " + whole + ": " + e.getMessage(), e);
        }
    }

    private static CallTarget named(String name, Map<String, List<String>> parameters) {
        for (String kind : KINDS) {
            if (parameters.containsKey(kind)) {
                throw new IllegalArgumentException(
                        "has both the name " + name + " and a " + kind + "; specify only one");
            }
        }
        if (parameters.containsKey("mode") || parameters.containsKey("subjects")) {
            throw new IllegalArgumentException("mode and subjects require a concept or a statement");
        }
        return CallTarget.named(name);
    }

    private static CallTarget described(Map<String, List<String>> parameters) {
        List<String> given =
                KINDS.stream().filter(parameters::containsKey).sorted().toList();
        if (given.size() != 1) {
            throw new IllegalArgumentException(
                    given.isEmpty()
                            ? "names no service; use tagbahn:///NAME or tagbahn:///?concept=IRI"
                            : "has " + String.join(" and ", given) + "; specify only one");
        }
        if (given.get(0).equals("tag")) {
            return new CallTarget.Tagged(parameters.getOrDefault("tag", List.of()));
        }
        MatchQuery query = MatchQuery.of(
                TagPattern.parseQuery(one(parameters, given.get(0)).orElseThrow()));
        Optional<String> mode = one(parameters, "mode");
        if (mode.isPresent()) {
            query = query.inMode(mode(mode.get()));
        }
        return new CallTarget.Meant(
                one(parameters, "subjects").filter(Boolean::parseBoolean).isPresent() ? query.withSubjects() : query);
    }

    private static MatchMode mode(String word) {
        for (MatchMode mode : MatchMode.values()) {
            if (mode.name().toLowerCase(Locale.ROOT).equals(word)) {
                return mode;
            }
        }
        throw new InvalidArgument("mode", "must be one of specialise, cover, any, got '" + word + "'");
    }

    private static Map<String, List<String>> parameters(String query) {
        Map<String, List<String>> parameters = new LinkedHashMap<>();
        for (String pair : query.split("&", -1)) {
            if (pair.isEmpty()) {
                continue;
            }
            int equals = pair.indexOf('=');
            String key = equals < 0 ? pair : pair.substring(0, equals);
            if (equals < 0 || !PARAMETERS.contains(key)) {
                throw new IllegalArgumentException(
                        "invalid parameter '" + pair + "'; expected KEY=VALUE with one of the keys "
                                + String.join(", ", PARAMETERS.stream().sorted().toList()));
            }
            parameters.computeIfAbsent(key, any -> new ArrayList<>()).add(decoded(pair.substring(equals + 1)));
        }
        return parameters;
    }

    private static Optional<String> one(Map<String, List<String>> parameters, String key) {
        List<String> values = parameters.getOrDefault(key, List.of());
        if (values.size() > 1) {
            throw new IllegalArgumentException("has " + values.size() + " values for " + key + "; specify only one");
        }
        return values.stream().findFirst();
    }

    private static String decoded(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    /** Derives a name that is valid in an {@code :authority} header. */
    private static String authority(CallTarget hosts) {
        String text = hosts.toString();
        int last = Math.max(text.lastIndexOf('#'), text.lastIndexOf('/'));
        String name = hosts instanceof CallTarget.Named ? text : text.substring(last + 1);
        String allowed = name.replaceAll("[^A-Za-z0-9._-]+", "-").replaceAll("^-+|-+$", "");
        return allowed.isEmpty() ? SCHEME : allowed;
    }
}
