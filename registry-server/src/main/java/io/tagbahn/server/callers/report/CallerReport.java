// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers.report;

import io.tagbahn.model.CallerList;
import io.tagbahn.model.CallerRow;
import io.tagbahn.model.CallersQuery;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceChange;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Origin;
import io.tagbahn.model.Scope;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.internal.closure.Concepts;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.callers.CallerIdentity;
import io.tagbahn.server.callers.ClusterLookups;
import io.tagbahn.server.callers.QueryText;
import io.tagbahn.server.callers.RecordedLookup;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.callers.Replay;
import io.tagbahn.server.callers.Replay.Group;
import io.tagbahn.server.callers.Replay.Standing;
import io.tagbahn.server.callers.report.CallerReplay.Asked;
import io.tagbahn.server.callers.report.CallerReplay.Topic;
import io.tagbahn.server.callers.report.WithdrawalReplay.Loss;
import io.tagbahn.server.inference.MeaningSince;
import io.tagbahn.server.listing.RegistrationFilter;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.protocol.RecordFilter;
import io.tagbahn.server.store.Utf8;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds one listing of callers: asks each recorded query again, and keeps what the reader has selected and may see. Its methods are called in
 * order, one at a time.
 */
final class CallerReport {

    /** Stands for a caller whose name would tell the reader of a service or a namespace that it may not read. */
    private static final String HIDDEN = "(hidden)";

    private static final Set<Standing> AVAILABLE = Set.of(Standing.AVAILABLE);

    /** The encoded size of a row or a name, without its text. */
    private static final int ROW_BYTES = 256;

    private static final int NAME_BYTES = 8;

    private static final int UNCERTAIN_SHOWN_MAX = 5;

    /**
     * What the reader is shown of a query's result.
     *
     * @param unmet whether the query has had instances and has none now, whether or not a caller misses them
     */
    private record Answer(
            String query, Set<String> services, Set<String> unavailable, boolean unmet, Set<String> firstChoice) {}

    private record RowKey(
            String caller, String query, Origin.Api api, Namespace namespace, boolean interactive, boolean monitor) {}

    /**
     * @param isNewcomerDemand see {@link NewcomerDemand}
     * @param hasUnmetRow whether any of the merged rows is unmet by itself
     */
    private record Line(
            RowKey key, Answer answer, RecordedLookup lookup, boolean isNewcomerDemand, boolean hasUnmetRow) {
        Line(RowKey key, Answer answer, RecordedLookup lookup, boolean isNewcomerDemand) {
            this(key, answer, lookup, isNewcomerDemand, isUnmet(key, answer, lookup, isNewcomerDemand));
        }

        /** Hidden values share a line but not a history, so one that finds instances says nothing about the others. */
        boolean isUnmet() {
            boolean hidesValues = lookup.query() instanceof RecordedQuery.Inferred inferred
                    && inferred.report().question().hidesValues();
            return hidesValues ? hasUnmetRow : isUnmet(key, answer, lookup, isNewcomerDemand);
        }

        private static boolean isUnmet(RowKey key, Answer answer, RecordedLookup lookup, boolean isNewcomerDemand) {
            // Only its caller can update a report, and a person may never ask again.
            boolean isTrial = key.interactive() && lookup.query() instanceof RecordedQuery.Inferred;
            return answer.unmet()
                    && !isTrial
                    && !key.monitor()
                    && (lookup.showsDemand() || (isNewcomerDemand && !lookup.isWaived()));
        }

        Line merge(Line other) {
            Answer both = answer.equals(other.answer)
                    ? answer
                    : new Answer(
                            answer.query(),
                            union(answer.services(), other.answer.services()),
                            union(answer.unavailable(), other.answer.unavailable()),
                            answer.unmet() || other.answer.unmet(),
                            union(answer.firstChoice(), other.answer.firstChoice()));
            return new Line(
                    key,
                    both,
                    lookup.merge(other.lookup),
                    isNewcomerDemand || other.isNewcomerDemand,
                    hasUnmetRow || other.hasUnmetRow);
        }
    }

