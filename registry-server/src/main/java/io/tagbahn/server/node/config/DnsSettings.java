// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.access.AccessMode;
import io.tagbahn.server.edge.dns.DnsTerms;
import io.tagbahn.server.node.ListenAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The {@code dns.*} settings: the DNS server. */
public final class DnsSettings {

    /** Commas or spaces before the next {@code LABEL=scheme:}. An IRI may itself contain commas. */
    private static final Pattern CONCEPT_SEPARATOR =
            Pattern.compile("[,\\s]+(?=[A-Za-z0-9][A-Za-z0-9-]*=[A-Za-z][A-Za-z0-9+.-]*:)");

    public static final Setting<Optional<ListenAddress>> LISTEN = Setting.of(
            "dns.listen",
            Setting.Kind.ADDRESS,
            "off",
            NodeSettings::addressOrOff,
            "UDP and TCP address for DNS, or `off`. DNS carries no tokens, so a node that requires them"
                    + " needs `dns.namespaces` or `access.anonymous=read`.");

    public static final Setting<Optional<List<String>>> NAMESPACES = Setting.optional(
            "dns.namespaces",
            Setting.Kind.TEXT,
            AccessSettings::namespaces,
            "The only namespaces that DNS answers for, separated by commas, or `*` for all. It opens no other interface."
                    + " Default: those that a request without a token may read.");

    public static final Setting<String> DOMAIN = Setting.of(
            "dns.domain", Setting.Kind.TEXT, "tagbahn.", text -> text, "Domain of all names. Same on all nodes.");

    public static final Setting<Map<String, String>> CONCEPTS = Setting.of(
            "dns.concepts",
            Setting.Kind.LIST,
            "",
            DnsSettings::parseConcepts,
            "`LABEL=IRI` pairs. `LABEL.concept.DOMAIN` resolves to the concept's providers. Same on all" + " nodes.");

    public static final Setting<Duration> TTL =
            Setting.duration("dns.ttl", "1s", Duration.ZERO, Duration.ofDays(1), "TTL of answers, in whole seconds.");

    public static final Setting<Duration> NEGATIVE_TTL = Setting.duration(
            "dns.negative-ttl",
            "3s",
            Duration.ofSeconds(1),
            Duration.ofHours(1),
            "TTL of negative answers, in whole seconds.");

    public static final Setting<Boolean> STALE =
            Setting.flag("dns.stale", false, "Answer with stale reads, which are at most one second old.");
    public static final Setting<Integer> UDP_BYTES = Setting.bytes(
            "dns.udp-bytes",
            "1232",
            DnsTerms.UDP_BYTES_MIN,
            DnsTerms.UDP_BYTES_LIMIT,
            "Largest UDP response to EDNS clients. More than 1232 risks IP fragmentation.");

    public static final Setting<Integer> CONNECTIONS =
            Setting.count("dns.connections", 1_024, 1, 1_000_000, "Open TCP connections.");

    public static final Setting<Duration> IDLE_TIMEOUT = Setting.duration(
            "dns.idle-timeout",
            "10s",
            Duration.ofMillis(10),
            Duration.ofDays(1),
            "Time a TCP client has to send a query or read a response.");

    static final List<Setting<?>> ALL = List.of(
            LISTEN, NAMESPACES, DOMAIN, CONCEPTS, TTL, NEGATIVE_TTL, STALE, UDP_BYTES, CONNECTIONS, IDLE_TIMEOUT);

    private DnsSettings() {}

    /** Returns empty if DNS is off. The other settings are validated either way. */
    public static Optional<DnsTerms> read(Settings settings) {
        Optional<ListenAddress> listen = settings.get(LISTEN);
        listen.ifPresent(address -> checkAnonymousReads(settings, address));
        try {
            DnsTerms config = new DnsTerms(
                    listen.orElseGet(() -> ListenAddress.parse("127.0.0.1:0")).socketAddress(),
                    settings.get(DOMAIN),
                    settings.get(TTL),
                    settings.get(NEGATIVE_TTL),
                    settings.get(CONCEPTS),
                    settings.get(UDP_BYTES),
                    settings.get(CONNECTIONS),
                    settings.get(IDLE_TIMEOUT),
                    settings.get(STALE));
            return listen.map(address -> config);
        } catch (InvalidArgument e) {
            Setting<?> setting = switch (e.field()) {
                case "ttl" -> TTL;
                case "negativeTtl" -> NEGATIVE_TTL;
                case "concepts" -> CONCEPTS;
                case "udpBytesMax" -> UDP_BYTES;
                default -> DOMAIN;
            };
            throw settings.invalid(setting, e.reason());
        }
    }

    private static void checkAnonymousReads(Settings settings, ListenAddress address) {
        AccessMode mode =
                settings.get(AccessSettings.MODE).orElse(address.isLoopback() ? AccessMode.OPEN : AccessMode.TOKENS);
        if (mode != AccessMode.OPEN
                && !settings.get(AccessSettings.ANONYMOUS)
                && settings.get(NAMESPACES).isEmpty()) {
            throw settings.invalid(
                    LISTEN,
                    "DNS carries no tokens, so anyone who reaches this address can read the registry;"
                            + " list what DNS may answer for, as in dns.namespaces=default,prod, or set"
                            + " access.anonymous=read to open HTTP and Thrift too");
        }
    }

    private static Map<String, String> parseConcepts(String text) {
        Map<String, String> concepts = new LinkedHashMap<>();
        for (String pair : CONCEPT_SEPARATOR.split(text, -1)) {
            if (pair.isEmpty()) {
                continue;
            }
            int equals = pair.indexOf('=');
            if (equals < 0) {
                throw Setting.invalidValue("expected LABEL=IRI, got '" + pair + "'");
            }
            String label = pair.substring(0, equals);
            if (concepts.put(label, pair.substring(equals + 1)) != null) {
                throw Setting.invalidValue("duplicate label '" + label + "'");
            }
        }
        return concepts;
    }
}
