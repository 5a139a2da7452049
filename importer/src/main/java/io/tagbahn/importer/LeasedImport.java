// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.importer.Reconciler.Deletions;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.TagWarning;
import io.tagbahn.model.Unauthorized;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Applies a {@link Source}'s changes to leased copies, with one {@link Reconciler} for each namespace. Not thread-safe. */
public final class LeasedImport {

    /** Receives progress, on the thread that runs the import. */
    public interface Listener {

        void changed(Namespace namespace, InstanceId id, Change change);

        /** Receives all current warnings, whether or not they have changed. */
        void warnings(Set<String> warnings);

        /** Called once, after the first complete copy. */
        void ready(int copies, int skipped);
    }

    /** How long an import runs. */
    public enum Mode {
        DRY_RUN,
        ONCE,
        FOLLOW
    }

    /** The time for which a refused write waits. */
    private static final Duration TICK = Duration.ofMillis(250);

    private static final Duration FAILURE_PAUSE = Duration.ofSeconds(1);
    private static final Duration BLOCKED_INTERVAL = Duration.ofSeconds(30);

    /** Heartbeats notice changed copies, so an audit only finds those that another importer has left behind. */
    private static final Duration AUDIT_INTERVAL = Duration.ofMinutes(5);

    private static final int TAG_WARNINGS_MAX = 100;

    /** The copies in one namespace. */
    private final class Target {
        private final Namespace namespace;
        private final LeasedCopies store;
        private final Reconciler reconciler;
        private Optional<String> failure = Optional.empty();
        private long resumeNanos = nanos.getAsLong();
        private OptionalLong renewedContactNanos = OptionalLong.empty();
        private int copies;

        Target(Namespace namespace, Source source) {
            Origin origin = origin(source);
            this.namespace = namespace;
            this.store = new LeasedCopies(registry, namespace, staleness, LeasedImport.this::granted);
            this.reconciler = new Reconciler(mode == Mode.DRY_RUN ? store.dryRun() : store, origin, (id, change) -> {
                status.changed(change);
                listener.changed(namespace, id, change);
            });
        }

        /** Copies the changes, and renews the leases if the source has responded long enough after the last renewal. */
        void advance(long contactNanos, Set<String> unreadable) {
            if (ready) {
                reconciler.pass(Deletions.ALLOWED);
            } else {
                reconciler.settle(Deletions.ALLOWED);
            }
            if (renewedContactNanos.isEmpty()
                    || contactNanos - renewedContactNanos.getAsLong()
                            >= staleness.renewalInterval().toNanos()) {
                List<LeaseRef> leases = reconciler.confirmed(unreadable);
                reconciler.recheck(mode == Mode.DRY_RUN ? List.of() : store.renew(leases));
                copies = leases.size();
                renewedContactNanos = OptionalLong.of(contactNanos);
            }
        }
    }

    /** Tells when a period has passed. */
    private final class Timer {
        private final long periodNanos;
        private long dueNanos;

        Timer(Duration period) {
            periodNanos = period.toNanos();
            dueNanos = nanos.getAsLong() + periodNanos;
        }

        boolean fires() {
            long nowNanos = nanos.getAsLong();
            if (nowNanos - dueNanos < 0) {
                return false;
            }
            dueNanos = nowNanos + periodNanos;
            return true;
        }
    }

    private final RegistryClient registry;
    private final Optional<String> name;
    private final Staleness staleness;
    private final Mode mode;
    private final ImportStatus status;
    private final Listener listener;
    private final LongSupplier nanos;
    private final Map<Namespace, Target> targets = new TreeMap<>();

    /** The registry's warnings by tag. Written on the client's thread. */
    private final Map<String, String> tagWarnings = new ConcurrentHashMap<>();

    private volatile Duration grantedLease;
    private Optional<RegistryException> sourceFailure = Optional.empty();
    private Optional<String> listingFailure = Optional.empty();
    private boolean foundEarlierTargets;
    private boolean recalled;
    private boolean ready;

