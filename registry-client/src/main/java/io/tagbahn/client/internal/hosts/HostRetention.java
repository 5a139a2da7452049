// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.hosts;

import io.tagbahn.client.internal.cache.MissingHosts;
import io.tagbahn.client.internal.cache.MissingHosts.Finding;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.PollingContext;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.ListedInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a host that the registry no longer lists still gets calls. Confined to its executor.
 *
 * <ul>
 *   <li>A host that has deregistered, or whose status was set, is <em>withdrawn</em> and is never retained.
 *   <li>A host whose lease has expired or whose health check fails has <em>vanished</em>. It is retained while no other host qualifies,
 *       unless its last registration no longer matches.
 *   <li>A host that is missing from an incomplete list or after an outage may be <em>lost</em>, and is retained beside the others.
 * </ul>
 *
 * <p>The registry is asked about a host only while that host is needed, so an ordinary deploy costs no request.
 */
public final class HostRetention {
    /** A shorter run of failures is not treated as a possible restart. */
    public static final Duration OUTAGE_MIN = Duration.ofSeconds(2);

    private static final Duration TICK = Duration.ofMillis(500);

    /** The most hosts that are remembered although they are not needed. */
    static final int DORMANT_MAX = 1_000;

    /** Half of the default {@code lease.tombstone}, after which a withdrawn host would seem to have vanished. */
    private static final Duration UNCHECKED_MAX = Duration.ofMinutes(5);

    /** What the hosts are for. */
    public enum Policy {
        /** A caller gets past dead hosts, so it keeps the lost ones for as long as the lists are incomplete. */
        CALLS,
        WATCH,
        /** A watch that retains the last host only if a request has failed within the grace period. */
        TRUSTING_WATCH
    }

    /** Returns how long a missing host stays although it is registered, in which case it may no longer qualify. */
    @FunctionalInterface
    public interface Patience {
        Duration with(ListedInstance record, boolean hasReturned);
    }

    private enum State {
        /** The host gets no calls, and the registry is not asked about it. */
        DORMANT,
        /** The host is needed, but may have stopped matching before it vanished, or since. */
        RECALLED,
        /** The host is needed and still matches, but may have been withdrawn, or be registered again. */
        MATCHED,
        RETAINED
    }

    private static final class Absence {
        final Instance host;
        long untilNanos;
        /** An earlier report says nothing about the host. */
        long askedNanos;

        State state = State.RETAINED;
        boolean hasVanished;
        /** Whether the registry could judge it when it was last asked, and did not disqualify it. */
        boolean hasMatched;
        /** Whether it has not been listed since the registry restarted. */
        boolean mayBeLost;
        /** The tags of its first record. */
        Optional<List<String>> tags = Optional.empty();

        /** The entries under which it was last listed, if they are known. */
        final List<String> listedUnder = new ArrayList<>(1);

        Absence(Instance host, long nowNanos, long untilNanos) {
            this.host = host;
            this.askedNanos = nowNanos;
            this.untilNanos = untilNanos;
        }
    }

    private final PollingContext polling;
    private final Policy policy;
    private final long graceNanos;
    private final Patience patience;
    private final Runnable listener;
    private final CoalescingTask tickTask;
    /** Names the hosts that are withdrawn or fail a check, which is enough while there are others. */
    private final MissingHosts.Subscription unavailable;

    private final MissingHosts.Subscription records;
    private final Function<MissingHosts.Target, MissingHosts.Subscription> subscriber;

    /** Names the hosts that no longer match. Present if the registry runs the query. */
    private volatile Optional<MissingHosts.Subscription> unmatched = Optional.empty();

    /** Whether the registry must judge a host again and again, because a change of the ontologies may disqualify it. */
    private volatile boolean dependsOnOntologies;

    /** Tests whether an entry matches the query of a copy, which the registry cannot judge. */
    private volatile Predicate<String> matchesInCopy = entry -> false;

    /** An entry of each host that the registry is asked to judge. */
    private volatile Map<InstanceId, String> judgedEntries = Map.of();

    /** The hosts by entry, of the result that is being applied and of the one before. */
    private Supplier<Map<String, List<Instance>>> entries = Map::of;

    private Supplier<Map<String, List<Instance>>> formerEntries = Map::of;

    /** Oldest first. */
    private final Map<InstanceId, Absence> absences = new LinkedHashMap<>();

