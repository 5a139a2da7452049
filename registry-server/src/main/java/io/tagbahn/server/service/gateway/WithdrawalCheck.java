// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.model.ChangeVerdict;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceChange;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.callers.ClusterLookups;
import io.tagbahn.server.callers.RecordedLookup;
import io.tagbahn.server.callers.report.CallerNames;
import io.tagbahn.server.callers.report.Withdrawal;
import io.tagbahn.server.listing.RegistrationReader;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.ontology.OntologyRepository;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.RecordFilter;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.Collectors;

/** Reads the registrations and the callers by which one {@link Withdrawal} is judged. Its steps run one at a time. */
public final class WithdrawalCheck {
    /** How long a node that hangs can delay the change before its callers count as a gap. */
    private static final Duration CALLERS_PATIENCE = Duration.ofSeconds(10);

    private static final int REREAD_MAX = 1_000;

    private final Executor executor = ForkJoinPool.commonPool();
    private final RequestGuard guard;
    private final Principal writer;
    private final Principal reader;
    private final InstanceChange change;
    private final long deadlineNanos;
    private final Map<InstanceId, RegistrationView> byStoreKey = new HashMap<>();
    private final Set<InstanceId> reread = new HashSet<>();
    private DegradedReason scanned = DegradedReason.NONE;
    private List<RecordedLookup> waived = List.of();

    WithdrawalCheck(RequestGuard guard, Principal writer, Principal reader, InstanceChange change, long deadlineNanos) {
        this.guard = guard;
        this.writer = writer;
        this.reader = reader;
        this.change = change;
        this.deadlineNanos = deadlineNanos;
    }

    /** Like {@link #run}, for a dry run. No lock limits those, so they count as listings of callers. */
    public CompletionStage<ChangeVerdict> preview() {
        return guard.callers().limited(this::run);
    }

    /** Returns the verdict, and changes nothing. */
    public CompletionStage<ChangeVerdict> run() {
        guard.namespaces().checkCaughtUp();
        List<InstanceId> targets = change.ids().stream()
                .map(id -> StoreKeys.key(writer.namespace(), id))
                .toList();
        return reread(targets).thenCompose(done -> judge(leaving(targets)));
    }

    /** Call once the change is applied, so that the callers that it has ignored raise no alert. */
    public void recordWaivers() {
        guard.callers().local().waive(waived);
    }

    /** Checks the token against every instance first, so that a denial does not leave the change half done. */
    private List<RegistrationView> leaving(List<InstanceId> targets) {
        List<RegistrationView> registered = targets.stream()
                .filter(byStoreKey::containsKey)
                .map(byStoreKey::get)
                .toList();
        TokenVisibility visibility = guard.visibility(reader);
        for (RegistrationView target : registered) {
            guard.check(writer, Permissions.modify(target.instance(), target.tags(), target.generation()));
            if (visibility.visible(target).isEmpty()) {
                throw new Unauthorized("the token may not read instance "
                        + target.instance().id() + ", so it cannot check its callers");
            }
        }
        return registered.stream()
                .filter(target -> change.action().withdraws(target.instance().weight()))
                .toList();
    }

    private CompletionStage<ChangeVerdict> judge(List<RegistrationView> leaving) {
        if (leaving.isEmpty()) {
            return CompletableFuture.completedFuture(ChangeVerdict.SAFE);
        }
        return callersOf(leaving)
                .thenComposeAsync(
                        recorded -> {
                            Withdrawal withdrawal = new Withdrawal(guard.callers(), reader, change, leaving, recorded);
                            return scan(withdrawal.neededRecords())
                                    .thenComposeAsync(done -> readFacts(withdrawal), executor)
                                    .thenCompose(done -> CallerNames.read(
                                            guard.callers(), recorded.lookups(), executor, deadlineNanos))
                                    .thenComposeAsync(names -> judgeAndExplain(withdrawal, names), executor);
                        },
                        executor);
    }

