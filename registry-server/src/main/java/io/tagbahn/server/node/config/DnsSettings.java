// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.access.AccessMode;
import io.tagbahn.server.edge.dns.DnsTerms;
import io.tagbahn.server.node.AccessConfig;
import io.tagbahn.server.node.InvalidConfig;
import io.tagbahn.server.node.ListenAddress;
import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** How the settings say what is answered over DNS. */
public final class DnsSettings {

    private static final Duration DAY = Duration.ofDays(1);

    static final List<Setting> SETTINGS = List.of(
            Setting.text(
                    "dns.listen",
                    "off",
                    "Where the node answers DNS, over UDP and TCP, as `127.0.0.1:8600`; `off` answers nowhere. Answers go to"
                            + " whoever reaches the address, since DNS carries no tokens: beyond the loopback"
                            + " `access.anonymous=read` has to allow it."),
            Setting.text("dns.domain", "tagbahn.", "Domain under which all names lie; the same on all nodes."),
            Setting.text(
                    "dns.concepts",
                    "",
                    "Short names of concepts, `LABEL=IRI` with commas between: what offers the concept is found as"
                            + " `LABEL.concept.DOMAIN`. The same on all nodes."),
            Setting.duration(
                    "dns.ttl",
                    "1s",
                    Duration.ZERO,
                    DAY,
                    "How long answers may be remembered, in whole seconds. An instance that is gone is asked for so much"
                            + " longer."),
            Setting.duration(
                    "dns.negative-ttl",
                    "3s",
                    Duration.ofSeconds(1),
                    Duration.ofHours(1),
                    "How long it may be remembered that there is nothing, in whole seconds."),
            Setting.bytes(
                    "dns.udp-bytes",
                    "1232",
                    DnsTerms.UDP_BYTES_MIN,
                    DnsTerms.UDP_BYTES_LIMIT,
                    "The longest answer over UDP, to those that say that they take as long a one. Longer ones than 1232 are"
                            + " cut into pieces on their way."),
            Setting.count(
                    "dns.connections",
                    1_024,
                    1,
                    1_000_000,
                    "Connections for DNS open at once; more are closed as they" + " come."),
            Setting.duration(
                    "dns.idle-timeout",
                    "10s",
                    Duration.ofMillis(10),
                    DAY,
                    "How long a connection for DNS may take until its next query is whole, or its answers are taken."));

    private static final String OFF = "off";
    private static final String ANY_PORT = "127.0.0.1:0";

    /** Between two concepts; not within the IRI of one, which may hold a comma. */
    private static final Pattern BETWEEN =
            Pattern.compile("[,\\s]+(?=[A-Za-z0-9][A-Za-z0-9-]*=[A-Za-z][A-Za-z0-9+.-]*:)");

    private DnsSettings() {}

    /** Absent where nothing is. */
    public static Optional<DnsTerms> of(Settings settings, AccessConfig access) {
        String listen = settings.text("dns.listen");
        // What is off is checked all the same: a bad value should show before it is turned on.
        ListenAddress address = address(listen.equals(OFF) ? ANY_PORT : listen);
        if (!listen.equals(OFF)) {
            checkAccess(address, access);
        }
        try {
            DnsTerms terms = new DnsTerms(
                    address.socketAddress(),
                    settings.text("dns.domain"),
                    settings.duration("dns.ttl"),
                    settings.duration("dns.negative-ttl"),
                    concepts(settings.text("dns.concepts")),
                    settings.count("dns.udp-bytes"),
                    settings.count("dns.connections"),
                    settings.duration("dns.idle-timeout"));
            return listen.equals(OFF) ? Optional.empty() : Optional.of(terms);
        } catch (InvalidArgument e) {
            String key = switch (e.field()) {
                case "ttl" -> "dns.ttl";
                case "negativeTtl" -> "dns.negative-ttl";
                case "concepts" -> "dns.concepts";
                case "udpBytesMax" -> "dns.udp-bytes";
                default -> "dns.domain";
            };
            throw new InvalidConfig(key, settings.text(key), e.reason());
        }
    }

    private static ListenAddress address(String text) {
        try {
            return ListenAddress.parse(text);
        } catch (InvalidArgument e) {
            throw new InvalidConfig("dns.listen", text, "off or HOST:PORT is legal: " + e.field() + " " + e.reason());
        }
    }

    /** Whoever asks over DNS has no token to show. */
    private static void checkAccess(ListenAddress address, AccessConfig access) {
        InetAddress bound = address.socketAddress().getAddress();
        boolean local = bound != null && bound.isLoopbackAddress();
        AccessMode mode = access.mode().orElse(local ? AccessMode.OPEN : AccessMode.TOKENS);
        if (mode != AccessMode.OPEN && !access.anonymousReads()) {
            throw new InvalidConfig(
                    "dns.listen",
                    address.toString(),
                    "DNS carries no tokens, so whoever reaches this address reads what is registered:"
                            + " set access.anonymous=read (or access.mode=open) where they may");
        }
    }

    private static Map<String, String> concepts(String text) {
        Map<String, String> concepts = new LinkedHashMap<>();
        for (String each : BETWEEN.split(text.strip(), -1)) {
            int equals = each.indexOf('=');
            if (each.isEmpty()) {
                continue;
            }
            if (equals < 0) {
                throw new InvalidConfig("dns.concepts", each, "LABEL=IRI is legal");
            }
            String label = each.substring(0, equals);
            if (concepts.put(label, each.substring(equals + 1)) != null) {
                throw new InvalidConfig("dns.concepts", each, "'" + label + "' stands there twice");
            }
        }
        return concepts;
    }
}