    private List<Instance> listed = List.of();
    private boolean isComplete = true;
    private boolean needsVanished = true;
    private boolean isTicking;
    private boolean awaitsListAfterRestart;

    /** Until then, a call without a host waits for those that are being recalled. */
    private volatile long recallEndNanos;

    private OptionalLong failingSinceNanos = OptionalLong.empty();
    private long failedNanos;
    private long recoveryEndNanos;

    /** @param listener called after a report or the end of a grace period, either of which may change the hosts */
    public HostRetention(
            PollingContext polling,
            MissingHosts missing,
            Executor executor,
            Policy policy,
            Duration gracePeriod,
            Patience patience,
            Runnable listener) {
        this.polling = polling;
        this.policy = policy;
        this.graceNanos = gracePeriod.toNanos();
        this.patience = patience;
        this.listener = listener;
        this.unavailable = missing.subscribe(/* readsRecords= */ false, executor, this::dropUnavailable);
        this.records = missing.subscribe(/* readsRecords= */ true, executor, this::apply);
        this.subscriber = target -> missing.subscribe(target, executor, this::dropUnmatched);
        this.tickTask = new CoalescingTask(executor, polling.timer(), () -> {
            isTicking = false;
            reviewAndNotify();
        });
        this.recoveryEndNanos = now();
        this.recallEndNanos = now();
        this.failedNanos = now() - graceNanos;
    }

    /** Lets the registry judge the missing hosts by the query that it runs for the lists. Call it before the first list. */
    public void judgeBy(LookupQuery<?> target) {
        dependsOnOntologies = !(target instanceof LookupQuery.Tagged);
        unmatched = Optional.of(subscriber.apply(new MissingHosts.Target(target, () -> judgedEntries)));
    }

    /** Lets a copy judge the entries for which a missing host has exchanged those under which it was listed. */
    public void judgeBy(Predicate<String> matches) {
        matchesInCopy = matches;
    }

    /** Notes under which entries the next list has its hosts. */
    public void expect(Supplier<Map<String, List<Instance>>> hostsByEntry) {
        entries = hostsByEntry;
    }

    /** Applies a list from the registry. Hosts of different namespaces are never merged, because equal ids denote different instances. */
    public void listed(List<Instance> hosts, boolean complete) {
        long nowNanos = now();
        // A registry that recovers with no changes sends no list, so one that arrives much later is an ordinary change.
        if (failedNanos - failingSinceNanos.orElse(failedNanos) >= OUTAGE_MIN.toNanos() && hasFailedRecently()) {
            restarted();
        }
        failingSinceNanos = OptionalLong.empty();
        InstanceChanges changes = InstanceChanges.between(listed, hosts).orElse(new InstanceChanges(listed, hosts));
        Set<InstanceId> added = changes.added().stream().map(Instance::id).collect(Collectors.toSet());
        noteAbsences(
                changes.removed().stream()
                        .filter(host -> !added.contains(host.id()))
                        .toList(),
                nowNanos);
        absences.values()
                .removeIf(absence -> added.contains(absence.host.id())
                        || !(hosts.isEmpty() || hosts.get(0).namespace().equals(absence.host.namespace())));
        listed = hosts;
        isComplete = complete;
        needsVanished = hosts.stream().noneMatch(Instance::canTakeCalls)
                && (policy != Policy.TRUSTING_WATCH || hasFailedRecently());
        if (needsVanished) {
            recall();
        } else {
            review();
        }
    }

    private void noteAbsences(List<Instance> hosts, long nowNanos) {
        Map<InstanceId, Absence> fresh = new LinkedHashMap<>();
        hosts.forEach(host -> fresh.put(host.id(), new Absence(host, nowNanos, nowNanos + graceNanos)));
        Map<String, List<Instance>> former = fresh.isEmpty() ? Map.of() : formerEntries.get();
        // A single entry has listed every host, which saves a pass over a long list.
        former.forEach((entry, under) -> (former.size() == 1 ? hosts : under)
                .stream()
                        .map(host -> fresh.get(host.id()))
                        .filter(Objects::nonNull)
                        .forEach(absence -> absence.listedUnder.add(entry)));
        absences.putAll(fresh);
        if (awaitsListAfterRestart) {
            awaitsListAfterRestart = false;
            absences.values().forEach(absence -> absence.mayBeLost = true);
        }
        formerEntries = entries;
    }

    /** Applies a list that has all the hosts that should get calls. */
    public void trust(List<Instance> hosts) {
        listed = hosts;
        isComplete = true;
        absences.clear();
    }

