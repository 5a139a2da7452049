// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers.report;

import io.tagbahn.model.CallerRow;
import io.tagbahn.model.ChangeVerdict;
import io.tagbahn.model.ChangeVerdict.Doubt;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceChange;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Origin;
import io.tagbahn.model.Origin.Family;
import io.tagbahn.model.Scope;
import io.tagbahn.model.Statement;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.semantics.internal.closure.PatternTerms;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.description.JudgedDescriptions;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.description.StatedFact;
import io.tagbahn.semantics.internal.impact.StatedFacts;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.callers.CallerIdentity;
import io.tagbahn.server.callers.ClusterLookups;
import io.tagbahn.server.callers.QueryText;
import io.tagbahn.server.callers.RecordedLookup;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.callers.Replay.Group;
import io.tagbahn.server.impact.SafetyRule;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.protocol.RecordFilter;
import io.tagbahn.text.Durations;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Applies the {@link SafetyRule} to instances that stop getting calls. */
public final class Withdrawal {
    /** The most callers, and the most doubts about readers, in a verdict. */
    private static final int LISTED_MAX = 100;

    private static final String HIDDEN = "(hidden)";

    /**
     * @param reliesOn the store keys of the remaining instances without which the verdict may differ
     * @param waived the rows of the ignored callers that are left without an instance
     */
    public record Judgement(ChangeVerdict verdict, List<InstanceId> reliesOn, List<RecordedLookup> waived) {}

    private record Service(Namespace namespace, String name) {
        static Service of(RegistrationView registration) {
            return new Service(
                    registration.instance().namespace(),
                    registration.instance().serviceName().value());
        }

        static Service of(Group group) {
            return new Service(group.namespace(), group.service());
        }
    }

    /** Something that a caller can ask a service for: any instance, a tag, the type of a described provider, or a named port. */
    private record Offer(Service service, String kind, String name) {
        static Stream<Offer> allOf(RegistrationView registration) {
            Service service = Service.of(registration);
            return Stream.of(
                            Stream.of(new Offer(service, "instance", "")),
                            registration.tags().stream().map(tag -> new Offer(service, "tag", tag)),
                            registration.tags().stream()
                                    .flatMap(Offer::providerType)
                                    .map(type -> new Offer(service, "type", type)),
                            registration.instance().namedPorts().keySet().stream()
                                    .map(port -> new Offer(service, "port", port)))
                    .flatMap(Function.identity());
        }

        private static Stream<String> providerType(String tag) {
            String predicate = " <" + Statement.RDF_TYPE.value() + "> ";
            int subjectEnd = tag.indexOf(' ');
            return tag.startsWith(predicate, subjectEnd)
                            && OwnedIri.subjectOf(tag).isPresent()
                    ? Stream.of(tag.substring(subjectEnd + predicate.length()))
                    : Stream.empty();
        }

        /** Clients of Consul and Eureka find a described provider by its types. They do not read its other facts. */
        boolean mattersTo(CallerIdentity caller) {
            return (caller.api() != Origin.Api.CONSUL && caller.api() != Origin.Api.EUREKA)
                    || OwnedIri.subjectOf(name).isEmpty();
        }
    }

    private final CallerRecord record;
    private final Principal reader;
    private final TermClosure closure;
    private final SafetyRule rule;
    private final InstanceChange.Action action;
    private final Set<InstanceId> targets;
    private final List<RegistrationView> leaving;
    private final List<RecordedLookup> rows;
    private final List<String> gaps;

    /** The terms of the callers that may select other hosts by facts that the change takes away. */
    private Set<String> factTerms = Set.of();

    private final List<StatedFact> ontologyFacts = new ArrayList<>();

    public Withdrawal(
            CallerRecord record,
            Principal reader,
            InstanceChange change,
            List<RegistrationView> leaving,
            ClusterLookups recorded) {
        this.record = record;
        this.reader = reader;
        this.closure = record.sources().closure().get();
        this.rule = new SafetyRule(change.options(), record::isMonitor);
        this.action = change.action();
        this.targets = change.ids().stream()
                .map(id -> StoreKeys.key(reader.namespace(), id))
                .collect(Collectors.toSet());
        this.leaving = leaving;
        this.rows = recorded.lookups();
        this.gaps = recorded.incomplete();
    }