    /** Only if a fact that some caller reads is about to go are the facts of other instances and of the ontologies needed. */
    private CompletionStage<?> readFacts(Withdrawal withdrawal) {
        Runnable checkDeadline = () -> guard.checkDeadline(deadlineNanos);
        Map<Namespace, Optional<RecordFilter>> filters = withdrawal.factRecords(byStoreKey, checkDeadline);
        if (filters.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        OntologyRepository repository = guard.data().ontologies().repository();
        return scan(filters)
                .thenCompose(done -> repository.readFacts(withdrawal.factTerms(), checkDeadline))
                .thenAccept(withdrawal::addOntologyFacts);
    }

    private CompletionStage<ClusterLookups> callersOf(List<RegistrationView> leaving) {
        Set<Namespace> asking = guard.namespaces().all().stream()
                .filter(other -> other.fallback().contains(writer.namespace()))
                .map(NamespaceInfo::name)
                .collect(Collectors.toCollection(HashSet::new));
        asking.add(writer.namespace());
        long nowNanos = guard.nanoTime();
        return guard.callers()
                .concerning(
                        asking,
                        OptionalLong.of(guard.epochMillis()
                                - change.options().callersWindow().toMillis()),
                        leaving.stream().map(RegistrationView::asIfAvailable).toList(),
                        guard.closure(),
                        nowNanos + Math.min(CALLERS_PATIENCE.toNanos(), (deadlineNanos - nowNanos) / 2));
    }

    /** Only a refusal needs the descriptions of other services, to say which of them a caller has not judged. */
    private CompletionStage<ChangeVerdict> judgeAndExplain(Withdrawal withdrawal, CallerNames names) {
        return confirmed(withdrawal, names).thenCompose(verdict -> {
            Map<Namespace, Optional<RecordFilter>> described = withdrawal.describedRecords(verdict);
            return described.isEmpty()
                    ? CompletableFuture.completedFuture(verdict)
                    : scan(described).thenComposeAsync(done -> confirmed(withdrawal, names), executor);
        });
    }

    /** A scan reads one replica, which may have missed the previous change. So the instances that the verdict relies on are read again. */
    private CompletionStage<ChangeVerdict> confirmed(Withdrawal withdrawal, CallerNames names) {
        Withdrawal.Judgement judgement =
                withdrawal.judge(byStoreKey, scanned, names, () -> guard.checkDeadline(deadlineNanos));
        waived = judgement.waived();
        List<InstanceId> unchecked = judgement.reliesOn().stream()
                .filter(key -> !reread.contains(key))
                .toList();
        return unchecked.isEmpty()
                ? CompletableFuture.completedFuture(judgement.verdict())
                : reread(unchecked).thenCompose(done -> confirmed(withdrawal, names));
    }

    private CompletionStage<Void> scan(Map<Namespace, Optional<RecordFilter>> filters) {
        CompletionStage<Void> all = CompletableFuture.completedFuture(null);
        for (Map.Entry<Namespace, Optional<RecordFilter>> each : filters.entrySet()) {
            all = all.thenCompose(previous -> RegistrationReader.filtered(
                                    guard.data()::cluster, each.getKey(), each::getValue)
                            .forEach(this::addScanned, executor, deadlineNanos))
                    .thenAccept(reason -> scanned = scanned.worst(reason));
        }
        return all;
    }

    /** What was read from all homes is at least as new as the scanned replica. */
    private void addScanned(RegistrationView registration) {
        InstanceId key = StoreKeys.key(
                registration.instance().namespace(), registration.instance().id());
        if (!reread.contains(key)) {
            byStoreKey.put(key, registration);
        }
    }

    /** Reads instances from all their homes. */
    private CompletionStage<Void> reread(List<InstanceId> keys) {
        List<InstanceId> next = keys.stream()
                .filter(key -> !reread.contains(key))
                .limit(REREAD_MAX)
                .toList();
        if (next.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        guard.checkDeadline(deadlineNanos);
        return guard.data()
                .cluster()
                .newestRecords(next, deadlineNanos)
                .thenComposeAsync(
                        batch -> {
                            if (!batch.unknown().isEmpty()) {
                                throw new NotReady(
                                        "some instances cannot be read at the moment, so nothing was changed; retry the call",
                                        Optional.of(RequestGuard.NOT_READY_RETRY));
                            }
                            for (Change.RecordCopy record : batch.present()) {
                                byStoreKey.put(record.id(), RegistrationView.of(record));
                                reread.add(record.id());
                            }
                            batch.absent().forEach(byStoreKey::remove);
                            reread.addAll(batch.absent());
                            return reread(keys);
                        },
                        executor);
    }
}
