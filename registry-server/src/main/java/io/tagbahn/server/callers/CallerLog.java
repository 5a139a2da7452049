// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Origin.Family;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * This node's part of the record. Thread-safe. Requests take no lock of its own: a known caller costs one read of a hash table, and
 * expiry and eviction are left to {@link #sweep}, which one background thread runs.
 */
public final class CallerLog {

    public static final Duration RETENTION = Duration.ofDays(35);

    /** An address stands for the service that is registered there now only if it has asked within this time. */
    public static final Duration ADDRESS_TRUST = Duration.ofMinutes(10);

    private static final long BYTES_MAX = 32 << 20;
    private static final int HEAP_SHARE = 16;

    /** The most services that a query remembers having found. */
    private static final int FOUND_MAX = 8;

    /** The services of a query's results are extracted at most this often, because a result may be large. */
    private static final long FOUND_INTERVAL_MILLIS = 1_000;

    /** How far ahead of this node's clock a report may be dated. A wrong clock then delays its replacement by at most this time. */
    private static final long REPORT_LEAD_MILLIS = 60_000;

    private static final int ROWS_PER_PAGE = 4_000;
    private static final long PAGE_BYTES = 2 << 20;

    /** How much has changed since the log was last saved. */
    public enum Change {
        NONE,
        /** Known callers have asked again. */
        TIMES,
        ROWS
    }

    /** The one service at each address from which callers without a name have asked. */
    private record Names(Map<InetAddress, String> byAddress, long validUntilMillis) {}

    private final LongSupplier clock;
    private final long bytesMax;
    /** A sweep is due at this size. The rest is for what arrives until it has run. */
    private final long fullBytes;

    private final Map<Row, Row> rows = new ConcurrentHashMap<>();
    private final RowIndex index = new RowIndex();
    private final ValueRows values = new ValueRows();
    /** One copy of each caller, topic and list of services. */
    private final Map<Object, Object> parts = new ConcurrentHashMap<>();

    private final AtomicLong bytes = new AtomicLong();
    private final Map<Namespace, Long> bytesByNamespace = new ConcurrentHashMap<>();
    private final Map<Namespace, Long> droppedUntilMillis = new ConcurrentHashMap<>();
    private final Map<Namespace, Names> names = new ConcurrentHashMap<>();
    private final Set<Namespace> withNameless = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean hasNewRows = new AtomicBoolean();
    private final AtomicBoolean hasNewTimes = new AtomicBoolean();
    private volatile Runnable onFull = () -> {};

    /** @param clock in milliseconds since the epoch */
    public CallerLog(LongSupplier clock, long heapBytes) {
        this.clock = clock;
        this.bytesMax = Math.min(BYTES_MAX, heapBytes / HEAP_SHARE);
        this.fullBytes = bytesMax / 16 * 15;
    }

    public long nowMillis() {
        return clock.getAsLong();
    }

    public long bytesMax() {
        return bytesMax;
    }

    /** Sets the listener that schedules a {@link #sweep}. It runs on the threads of requests. */
    public void onFull(Runnable listener) {
        onFull = listener;
    }

    // ------------------------------------------------------------ requests

    /**
     * Records a lookup.
     *
     * @param network see {@link RecordedLookup#network}
     * @param result returns the instances that it has found; called only now and then
     */
    public void lookedUp(
            CallerIdentity caller, RecordedQuery query, int network, Family family, Supplier<Stream<Instance>> result) {
        long nowMillis = nowMillis();
        Row key = key(caller, query, network, nowMillis);
        Row row = rows.get(key);
        if (row == null) {
            key.family(family);
            key.topic.found(services(query, result));
            key.topic.foundMillis = nowMillis;
            key.answered(!key.topic.found().isEmpty());
            add(key, nowMillis, key.isMiss(nowMillis));
        } else {
            seen(row, nowMillis);
            row.alsoAskedFor(family);
            // Within the interval, a caller that has found instances is taken to have found them again.
            if (row.outcome() != LookupOutcome.FOUND || isDue(row.topic, nowMillis)) {
                row.answered(examine(row.topic, result, nowMillis));
            }
        }
    }

    /**
     * Records a query whose result is shared, and is reported to {@link #found} when it changes.
     *
     * @return to be run once the caller has got the result
     */
    public Runnable asked(CallerIdentity caller, RecordedQuery query, int network) {
        Row row = row(caller, query, network, LookupOutcome.NOTHING);
        return () -> row.answered(row.topic.hasSharedInstances);
    }

    /**
     * Records a long poll or a stream.
     *
     * @param isFirst whether the request begins a watch, rather than continues one
     */
    public OpenPoll watching(CallerIdentity caller, RecordedQuery query, int network, boolean isFirst) {
        Row row = row(caller, query, network, isFirst ? LookupOutcome.NOTHING : LookupOutcome.UNKNOWN);
        row.pollStarted();
        return new OpenPoll(row, isFirst);
    }

    /** A recorded long poll or stream. */
    public final class OpenPoll {
        private final Row row;
        private final boolean isFirst;

        private OpenPoll(Row row, boolean isFirst) {
            this.row = row;
            this.isFirst = isFirst;
        }

        /** Notes a response. Only the first one answers a query, so a later one without instances shows no demand. */
        public void answered(Supplier<Stream<Instance>> result) {
            long nowMillis = nowMillis();
            if (isFirst || row.outcome() != LookupOutcome.FOUND || isDue(row.topic, nowMillis)) {
                boolean hasInstances = examine(row.topic, result, nowMillis);
                if (hasInstances || isFirst) {
                    row.answered(hasInstances);
                }
            }
        }

        public void end() {
            row.pollEnded(nowMillis());
        }
    }

    /** Notes the result of a recorded query, which any number of callers may share. */
    public void found(Namespace namespace, boolean fallback, RecordedQuery query, Supplier<Stream<Instance>> result) {
        if (parts.get(new Topic(namespace, fallback, query)) instanceof Topic topic) {
            topic.hasSharedInstances = examine(topic, result, nowMillis());
        }
    }

    /**
     * Records the report of a caller that infers, unless this node has a newer one.
     *
     * @param isDefined tests whether an ontology has a term
     */
    public void reported(
            CallerIdentity sender, int network, SelectionReport.Delivery delivery, Predicate<String> isDefined) {
        long nowMillis = nowMillis();
        CallerIdentity caller = named(sender, nowMillis);
        Function<SelectionReport, Row> keyOf =
                report -> key(caller, new RecordedQuery.Inferred(report, 0).key(), network, nowMillis);
        Predicate<SelectionReport> hasRow = report -> rows.containsKey(keyOf.apply(report));
        long atMillis = Math.min(delivery.atMillis().orElse(nowMillis), nowMillis + REPORT_LEAD_MILLIS);
        BiConsumer<SelectionReport, List<ServiceName>> record = (report, services) -> {
            Row key = keyOf.apply(report);
            key.report(new RecordedQuery.Inferred(report, atMillis));
            key.topic.found(services.stream().map(ServiceName::value).toList());
            key.topic.foundMillis = nowMillis;
            key.answered(!delivery.services().isEmpty());
            add(key, nowMillis - delivery.idle().toMillis(), key.isMiss(nowMillis));
        };
        SelectionReport selection = values.fit(caller, delivery.report(), hasRow);
        record.accept(selection, delivery.services());
        if (!selection.question().equals(delivery.report().question())) {
            // Other IRIs, such as those of customers, cannot be removed, and would use up the rows.
            delivery.report().terms().stream()
                    .filter(isDefined)
                    .forEach(term -> record.accept(values.fitTerm(caller, delivery.report(), term, hasRow), List.of()));
        }
    }

    /**
     * Drops the selections that a caller has reported for a query between two times, but keeps their terms. A query with
     * few values keeps its rows, because a later report replaces each.
     */
    public void outdate(CallerIdentity sender, long query, long sinceMillis, long untilMillis) {
        long nowMillis = nowMillis();
        for (Row row : values.rowsIfMany(named(sender, nowMillis), query, rows.keySet())) {
            RecordedLookup lookup = row.snapshot(nowMillis);
            if (lookup.answeredMillis() >= sinceMillis && lookup.answeredMillis() < untilMillis) {
                rows.remove(row);
                ValueRows.withoutSelection(lookup).ifPresent(this::add);
                hasNewRows.set(true);
            }
        }
        values.recount(rows.keySet());
        index.retain(this::contains);
    }

    /** Notes that an operator has knowingly left these callers without an instance. The rows may be those of other nodes. */
    public void waive(List<RecordedLookup> lookups) {
        lookups.forEach(lookup -> add(lookup).waived(nowMillis()));
        if (!lookups.isEmpty()) {
            hasNewRows.set(true);
        }
    }

    private Row row(CallerIdentity caller, RecordedQuery query, int network, LookupOutcome ifNew) {
        long nowMillis = nowMillis();
        Row key = key(caller, query, network, nowMillis);
        Row row = rows.get(key);
        if (row == null) {
            key.outcome(ifNew);
            return add(key, nowMillis, false);
        }
        seen(row, nowMillis);
        return row;
    }

    private Row key(CallerIdentity caller, RecordedQuery query, int network, long nowMillis) {
        return new Row(
                named(caller, nowMillis), new Topic(caller.namespace(), caller.fallback(), query), network, nowMillis);
    }

    private CallerIdentity named(CallerIdentity caller, long nowMillis) {
        InetAddress address = caller.address();
        if (address == null) {
            return caller;
        }
        if (!withNameless.contains(caller.namespace())) {
            withNameless.add(caller.namespace());
        }
        Names known = names.get(caller.namespace());
        String service = known == null || nowMillis > known.validUntilMillis()
                ? null
                : known.byAddress().get(address);
        return service == null ? caller : caller.as(service);
    }

    private void seen(Row row, long nowMillis) {
        row.seen(nowMillis);
        if (!hasNewTimes.get()) {
            hasNewTimes.set(true);
        }
    }

    private static boolean isDue(Topic topic, long nowMillis) {
        return topic.found().isEmpty() || Math.abs(nowMillis - topic.foundMillis) >= FOUND_INTERVAL_MILLIS;
    }

    /** Returns true if a result has an instance to call, and notes its services if that is due. */
    private boolean examine(Topic topic, Supplier<Stream<Instance>> result, long nowMillis) {
        if (!isDue(topic, nowMillis)) {
            return callable(topic.query, result).findAny().isPresent();
        }
        List<String> services = services(topic.query, result);
        found(topic, services, nowMillis);
        return !services.isEmpty();
    }

    private static Stream<Instance> callable(RecordedQuery query, Supplier<Stream<Instance>> result) {
        Where where = query.selector().where();
        return result.get().filter(instance -> where.accepts(instance) && query.canCall(instance));
    }

    private void found(Topic topic, List<String> services, long atMillis) {
        if (services.isEmpty()) {
            return;
        }
        topic.foundMillis = atMillis;
        if (!services.equals(topic.found()) && (topic.found().isEmpty() || bytes.get() < bytesMax)) {
            topic.found(shared(services, topic.namespace, () -> Footprint.of(services)));
            hasNewRows.set(true);
        }
    }

    private static List<String> services(RecordedQuery query, Supplier<Stream<Instance>> result) {
        if (query instanceof RecordedQuery.Everything) {
            return List.of();
        }
        TreeSet<String> services = new TreeSet<>();
        callable(query, result).forEach(instance -> {
            if (services.add(instance.serviceName().value()) && services.size() > FOUND_MAX) {
                services.pollLast();
            }
        });
        return List.copyOf(services);
    }

    /** Adds a row if there is room. Otherwise it returns one that is not in the log. */
    private Row add(Row asked, long lastSeenMillis, boolean isMiss) {
        Row key = asked.redacted();
        Namespace namespace = key.topic.namespace;
        boolean hasNeverFound = isMiss
                && !(parts.get(key.topic) instanceof Topic known
                        && !known.found().isEmpty());
        if (!hasRoom(namespace, hasNeverFound) && !rows.containsKey(key)) {
            if (!isMiss) {
                dropped(namespace, lastSeenMillis);
            }
            return key;
        }
        Topic topic = shared(
                new Topic(namespace, key.topic.fallback, key.topic.query),
                namespace,
                () -> Footprint.of(key.topic.query));
        if (topic.found().isEmpty() || key.topic.foundMillis > topic.foundMillis) {
            found(topic, key.topic.found(), key.topic.foundMillis);
        }
        Row added = new Row(
                shared(key.caller, namespace, () -> Footprint.of(key.caller)), topic, key.network, key.firstSeenMillis);
        added.seen(lastSeenMillis);
        added.outcome(key.outcome());
        added.family(key.family());
        added.report(key.query());
        Row earlier = rows.putIfAbsent(added, added);
        if (earlier != null) {
            List<String> tagsBefore = reportedTags(earlier);
            charge(namespace, earlier.merge(added, nowMillis()));
            boolean isRepeatedReport = !tagsBefore.isEmpty() && tagsBefore.equals(reportedTags(earlier));
            (isRepeatedReport ? hasNewTimes : hasNewRows).set(true);
            return earlier;
        }
        hasNewRows.set(true);
        index.add(added);
        values.add(added);
        charge(namespace, Footprint.ofRow(added.query()));
        return added;
    }

    private static List<String> reportedTags(Row row) {
        return row.query() instanceof RecordedQuery.Inferred inferred
                ? inferred.report().tags()
                : List.of();
    }

    /** Half of the reserve above {@link #fullBytes} is for the namespaces that have less than an equal share. */
    private boolean hasRoom(Namespace namespace, boolean isMiss) {
        long used = bytes.get();
        if (used <= fullBytes) {
            return true;
        }
        onFull.run();
        boolean isSmall =
                bytesByNamespace.getOrDefault(namespace, 0L) < fullBytes / Math.max(1, bytesByNamespace.size());
        return !isMiss && used < (isSmall ? bytesMax : (fullBytes + bytesMax) / 2);
    }

    @SuppressWarnings("unchecked") // equal parts have the same type
    private <T> T shared(T part, Namespace namespace, LongSupplier size) {
        Object known = parts.putIfAbsent(part, part);
        if (known != null) {
            return (T) known;
        }
        charge(namespace, size.getAsLong());
        return part;
    }

    private void charge(Namespace namespace, long more) {
        bytes.addAndGet(more);
        bytesByNamespace.merge(namespace, more, Long::sum);
    }

    private void dropped(Namespace namespace, long lastSeenMillis) {
        droppedUntilMillis.merge(namespace, lastSeenMillis, Math::max);
    }

    // ------------------------------------------------------------ upkeep, on one thread

    /** Adds rows from the disk or from a node that leaves. */
    public void merge(List<RecordedLookup> lookups) {
        for (RecordedLookup lookup : lookups) {
            if (isFull()) {
                sweep(namespace -> true);
            }
            add(lookup);
        }
    }

    private Row add(RecordedLookup lookup) {
        CallerIdentity caller = lookup.caller();
        Topic topic =
                new Topic(caller.namespace(), caller.fallback(), lookup.query().key());
        topic.found(lookup.lastFound());
        topic.foundMillis = lookup.foundMillis();
        Row key = new Row(caller, topic, lookup.network(), lookup.firstSeenMillis());
        key.outcome(lookup.outcome());
        key.family(lookup.family());
        key.report(lookup.query());
        Row row = add(key, lookup.lastSeenMillis(), key.isMiss(nowMillis()));
        row.waived(lookup.waivedMillis());
        return row;
    }

    public boolean isFull() {
        return bytes.get() > fullBytes;
    }

    /** Drops the rows that have expired, those of deleted namespaces, and those for which there is no room. */
    public void sweep(Predicate<Namespace> exists) {
        long nowMillis = nowMillis();
        long bytesBefore = bytes.get();
        boolean hasExpired = rows.keySet()
                .removeIf(row -> nowMillis - row.lastSeenMillis(nowMillis) > RETENTION.toMillis()
                        || values.hasExpired(row, nowMillis)
                        || !exists.test(row.topic.namespace));
        names.values().removeIf(known -> known.validUntilMillis() < nowMillis - ADDRESS_TRUST.toMillis());
        long namesBytes = names.values().stream().mapToLong(CallerLog::bytesOf).sum();
        Eviction eviction = Eviction.of(List.copyOf(rows.keySet()), fullBytes - namesBytes, nowMillis);
        for (Row row : eviction.lost) {
            dropped(row.topic.namespace, row.lastSeenMillis(nowMillis));
            rows.remove(row);
        }
        eviction.misses.forEach(rows::remove);
        values.recount(rows.keySet());
        index.retain(this::contains);
        parts.keySet().removeIf(part -> !eviction.parts.contains(part));
        // A row that was added meanwhile may have lost its parts, without which it would not learn of shared results.
        rows.keySet().forEach(row -> parts.putIfAbsent(row.topic, row.topic));
        bytes.addAndGet(eviction.bytes + namesBytes - bytesBefore);
        bytesByNamespace.keySet().retainAll(eviction.bytesByNamespace.keySet());
        bytesByNamespace.putAll(eviction.bytesByNamespace);
        if (hasExpired || !eviction.lost.isEmpty() || !eviction.misses.isEmpty()) {
            hasNewRows.set(true);
        }
    }

    @SuppressWarnings("ReferenceEquality") // an equal row may have replaced one that was removed
    private boolean contains(Row row) {
        return rows.get(row) == row;
    }

    private static long bytesOf(Names known) {
        return 2L * Footprint.ADDRESS * known.byAddress().size();
    }

    /** Returns the namespaces in which callers without a name have asked since the last call. */
    public List<Namespace> takeNamespacesToName() {
        List<Namespace> taken = List.copyOf(withNameless);
        taken.forEach(withNameless::remove);
        return taken;
    }

    /** Returns the addresses whose services {@link #name} needs. */
    public Set<InetAddress> addressesToName(Namespace namespace) {
        long nowMillis = nowMillis();
        Set<InetAddress> addresses = new HashSet<>(names.getOrDefault(namespace, new Names(Map.of(), 0))
                .byAddress()
                .keySet());
        for (Row row : rows.keySet()) {
            if (row.caller.address() != null && row.topic.namespace.equals(namespace)) {
                ServicesByAddress.trustedAddress(row.snapshot(nowMillis), nowMillis)
                        .ifPresent(addresses::add);
            }
        }
        return addresses;
    }

    /** Moves the recent rows of addresses to their services, and records further lookups under those for some time. */
    public void name(Namespace namespace, ServicesByAddress services, Duration validity) {
        long nowMillis = nowMillis();
        Names before = names.getOrDefault(namespace, new Names(Map.of(), 0));
        Map<InetAddress, String> byAddress = new HashMap<>();
        before.byAddress()
                .keySet()
                .forEach(address -> services.at(address).ifPresent(service -> byAddress.put(address, service)));
        for (Row row : List.copyOf(rows.keySet())) {
            InetAddress address = row.caller.address();
            if (address == null || !row.topic.namespace.equals(namespace)) {
                continue;
            }
            RecordedLookup lookup = services.named(row.snapshot(nowMillis), nowMillis);
            if (lookup.caller().isInferred()) {
                byAddress.put(address, lookup.caller().name());
                if (!lookup.watching()) {
                    merge(List.of(lookup));
                    rows.remove(row);
                }
            }
        }
        index.retain(this::contains);
        Names after = new Names(byAddress, nowMillis + validity.toMillis());
        long others = names.values().stream().mapToLong(CallerLog::bytesOf).sum() - bytesOf(before);
        if (others + bytesOf(after) > bytesMax / 4) {
            after = new Names(Map.of(), 0); // the next call moves the rows again
        }
        names.put(namespace, after);
        bytes.addAndGet(bytesOf(after) - bytesOf(before));
    }

    /** Returns how much has changed since {@link #markSaved}. */
    public Change change() {
        if (hasNewRows.get()) {
            return Change.ROWS;
        }
        return hasNewTimes.get() ? Change.TIMES : Change.NONE;
    }

    /** Call before reading the rows that are saved. */
    public void markSaved() {
        hasNewRows.set(false);
        hasNewTimes.set(false);
    }

    // ------------------------------------------------------------ reading

    /** Returns, for each namespace that has lost rows for lack of room, when the last of them was seen. */
    public Map<Namespace, Long> droppedUntilMillis() {
        return Map.copyOf(droppedUntilMillis);
    }

    /** Returns all rows, in batches that each fit into a message. */
    public Iterator<List<RecordedLookup>> batches() {
        Iterator<Row> each = rows.keySet().iterator();
        return Stream.generate(() -> batch(each))
                .takeWhile(batch -> !batch.isEmpty())
                .iterator();
    }

    private List<RecordedLookup> batch(Iterator<Row> each) {
        long nowMillis = nowMillis();
        List<RecordedLookup> batch = new ArrayList<>();
        for (long size = 0; size < PAGE_BYTES && batch.size() < ROWS_PER_PAGE && each.hasNext(); ) {
            RecordedLookup lookup = each.next().snapshot(nowMillis);
            batch.add(lookup);
            size += Footprint.of(lookup);
        }
        return batch;
    }

    /**
     * Returns a page of the selected rows, in the order of their hash codes. A row that exists throughout is on exactly one page.
     *
     * @param after the {@link CallerLogPage#next} of the previous page
     */
    public CallerLogPage page(RowSelection selection, OptionalLong after, Ledger ledger) {
        record Hashed(int hash, Row row) {}
        long nowMillis = nowMillis();
        long from = after.orElse(Long.MIN_VALUE);
        List<Hashed> selected = new ArrayList<>();
        for (Row row : index.select(selection, nowMillis)) {
            // Another row may stand for the query on the next page.
            int hash = selection.samples() ? row.topic.hashCode() : row.hashCode();
            if (hash > from) {
                selected.add(new Hashed(hash, row));
            }
        }
        selected.sort(Comparator.comparingInt(Hashed::hash));
        List<RecordedLookup> page = new ArrayList<>();
        long size = 0;
        for (int i = 0; i < selected.size(); i++) {
            if (size > 2 * PAGE_BYTES
                    && selected.get(i).hash() != selected.get(i - 1).hash()) {
                return new CallerLogPage(
                        page, ledger, OptionalLong.of(selected.get(i - 1).hash()));
            }
            page.add(selected.get(i).row().snapshot(nowMillis));
            size += Footprint.of(page.get(i));
        }
        return new CallerLogPage(page, ledger, OptionalLong.empty());
    }
}