    /** @param name replaces the name that the source gives to its copies */
    public LeasedImport(
            RegistryClient registry,
            Optional<String> name,
            Staleness staleness,
            Mode mode,
            ImportStatus status,
            Listener listener) {
        this.registry = registry;
        this.name = name;
        this.staleness = staleness;
        this.mode = mode;
        this.status = status;
        this.listener = listener;
        this.nanos = registry.engine().nanos();
        this.grantedLease = staleness.lease();
    }

    /**
     * Imports until the copy is complete or, with {@link Mode#FOLLOW}, until it is stopped.
     *
     * @throws RegistryException any failure; with {@link Mode#FOLLOW}, only one that looks like a mistake in the options, and
     *     only before the first complete copy
     */
    public void run(Source source, BooleanSupplier isStopped) throws InterruptedException {
        Feed feed = new Feed(nanos);
        source.start(feed, status.watchdog());
        Timer tick = new Timer(TICK);
        Timer blocked = new Timer(BLOCKED_INTERVAL);
        Timer audit = new Timer(AUDIT_INTERVAL);
        while (!isStopped.getAsBoolean() && (!ready || mode == Mode.FOLLOW)) {
            status.progress().advance();
            feed.await(TICK);
            Feed.Update update = feed.take();
            accept(update, source);
            boolean ticks = tick.fires();
            forEachTarget(ticks, target -> target.reconciler.retry());
            // Repairs wait while the source fails, because another importer may know better.
            forEachTarget(update.failure().isEmpty() && blocked.fires(), target -> target.reconciler.recheckBlocked());
            forEachTarget(update.failure().isEmpty() && audit.fires(), target -> target.reconciler.audit());
            OptionalLong contact = update.contactNanos();
            if (contact.isPresent()
                    && nanos.getAsLong() - contact.getAsLong() < staleness.max().toNanos()) {
                if (!recalled) {
                    recall(source);
                    if (!recalled) {
                        report(update);
                        continue;
                    }
                    // No copy may be deleted before the resulting changes have been taken.
                    update = feed.take();
                    accept(update, source);
                }
                findEarlierTargets(source);
                for (Target target : List.copyOf(targets.values())) {
                    if (!isStopped.getAsBoolean()) {
                        advance(target, contact.getAsLong(), update.unreadable());
                    }
                }
            }
            if (!isStopped.getAsBoolean() && (ticks || !ready)) {
                report(update);
            }
        }
    }

    private void forEachTarget(boolean isDue, Consumer<Target> action) {
        if (isDue) {
            targets.values().forEach(action);
        }
    }

    private void accept(Feed.Update update, Source source) {
        if (!update.failure().equals(sourceFailure)) {
            sourceFailure = update.failure();
            sourceFailure.ifPresent(this::tolerate);
        }
        update.changes().forEach((key, entry) -> {
            Reconciler reconciler = reconciler(key.namespace(), source);
            entry.ifPresentOrElse(reconciler::put, () -> reconciler.remove(key.id()));
        });
        update.kept().forEach((key, kept) -> reconciler(key.namespace(), source).keep(key.id(), kept));
    }

    private Reconciler reconciler(Namespace namespace, Source source) {
        return targets.computeIfAbsent(namespace, first -> new Target(first, source)).reconciler;
    }

    private Origin origin(Source source) {
        return name.map(source.origin()::named).orElseGet(source::origin);
    }

    private void recall(Source source) {
        try {
            source.recall((namespace, service) -> copies(namespace, service, origin(source)));
            recalled = true;
            listingFailure = Optional.empty();
        } catch (RegistryException e) {
            listingFailure = Optional.of(tolerate(e));
        }
    }

    /** A namespace that is missing, or closed to the token, has no copies. */
    private List<Entry> copies(Namespace namespace, ServiceName service, Origin origin) {
        status.progress().advance();
        try (RegistryClient scoped = registry.inNamespace(namespace)) {
            return scoped.inventory().ignoringIsolation().all(InstanceSelector.of(service)).stream()
                    .map(Entry::of)
                    .filter(origin::owns)
                    .toList();
        } catch (NotFound e) {
            return List.of();
        } catch (Unauthorized e) {
            if (e.reason() != Unauthorized.Reason.NOT_ALLOWED) {
                throw e;
            }
            return List.of();
        }
    }

