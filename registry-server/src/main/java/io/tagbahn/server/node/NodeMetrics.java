// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.model.Criticality;
import io.tagbahn.model.Member;
import io.tagbahn.model.MemberState;
import io.tagbahn.model.Signal;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.rpc.CloseReason;
import io.tagbahn.rpc.RpcServerStats;
import io.tagbahn.server.admission.AdmissionDecision;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.ClusterStats;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.edge.AdmissionController;
import io.tagbahn.server.edge.CallMeters;
import io.tagbahn.server.edge.dns.DnsStats;
import io.tagbahn.server.edge.http.HttpStats;
import io.tagbahn.server.edge.metrics.Metrics;
import io.tagbahn.server.health.HealthStats;
import io.tagbahn.server.health.cluster.HealthChecker;
import io.tagbahn.server.inference.InferenceEngine;
import io.tagbahn.server.security.ClusterKeys;
import io.tagbahn.server.security.PacketCounter;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.swim.SwimCounter;
import io.tagbahn.server.watch.WatchHub;
import io.tagbahn.server.watch.WatchStats;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** The series of a node, and where each comes from. */
final class NodeMetrics {

    /**
     * The parts of a node that have something to show; some come later than the others, or never.
     *
     * @param gossip what membership has counted; told by its own thread
     */
    record Parts(
            Services services,
            LocalStore replica,
            InferenceEngine meaning,
            AdmissionController door,
            CallMeters calls,
            Supplier<RpcServerStats> port,
            Supplier<Optional<MemberPort>> members,
            Supplier<Optional<Cluster>> cluster,
            Supplier<Optional<HealthChecker>> health,
            Supplier<Optional<WatchHub>> watches,
            Supplier<CompletableFuture<Map<SwimCounter, Long>>> gossip,
            Supplier<Optional<HttpStats>> http,
            Supplier<Optional<DnsStats>> dns,
            Optional<ClusterKeys> keys) {}

    private static final ClusterStats NO_CLUSTER = new ClusterStats(0, 0, false, false, 0, 0, 0, 0);
    private static final DnsStats NO_DNS = new DnsStats(0, 0, 0, 0, 0, Map.of(), 0, 0, 0, 0);
    private static final HttpStats NO_HTTP = new HttpStats(0, 0, 0, 0, 0, Map.of(), Map.of());

    private final Metrics metrics = new Metrics();
    private final Parts parts;
    private volatile Map<SwimCounter, Long> gossip = Map.of();
    private volatile WatchStats watches = WatchStats.NONE;

    NodeMetrics(Parts parts) {
        this.parts = parts;
        addNode();
        addData();
        addCluster();
        addHealth();
        addGossip();
        addMeaning();
        addWatches();
        addCalls();
        addPort("clients", () -> Optional.of(parts.port().get()));
        addPort("members", () -> parts.members().get().map(MemberPort::stats));
        addHttp();
        addDns();
        addKeys();
    }

    Metrics metrics() {
        return metrics;
    }

    /** Asks those for their numbers that other threads own. */
    CompletionStage<?> refresh() {
        CompletableFuture<?> counted = parts.gossip().get().thenAccept(counts -> gossip = counts);
        CompletableFuture<?> watched = parts.watches()
                .get()
                .map(hub -> hub.figures().toCompletableFuture())
                .orElseGet(() -> CompletableFuture.completedFuture(WatchStats.NONE))
                .thenAccept(figures -> watches = figures);
        return CompletableFuture.allOf(counted, watched);
    }

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private static int flag(boolean value) {
        return value ? 1 : 0;
    }

    private void addNode() {
        metrics.gauge(
                "tagbahn_ready",
                "1 where the node answers and holds what it owns.",
                () -> flag(parts.services().registry().status().ready()));
        metrics.gauge(
                "tagbahn_uptime_seconds",
                "How long the node has run.",
                () -> parts.services().registry().status().uptime().toMillis() / 1e3);
        metrics.info(
                "tagbahn_node",
                "The node's version.",
                "version",
                () -> parts.services().registry().status().version());
    }

