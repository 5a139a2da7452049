// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.model.Unauthorized;
import io.tagbahn.rpc.RpcServerStats;
import io.tagbahn.server.cache.ReadCacheStats;
import io.tagbahn.server.edge.AdmissionController;
import io.tagbahn.server.edge.http.HttpStats;
import io.tagbahn.server.security.ClusterKeys;
import io.tagbahn.server.security.PacketCipher;
import io.tagbahn.server.security.PacketCounter;
import io.tagbahn.server.service.gateway.Denials;
import io.tagbahn.server.swim.SwimCounter;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Collects the counters of a node's components into one map, keyed by name. */
final class NodeCounters {

    private final Map<String, Long> counts = new TreeMap<>();

    NodeCounters gossip(Map<SwimCounter, Long> gossip) {
        gossip.forEach((counter, count) -> put("gossip.", counter, count));
        return this;
    }

    NodeCounters packets(PacketCipher cipher) {
        for (PacketCounter counter : PacketCounter.values()) {
            put("packets.", counter, cipher.counted(counter));
        }
        return this;
    }

    /** Adds the counters of a Thrift port: {@code peer} for other nodes, {@code rpc} for clients. */
    NodeCounters port(String port, RpcServerStats stats) {
        counts.put(port + ".connections-open", (long) stats.connectionsOpen());
        counts.put(port + ".connections-accepted", stats.connectionsAccepted());
        counts.put(port + ".calls", stats.calls());
        counts.put(port + ".protocol-errors", stats.protocolErrors());
        counts.put(port + ".unknown-methods", stats.unknownMethods());
        counts.put(port + ".handler-failures", stats.handlerFailures());
        counts.put(port + ".bytes-in", stats.bytesIn());
        counts.put(port + ".bytes-out", stats.bytesOut());
        stats.closes().forEach((reason, count) -> put(port + ".closed.", reason, count));
        return this;
    }

    NodeCounters http(HttpStats stats) {
        counts.put("http.connections-open", (long) stats.connectionsOpen());
        counts.put("http.connections-accepted", stats.connectionsAccepted());
        counts.put("http.streams-open", (long) stats.streamsOpen());
        counts.put("http.requests", stats.requests());
        counts.put("http.events", stats.events());
        stats.responses().forEach((status, count) -> counts.put("http.answers." + status, count));
        stats.closed().forEach((reason, count) -> counts.put("http.closed." + reason, count));
        return this;
    }

    NodeCounters admission(AdmissionController admission) {
        admission.counts().all().forEach((name, count) -> counts.put("admission." + name, count));
        counts.put("admission.waiting-limit", (long) admission.readLimit());
        counts.put("admission.writes-waiting-limit", (long) admission.writeLimit());
        return this;
    }

    NodeCounters cache(ReadCacheStats stats) {
        counts.put("cache.hits", stats.hits());
        counts.put("cache.misses", stats.misses());
        counts.put("cache.confirmations", stats.confirmations());
        return this;
    }

    NodeCounters denials(Denials denials) {
        for (Unauthorized.Reason reason : Unauthorized.Reason.values()) {
            put("access.denied-", reason, denials.of(reason));
        }
        return this;
    }

    NodeCounters keys(ClusterKeys keys) {
        counts.put("keys.reloads", keys.reloads());
        counts.put("keys.reloads-failed", keys.reloadsFailed());
        return this;
    }

    private void put(String group, Enum<?> counter, long count) {
        counts.put(group + counter.name().toLowerCase(Locale.ROOT).replace('_', '-'), count);
    }

    /** Returns the counters, sorted by name. */
    Map<String, Long> all() {
        return new TreeMap<>(counts);
    }

    /** Formats the non-zero counters on one line. */
    @Override
    public String toString() {
        Map<String, Long> counted = all();
        counted.values().removeIf(count -> count == 0);
        return counted.toString();
    }
}