    /** Notes that the namespace does not exist, which means that it was deleted unless the registry has restarted. */
    public void notFound() {
        listed(List.of(), /* complete= */ true);
        if (!hasFailedRecently() && !isRecovering()) {
            absences.clear();
        }
    }

    /** Notes a failed request. The registry may return without knowing who has deregistered. */
    public void failed() {
        failedNanos = now();
        failingSinceNanos = OptionalLong.of(failingSinceNanos.orElse(failedNanos));
        forgetUnchecked();
    }

    /** Notes that the registry may know only the instances that have registered again. */
    public void restarted() {
        recoveryEndNanos = now() + graceNanos;
        awaitsListAfterRestart = true;
        forgetUnchecked();
    }

    private void forgetUnchecked() {
        absences.values().removeIf(absence -> absence.state != State.RETAINED && !absence.hasVanished);
    }

    /** Remembers a host that is known to have vanished, for a user that has no list, and calls {@link #recall} if it needs one. */
    public void vanished(Instance host, long untilNanos) {
        Absence absence = new Absence(host, now(), untilNanos);
        absence.state = Optional.ofNullable(absences.get(host.id()))
                .map(known -> known.state)
                .orElse(State.DORMANT);
        absence.hasVanished = true;
        absence.tags = Optional.of(List.of()); // the user judges each record

        absences.put(host.id(), absence);
        review();
    }

    /** Retains the dormant hosts once the registry has confirmed that they were not withdrawn. */
    public void recall() {
        for (Absence absence : absences.values()) {
            boolean isVerifiable = absence.hasVanished || now() - absence.askedNanos < UNCHECKED_MAX.toNanos();
            if (absence.state == State.DORMANT && isVerifiable) {
                absence.state = unmatched.isPresent() ? State.RECALLED : State.MATCHED;
                absence.askedNanos = now();
                recallEndNanos = now() + TICK.toNanos();
            }
        }
        review();
    }

    public boolean isRecalling() {
        return absences.values().stream()
                .anyMatch(absence -> absence.state == State.RECALLED || absence.state == State.MATCHED);
    }

    /** Returns whether dormant hosts may be in the next list, which is due in a moment. Thread-safe. */
    public boolean expectsHosts() {
        return now() - recallEndNanos < 0;
    }

    public boolean remembers(InstanceId id) {
        return absences.containsKey(id);
    }

    /** Forgets hosts that are known to be withdrawn, or not to qualify. */
    public void reject(Collection<InstanceId> ids) {
        ids.forEach(absences::remove);
    }

    /** Returns the last list, and then the retained hosts. */
    public List<Instance> hosts() {
        List<Instance> retained = hostsIn(Set.of(State.RETAINED));
        return retained.isEmpty()
                ? listed
                : Stream.concat(listed.stream(), retained.stream()).toList();
    }

    private List<Instance> hostsIn(Set<State> states) {
        return absences.values().stream()
                .filter(absence -> states.contains(absence.state))
                .map(absence -> absence.host)
                .toList();
    }

    private void review() {
        boolean isSuspect = !isComplete || isRecovering();
        boolean outlastsGrace = isRecovering() || (policy == Policy.CALLS && !isComplete);
        for (Absence absence : absences.values()) {
            if (!needsVanished && !(isSuspect && absence.state == State.RETAINED)) {
                absence.state = State.DORMANT;
            }
        }
        absences.values()
                .removeIf(absence ->
                        now() - absence.untilNanos >= 0 && !(outlastsGrace && absence.state == State.RETAINED));
        List<Instance> dormant = hostsIn(Set.of(State.DORMANT));
        dormant.subList(0, Math.max(0, dormant.size() - DORMANT_MAX)).forEach(host -> absences.remove(host.id()));
        List<Instance> needed = hostsIn(Set.of(State.MATCHED, State.RETAINED));
        unmatched.ifPresent(this::askToJudge);
        (needsVanished ? unavailable : records).reset();
        (needsVanished ? records : unavailable).ask(needed);
        if (!isTicking && (!needed.isEmpty() || (needsVanished && !absences.isEmpty()))) {
            isTicking = polling.after(TICK, tickTask::request);
        }
    }