    private void addData() {
        metrics.gauge(
                "tagbahn_entries",
                "Entries that the node holds, service names and tags alike.",
                () -> parts.replica().entryCount());
        metrics.gauge(
                "tagbahn_instances",
                "Instances that the node holds.",
                () -> parts.replica().instanceCount());
        metrics.gauge(
                "tagbahn_leases",
                "Leases that the node keeps, as a home of their registrations.",
                () -> parts.replica().leaseCount());
        metrics.counter(
                "tagbahn_leases_expired",
                "Leases that ended here without a heartbeat.",
                () -> parts.replica().expiredCount());
        metrics.gauge(
                "tagbahn_leases_held",
                "1 while leases are held past their end, because too many ended at once.",
                () -> flag(parts.replica().isHolding()));
        metrics.gauge(
                "tagbahn_writes_waiting",
                "Writes that wait for their turn.",
                () -> parts.replica().writesWaiting());
    }

    private void addHealth() {
        healthGauge("tagbahn_health_instances", "Instances that the node checks.", HealthStats::watched);
        healthGauge("tagbahn_health_failing", "Instances that the node checks and that fail.", HealthStats::failing);
        healthGauge(
                "tagbahn_health_unchecked",
                "Instances that the node should check and doesn't, being more than it may.",
                HealthStats::left);
        String checks = "Checks that the node has made, by what they came to.";
        healthCounter("tagbahn_health_checks", checks, HealthStats::passed, "outcome", "passed");
        healthCounter("tagbahn_health_checks", checks, HealthStats::failed, "outcome", "failed");
        healthCounter("tagbahn_health_checks", checks, HealthStats::unknown, "outcome", "unknown");
        healthCounter(
                "tagbahn_health_questions",
                "Times that another home was asked to check an instance before it counts as failing.",
                HealthStats::asked);
        String held = "Instances that were not taken out: another home found them working, or too many failed at once.";
        healthCounter("tagbahn_health_held", held, HealthStats::heldByOthers, "by", "other");
        healthCounter("tagbahn_health_held", held, HealthStats::heldByWave, "by", "wave");
        String verdicts = "Instances that were found failing, or working again.";
        healthCounter("tagbahn_health_verdicts", verdicts, HealthStats::down, "verdict", "failing");
        healthCounter("tagbahn_health_verdicts", verdicts, HealthStats::up, "verdict", "passing");
    }

    private HealthStats health() {
        return parts.health().get().map(HealthChecker::figures).orElse(HealthStats.NONE);
    }

    private void healthGauge(String name, String meaning, ToLongFunction<HealthStats> value) {
        metrics.gauge(name, meaning, () -> value.applyAsLong(health()));
    }

    private void healthCounter(String name, String meaning, ToLongFunction<HealthStats> value, String... labels) {
        metrics.counter(name, meaning, () -> value.applyAsLong(health()), labels);
    }

    private void addCluster() {
        clusterGauge("tagbahn_ring_share", "The node's share of the ring, 0..1.", ClusterStats::share);
        clusterGauge("tagbahn_ring_members", "Nodes on the ring.", ClusterStats::members);
        clusterGauge(
                "tagbahn_ring_moving",
                "1 while entries change their owners, because nodes have come or gone.",
                figures -> flag(figures.isFilling()));
        clusterGauge(
                "tagbahn_hints_waiting",
                "Changes that other nodes could not be told of yet.",
                ClusterStats::hintsWaiting);
        for (MemberState state : MemberState.values()) {
            metrics.gauge(
                    "tagbahn_members",
                    "Nodes that this one knows of, by what it takes them for.",
                    () -> parts.cluster().get().stream()
                            .flatMap(cluster -> cluster.view().members().stream())
                            .map(Member::state)
                            .filter(each -> each == state)
                            .count(),
                    "state",
                    lower(state));
        }
        String rounds = "Rounds in which the node compared what it holds with others.";
        clusterCounter("tagbahn_repair_rounds", rounds, ClusterStats::repairs, "outcome", "done");
        clusterCounter("tagbahn_repair_rounds", rounds, ClusterStats::repairsFailed, "outcome", "failed");
        clusterCounter(
                "tagbahn_repair_copies",
                "Copies that such rounds sent, took out or moved.",
                ClusterStats::repairedCopies);
    }

    private ClusterStats figures() {
        return parts.cluster().get().map(Cluster::figures).orElse(NO_CLUSTER);
    }

    private void clusterGauge(String name, String meaning, Function<ClusterStats, Number> value) {
        metrics.gauge(name, meaning, () -> value.apply(figures()));
    }

    private void clusterCounter(String name, String meaning, ToLongFunction<ClusterStats> value, String... labels) {
        metrics.counter(name, meaning, () -> value.applyAsLong(figures()), labels);
    }

