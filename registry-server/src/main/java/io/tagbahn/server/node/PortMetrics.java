// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.rpc.CloseReason;
import io.tagbahn.rpc.RpcServerStats;
import io.tagbahn.server.edge.dns.DnsStats;
import io.tagbahn.server.edge.http.HttpStats;
import io.tagbahn.server.edge.metrics.Metrics;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Declares the metrics of the Thrift, HTTP and DNS ports. A port that is not open reports zeros. */
final class PortMetrics {

    private static final DnsStats NO_DNS = new DnsStats(0, 0, 0, 0, 0, Map.of(), 0, 0, 0, 0);
    private static final HttpStats NO_HTTP = new HttpStats(0, 0, 0, 0, 0, Map.of(), Map.of());

    private final Metrics metrics;

    PortMetrics(Metrics metrics) {
        this.metrics = metrics;
    }

    void addThrift(String port, Supplier<Optional<RpcServerStats>> stats) {
        metrics.gauge(
                "tagbahn_connections",
                "Open Thrift connections.",
                () -> stats.get().map(RpcServerStats::connectionsOpen).orElse(0),
                "port",
                port);
        metrics.gauge(
                "tagbahn_calls_in_flight",
                "Thrift calls in progress.",
                () -> stats.get().map(RpcServerStats::callsInFlight).orElse(0),
                "port",
                port);
        portCounter(
                port,
                "tagbahn_connections_accepted",
                "Thrift connections accepted.",
                stats,
                RpcServerStats::connectionsAccepted);
        portCounter(
                port,
                "tagbahn_calls_received",
                "Thrift calls received, including rejected ones.",
                stats,
                RpcServerStats::calls);
        portCounter(
                port,
                "tagbahn_protocol_errors",
                "Thrift messages that could not be decoded.",
                stats,
                RpcServerStats::protocolErrors);
        portCounter(
                port,
                "tagbahn_unknown_methods",
                "Calls to unknown Thrift methods.",
                stats,
                RpcServerStats::unknownMethods);
        portCounter(
                port,
                "tagbahn_faults",
                "Thrift calls that failed with an internal error.",
                stats,
                RpcServerStats::handlerFailures);
        portCounter(port, "tagbahn_received_bytes", "Bytes received.", stats, RpcServerStats::bytesIn);
        portCounter(port, "tagbahn_sent_bytes", "Bytes sent.", stats, RpcServerStats::bytesOut);
        for (CloseReason reason : CloseReason.values()) {
            portCounter(
                    port,
                    "tagbahn_connections_closed",
                    "Thrift connections closed, by reason.",
                    stats,
                    each -> each.closes(reason),
                    "reason",
                    reason.name().toLowerCase(Locale.ROOT));
        }
    }

    private void portCounter(
            String port,
            String name,
            String help,
            Supplier<Optional<RpcServerStats>> stats,
            ToLongFunction<RpcServerStats> count,
            String... labels) {
        String[] all = new String[labels.length + 2];
        all[0] = "port";
        all[1] = port;
        System.arraycopy(labels, 0, all, 2, labels.length);
        metrics.counter(name, help, () -> stats.get().map(count::applyAsLong).orElse(0L), all);
    }

    void addHttp(Supplier<Optional<HttpStats>> stats) {
        Supplier<HttpStats> http = () -> stats.get().orElse(NO_HTTP);
        metrics.gauge(
                "tagbahn_http_connections",
                "Open HTTP connections.",
                () -> http.get().connectionsOpen());
        metrics.gauge(
                "tagbahn_http_streams", "Open event streams.", () -> http.get().streamsOpen());
        metrics.counter(
                "tagbahn_http_requests",
                "HTTP requests received.",
                () -> http.get().requests());
        metrics.counter(
                "tagbahn_http_events",
                "Server-sent events sent.",
                () -> http.get().events());
        for (int kind = 2; kind <= 5; kind++) {
            int first = kind;
            metrics.counter(
                    "tagbahn_http_responses",
                    "HTTP responses, by status class.",
                    () -> http.get().responses().entrySet().stream()
                            .filter(response -> response.getKey() / 100 == first)
                            .mapToLong(Map.Entry::getValue)
                            .sum(),
                    "status",
                    kind + "xx");
        }
    }

    void addDns(Supplier<Optional<DnsStats>> stats) {
        Supplier<DnsStats> dns = () -> stats.get().orElse(NO_DNS);
        String queries = "DNS queries, by transport.";
        metrics.counter("tagbahn_dns_queries", queries, () -> dns.get().queriesUdp(), "transport", "udp");
        metrics.counter("tagbahn_dns_queries", queries, () -> dns.get().queriesTcp(), "transport", "tcp");
        for (String code : DnsStats.CODES) {
            metrics.counter(
                    "tagbahn_dns_answers",
                    "DNS responses, by response code.",
                    () -> dns.get().answers().getOrDefault(code, 0L),
                    "code",
                    code);
        }
        metrics.counter(
                "tagbahn_dns_truncated",
                "Truncated DNS responses.",
                () -> dns.get().truncated());
        metrics.counter(
                "tagbahn_dns_dropped",
                "Datagrams dropped because they were not queries or the response could not be sent.",
                () -> dns.get().dropped());
        metrics.counter(
                "tagbahn_dns_busy",
                "DNS queries rejected because of overload or the sender's quota.",
                () -> dns.get().busy());
        metrics.gauge(
                "tagbahn_dns_connections",
                "Open DNS connections over TCP.",
                () -> dns.get().connectionsOpen());
        metrics.counter(
                "tagbahn_dns_connections_refused",
                "DNS connections rejected at the connection limit.",
                () -> dns.get().connectionsRefused());
        metrics.counter(
                "tagbahn_dns_connections_timed_out",
                "DNS connections closed because the client was idle or stopped reading.",
                () -> dns.get().connectionsTimedOut());
        metrics.gauge(
                "tagbahn_dns_names",
                "Names in the case-insensitive DNS index.",
                () -> dns.get().names());
    }
}