    /**
     * Returns, by namespace, the filter for the registrations on which the verdict depends. Those who read the whole registry are judged by
     * what the leaving services still offer, so they need nothing else.
     */
    public Map<Namespace, Optional<RecordFilter>> neededRecords() {
        return new CallerReplay(record, closure, List.of())
                .findable(
                        rows.stream()
                                .filter(row -> !row.caller().interactive())
                                .filter(row -> !(row.query() instanceof RecordedQuery.Everything))
                                .toList(),
                        leaving.stream().map(RegistrationView::instance).toList());
    }

    /**
     * Finds the callers that read a fact which the leaving instances take with them, and returns the filter for the other instances
     * whose facts they read. If there is one, pass the ontologies' facts with the {@link #factTerms} to {@link #addOntologyFacts} too.
     *
     * @param registrations by store key; at least the {@link #neededRecords}
     */
    public Map<Namespace, Optional<RecordFilter>> factRecords(
            Map<InstanceId, RegistrationView> registrations, Runnable checkDeadline) {
        if (action instanceof InstanceChange.SetWeight) {
            return Map.of();
        }
        Set<String> lostTags =
                leaving.stream().flatMap(each -> each.tags().stream()).collect(Collectors.toCollection(HashSet::new));
        registrations.forEach((key, each) -> {
            if (!targets.contains(key)
                    && each.instance().namespace().equals(reader.namespace())
                    && WithdrawalReplay.isAvailable(each)) {
                each.tags().forEach(lostTags::remove);
            }
        });
        factTerms = rows.stream()
                .filter(row -> rule.protects(row.caller()))
                .flatMap(row -> row.query() instanceof RecordedQuery.Inferred inferred
                        ? Stream.of(inferred.report().factTerms())
                        : Stream.empty())
                .distinct()
                .filter(terms -> lostTags.stream().anyMatch(new StatedFacts(closure, terms, checkDeadline)::reads))
                .flatMap(Set::stream)
                .collect(Collectors.toSet());
        if (factTerms.isEmpty()) {
            return Map.of();
        }
        FindableRecords findable = new FindableRecords(reader.namespace(), closure, new PatternTerms(closure));
        factTerms.forEach(findable::addFactsWith);
        return Map.of(reader.namespace(), findable.filter());
    }

    public Set<String> factTerms() {
        return factTerms;
    }

    /** The facts of the ontologies may link a provider to those of a host, or replace them. */
    public void addOntologyFacts(List<StatedFact> facts) {
        ontologyFacts.addAll(facts);
    }

    /** Returns the filters for the instances that may have a description, in the namespaces that answer a verdict's stranded callers that infer. */
    public Map<Namespace, Optional<RecordFilter>> describedRecords(ChangeVerdict verdict) {
        Map<Namespace, Optional<RecordFilter>> filters = new HashMap<>();
        verdict.strandedCallers().stream()
                .filter(CallerRow::infers)
                .map(CallerRow::namespace)
                .flatMap(own -> Stream.concat(Stream.of(own), record.sources().namespaces().fallback(own).stream()))
                .forEach(namespace -> {
                    RecordFilter.Builder filter = new RecordFilter.Builder(namespace);
                    filter.addTerm(Statement.RDF_TYPE.value());
                    filters.put(namespace, filter.build());
                });
        return filters;
    }

    /**
     * @param registrations by store key; at least the {@link #neededRecords}
     * @param scanned the worst reason of the reads that supplied them
     * @throws NotReady if registrations may be missing, and one of them could make a safe change unsafe
     */
    public Judgement judge(
            Map<InstanceId, RegistrationView> registrations,
            DegradedReason scanned,
            CallerNames names,
            Runnable checkDeadline) {
        Trial trial = new Trial(names);
        registrations.forEach(trial::add);
        for (RecordedLookup row : rows) {
            checkDeadline.run();
            trial.replay.losses(row).forEach(loss -> trial.weigh(row, loss));
            if (row.query() instanceof RecordedQuery.Inferred inferred) {
                trial.checkOutdated(row, inferred.report());
            }
        }
        if (!factTerms.isEmpty()) {
            trial.checkFacts(registrations, checkDeadline);
        }
        Judgement judgement = trial.judgement();
        if (scanned == DegradedReason.INCOMPLETE
                && judgement.verdict().isSafe()
                && rows.stream().anyMatch(trial::reliesOnAbsence)) {
            throw new NotReady(
                    "some registrations may be missing, and they could change what a caller finds, so nothing was changed;"
                            + " retry the call",
                    Optional.of(Duration.ofSeconds(1)));
        }
        return judgement;
    }