    private final CallerRecord record;
    private final Principal reader;
    private final RegistrationFilter visibility;
    private final CallersQuery selection;
    private final long bytesMax;
    private final TermClosure closure;
    private final Optional<Iri> concept;
    private final Set<InstanceId> without;

    private final Map<Topic, Set<String>> lastFound = new HashMap<>();
    private final IdentityHashMap<Group, Boolean> visible = new IdentityHashMap<>();
    private final IdentityHashMap<Group, Boolean> offering = new IdentityHashMap<>();

    private ClusterLookups recorded = new ClusterLookups(List.of(), 0, List.of());
    private CallerReplay replay;

    /** Present if the listing is of those who depend on the instances in {@link #without}. */
    private Optional<WithdrawalReplay> withdrawal = Optional.empty();

    /** @throws InvalidArgument if the query's concept is ambiguous, or is neither known nor removed */
    CallerReport(
            CallerRecord record,
            Principal reader,
            RegistrationFilter visibility,
            CallersQuery selection,
            long bytesMax) {
        this.record = record;
        this.reader = reader;
        this.visibility = visibility;
        this.selection = selection;
        this.bytesMax = bytesMax;
        this.closure = record.sources().closure().get();
        this.replay = new CallerReplay(record, closure, List.of());
        this.without = Set.copyOf(selection.without());
        try {
            this.concept = selection
                    .concept()
                    .map(name -> removedConcept(name)
                            .orElseGet(() -> closure.concepts().require(name)));
        } catch (InvalidArgument e) {
            throw e.at("concept");
        }
    }

    TermClosure closure() {
        return closure;
    }

    /** Takes the rows, and returns the filter for the registrations that it needs from each namespace. */
    Map<Namespace, Optional<RecordFilter>> begin(ClusterLookups lookups) {
        replay = new CallerReplay(record, closure, lookups.lookups());
        if (!without.isEmpty()) {
            withdrawal = Optional.of(
                    new WithdrawalReplay(record, closure, lookups.lookups(), new InstanceChange.Deregister(0)));
        }
        take(lookups);
        return replay.findable(
                lookups.lookups().stream().filter(this::mayBeListed).toList(), List.of());
    }

    /** Whoever reads the whole registry is never stranded. */
    private boolean mayBeListed(RecordedLookup row) {
        return without.isEmpty() || !(row.query() instanceof RecordedQuery.Everything);
    }

    /** Returns the rows from which the listing is built. */
    List<RecordedLookup> rows() {
        return recorded.lookups();
    }

    private void take(ClusterLookups lookups) {
        recorded = lookups;
        for (RecordedLookup lookup : lookups.lookups()) {
            lastFound.merge(replay.topic(lookup).key(), Set.copyOf(lookup.lastFound()), CallerReport::union);
        }
    }

    /** Returns the rows whose query may find nothing for some caller. */
    List<RecordedLookup> unanswered(Runnable checkDeadline) {
        List<RecordedLookup> unanswered = new ArrayList<>();
        for (RecordedLookup row : recorded.lookups()) {
            checkDeadline.run();
            if (Stream.of(MeaningSince.NOW, row.caller().since())
                    .anyMatch(since -> replay.called(new Asked(replay.topic(row), Optional.empty(), since), AVAILABLE)
                            .isEmpty())) {
                unanswered.add(row);
            }
        }
        return unanswered;
    }

    /** Replaces the samples with which the report began by further rows of their queries. */
    void expand(List<RecordedLookup> rows) {
        take(new ClusterLookups(
                rows.stream()
                        .filter(row -> lastFound.containsKey(replay.topic(row).key()))
                        .toList(),
                recorded.knownSinceMillis(),
                recorded.incomplete()));
    }

    void add(RegistrationView registration) {
        replay.add(
                registration, registration.status() == InstanceStatus.UP ? Standing.AVAILABLE : Standing.UNAVAILABLE);
        withdrawal.ifPresent(planned -> planned.add(registration, isLeaving(registration)));
    }

    private boolean isLeaving(RegistrationView registration) {
        Instance instance = registration.instance();
        return without.contains(instance.id())
                && instance.namespace().equals(reader.namespace())
                && visibility.visible(registration).isPresent();
    }

