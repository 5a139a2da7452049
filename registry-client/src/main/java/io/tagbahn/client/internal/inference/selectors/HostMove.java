// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.selectors;

import io.tagbahn.client.internal.cache.MissingHosts;
import io.tagbahn.client.internal.cache.MissingHosts.Finding;
import io.tagbahn.client.internal.inference.mirror.DeployOrder;
import io.tagbahn.client.internal.inference.mirror.Matches;
import io.tagbahn.client.internal.inference.mirror.ReasonerRuns;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.internal.matching.TagIndex;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A host whose tags are changing. The catalog, the watches and the reasoner each learn of the change at a different
 * time. Meanwhile, the host counts under the tags of every version of its registration since the one in the published
 * {@link ProviderState}. Not thread-safe.
 */
final class HostMove {

    /** How long a move may make no progress, as when the registration cannot be read or its tags never arrive. */
    static final Duration STALLED_MAX = Duration.ofSeconds(5);

    /** Reached only if the reasoner is far behind. The oldest versions are kept, because it reads those next. */
    private static final int VERSIONS_MAX = 64;

    /**
     * One version of the host's registration.
     *
     * @param indexed the tags that an index must hold to have this version
     */
    record Version(Set<String> tags, List<String> indexed, Set<String> subjects) {

        /** Leaves out the statements that cannot affect a selection, because a host may replace those very often. */
        static Version of(ListedInstance host, ReasonerRuns runs) {
            Set<String> entries =
                    new HashSet<>(Set.of(host.instance().serviceName().value()));
            List<String> indexed = new ArrayList<>();
            for (Tag tag : Matches.parse(host.tags())) {
                if (tag instanceof ServiceName) {
                    entries.add(tag.spelling());
                } else if (!(tag instanceof Statement statement)
                        || statement.predicate().equals(Statement.RDF_TYPE)
                        || runs.matters(tag.spelling())) {
                    indexed.add(tag.spelling());
                }
            }
            entries.addAll(indexed);
            return new Version(
                    entries,
                    indexed,
                    indexed.stream().map(HeldRemovals::subjectOf).collect(Collectors.toSet()));
        }

        boolean isIn(TagIndex index) {
            return indexed.stream().allMatch(index::holds);
        }
    }

    private final Set<String> formerTags = new HashSet<>();
    private final Set<String> formerSubjects = new HashSet<>();

    /** Oldest first. */
    private final List<Version> versions = new ArrayList<>();

    /** The newest version of which all tags have arrived. */
    private Optional<Version> arrived = Optional.empty();

    private Instance instance;
    private Finding finding = Finding.UNKNOWN;
    private Optional<DeployOrder.Departure> departure = Optional.empty();
    private long sinceNanos;
    private long changedNanos;
    private long progressNanos;

    HostMove(Instance instance, long nowNanos) {
        this.instance = instance;
        this.sinceNanos = nowNanos;
        this.progressNanos = nowNanos;
    }

    /** Notes that the host has left a tag, or is about to. */
    void leaves(String tag, long nowNanos) {
        formerTags.add(tag);
        formerSubjects.add(HeldRemovals.subjectOf(tag));
        finding = Finding.UNKNOWN;
        departure = Optional.empty();
        changedNanos = nowNanos;
    }

    /**
     * Applies what the registry has reported about the host. Reports after a departure are ignored, because a new host
     * at the same address must not inherit the former tags.
     */
    void apply(MissingHosts.Report report, ReasonerRuns runs) {
        if (departure.isEmpty() && report.asked().contains(instance.id())) {
            finding = report.about(instance.id(), changedNanos);
            Optional.ofNullable(report.records().available().get(instance.id()))
                    .ifPresent(host -> addVersion(host.instance(), Version.of(host, runs)));
        }
    }

    void depart(DeployOrder order, boolean hasReplica) {
        departure = Optional.of(order.add(changedNanos, hasReplica));
    }

