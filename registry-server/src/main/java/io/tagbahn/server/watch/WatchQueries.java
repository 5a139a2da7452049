// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.cluster.read.ReadGap;
import io.tagbahn.server.inference.ClusterInference;
import io.tagbahn.server.inference.Fallback;
import io.tagbahn.server.ontology.cluster.OntologyReplicator;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Runs watched queries on the same read path as other requests. */
record WatchQueries(Cluster cluster, ClusterInference inference, OntologyReplicator ontologies) {

    /** @param followed the nodes whose changes are followed, which exact lookups prefer */
    CompletionStage<WatchAnswer> run(WatchTarget target, Set<String> followed, long deadlineNanos) {
        CompletionStage<WatchAnswer> first = runOnce(target, followed, deadlineNanos);
        if (target.visibility().fallback().isEmpty()) {
            return first;
        }
        // Namespaces are read one after the other. An instance may have come up in an earlier one while the last
        // instance of a later one went down, and readers must not see an empty result in between.
        return first.thenCompose(answer -> answer.isEmpty()
                ? runOnce(target, followed, deadlineNanos)
                : CompletableFuture.completedFuture(answer));
    }

    /** Returns true if the target's results are incomplete for a cause that will not pass within seconds. */
    boolean staysIncomplete(WatchTarget target) {
        return cluster.isRecovering()
                || !cluster.isolation().isNone()
                || (!(target instanceof WatchTarget.Entries) && ontologies.isLate());
    }

    /** Isolation can last, so it marks an empty result instead of withholding it. A reader would keep its last instance otherwise. */
    private CompletionStage<WatchAnswer> runOnce(WatchTarget target, Set<String> followed, long deadlineNanos) {
        return switch (target) {
            case WatchTarget.Entries exact ->
                Fallback.entries(
                                target.visibility(),
                                LookupResult::isEmpty,
                                visibility -> cluster.find(
                                                StoreKeys.keys(visibility.namespace(), exact.entries()),
                                                followed,
                                                deadlineNanos)
                                        .thenApply(found -> visibility
                                                .visible(exact.entries(), found)
                                                .where(exact.where())))
                        .thenApply(found -> WatchAnswer.of(found.marked(cluster.isolation())));
            case WatchTarget.Semantic semantic ->
                Fallback.matches(
                                target.visibility(),
                                visibility -> inference.match(
                                        semantic.query(),
                                        semantic.selector(),
                                        semantic.since(),
                                        visibility,
                                        deadlineNanos))
                        .thenApply(found ->
                                ReadGap.refuseIfEmpty(found, found.found().isEmpty(), found.diagnostics()))
                        .thenApply(found -> WatchAnswer.of(found.marked(cluster.isolation())));
            case WatchTarget.Query query ->
                Fallback.query(
                                target.visibility(),
                                visibility -> inference.query(query.query(), query.since(), visibility, deadlineNanos))
                        .thenApply(found -> WatchAnswer.of(query.query(), found.marked(cluster.isolation())));
        };
    }
}