    private void askToJudge(MissingHosts.Subscription subscription) {
        List<Absence> judged =
                absences.values().stream().filter(this::needsJudging).toList();
        judgedEntries = judged.stream()
                .filter(absence -> dependsOnOntologies && !absence.listedUnder.isEmpty())
                .collect(Collectors.toMap(absence -> absence.host.id(), absence -> absence.listedUnder.get(0)));
        subscription.ask(judged.stream().map(absence -> absence.host).toList());
    }

    private void reviewAndNotify() {
        if (!polling.isClosed().getAsBoolean()) {
            review();
            listener.run();
            if (!isRecalling()) {
                recallEndNanos = now();
            }
        }
    }

    private void dropUnavailable(MissingHosts.Report report) {
        for (Absence absence : absences.values()) {
            if (!needsVanished && report.about(absence.host.id(), absence.askedNanos) == Finding.WITHDRAWN) {
                absence.state = State.DORMANT;
            }
        }
        reviewAndNotify();
    }

    /** A registry that is recovering may have only a part of a lost host's tags, and of the ontologies. */
    private boolean needsJudging(Absence absence) {
        boolean mayBeLost = isRecovering() && (absence.mayBeLost || awaitsListAfterRestart);
        return absence.state == State.RECALLED
                || (absence.state == State.RETAINED && !mayBeLost && (dependsOnOntologies || !absence.hasMatched));
    }

    private void dropUnmatched(MissingHosts.Report report) {
        absences.values()
                .removeIf(absence -> report.about(absence.host.id(), absence.askedNanos) == Finding.WITHDRAWN
                        && needsJudging(absence));
        for (Absence absence : absences.values()) {
            if (report.covers(absence.host.id(), absence.askedNanos)) {
                absence.hasMatched = report.knowsWithdrawals();
                if (absence.state == State.RECALLED && (report.knowsWithdrawals() || absence.hasVanished)) {
                    absence.state = State.MATCHED;
                }
            }
        }
        reviewAndNotify();
    }

    private void apply(MissingHosts.Report report) {
        absences.values()
                .removeIf(absence -> report.covers(absence.host.id(), absence.askedNanos) && !stays(absence, report));
        reviewAndNotify();
    }

    private boolean stays(Absence absence, MissingHosts.Report report) {
        Finding finding = report.about(absence.host.id(), absence.askedNanos);
        absence.hasVanished |= finding.hasVanished() && report.knowsWithdrawals();
        if (absence.state == State.MATCHED && absence.hasVanished) {
            absence.state = State.RETAINED;
        }
        Optional.ofNullable((finding == Finding.AVAILABLE
                                ? report.records().available()
                                : report.records().hidden())
                        .get(absence.host.id()))
                .ifPresent(record -> shorten(absence, record));
        return finding != Finding.WITHDRAWN && (finding != Finding.AVAILABLE || absence.state == State.RETAINED);
    }

    private void shorten(Absence absence, ListedInstance record) {
        absence.tags = absence.tags.or(() -> Optional.of(record.tags()));
        boolean isHidden = record.instance().status() != InstanceStatus.UP;
        if (isHidden && record.instance().weight() > 0 && absence.hasMatched && needsJudging(absence)) {
            return; // the registry keeps judging it, by whatever tags it has
        }
        boolean mayHaveChanged = !isHidden || !absence.tags.get().equals(record.tags());
        boolean hasLostItsEntries = hasLostItsEntries(absence, record);
        absence.hasMatched &= !hasLostItsEntries;
        // An available host may only be moving to another tag.
        if (record.instance().weight() == 0 || (hasLostItsEntries && isHidden)) {
            absence.untilNanos = now();
        } else if (mayHaveChanged && isComplete && failingSinceNanos.isEmpty()) {
            absence.untilNanos = now()
                    + Math.min(
                            absence.untilNanos - now(),
                            patience.with(record, absence.hasVanished).toNanos());
        }
    }

    /** Covers the queries of a copy, and nodes that cannot judge a host. */
    private boolean hasLostItsEntries(Absence absence, ListedInstance record) {
        return !absence.listedUnder.isEmpty()
                && absence.listedUnder.stream()
                        .noneMatch(entry -> record.tags().contains(entry)
                                || record.instance().serviceName().value().equals(entry))
                && record.tags().stream().noneMatch(matchesInCopy);
    }

    private boolean hasFailedRecently() {
        return now() - failedNanos < graceNanos;
    }

    private boolean isRecovering() {
        return now() - recoveryEndNanos < 0;
    }

    private long now() {
        return polling.nanos().getAsLong();
    }
}
