// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.edge.http.HttpLimits;
import io.tagbahn.server.node.config.Setting;
import io.tagbahn.server.node.config.Settings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * How a node speaks HTTP.
 *
 * @param listen absent where it doesn't
 * @param asked whether somebody has said where; otherwise a node whose port is taken does without
 * @param threads event loops; 0 takes one for every two processors, {@value #LOOPS_MAX} at most
 */
public record HttpConfig(Optional<ListenAddress> listen, boolean asked, int threads, HttpLimits limits) {

    private static final Duration DAY = Duration.ofDays(1);

    public static final List<Setting> SETTINGS = List.of(
            Setting.text(
                    "http.listen",
                    "127.0.0.1:8500",
                    "Where the node answers HTTP, `HOST:PORT`, or `off`; port 0 takes a free one. Where nothing is said and"
                            + " the port is taken, the node does without and says so; and where `node.listen` takes a free"
                            + " port, so does this."),
            Setting.count(
                    "http.threads",
                    0,
                    0,
                    1024,
                    "Event loops for HTTP; 0 takes one for every two processors, 8 at most."),
            Setting.count(
                    "http.connections",
                    4_096,
                    1,
                    1_000_000,
                    "Connections open at once, streams of events among them; more are closed as they come. Fewer where the"
                            + " process may open too few files."),
            Setting.bytes(
                    "http.head-bytes",
                    "32KiB",
                    1_024,
                    1 << 24,
                    "Bytes of a request's first line, and of its headers; longer ones are refused with 414 and 431."),
            Setting.bytes(
                    "http.body-bytes",
                    "64MiB",
                    1_024,
                    1 << 30,
                    "Bytes of a request's body; longer ones are refused with 413."),
            Setting.bytes(
                    "http.inbound-bytes",
                    "256MiB",
                    65_536,
                    1L << 40,
                    "Memory for bodies that are read or answered, over all connections; a request that would pass it is"
                            + " refused."),
            Setting.bytes(
                    "http.outbound-bytes",
                    "256MiB",
                    65_536,
                    1L << 40,
                    "Memory for answers on their way, over all connections; past it, requests are refused."),
            Setting.duration(
                    "http.head-timeout",
                    "10s",
                    Duration.ofMillis(10),
                    DAY,
                    "How long the head of a request may take from its first byte on."),
            Setting.duration(
                    "http.stalled-timeout",
                    "30s",
                    Duration.ofMillis(10),
                    DAY,
                    "How long a body on its way, or a reader of answers, may make hardly any headway: less than a kilobyte"
                            + " a second."),
            Setting.duration(
                    "http.idle-timeout",
                    "2m",
                    Duration.ofMillis(10),
                    DAY,
                    "How long a connection without a request is kept."),
            Setting.text(
                    "http.local-names-only",
                    "false",
                    "Whether requests to other names than `localhost` and IP addresses are refused, as they always are on"
                            + " the loopback; `true` or `false`. Keeps web pages from an open node (DNS rebinding)."));

    private static final String LISTEN = "http.listen";
    private static final String OFF = "off";
    private static final int LOOPS_MAX = 8;

    /** Event loops on a machine of this size. */
    int loops(int processors) {
        return threads == 0 ? Math.max(1, Math.min(LOOPS_MAX, processors / 2)) : threads;
    }

    /** @param nodeListen where the node listens for Thrift: a node that takes a free port there takes one here as well */
    static HttpConfig of(Settings settings, ListenAddress nodeListen) {
        boolean asked = settings.isGiven(LISTEN);
        String text = settings.text(LISTEN);
        Optional<ListenAddress> listen =
                text.isEmpty() || text.equals(OFF) ? Optional.empty() : Optional.of(address(text));
        return new HttpConfig(
                listen.map(address -> asked || nodeListen.port() != 0 ? address : new ListenAddress(address.host(), 0)),
                asked,
                settings.count("http.threads"),
                new HttpLimits(
                        settings.count("http.connections"),
                        settings.count("http.head-bytes"),
                        settings.count("http.body-bytes"),
                        settings.number("http.inbound-bytes"),
                        settings.number("http.outbound-bytes"),
                        settings.duration("http.head-timeout"),
                        settings.duration("http.stalled-timeout"),
                        settings.duration("http.idle-timeout"),
                        settings.isTrue("http.local-names-only")));
    }

    private static ListenAddress address(String text) {
        try {
            return ListenAddress.parse(text);
        } catch (InvalidArgument e) {
            throw new InvalidConfig(LISTEN, text, "HOST:PORT and off are legal: " + e.field() + " " + e.reason());
        }
    }
}