    private void findEarlierTargets(Source source) {
        if (foundEarlierTargets) {
            return;
        }
        try {
            source.targets(() -> registry.namespaces().list().stream()
                            .map(each -> each.definition().name())
                            .toList())
                    .forEach(namespace -> targets.computeIfAbsent(namespace, first -> new Target(first, source)));
            foundEarlierTargets = true;
            listingFailure = Optional.empty();
        } catch (RegistryException e) {
            listingFailure = Optional.of(tolerate(e));
        }
    }

    private void advance(Target target, long contactNanos, Set<String> unreadable) {
        status.progress().advance();
        if (nanos.getAsLong() - target.resumeNanos < 0) {
            return;
        }
        boolean isDone;
        try {
            target.advance(contactNanos, unreadable);
            target.failure = Optional.empty();
            isDone = target.reconciler.isSettled();
        } catch (RegistryException e) {
            if (e instanceof NotFound) {
                target.reconciler.audit(); // the namespace was deleted
            }
            isDone = target.reconciler.wantsNothing()
                    && e instanceof Unauthorized denial
                    && denial.reason() == Unauthorized.Reason.NOT_ALLOWED;
            if (!isDone) {
                target.failure = Optional.of("namespace " + target.namespace + ": " + tolerate(e));
                target.resumeNanos = nanos.getAsLong() + FAILURE_PAUSE.toNanos();
            }
        }
        if (isDone && target.reconciler.wantsNothing()) {
            targets.remove(target.namespace);
            target.store.close();
        }
    }

    /** Throws an error that ends the import, and describes any other. */
    private String tolerate(RegistryException error) {
        if (mode != Mode.FOLLOW || (!ready && (error instanceof InvalidArgument || error instanceof Unauthorized))) {
            throw error;
        }
        status.failed();
        return retrying(error);
    }

    private static String retrying(RegistryException error) {
        return error.getMessage() + " (retrying)";
    }

    private void granted(LeaseGrant grant) {
        grantedLease = grant.lease();
        for (TagWarning warning : grant.warnings()) {
            if (tagWarnings.size() < TAG_WARNINGS_MAX) {
                tagWarnings.putIfAbsent(warning.tag(), warning.tag() + ": " + warning.message());
            }
        }
    }

    private void report(Feed.Update update) {
        Set<String> warnings = new LinkedHashSet<>(update.problems());
        targets.values()
                .forEach(target -> target.reconciler
                        .skipped()
                        .forEach((id, reason) ->
                                warnings.add("skipped " + id + " in " + target.namespace + ": " + reason)));
        int skipped = warnings.size();
        warnings.addAll(tagWarnings.values());
        sourceFailure.map(LeasedImport::retrying).ifPresent(warnings::add);
        listingFailure.ifPresent(warnings::add);
        targets.values().forEach(target -> target.failure.ifPresent(warnings::add));
        if (grantedLease.compareTo(staleness.max()) < 0) {
            InvalidArgument error = new InvalidArgument(
                    "--max-stale",
                    "the registry grants leases of at most " + grantedLease.toSeconds()
                            + " s; lower this option or raise lease.max");
            if (!ready) {
                throw error;
            }
            warnings.add(String.valueOf(error.getMessage()));
        }
        listener.warnings(warnings);

        if (foundEarlierTargets
                && targets.values().stream().allMatch(target -> target.renewedContactNanos.isPresent())) {
            long contactNanos = update.contactNanos().orElseThrow();
            long lagNanos = targets.values().stream()
                    .filter(target -> target.failure.isPresent())
                    .mapToLong(target -> contactNanos - target.renewedContactNanos.getAsLong())
                    .max()
                    .orElse(0);
            int copies =
                    targets.values().stream().mapToInt(target -> target.copies).sum();
            status.confirmed(contactNanos - lagNanos, copies, skipped);
            if (!ready) {
                ready = true;
                listener.ready(copies, skipped);
            }
        }
    }
}
