// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Records the operations of all clients on one clock, for {@link #check}. Thread-safe.
 *
 * <p>Call a method just before sending the request, and complete the returned object just after the response arrives.
 * A write that is never completed has an unknown outcome; a read that is never completed is ignored. The argument
 * {@code via} names the node that got the request, and appears only in reports.
 */
public final class History {

    public static final String DEFAULT_NAMESPACE = "default";

    private static final String AFTER_NAMESPACE = ": ";

    /** Maximum recorded operations and entries of results. It keeps the history within about a gigabyte. */
    static final int SIZE_MAX = 10_000_000;

    private final LongSupplier ticker;
    private final long originNanos;
    private final List<Write> writes = new ArrayList<>();
    private final List<Result> results = new ArrayList<>();
    private final Map<Write, Taxonomy> uploads = new HashMap<>();
    private final List<Watch.Divergence> divergences = new ArrayList<>();
    private final Map<String, Query> queriesByEntry = new HashMap<>();
    private final List<Partition> partitions = new ArrayList<>();
    private final List<Interval> stalls = new ArrayList<>();
    private final List<Interval> losses = new ArrayList<>();
    private final List<Restoration> restorations = new ArrayList<>();
    private final List<Violation.Event> events = new ArrayList<>();
    private final List<Cause> causes = new ArrayList<>();
    private boolean judgesAvailability;
    private int size;

    /** @param ticker a monotonic clock in nanoseconds */
    public History(LongSupplier ticker) {
        this.ticker = ticker;
        this.originNanos = ticker.getAsLong();
    }

    /** Returns the time since the history began. */
    long nowNanos() {
        return ticker.getAsLong() - originNanos;
    }

    /**
     * Begins a registration that replaces any earlier one.
     *
     * @param entries the service name and all tags, spelled as lookups spell them
     */
    public Write register(String via, String instance, Set<String> entries, Duration lease) {
        return add(new Write(this, Write.Kind.REGISTER, via, instance, entries, lease));
    }

    /** Begins a persistent registration that replaces any earlier one. */
    public Write registerPersistent(String via, String instance, Set<String> entries) {
        return register(via, instance, entries, Write.NO_LEASE);
    }

    public Write deregister(String via, String instance) {
        return add(new Write(this, Write.Kind.DEREGISTER, via, instance, Set.of(), Duration.ZERO));
    }

    /** Begins setting a status override that hides the instance from lookups, or clearing it. */
    public Write override(String via, String instance, boolean hidden) {
        Write.Kind kind = hidden ? Write.Kind.HIDE : Write.Kind.SHOW;
        return add(new Write(this, kind, via, instance, Set.of(), Duration.ZERO));
    }

    /** Begins reporting the result of a check. Record a check that starts as critical as a failure, too. */
    public Write checkResult(String via, String instance, boolean passing) {
        Write.Kind kind = passing ? Write.Kind.PASS_CHECK : Write.Kind.FAIL_CHECK;
        return add(new Write(this, kind, via, instance, Set.of(), Duration.ZERO));
    }

    /** Returns the name under which an instance or entry of a namespace is recorded. */
    public static String inNamespace(String namespace, String name) {
        return namespace.equals(DEFAULT_NAMESPACE) ? name : namespace + AFTER_NAMESPACE + name;
    }

    static String namespaceOf(String instance) {
        int end = instance.indexOf(AFTER_NAMESPACE);
        return end < 0 ? DEFAULT_NAMESPACE : instance.substring(0, end);
    }

    /** Begins replacing the taxonomy, which all namespaces share. */
    public synchronized Write putTaxonomy(String via, Taxonomy taxonomy) {
        Write write = add(new Write(this, Write.Kind.REGISTER, via, "the taxonomy", Set.of(), Write.NO_LEASE));
        uploads.put(write, taxonomy);
        return write;
    }

    /**
     * Begins removing all registrations and status overrides of a namespace. Both its forced deletion and its creation after
     * a deletion promise that.
     */
    public Write emptyNamespace(String via, String namespace) {
        return add(new Write(this, Write.Kind.EMPTY_NAMESPACE, via, namespace, Set.of(), Duration.ZERO));
    }

    /** @param token an id that no instance or entry has */
    public Write createToken(String via, String token) {
        return add(new Write(this, Write.Kind.CREATE_TOKEN, via, token, Set.of(token), Write.NO_LEASE));
    }

    public Write revokeToken(String via, String token) {
        return add(new Write(this, Write.Kind.REVOKE_TOKEN, via, token, Set.of(), Duration.ZERO));
    }