    /** The registrations before and after the change, and what the callers find in them. */
    private final class Trial {
        private final WithdrawalReplay replay = new WithdrawalReplay(record, closure, rows, action);
        private final CallerNames names;
        private final List<RecordedLookup> waived = new ArrayList<>();
        private final Map<InstanceId, RegistrationView> remaining = new HashMap<>();
        private final Set<Offer> lost =
                leaving.stream().flatMap(Offer::allOf).collect(Collectors.toCollection(HashSet::new));
        private final Set<Service> reliedOn =
                leaving.stream().map(Service::of).collect(Collectors.toCollection(HashSet::new));
        private final Set<InstanceId> factSources = new HashSet<>();
        private final StrandedCallers stranded = new StrandedCallers();
        private final Map<String, Doubt> readers = new TreeMap<>();

        /** For each caller, the least age of its blocking reports that are out of use. */
        private final Map<String, Duration> oldReports = new HashMap<>();

        /** The questions of one reasoning have judged the same descriptions, so one search serves them all. */
        private final Set<Map.Entry<String, JudgedDescriptions>> explained = new HashSet<>();

        Trial(CallerNames names) {
            this.names = names;
        }

        boolean reliesOnAbsence(RecordedLookup row) {
            CallerIdentity caller = names.caller(row);
            return rule.protects(caller) && !rule.ignores(shownName(caller)) && replay.reliesOnAbsence(row);
        }

        void add(InstanceId key, RegistrationView registration) {
            if (replay.add(registration, targets.contains(key))) {
                remaining.put(key, registration);
                Offer.allOf(registration).forEach(lost::remove);
            }
        }

        void weigh(RecordedLookup row, WithdrawalReplay.Loss loss) {
            List<Group> used = loss.used();
            CallerIdentity caller = names.caller(row);
            String name = shownName(caller);
            if (!rule.protects(caller)) {
                return;
            }
            if (rule.ignores(name)) {
                if (loss.kept().isEmpty()) {
                    waived.add(row);
                }
                return;
            }
            if (row.query() instanceof RecordedQuery.Everything) {
                doubt(row, "reads the whole registry", used.stream().map(Service::of));
                return;
            }
            List<Group> kept = loss.kept();
            if (kept.isEmpty()) {
                stranded.add(
                        shown(loss.row(), name, used),
                        shown(StrandedCallers.withoutValues(loss.row()), name, used)
                                .query());
                if (row.query() instanceof RecordedQuery.Inferred inferred
                        && explained.add(Map.entry(name, inferred.report().judged()))) {
                    noteUnjudged(row, inferred.report(), name);
                }
                noteAge(row, name);
                return;
            }
            // One service is enough, unless another may be the one that has the wanted family.
            kept.stream()
                    .limit(row.family() == Family.ANY ? 1 : kept.size())
                    .map(Service::of)
                    .forEach(reliedOn::add);
            if (row.query().hasUnrecordedFilter()) {
                doubt(row, "has a filter that was not recorded", used.stream().map(Service::of));
            }
        }

        /** Names a remaining instance that a stranded caller may yet select, preferably of a service that it has called. */
        private void noteUnjudged(RecordedLookup row, SelectionReport report, String name) {
            List<Namespace> namespaces = replay.namespaces(row);
            remaining.values().stream()
                    .filter(each -> namespaces.contains(each.instance().namespace())
                            && report.judged().lacksAnyOf(each.tags()))
                    .filter(each -> showsService(
                            each.instance().namespace(), Service.of(each).name()))
                    .min(Comparator.comparing((RegistrationView each) ->
                                    !row.lastFound().contains(Service.of(each).name()))
                            .thenComparing(each -> !replay.mayReadDescription(row, each))
                            .thenComparing(each -> each.instance().id()))
                    .ifPresent(each -> readers.put(name, new Doubt(whyUnjudged(row, each, name), Optional.of(name))));
        }