    private List<Loss> losses(RecordedLookup row) {
        return withdrawal.isEmpty() || row.query() instanceof RecordedQuery.Everything
                ? List.of()
                : withdrawal.get().losses(row);
    }

    /** @param scanned the worst reason of the scans */
    CallerList finish(DegradedReason scanned, CallerNames names, Runnable checkDeadline) {
        Map<Asked, Optional<Answer>> answers = new HashMap<>();
        Map<RowKey, Line> lines = new HashMap<>();
        Set<String> uncertain = new TreeSet<>();
        Set<RecordedLookup> newcomers = newcomerDemand(names);

        for (RecordedLookup lookup : recorded.lookups()) {
            checkDeadline.run();
            List<Loss> losses = losses(lookup);
            boolean isListed = without.isEmpty()
                    || losses.stream().anyMatch(loss -> loss.kept().isEmpty());
            boolean isUncertain = !losses.isEmpty() && lookup.query().hasUnrecordedFilter();
            if (!isListed && !isUncertain) {
                continue;
            }
            answers.computeIfAbsent(replay.asked(lookup), this::answer).ifPresent(answer -> {
                RowKey key = key(names.caller(lookup), answer.query());
                if (isListed) {
                    lines.merge(key, new Line(key, answer, lookup, newcomers.contains(lookup)), Line::merge);
                } else if (!key.interactive() && !key.monitor()) {
                    uncertain.add(key.caller());
                }
            });
        }
        lines.values()
                .removeIf(line -> (selection.unmet() && !line.isUnmet())
                        || line.lookup().lastSeenMillis()
                                < selection.sinceMillis().orElse(0));
        List<CallerRow> rows = firstRows(lines.values());
        List<String> incomplete = new ArrayList<>(recorded.incomplete());
        if (scanned == DegradedReason.INCOMPLETE) {
            incomplete.add(
                    "Some registrations may be missing, because nodes are unreachable, joining or recovering from a restart.");
        }
        if (!uncertain.isEmpty()) {
            incomplete.add(uncertainty(uncertain));
        }
        if (rows.size() < lines.size()) {
            incomplete.add("Only " + rows.size() + " of " + lines.size()
                    + " rows are listed; select a service or raise the limit.");
        }
        return new CallerList(rows, lines.size(), recorded.knownSinceMillis(), incomplete);
    }

    private Set<RecordedLookup> newcomerDemand(CallerNames names) {
        Predicate<RecordedLookup> isProgram =
                row -> !row.caller().interactive() && !record.isMonitor(names.caller(row));
        Set<RecordedLookup> demand = Collections.newSetFromMap(new IdentityHashMap<>());
        recorded.lookups().stream()
                .collect(Collectors.groupingBy(row -> replay.topic(row).key()))
                .values()
                .forEach(rows -> demand.addAll(NewcomerDemand.among(rows, isProgram)));
        return demand;
    }

    private static String uncertainty(Set<String> callers) {
        int more = callers.size() - UNCERTAIN_SHOWN_MAX;
        return "These callers select instances with Consul's filter or node-meta, and may be left with none: "
                + callers.stream().limit(UNCERTAIN_SHOWN_MAX).collect(Collectors.joining(", "))
                + (more > 0 ? " and " + more + " more." : ".");
    }

    private RowKey key(CallerIdentity caller, String text) {
        Principal there = reader.in(caller.namespace());
        if (!there.has(Scope.READ)) {
            return new RowKey(
                    HIDDEN, text, caller.api(), reader.namespace(), caller.interactive(), record.isMonitor(caller));
        }
        String name = caller.isInferred() && !showsService(there, caller.name()) ? HIDDEN : caller.label();
        return new RowKey(name, text, caller.api(), caller.namespace(), caller.interactive(), record.isMonitor(caller));
    }