    private synchronized Write add(Write write) {
        grow(1);
        writes.add(write);
        return write;
    }

    /** Begins a lookup, a query, a listing, an export or an authentication. */
    public Read read(String via) {
        return new Read(this, via, nowNanos(), Cause.Effect.INCOMPLETE_QUERIES);
    }

    /** Begins a lookup of names or tags, which depends neither on the taxonomy nor on the homes of its instances. */
    public Read readByName(String via) {
        return new Read(this, via, nowNanos(), Cause.Effect.INCOMPLETE_READS);
    }

    /** Begins a listing of services or instances, which is complete only if all nodes agree on the ring. */
    public Read listRecords(String via) {
        return new Read(this, via, nowNanos(), Cause.Effect.INCOMPLETE_LISTINGS);
    }

    /**
     * Begins recording a watch.
     *
     * @param delay how far the watch may lag behind
     */
    public Watch watch(Query query, Duration delay) {
        return new Watch(this, query, delay);
    }

    /** Returns the same object for each entry, because a long history holds it thousands of times. */
    synchronized Query queryOf(String entry) {
        return queriesByEntry.computeIfAbsent(entry, Query::of);
    }

    synchronized void add(Result result) {
        grow(1 + result.size());
        results.add(result);
    }

    synchronized void add(Watch.Divergence divergence) {
        grow(1);
        divergences.add(divergence);
    }

    /** Begins a time in which messages between running nodes are lost. */
    public synchronized Partition partition(String description) {
        event("partition: " + description);
        Partition partition = new Partition(this);
        partitions.add(partition);
        return partition;
    }

    /**
     * Records that a node has just been too slow to take part in writes. Like a partition, this delays the writes that overlap it, but heartbeats still count.
     *
     * @param convergence the time that the cluster may take from now on to deliver the missed writes
     */
    public synchronized void stall(Duration lasted, Duration convergence) {
        grow(1);
        long nowNanos = nowNanos();
        stalls.add(new Interval(nowNanos - lasted.toNanos(), nowNanos + convergence.toNanos()));
    }

    /**
     * Records that all leased registrations may be lost, as in a restart of the whole cluster. Everything else must
     * survive. Call it just before the fault.
     *
     * @param during registrations that begin within this time may be lost too
     */
    public synchronized void registrationsLost(Duration during) {
        long nowNanos = nowNanos();
        losses.add(new Interval(nowNanos, nowNanos + during.toNanos()));
    }

    /**
     * Begins a restart of all nodes from their checkpoints. Meanwhile, a result that is marked as possibly holding dead instances
     * may also hold deregistered ones. Unmarked results are checked as always. Call it just before the fault.
     */
    public synchronized Restoration restoration() {
        event("all nodes restart from their checkpoints");
        Restoration restoration = new Restoration(this);
        restorations.add(restoration);
        return restoration;
    }

    /** Makes a refusal or a mark a violation, unless it overlaps a {@link #cause} that explains it. */
    public synchronized void judgeAvailability() {
        judgesAvailability = true;
    }

    /** Begins a cause that can affect the reads at any node. */
    public Cause cause(Cause.Effect... effects) {
        return add(new Cause(this, Optional.empty(), Set.of(effects)));
    }

    /** Begins a time in which one node may refuse or mark any read, because it starts, stops or is paused. */
    public Cause unavailable(String node) {
        return add(new Cause(this, Optional.of(node), Set.of(Cause.Effect.values())));
    }

    private synchronized Cause add(Cause cause) {
        grow(1);
        causes.add(cause);
        return cause;
    }

    /** Notes a fault, so that reports can show what preceded a violation. It does not affect the checks. */
    public synchronized void event(String description) {
        grow(1);
        events.add(new Violation.Event(nowNanos(), description));
    }

    private void grow(int count) {
        if (size > SIZE_MAX - count) {
            throw new IllegalStateException("a history holds at most " + SIZE_MAX + " operations and result entries");
        }
        size += count;
    }

    /** Checks all results recorded so far. */
    public synchronized Report check() {
        List<Interval> partitioned =
                partitions.stream().map(Partition::interval).toList();
        return new Checker(
                        new Model(writes, uploads, partitioned, stalls, losses),
                        restorations.stream().map(Restoration::interval).toList(),
                        judgesAvailability ? Optional.of(causes) : Optional.empty(),
                        events)
                .check(writes, results, divergences);
    }
}
