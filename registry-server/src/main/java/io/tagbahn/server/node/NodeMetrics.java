// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.concurrent.NonBlockingOutput;
import io.tagbahn.concurrent.Watchdog;
import io.tagbahn.model.Criticality;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.NodeStatus;
import io.tagbahn.model.Signal;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.rpc.RpcServerStats;
import io.tagbahn.server.admission.AdmissionDecision;
import io.tagbahn.server.cache.ReadCacheStats;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.edge.AdmissionController;
import io.tagbahn.server.edge.CallMeters;
import io.tagbahn.server.edge.dns.DnsStats;
import io.tagbahn.server.edge.http.HttpStats;
import io.tagbahn.server.edge.metrics.Metrics;
import io.tagbahn.server.health.HealthStats;
import io.tagbahn.server.health.cluster.HealthChecker;
import io.tagbahn.server.inference.InferenceEngine;
import io.tagbahn.server.listing.SharedCatalog;
import io.tagbahn.server.namespace.cluster.NamespaceReplicator;
import io.tagbahn.server.node.disk.DiskWriter;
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
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Declares the node's metrics and their sources.
 *
 * <p>A scrape must report a stalled thread, so reading a series takes no lock that another thread may hold. Such a value is
 * either published by its owner or fetched by {@link #refresh}.
 */
final class NodeMetrics {

    /**
     * The components that provide metrics. Some start later than others, or are disabled.
     *
     * @param gossip fetches the counters from the gossip thread
     */
    record Parts(
            Services services,
            LocalStore store,
            InferenceEngine inference,
            AdmissionController admission,
            CallMeters calls,
            DiskWriter disk,
            Supplier<RpcServerStats> port,
            Supplier<Optional<MemberPort>> members,
            Supplier<Optional<Cluster>> cluster,
            Supplier<ReadCacheStats> cache,
            Supplier<Optional<HealthChecker>> health,
            Supplier<Optional<WatchHub>> watches,
            Supplier<Optional<SharedCatalog>> catalog,
            Supplier<Optional<NamespaceReplicator>> namespaces,
            IntSupplier blockingQueries,
            Supplier<CompletableFuture<Map<SwimCounter, Long>>> gossip,
            Supplier<Optional<HttpStats>> http,
            Supplier<Optional<DnsStats>> dns,
            Optional<ClusterKeys> keys) {}

    private final Metrics metrics = new Metrics();
    private final Parts parts;
    private volatile Map<SwimCounter, Long> gossip = Map.of();
    private volatile WatchStats watches = WatchStats.NONE;
    private volatile Optional<NodeStatus> lastStatus = Optional.empty();

    NodeMetrics(Parts parts, Watchdog watchdog) {
        this.parts = parts;
        addNode(watchdog);
        metrics.gauge("tagbahn_threads_stalled", Watchdog.STALLED_HELP, watchdog::stalledCount);
        metrics.counter("tagbahn_log_lines_dropped", NonBlockingOutput.DROPPED_HELP, NonBlockingOutput::droppedLines);
        addData();
        addNamespaces();
        addDisk();
        new ClusterMetrics(metrics, parts.cluster()).register();
        addHealth();
        addGossip();
        addInference();
        addReadCache();
        addWatches();
        addCatalog();
        addCalls();
        PortMetrics ports = new PortMetrics(metrics);
        ports.addThrift("clients", () -> Optional.of(parts.port().get()));
        ports.addThrift("members", () -> parts.members().get().map(MemberPort::stats));
        ports.addHttp(parts.http());
        ports.addDns(parts.dns());
        addKeys();
    }

    Metrics metrics() {
        return metrics;
    }

    /** Fetches the values that are owned by other threads. */
    CompletionStage<?> refresh() {
        lastStatus = Optional.of(parts.services().registry().status());
        CompletableFuture<?> counted = parts.gossip().get().thenAccept(counts -> gossip = counts);
        CompletableFuture<?> watched = parts.watches()
                .get()
                .map(hub -> hub.stats().toCompletableFuture())
                .orElseGet(() -> CompletableFuture.completedFuture(WatchStats.NONE))
                .thenAccept(stats -> watches = stats);
        CompletableFuture<?> instances = parts.namespaces()
                .get()
                .map(namespaces -> namespaces.countInstances().toCompletableFuture())
                .orElseGet(() -> CompletableFuture.completedFuture(Map.of()));
        return CompletableFuture.allOf(counted, watched, instances);
    }

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private static int flag(boolean value) {
        return value ? 1 : 0;
    }

    /** Readiness may need a lock, but not once a stall has been noticed. */
    private NodeStatus status() {
        return lastStatus.orElseGet(parts.services().registry()::status);
    }

    private void addNode(Watchdog watchdog) {
        metrics.gauge(
                "tagbahn_ready",
                "1 if the node accepts requests and has finished state transfer.",
                () -> flag(watchdog.stalledCount() == 0 && status().ready()));
        metrics.gauge(
                "tagbahn_uptime_seconds",
                "Time since the node started.",
                () -> status().uptime().toMillis() / 1e3);
        metrics.info("tagbahn_node", "The node's version.", "version", () -> status().version());
    }

    private void addData() {
        String bytesHelp = "Memory that the registrations on this node take (used), and `limits.bytes` (limit).";
        metrics.gauge(
                "tagbahn_registration_bytes",
                bytesHelp,
                () -> parts.store().memory().usedBytes(),
                "kind",
                "used");
        metrics.gauge(
                "tagbahn_registration_bytes",
                bytesHelp,
                () -> parts.store().memory().bytesMax(),
                "kind",
                "limit");
        metrics.gauge(
                "tagbahn_entries",
                "Entries (service names and tags) stored on this node.",
                () -> parts.store().entryCount());
        metrics.gauge(
                "tagbahn_instances",
                "Instances stored on this node.",
                () -> parts.store().instanceCount());
        metrics.gauge(
                "tagbahn_leases",
                "Leases for which this node is a home.",
                () -> parts.store().leaseCount());
        metrics.gauge(
                "tagbahn_persistent_registrations",
                "Persistent registrations in the cluster; every node stores all of them.",
                () -> parts.store().persistentCount());
        metrics.counter(
                "tagbahn_leases_expired",
                "Leases that expired on this node.",
                () -> parts.store().expiredCount());
        metrics.gauge(
                "tagbahn_leases_held",
                "1 while self-preservation pauses lease expiry because many leases lapsed together or a node was overloaded.",
                () -> flag(parts.store().isSelfPreserving()));
        metrics.gauge(
                "tagbahn_writes_waiting",
                "Writes queued for the store.",
                () -> parts.store().writesWaiting());
    }

    private void addNamespaces() {
        metrics.gauges(
                "tagbahn_namespace_instances",
                "Instances registered in a namespace, in the whole cluster. Every node reports the same number.",
                "namespace",
                () -> {
                    Map<Namespace, Integer> counts = parts.namespaces()
                            .get()
                            .map(NamespaceReplicator::lastCounts)
                            .orElse(Map.of());
                    return byNamespace(definition -> counts.getOrDefault(definition.name(), 0));
                });
        metrics.gauges(
                "tagbahn_namespace_instances_max",
                "A namespace's limit on instances; +Inf if it has none.",
                "namespace",
                () -> byNamespace(definition -> definition.instancesMax().isPresent()
                        ? definition.instancesMax().getAsInt()
                        : Double.POSITIVE_INFINITY));
    }

    private Map<String, Double> byNamespace(ToDoubleFunction<NamespaceInfo> value) {
        return parts.services().guard().namespaces().all().stream()
                .collect(Collectors.toMap(definition -> definition.name().name(), value::applyAsDouble));
    }

    private void addDisk() {
        for (DiskWriter.Content content : DiskWriter.Content.values()) {
            metrics.counter(
                    "tagbahn_disk_write_failures",
                    "Failed writes to the data directory, including retries.",
                    () -> parts.disk().failures(content),
                    "content",
                    lower(content));
            metrics.gauge(
                    "tagbahn_disk_unsaved_files",
                    "Files whose latest content is only in memory, because writing them fails.",
                    () -> parts.disk().unsaved(content),
                    "content",
                    lower(content));
        }
    }

    private void addHealth() {
        healthGauge("tagbahn_health_instances", "Instances that this node health-checks.", HealthStats::watched);
        healthGauge("tagbahn_health_failing", "Instances that fail this node's health checks.", HealthStats::failing);
        healthGauge(
                "tagbahn_health_unchecked",
                "Instances assigned to this node that are not checked because they exceed its limit.",
                HealthStats::left);
        String checks = "Health checks run, by outcome.";
        healthCounter("tagbahn_health_checks", checks, HealthStats::passed, "outcome", "passed");
        healthCounter("tagbahn_health_checks", checks, HealthStats::failed, "outcome", "failed");
        healthCounter("tagbahn_health_checks", checks, HealthStats::unknown, "outcome", "unknown");
        healthCounter(
                "tagbahn_health_questions", "Requests to another home to confirm a failing check.", HealthStats::asked);
        String held = "Failures that were not applied because another home found the instance "
                + "healthy (other) or too many were unreachable (wave).";
        healthCounter("tagbahn_health_held", held, HealthStats::heldByOthers, "by", "other");
        healthCounter("tagbahn_health_held", held, HealthStats::heldByWave, "by", "wave");
        String verdicts = "Health transitions, by new verdict.";
        healthCounter("tagbahn_health_verdicts", verdicts, HealthStats::down, "verdict", "failing");
        healthCounter("tagbahn_health_verdicts", verdicts, HealthStats::up, "verdict", "passing");
    }

    private HealthStats health() {
        return parts.health().get().map(HealthChecker::lastStats).orElse(HealthStats.NONE);
    }

    private void healthGauge(String name, String help, ToLongFunction<HealthStats> value) {
        metrics.gauge(name, help, () -> value.applyAsLong(health()));
    }

    private void healthCounter(String name, String help, ToLongFunction<HealthStats> value, String... labels) {
        metrics.counter(name, help, () -> value.applyAsLong(health()), labels);
    }

    private void addGossip() {
        for (SwimCounter counter : SwimCounter.values()) {
            metrics.counter(
                    "tagbahn_gossip",
                    "Membership events, such as probes, suspicions and dropped messages.",
                    () -> gossip.getOrDefault(counter, 0L),
                    "event",
                    lower(counter));
        }
        for (PacketCounter counter : PacketCounter.values()) {
            metrics.counter(
                    "tagbahn_packets",
                    "Gossip datagrams received, by result.",
                    () -> parts.members()
                            .get()
                            .map(port -> port.cipher().counted(counter))
                            .orElse(0L),
                    "fate",
                    lower(counter));
        }
    }

    private void addInference() {
        metrics.info(
                "tagbahn_closure",
                "The version of the ontology set used for semantic queries.",
                "version",
                () -> parts.inference().closure().version());
        metrics.gauge(
                "tagbahn_ontologies",
                "Ontologies loaded.",
                () -> parts.inference().stats().ontologies());
        metrics.counter(
                "tagbahn_inference_questions",
                "Semantic queries evaluated against this node's tags, for clients and other nodes.",
                () -> parts.inference().stats().queries());
        metrics.counter(
                "tagbahn_inference_questions_refused",
                "Semantic queries rejected because the queue was full.",
                () -> parts.inference().stats().queriesShed());
        metrics.gauge(
                "tagbahn_inference_questions_waiting",
                "Semantic queries waiting for a thread.",
                () -> parts.inference().stats().queriesWaiting());
        metrics.counter(
                "tagbahn_inference_compilations",
                "Rebuilds of the tag index after an ontology change.",
                () -> parts.inference().stats().compilations());
        metrics.gauge(
                "tagbahn_inference_compile_seconds",
                "Duration of the last index rebuild; 0 before the first.",
                () -> parts.inference().stats().compiledNanos() / 1e9);
    }

    private void addReadCache() {
        Supplier<ReadCacheStats> cache = parts.cache();
        metrics.counter(
                "tagbahn_read_cache_hits",
                "Reads of other nodes' data that the cache answered.",
                () -> cache.get().hits());
        metrics.counter(
                "tagbahn_read_cache_misses",
                "Reads of other nodes' data that went to the owners.",
                () -> cache.get().misses());
        metrics.counter(
                "tagbahn_read_cache_confirmations",
                "Calls that asked a node whether cached results have changed.",
                () -> cache.get().confirmations());
        metrics.gauge(
                "tagbahn_read_cache_bytes",
                "Estimated memory of the cached results.",
                () -> cache.get().bytes());
    }

    private void addWatches() {
        metrics.gauge("tagbahn_watch_questions", "Distinct queries being watched.", () -> watches.targets());
        metrics.gauge(
                "tagbahn_watch_readers",
                "Long polls waiting for a change. A group of identical event streams counts once.",
                () -> watches.readers() + parts.blockingQueries().getAsInt());
        metrics.gauge(
                "tagbahn_watch_bytes", "Memory used by watched queries and their results.", () -> watches.bytes());
        metrics.gauge(
                "tagbahn_watch_outdated_queries",
                "Watched queries that keep the last meaning of a term, because its concept was removed or its name became ambiguous.",
                () -> watches.outdated());
    }

    private void addCatalog() {
        Supplier<Optional<SharedCatalog>> catalog = parts.catalog();
        metrics.counter(
                "tagbahn_catalog_downloads",
                "Full downloads of the catalog that readers have begun.",
                () -> catalog.get().map(SharedCatalog::downloads).orElse(0L));
        metrics.counter(
                "tagbahn_catalog_resumptions",
                "Times that a reader of the catalog has resumed by its digests, instead of downloading it again.",
                () -> catalog.get().map(SharedCatalog::resumptions).orElse(0L));
        metrics.gauge(
                "tagbahn_catalog_cache_bytes",
                "Estimated memory of the catalogs that are cached for readers that start or resume.",
                () -> catalog.get().map(SharedCatalog::bytes).orElse(0L));
    }

    private void addCalls() {
        metrics.calls(parts.calls());
        for (Signal signal : Signal.values()) {
            metrics.counter(
                    "tagbahn_signals",
                    "Overload responses, by signal.",
                    () -> parts.calls().signals(signal) + parts.admission().signals(signal),
                    "signal",
                    lower(signal));
        }
        for (AdmissionDecision decision : AdmissionDecision.values()) {
            for (Criticality criticality : Criticality.values()) {
                metrics.counter(
                        "tagbahn_admission",
                        "Admission decisions, by decision and criticality.",
                        () -> parts.admission().counts().counted(decision, criticality),
                        "decision",
                        lower(decision),
                        "criticality",
                        lower(criticality));
            }
        }
        String limit = "Current concurrency limit for calls that wait for other nodes.";
        metrics.gauge(
                "tagbahn_admission_waiting_limit",
                limit,
                () -> parts.admission().readLimit(),
                "calls",
                "reads");
        metrics.gauge(
                "tagbahn_admission_waiting_limit",
                limit,
                () -> parts.admission().writeLimit(),
                "calls",
                "writes");
        for (Unauthorized.Reason reason : Unauthorized.Reason.values()) {
            metrics.counter(
                    "tagbahn_denials",
                    "Unauthorized calls, by reason.",
                    () -> parts.services().guard().denials().of(reason),
                    "reason",
                    lower(reason));
        }
    }

    private void addKeys() {
        String reloads = "Reloads of the cluster keys, by outcome.";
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