    /** The oldest rows that concern a service go first, so that a flood does not push them beyond the limit. */
    private List<CallerRow> firstRows(Collection<Line> lines) {
        List<Line> ordered = new ArrayList<>(lines);
        ordered.sort(
                Comparator.comparing((Line line) -> line.answer().services().isEmpty()
                                && line.answer().unavailable().isEmpty())
                        .thenComparingLong(line -> line.lookup().firstSeenMillis()));
        List<CallerRow> rows = new ArrayList<>();
        long bytes = 0;
        for (Line line : ordered.subList(0, Math.min(selection.limit(), ordered.size()))) {
            CallerRow row = row(line);
            bytes += ROW_BYTES
                    + Stream.of(List.of(row.caller(), row.query()), row.services(), row.unavailableServices())
                            .flatMap(List::stream)
                            .mapToLong(text -> NAME_BYTES + Utf8.length(text))
                            .sum();
            if (bytes > bytesMax) {
                break;
            }
            rows.add(row);
        }
        rows.sort(Comparator.comparing(CallerRow::caller)
                .thenComparing(CallerRow::query)
                .thenComparing(CallerRow::api)
                .thenComparing(CallerRow::namespace)
                .thenComparing(CallerRow::interactive));
        return rows;
    }

    private CallerRow row(Line line) {
        Answer answer = line.answer();
        List<String> services = first(answer.services());
        List<String> unavailable = first(answer.unavailable());
        return new CallerRow(
                line.key().caller(),
                line.key().namespace(),
                line.key().api().toString(),
                answer.query(),
                services,
                unavailable,
                answer.services().size() + answer.unavailable().size() - services.size() - unavailable.size(),
                line.lookup().lastSeenMillis(),
                line.lookup().watching(),
                line.isUnmet(),
                line.key().interactive(),
                line.key().monitor(),
                line.lookup().query() instanceof RecordedQuery.Inferred,
                answer.firstChoice().stream().filter(services::contains).toList());
    }

    /** Shortens a sorted set, but keeps the service that the reader has asked about. */
    private List<String> first(Set<String> services) {
        Optional<String> wanted = selection.service().filter(services::contains);
        return Stream.concat(wanted.stream(), services.stream())
                .distinct()
                .limit(CallerRow.SERVICES_MAX)
                .sorted()
                .toList();
    }

    // ------------------------------------------------------------ asking again

    /** Returns empty if the query is not selected, or the reader may not see it. */
    private Optional<Answer> answer(Asked asked) {
        Topic topic = asked.topic();
        RecordedQuery query = topic.query();
        List<Group> returned = replay.returned(asked, AVAILABLE);
        List<Group> found = replay.called(asked, AVAILABLE);

        List<Group> matched = new ArrayList<>(returned);
        for (Namespace namespace : topic.namespaces()) {
            matched.addAll(replay.matched(asked, namespace));
            if (!returned.isEmpty() && returned.get(0).namespace().equals(namespace)) {
                break;
            }
        }
        Set<String> before = lastFound.getOrDefault(topic.key(), Set.of());
        // Other callers share the memory of earlier results, so what only this token's limits hide is not unmet.
        boolean unmet = found.isEmpty()
                && !(query instanceof RecordedQuery.Everything)
                && !(before.isEmpty() && matched.isEmpty())
                && replay.called(asked.unlimited(), AVAILABLE).isEmpty();
        if (selection.unmet() && !unmet) {
            return Optional.empty();
        }
        return shown(topic, found, replay.firstChoice(asked, found), matched, unmet);
    }

    // ------------------------------------------------------------ what the reader sees

