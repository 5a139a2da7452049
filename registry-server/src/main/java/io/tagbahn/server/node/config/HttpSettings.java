// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import io.tagbahn.model.Host;
import io.tagbahn.server.edge.http.HttpLimits;
import io.tagbahn.server.node.ListenAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The {@code http.*} settings: the HTTP server. */
public final class HttpSettings {

    public static final Setting<Optional<ListenAddress>> LISTEN = Setting.of(
            "http.listen",
            Setting.Kind.ADDRESS,
            "127.0.0.1:8500",
            text -> text.isEmpty() ? Optional.empty() : NodeSettings.addressOrOff(text),
            "HTTP address, or `off`. If unset, a busy port disables HTTP with a warning, and port 0 in"
                    + " `node.listen` applies here too.");

    public static final Setting<Integer> THREADS =
            Setting.count("http.threads", 0, 0, 1_024, "Event loops. 0 means one per two processors, up to 8.");

    public static final Setting<Integer> CONNECTIONS = Setting.count(
            "http.connections",
            4_096,
            1,
            1_000_000,
            "Open connections, including event streams. Unless set, at most one for every 64 KiB of the heap.");

    public static final Setting<Integer> HEAD_BYTES = Setting.bytes(
            "http.head-bytes", "32KiB", 1_024, 1 << 24, "Size of the request line (414) and of the headers (431).");

    public static final Setting<Integer> BODY_BYTES = Setting.bytes(
            "http.body-bytes",
            "64MiB",
            1_024,
            1 << 30,
            "Size of a request body (413). Unless set, at most 1/8 of the heap.");

    public static final Setting<Long> INBOUND_BYTES = Setting.longBytes(
            "http.inbound-bytes",
            "256MiB",
            65_536,
            "Memory for all request bodies. Unless set, at most 1/6 of the heap, but enough for one body.");

    public static final Setting<Long> OUTBOUND_BYTES = Setting.longBytes(
            "http.outbound-bytes",
            "256MiB",
            65_536,
            "Memory for all unsent responses to clients, over HTTP and Thrift. Unless set, at most 1/4 of the heap.");

    public static final Setting<Duration> HEAD_TIMEOUT = Setting.duration(
            "http.head-timeout",
            "10s",
            Duration.ofMillis(10),
            Duration.ofDays(1),
            "Time from a request's first byte to the end of its headers.");

    public static final Setting<Duration> STALLED_TIMEOUT = Setting.duration(
            "http.stalled-timeout",
            "30s",
            Duration.ofMillis(10),
            Duration.ofDays(1),
            "Time a body or response may move slower than 1 kB/s.");

    public static final Setting<Duration> IDLE_TIMEOUT = Setting.duration(
            "http.idle-timeout",
            "2m",
            Duration.ofMillis(10),
            Duration.ofDays(1),
            "Time an idle connection stays open.");

    public static final Setting<Boolean> LOCAL_NAMES_ONLY = Setting.flag(
            "http.local-names-only",
            false,
            "Accepts only `localhost` and IP addresses as `Host`, to prevent DNS rebinding. Always on for"
                    + " loopback.");

    public static final Setting<List<String>> ALLOWED_HOSTS = Setting.list(
            "http.allowed-hosts",
            "",
            64,
            name -> Host.parse(name).toString(),
            "Up to 64 further names to accept as `Host` where only local names are, such as a reverse proxy's.");

    static final List<Setting<?>> ALL = List.of(
            LISTEN,
            THREADS,
            CONNECTIONS,
            HEAD_BYTES,
            BODY_BYTES,
            INBOUND_BYTES,
            OUTBOUND_BYTES,
            HEAD_TIMEOUT,
            STALLED_TIMEOUT,
            IDLE_TIMEOUT,
            LOCAL_NAMES_ONLY,
            ALLOWED_HOSTS);

    private HttpSettings() {}

    public static HttpLimits limits(Settings settings) {
        return new HttpLimits(
                (int) settings.withinHeap(CONNECTIONS, 64 << 10),
                settings.get(HEAD_BYTES),
                (int) settings.withinHeap(BODY_BYTES, 8),
                Math.max(
                        settings.withinHeap(INBOUND_BYTES, 6),
                        settings.isSet(INBOUND_BYTES) ? 0 : settings.withinHeap(BODY_BYTES, 8)),
                settings.withinHeap(OUTBOUND_BYTES, 4),
                settings.get(HEAD_TIMEOUT),
                settings.get(STALLED_TIMEOUT),
                settings.get(IDLE_TIMEOUT),
                settings.get(LOCAL_NAMES_ONLY),
                settings.get(ALLOWED_HOSTS));
    }
}
