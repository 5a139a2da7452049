// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.edge.metrics.Metrics;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The states of a node that mark results. Operators see each one in the log and in a metric. */
enum DegradedCause {
    RESTART(
            "the latest registrations before the restart may be missing",
            parts -> ownership(parts).isRecovering()),
    NO_MAJORITY(
            "this node hears from no majority, or has not met one since it started; start the missing nodes or, if they are gone for good, name them in cluster.lost-nodes",
            parts -> ownership(parts).isStale() || ownership(parts).isolation().lacksMajority()),
    NODES_LOST("too many nodes were lost at once", parts -> ownership(parts).hasLostData()),
    BROKEN_LINKS(
            "this node cannot exchange writes with another node",
            parts -> ownership(parts).isMissingWrites()
                    || ownership(parts)
                            .isolation()
                            .unreached()
                            .contains(parts.cluster().view().self())),
    STORE_FULL(
            "this node has dropped copies at one of its limits",
            parts -> ownership(parts).droppedCopies().isLacking()),
    LATE_ONTOLOGY(
            "this node lacks a change to the ontologies, or a stored ontology",
            parts -> parts.ontologies().isLate()),
    RESTORED_LEASES(
            "restored leases wait for a heartbeat",
            parts -> !store(parts).restored().all().isEmpty()),
    SELF_PRESERVATION(
            "self-preservation has paused expiry", parts -> store(parts).isSelfPreserving()),
    SILENT_HOME(
            "a lapsed lease is held by another node, or waits for a silent home or for a heartbeat that this node could not hear",
            parts -> store(parts).hasOverdueLeases()),
    SILENT_IMPORT(
            "an import has stopped renewing its copies",
            parts -> store(parts).imported().hasUnconfirmed());

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);
    private static final Logger log = LoggerFactory.getLogger(DegradedCause.class);

    private final String description;

    @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
    private final Predicate<ClusterParts> condition;

    DegradedCause(String description, Predicate<ClusterParts> condition) {
        this.description = description;
        this.condition = condition;
    }

    private static Ownership ownership(ClusterParts parts) {
        return parts.cluster().ownership();
    }

    private static LocalStore store(ClusterParts parts) {
        return parts.cluster().context().local();
    }

    private String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** A node that is still starting gives no results to mark. */
    private boolean applies(ClusterParts parts) {
        return parts.cluster().isReady() && condition.test(parts);
    }

    static void register(Metrics metrics, Joined joined) {
        for (DegradedCause cause : values()) {
            metrics.gauge(
                    "tagbahn_degraded",
                    "1 while this node marks results as degraded, by cause.",
                    () -> joined.presentParts().filter(cause::applies).isPresent() ? 1 : 0,
                    "cause",
                    cause.label());
        }
    }

    /** Logs when each cause begins and ends. It polls, because several causes begin or end by the mere passing of time. */
    static void logTransitions(ClusterParts parts) {
        Set<DegradedCause> active = EnumSet.noneOf(DegradedCause.class);
        parts.cluster().context().repeat(CHECK_INTERVAL, CHECK_INTERVAL, () -> {
            for (DegradedCause cause : values()) {
                boolean applies = cause.applies(parts);
                if (applies && active.add(cause)) {
                    log.warn("results may be marked degraded ({}): {}", cause.label(), cause.description);
                } else if (!applies && active.remove(cause)) {
                    log.info("a cause of degraded results has ended ({})", cause.label());
                }
            }
        });
    }
}