    private Optional<Answer> shown(
            Topic topic, List<Group> found, List<Group> best, List<Group> matched, boolean unmet) {
        RecordedQuery query = topic.query();
        Principal there = reader.in(topic.namespaces().get(0));
        boolean isOwn = there.namespace().equals(reader.namespace());
        Predicate<Group> isShown = group -> (isOwn || group.namespace().equals(reader.namespace()))
                && visible.computeIfAbsent(group, first -> Replay.isVisible(group, closure, reader));
        List<Group> groups = matched.stream().filter(isShown).toList();
        Set<String> services = new TreeSet<>();
        found.stream().filter(isShown).forEach(group -> services.add(group.service()));
        Set<String> firstChoice = new TreeSet<>();
        best.stream().filter(isShown).forEach(group -> firstChoice.add(group.service()));
        Set<String> unavailable = new TreeSet<>();
        groups.forEach(group -> unavailable.add(group.service()));
        if (unmet && topic.namespaces().contains(reader.namespace())) {
            lastFound.getOrDefault(topic.key(), Set.of()).stream()
                    .filter(service -> showsService(there, service))
                    .forEach(unavailable::add);
        }
        unavailable.removeAll(services);
        Set<String> concerned = union(services, unavailable);
        Predicate<String> showsTerm = term -> (isOwn ? reader : there).isUnlimited(Scope.READ)
                || concerned.stream().anyMatch(term::equalsIgnoreCase)
                || !concepts(term).isEmpty()
                || (isOwn && showsEntry(term));
        boolean isVisible = !concerned.isEmpty()
                || (isOwn
                        && (reader.isUnlimited(Scope.READ)
                                || (query.terms().size() == 1
                                        && showsEntry(query.terms().get(0)))));
        boolean isOfService = selection
                .service()
                .map(service -> concerned.contains(service)
                        || (isOwn
                                && (query instanceof RecordedQuery.Everything
                                        || (showsTerm.test(service) && namesService(query.base(), service)))))
                .orElse(true);
        return isVisible
                        && isOfService
                        && concept.map(wanted -> isOfConcept(query, groups, wanted))
                                .orElse(true)
                ? Optional.of(new Answer(
                        new QueryText(closure.concepts(), showsTerm).of(query),
                        services,
                        unavailable,
                        unmet,
                        firstChoice))
                : Optional.empty();
    }

    private static boolean namesService(RecordedQuery query, String service) {
        if (query instanceof RecordedQuery.Compound several) {
            return several.query().all().contains(service)
                    || several.query().any().contains(service);
        }
        boolean isExact = query instanceof RecordedQuery.Entries
                || (query instanceof RecordedQuery.Service named && !named.anyCase());
        return !(query instanceof RecordedQuery.Semantic
                        || query instanceof RecordedQuery.Inferred
                        || query instanceof RecordedQuery.DnsLabel)
                && query.terms().stream().anyMatch(isExact ? service::equals : service::equalsIgnoreCase);
    }

    /** A former name or a removed concept selects only the queries that still use it, so that one can wait until there are none. */
    private boolean isOfConcept(RecordedQuery query, List<Group> groups, Iri wanted) {
        if (!closure.knows(wanted)) {
            return query.terms().stream().anyMatch(term -> removedConcept(term).equals(Optional.of(wanted)));
        }
        Concepts concepts = closure.concepts();
        return query.terms().stream().anyMatch(term -> concepts(term).contains(wanted))
                || (concepts.renamedTo(wanted).isEmpty()
                        && groups.stream()
                                .anyMatch(group -> offering.computeIfAbsent(
                                        group,
                                        first -> concepts.offeredThrough(concepts.advertisedTerms(
                                                        group.service(), Replay.visibleTags(group, closure, reader)))
                                                .contains(wanted))));
    }

    private Optional<Iri> removedConcept(String term) {
        return closure.history().removedConcept(term, closure);
    }

    /** Returns the concepts that a term may name. Every reader may see the ontologies. */
    private List<Iri> concepts(String term) {
        try {
            return Tag.parse(term) instanceof Iri iri && closure.knows(iri)
                    ? List.of(iri)
                    : closure.concepts().candidates(term);
        } catch (InvalidArgument | InvalidServiceName e) {
            return List.of();
        }
    }

    private boolean showsEntry(String entry) {
        try {
            return Permissions.mayRead(reader, entry, () -> closure);
        } catch (InvalidArgument | InvalidServiceName e) {
            return false;
        }
    }

    private boolean showsService(Principal viewer, String service) {
        return Permissions.mayReadOn(viewer, service, closure).test(service);
    }

    private static Set<String> union(Set<String> some, Set<String> others) {
        Set<String> all = new TreeSet<>(some);
        all.addAll(others);
        return all;
    }
}