        private String whyUnjudged(RecordedLookup row, RegistrationView registration, String name) {
            Instance instance = registration.instance();
            boolean isFallback = !instance.namespace().equals(row.caller().namespace());
            String description = "the description of " + instance.id()
                    + (isFallback ? " in the fallback " + instance.namespace() : "");
            if (!replay.mayReadDescription(row, registration)) {
                return "The token of the caller " + name + " cannot read " + description
                        + ". To select that provider, the caller needs a read rule with a tag-prefix that covers it.";
            }
            String advice = isFallback || silence(row).isPresent()
                    ? ""
                    : " Try again in a second, or in two minutes if its query or rules have just been edited.";
            return "The caller " + name + " has not yet judged " + description + "." + advice;
        }

        /** Returns the time since a reported question was last asked, unless it may still be in use. */
        private Optional<Duration> silence(RecordedLookup row) {
            return Optional.of(Duration.ofMillis(names.nowMillis() - row.lastSeenMillis()))
                    .filter(age -> row.query() instanceof RecordedQuery.Inferred
                            && age.compareTo(QuestionVersions.SILENCE) > 0);
        }

        private void noteAge(RecordedLookup row, String name) {
            silence(row).ifPresent(age -> oldReports.merge(name, age, BinaryOperator.minBy(Comparator.naturalOrder())));
        }

        /** Adds the age of a caller's blocking report to the doubt about that caller. */
        private void explainAge(String name, Duration age) {
            String summary = "The report of " + name + " is about a question that it last asked "
                    + Durations.format(age.truncatedTo(ChronoUnit.MINUTES))
                    + " ago. If it no longer asks that question, pass a shorter --callers-since.";
            readers.merge(
                    name,
                    new Doubt(summary, Optional.of(name)),
                    (known, added) -> new Doubt(known.summary() + " " + summary, Optional.of(name)));
        }

        /** If all reported providers have gone, the caller may depend on the new descriptions of their services. */
        void checkOutdated(RecordedLookup row, SelectionReport report) {
            CallerIdentity caller = names.caller(row);
            if (rule.protects(caller) && !rule.ignores(shownName(caller)) && replay.findsNothing(row)) {
                Stream<Service> redescribed = leaving.stream()
                        .filter(each -> report.judged().lacksAnyOf(each.tags()))
                        .map(Service::of)
                        .filter(service -> row.lastFound().contains(service.name()));
                doubt(row, "has not yet judged a description that would leave", redescribed);
            }
        }

        /** Finds the callers whose remaining hosts may all have been selected by facts that the change takes away. */
        void checkFacts(Map<InstanceId, RegistrationView> registrations, Runnable checkDeadline) {
            WithdrawnFacts facts =
                    new WithdrawnFacts(reader.namespace(), closure, factTerms, ontologyFacts, checkDeadline);
            registrations.forEach((key, each) -> facts.add(each, targets.contains(key)));
            for (RecordedLookup row : rows) {
                CallerIdentity caller = names.caller(row);
                if (!(row.query() instanceof RecordedQuery.Inferred inferred) || !rule.protects(caller)) {
                    continue;
                }
                // What the registry itself finds for a concept depends on no other host.
                List<Group> kept = inferred.concept()
                                .filter(concept -> !replay.kept(row.as(row.caller(), concept))
                                        .isEmpty())
                                .isPresent()
                        ? List.of()
                        : replay.kept(row);
                Optional<Group> selected = kept.stream()
                        .filter(host -> facts.staysSelected(host, inferred.report()))
                        .findFirst();
                if (selected.isPresent()) {
                    reliedOn.add(Service.of(selected.get()));
                } else if (!kept.isEmpty()) {
                    noteLostFacts(row, shownName(caller));
                }
            }
            registrations.forEach((key, each) -> {
                if (!targets.contains(key) && facts.reliesOn(each)) {
                    factSources.add(key);
                }
            });
        }