    private void addGossip() {
        for (SwimCounter counter : SwimCounter.values()) {
            metrics.counter(
                    "tagbahn_gossip",
                    "What membership has done and met with, such as probes, suspicions and messages that were dropped.",
                    () -> gossip.getOrDefault(counter, 0L),
                    "event",
                    lower(counter));
        }
        for (PacketCounter counter : PacketCounter.values()) {
            metrics.counter(
                    "tagbahn_packets",
                    "Datagrams of other nodes, by what became of them.",
                    () -> parts.members()
                            .get()
                            .map(port -> port.seal().counted(counter))
                            .orElse(0L),
                    "fate",
                    lower(counter));
        }
    }

    private void addMeaning() {
        metrics.info(
                "tagbahn_closure",
                "The set of ontologies that questions by meaning are answered under.",
                "version",
                () -> parts.meaning().closure().version());
        metrics.gauge(
                "tagbahn_ontologies",
                "Ontologies in force.",
                () -> parts.meaning().figures().ontologies());
        metrics.counter(
                "tagbahn_inference_questions",
                "Questions by meaning over the node's own tags, of callers and of other nodes.",
                () -> parts.meaning().figures().questions());
        metrics.counter(
                "tagbahn_inference_questions_refused",
                "Those that were refused because too many waited.",
                () -> parts.meaning().figures().questionsRefused());
        metrics.gauge(
                "tagbahn_inference_questions_waiting",
                "Those that wait for a thread.",
                () -> parts.meaning().figures().questionsWaiting());
        metrics.counter(
                "tagbahn_inference_compilations",
                "Times that the tags were put under another set of ontologies.",
                () -> parts.meaning().figures().compilations());
        metrics.gauge(
                "tagbahn_inference_compile_seconds",
                "How long that took the last time; 0 before the first.",
                () -> parts.meaning().figures().compiledNanos() / 1e9);
    }

    private void addWatches() {
        metrics.gauge("tagbahn_watch_questions", "Different questions that are watched.", () -> watches.targets());
        metrics.gauge(
                "tagbahn_watch_readers",
                "Calls that wait for changes of their answers; streams that wait as one are one.",
                () -> watches.readers());
        metrics.gauge("tagbahn_watch_bytes", "Memory that questions and their answers take.", () -> watches.bytes());
    }

    private void addCalls() {
        metrics.calls(parts.calls());
        for (Signal signal : Signal.values()) {
            metrics.counter(
                    "tagbahn_signals",
                    "Rejections, by what they told the caller to do.",
                    () -> parts.calls().signals(signal) + parts.door().signals(signal),
                    "signal",
                    lower(signal));
        }
        for (AdmissionDecision decision : AdmissionDecision.values()) {
            for (Criticality criticality : Criticality.values()) {
                metrics.counter(
                        "tagbahn_admission",
                        "Calls at the door, by what was decided and by how much they matter.",
                        () -> parts.door().counts().counted(decision, criticality),
                        "decision",
                        lower(decision),
                        "criticality",
                        lower(criticality));
            }
        }
        String limit = "Calls that may wait for other nodes at present.";
        metrics.gauge(
                "tagbahn_admission_waiting_limit", limit, () -> parts.door().readingLimit(), "calls", "reads");
        metrics.gauge(
                "tagbahn_admission_waiting_limit", limit, () -> parts.door().writingLimit(), "calls", "writes");
        for (Unauthorized.Reason reason : Unauthorized.Reason.values()) {
            metrics.counter(
                    "tagbahn_denials",
                    "Calls that were not allowed, by what was wrong.",
                    () -> parts.services().guard().denials().of(reason),
                    "reason",
                    lower(reason));
        }
    }

    private void addPort(String port, Supplier<Optional<RpcServerStats>> stats) {
        metrics.gauge(
                "tagbahn_connections",
                "Connections that are open.",
                () -> stats.get().map(RpcServerStats::connectionsOpen).orElse(0),
                "port",
                port);
        metrics.gauge(
                "tagbahn_calls_in_flight",
                "Calls that were begun and are not answered.",
                () -> stats.get().map(RpcServerStats::callsInFlight).orElse(0),
                "port",
                port);
        portCounter(
                port,
                "tagbahn_connections_accepted",
                "Connections that were accepted.",
                stats,
                RpcServerStats::connectionsAccepted);
        portCounter(
                port,
                "tagbahn_calls_received",
                "Calls that came, those refused among them.",
                stats,
                RpcServerStats::calls);
        portCounter(
                port,
                "tagbahn_protocol_errors",
                "Calls that could not be read.",
                stats,
                RpcServerStats::protocolErrors);
        portCounter(
                port,
                "tagbahn_unknown_methods",
                "Calls of methods that don't exist.",
                stats,
                RpcServerStats::unknownMethods);
        portCounter(
                port,
                "tagbahn_faults",
                "Calls that failed by a fault of this node.",
                stats,
                RpcServerStats::handlerFailures);
        portCounter(port, "tagbahn_received_bytes", "Bytes that came.", stats, RpcServerStats::bytesIn);
        portCounter(port, "tagbahn_sent_bytes", "Bytes that went.", stats, RpcServerStats::bytesOut);
        for (CloseReason reason : CloseReason.values()) {
            portCounter(
                    port,
                    "tagbahn_connections_closed",
                    "Connections that ended, by why.",
                    stats,
                    each -> each.closes(reason),
                    "reason",
                    lower(reason));
        }
    }