    Optional<DeployOrder.Departure> departure() {
        return departure;
    }

    /** Returns whether the host stays only because the registry may have lost it. */
    boolean isRetained() {
        return finding == Finding.ABSENT && departure.isEmpty();
    }

    private void addVersion(Instance recorded, Version version) {
        instance = recorded;
        versions.remove(version);
        if (versions.size() == VERSIONS_MAX) {
            versions.remove(VERSIONS_MAX / 2);
        }
        versions.add(version);
    }

    /** Looks for a newer version among the tags that have arrived, and returns it. */
    Optional<Version> findArrival(TagIndex latest, long nowNanos) {
        Optional<Version> before = arrived;
        arrived = newestIn(latest);
        Optional<Version> arrival = arrived.filter(version -> !arrived.equals(before));
        arrival.ifPresent(version -> noteProgress(nowNanos));
        return arrival;
    }

    private Optional<Version> newestIn(TagIndex index) {
        for (int i = versions.size() - 1; i >= 0; i--) {
            if (versions.get(i).isIn(index)) {
                return Optional.of(versions.get(i));
            }
        }
        return Optional.empty();
    }

    /** Returns whether the host could be left without a complete description if these facts were removed now. */
    boolean needs(Set<String> facts) {
        if (departure.isPresent()) {
            return !departure.get().hasReceivedAll();
        }
        return arrived.isEmpty() || !Collections.disjoint(arrived.get().tags(), facts);
    }

    /** Returns whether all tags of the current registration have arrived. */
    boolean hasArrived() {
        return finding == Finding.AVAILABLE && arrived.equals(Optional.of(versions.get(versions.size() - 1)));
    }

    /**
     * Drops the tags of the versions before the newest one that the published state has.
     *
     * @return whether the state has the current registration
     */
    boolean advance(TagIndex ofState, Predicate<String> mayLeave) {
        Optional<Version> reached = newestIn(ofState).filter(version -> finding == Finding.AVAILABLE);
        if (reached.isEmpty()) {
            return false;
        }
        List<Version> passed = versions.subList(0, versions.indexOf(reached.get()));
        if (!tagsOf(passed).allMatch(tag -> reached.get().tags().contains(tag) || mayLeave.test(tag))) {
            return false;
        }
        if (!passed.isEmpty() || !formerTags.isEmpty()) {
            sinceNanos = changedNanos;
        }
        passed.clear();
        formerTags.clear();
        formerSubjects.clear();
        return versions.size() == 1;
    }

    void noteProgress(long nowNanos) {
        progressNanos = nowNanos;
    }

    boolean isStalled(long nowNanos) {
        return nowNanos - progressNanos >= STALLED_MAX.toNanos();
    }

    /** Returns the tags under which the host counts, besides those whose watches list it. */
    Stream<String> claimedTags() {
        return tagsOf(versions);
    }

    /** Returns the tags of the newest registration that has been read, or else the tags that the host has left. */
    Set<String> lastTags() {
        return Set.copyOf(
                versions.isEmpty()
                        ? formerTags
                        : versions.get(versions.size() - 1).tags());
    }

    private Stream<String> tagsOf(List<Version> some) {
        return Stream.concat(formerTags.stream(), some.stream().flatMap(version -> version.tags().stream()))
                .distinct();
    }

    /** Returns the {@linkplain HeldRemovals#subjectOf subjects} of the claimed tags. */
    Stream<String> subjects() {
        return Stream.concat(formerSubjects.stream(), versions.stream().flatMap(version -> version.subjects().stream()))
                .distinct();
    }

    Instance instance() {
        return instance;
    }

    Finding finding() {
        return finding;
    }

    /** Returns when the host last left a tag. */
    long changedNanos() {
        return changedNanos;
    }

    /** Returns the time of the host's oldest change that the published state lacks. */
    long sinceNanos() {
        return sinceNanos;
    }
}