        private void noteLostFacts(RecordedLookup row, String name) {
            if (rule.ignores(name)) {
                waived.add(row);
                return;
            }
            String query =
                    shown(StrandedCallers.withoutValues(row), name, List.of()).query();
            String summary = "The caller " + name + " may lose its last host, because " + query
                    + " selects by facts that no remaining instance states. State them in another instance or in an ontology.";
            readers.put(name, new Doubt(summary, Optional.of(name)));
            noteAge(row, name);
        }

        private void doubt(RecordedLookup row, String cause, Stream<Service> used) {
            CallerIdentity caller = names.caller(row);
            String name = shownName(caller);
            Set<Service> services = used.collect(Collectors.toSet());
            lost.stream()
                    .filter(offer -> services.contains(offer.service()) && offer.mattersTo(caller))
                    .min(Comparator.comparing(Offer::kind))
                    .ifPresent(offer -> {
                        String summary = "The caller " + name + " " + cause + ", and may need " + describe(offer) + ".";
                        readers.put(name, new Doubt(summary, Optional.of(name)));
                        noteAge(row, name);
                    });
        }

        Judgement judgement() {
            oldReports.forEach(this::explainAge);
            List<Doubt> doubts = Stream.concat(
                            readers.values().stream().limit(LISTED_MAX),
                            rule.doubts(gaps, !lost.isEmpty()).stream().map(gap -> new Doubt(gap, Optional.empty())))
                    .toList();
            int omitted = Math.max(0, stranded.size() - LISTED_MAX) + Math.max(0, readers.size() - LISTED_MAX);
            return new Judgement(
                    new ChangeVerdict(stranded.first(LISTED_MAX), doubts, omitted, List.of()),
                    Stream.concat(
                                    remaining.entrySet().stream()
                                            .filter(each -> reliedOn.contains(Service.of(each.getValue())))
                                            .map(Map.Entry::getKey),
                                    factSources.stream())
                            .distinct()
                            .toList(),
                    waived);
        }
    }

    // ------------------------------------------------------------ what the reader sees

    private String describe(Offer offer) {
        String last = "the last instance of " + offer.service().name();
        if (offer.name().isEmpty()) {
            return last;
        }
        if (OwnedIri.subjectOf(offer.name()).isPresent()) {
            return last + " with its description";
        }
        return last
                + (reader.isUnlimited(Scope.READ)
                        ? " with the " + offer.kind() + " " + offer.name()
                        : " with one of its " + offer.kind() + "s");
    }

    private boolean showsService(Namespace namespace, String service) {
        Principal there = reader.in(namespace);
        return there.has(Scope.READ)
                && Permissions.mayReadOn(there, service, closure).test(service);
    }

    private String shownName(CallerIdentity caller) {
        Principal there = reader.in(caller.namespace());
        boolean isShown =
                there.has(Scope.READ) && (!caller.isInferred() || showsService(caller.namespace(), caller.name()));
        return isShown ? caller.label() : HIDDEN;
    }

    private CallerRow shown(RecordedLookup row, String name, List<Group> used) {
        Principal there = reader.in(row.caller().namespace());
        List<String> services =
                used.stream().map(Group::service).distinct().sorted().toList();
        Predicate<String> showsTerm = term -> there.isUnlimited(Scope.READ)
                || services.stream().anyMatch(term::equalsIgnoreCase)
                || !closure.concepts().candidates(term).isEmpty();
        int listed = Math.min(services.size(), CallerRow.SERVICES_MAX);
        return new CallerRow(
                name,
                there.has(Scope.READ) ? there.namespace() : reader.namespace(),
                row.caller().api().toString(),
                new QueryText(closure.concepts(), showsTerm).of(row.query()),
                services.subList(0, listed),
                List.of(),
                services.size() - listed,
                row.lastSeenMillis(),
                row.watching(),
                false,
                false,
                false,
                row.query() instanceof RecordedQuery.Inferred,
                List.of());
    }
}