    private void portCounter(
            String port,
            String name,
            String meaning,
            Supplier<Optional<RpcServerStats>> stats,
            ToLongFunction<RpcServerStats> count,
            String... labels) {
        String[] all = new String[labels.length + 2];
        all[0] = "port";
        all[1] = port;
        System.arraycopy(labels, 0, all, 2, labels.length);
        metrics.counter(name, meaning, () -> stats.get().map(count::applyAsLong).orElse(0L), all);
    }

    private void addHttp() {
        metrics.gauge(
                "tagbahn_http_connections", "Connections for HTTP that are open.", () -> http().connectionsOpen());
        metrics.gauge("tagbahn_http_streams", "Streams of events that are open.", () -> http().streamsOpen());
        metrics.counter("tagbahn_http_requests", "Requests over HTTP.", () -> http().requests());
        metrics.counter("tagbahn_http_events", "Events that were sent on streams.", () -> http().events());
        for (int kind = 2; kind <= 5; kind++) {
            int first = kind;
            metrics.counter(
                    "tagbahn_http_responses",
                    "Answers over HTTP, by the first digit of their status.",
                    () -> http().answers().entrySet().stream()
                            .filter(answer -> answer.getKey() / 100 == first)
                            .mapToLong(Map.Entry::getValue)
                            .sum(),
                    "status",
                    kind + "xx");
        }
    }

    private HttpStats http() {
        return parts.http().get().orElse(NO_HTTP);
    }

    private void addDns() {
        String queries = "Queries of DNS, by how they came.";
        metrics.counter("tagbahn_dns_queries", queries, () -> dns().queriesUdp(), "transport", "udp");
        metrics.counter("tagbahn_dns_queries", queries, () -> dns().queriesTcp(), "transport", "tcp");
        for (String code : DnsStats.CODES) {
            metrics.counter(
                    "tagbahn_dns_answers",
                    "Answers of DNS, by their code.",
                    () -> dns().answers().getOrDefault(code, 0L),
                    "code",
                    code);
        }
        metrics.counter("tagbahn_dns_truncated", "Answers from which some was left out.", () -> dns().truncated());
        metrics.counter(
                "tagbahn_dns_dropped",
                "Datagrams that are no queries, and answers that nobody took.",
                () -> dns().dropped());
        metrics.counter(
                "tagbahn_dns_busy",
                "Queries refused because there was too much to do, or over the sender's quota.",
                () -> dns().busy());
        metrics.gauge("tagbahn_dns_connections", "Connections for DNS that are open.", () -> dns().connectionsOpen());
        metrics.counter(
                "tagbahn_dns_connections_refused",
                "Those closed as they came, because too many were open.",
                () -> dns().connectionsRefused());
        metrics.counter(
                "tagbahn_dns_connections_timed_out",
                "Those closed because no query, or no reading, came.",
                () -> dns().connectionsTimedOut());
        metrics.gauge(
                "tagbahn_dns_names", "Names that DNS knows, in all spellings taken together.", () -> dns().names());
    }

    private DnsStats dns() {
        return parts.dns().get().orElse(NO_DNS);
    }

    private void addKeys() {
        String reloads = "Times that the keys of nodes were read again, by how that ended.";
        metrics.counter(
                "tagbahn_key_reloads",
                reloads,
                () -> parts.keys().map(ClusterKeys::reloads).orElse(0L),
                "outcome",
                "done");
        metrics.counter(
                "tagbahn_key_reloads",
                reloads,
                () -> parts.keys().map(ClusterKeys::reloadsFailed).orElse(0L),
                "outcome",
                "failed");
    }
}
