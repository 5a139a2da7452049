// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.impact;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OntologyImpact.Change;
import io.tagbahn.model.Scope;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.ConceptHistory;
import io.tagbahn.server.access.Permission;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.inference.QueryForecast;
import io.tagbahn.server.inference.Visibility;
import io.tagbahn.server.watch.OpenWatch;
import io.tagbahn.server.watch.WatchTarget;
import io.tagbahn.text.Plural;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the open watches whose results change. It applies their tokens, fallback lists and last meanings. */
final class WatchImpact {

    /** The version of the change under review: later than any other, and earlier than a lookup's. */
    private static final long VERSION = Long.MAX_VALUE - 1;

    /** Watches with equal keys have equal results, on whichever node they run. */
    private record Key(WatchTarget target, List<Namespace> namespaces, List<TokenLimits> limits) {}

    /** @param holder the holder of any of the callers' tokens */
    private record Callers(Principal holder, List<String> names) {}

    private final Closure before;
    private final Closure after;
    private final Findings findings;
    private final Runnable checkDeadline;
    private final Map<Key, Callers> watches = new LinkedHashMap<>();
    private final Set<Namespace> watched = new HashSet<>();
    private final InstanceGroups instances;

    WatchImpact(
            Closure before,
            Closure after,
            List<OpenWatch> open,
            Reviewer reviewer,
            Findings findings,
            Runnable checkDeadline) {
        this.before = before;
        this.after = open.isEmpty() ? after : after.withHistory(historyAfter(before, after));
        this.findings = findings;
        this.checkDeadline = checkDeadline;
        open.stream()
                .sorted(Comparator.comparing(OpenWatch::namespace)
                        .thenComparing(watch -> WatchText.query(watch.target())))
                // A watch ends with its token.
                .forEach(watch -> reviewer.holders()
                        .apply(watch.tokenId())
                        .ifPresent(holder -> add(watch, holder.in(watch.namespace()))));
        this.instances = new InstanceGroups(
                watches.keySet().stream().map(key -> where(key.target())).toList());
    }

    /** Returns the history as it will be once the change is recorded, because watches keep the meanings in it. */
    private static ConceptHistory historyAfter(Closure before, Closure after) {
        ConceptHistory history = new ConceptHistory();
        try {
            history.merge(before.history().toBytes(Integer.MAX_VALUE));
        } catch (IOException e) {
            throw new UncheckedIOException(e); // cannot happen with bytes that a history has just written
        }
        history.record(before, after, VERSION);
        return history;
    }

    private void add(OpenWatch watch, Principal holder) {
        watched.addAll(watch.namespaces());
        Key key = new Key(withoutVisibility(watch.target()), watch.namespaces(), holder.limits(Scope.READ));
        watches.computeIfAbsent(key, first -> new Callers(holder, new ArrayList<>()))
                .names()
                .addAll(watch.callers());
    }

    /** The watches of this node still have their visibility, which depends on the active closure. */
    private static WatchTarget withoutVisibility(WatchTarget target) {
        if (target instanceof WatchTarget.Query query) {
            return new WatchTarget.Query(query.query(), Visibility.ALL, query.since());
        }
        if (target instanceof WatchTarget.Semantic semantic) {
            return new WatchTarget.Semantic(semantic.query(), semantic.selector(), Visibility.ALL, semantic.since());
        }
        WatchTarget.Entries exact = (WatchTarget.Entries) target;
        return new WatchTarget.Entries(exact.entries(), exact.where(), Visibility.ALL);
    }

    private static Where where(WatchTarget target) {
        if (target instanceof WatchTarget.Query query) {
            return query.query().where();
        }
        return target instanceof WatchTarget.Semantic semantic
                ? semantic.selector().where()
                : ((WatchTarget.Entries) target).where();
    }

    /** Adds an available instance. */
    void add(Instance instance, List<String> tags) {
        if (watched.contains(instance.namespace())) {
            instances.add(instance, tags);
        }
    }

    void report() {
        watches.forEach((key, callers) -> {
            checkDeadline.run();
            Optional<BitSet> old = result(key, callers.holder(), before);
            Optional<BitSet> next = result(key, callers.holder(), after);
            if (old.isPresent() && next.isPresent() && !old.equals(next)) {
                report(key, callers, without(old.get(), next.get()), without(next.get(), old.get()));
            }
        });
    }

    private static BitSet without(BitSet some, BitSet others) {
        BitSet rest = (BitSet) some.clone();
        rest.andNot(others);
        return rest;
    }

    private void report(Key key, Callers callers, BitSet lost, BitSet gained) {
        BitSet admitted = without(gained, without(gained, excluded(key, callers.holder())));
        List<String> outcomes = new ArrayList<>();
        describe("loses ", lost, "", outcomes);
        describe("gains ", admitted, ", which it excludes today", outcomes);
        describe("gains ", without(gained, admitted), "", outcomes);
        BitSet changed = (BitSet) lost.clone();
        changed.or(gained);
        boolean breaking = !lost.isEmpty() || !admitted.isEmpty();
        String query = WatchText.query(key.target());
        Names names = Names.of(callers.names());
        findings.add(new Change(
                Change.WATCH_CHANGED,
                breaking,
                Optional.of(key.namespaces().get(0).name()),
                Optional.empty(),
                Optional.of(query),
                new Dependents(instances.services(changed), new Names(), new Names(), names).affected(),
                "The watch " + query + " of " + names.phrase("caller", "callers") + " "
                        + String.join("; it also ", outcomes) + ".",
                breaking
                        ? Optional.of("Change the query first, so that it selects the same instances before and after.")
                        : Optional.empty(),
                Optional.empty()));
    }

    private void describe(String verb, BitSet groups, String remark, List<String> outcomes) {
        if (!groups.isEmpty()) {
            outcomes.add(verb + Plural.of(instances.instances(groups), "instance") + " of "
                    + instances.services(groups).phrase("service", "services") + remark);
        }
    }

    private BitSet excluded(Key key, Principal holder) {
        BitSet excluded = new BitSet();
        if (key.target() instanceof WatchTarget.Query query) {
            try {
                key.namespaces()
                        .forEach(namespace -> excluded.or(
                                instances.forecast(namespace, before, holder).excluded(query.query(), query.since())));
            } catch (InvalidArgument e) {
                // The watch fails today, and so excludes nothing.
            }
        }
        return excluded;
    }

    /** Returns the instances that a watch delivers: none if it fails, and empty if its callers keep their last result. */
    private Optional<BitSet> result(Key key, Principal holder, Closure closure) {
        try {
            permission(key.target()).check(holder, () -> closure);
            return key.namespaces().stream()
                    .map(namespace -> result(key.target(), namespace, instances.forecast(namespace, closure, holder)))
                    .filter(found -> !found.isEmpty())
                    .findFirst()
                    .or(() -> Optional.of(new BitSet()));
        } catch (Unauthorized | InvalidArgument e) {
            return Optional.of(new BitSet());
        } catch (NotReady e) {
            return Optional.empty();
        }
    }

    private static Permission permission(WatchTarget target) {
        if (target instanceof WatchTarget.Query query) {
            return Permissions.readQuery(query.query());
        }
        return target instanceof WatchTarget.Semantic semantic
                ? Permissions.readPattern(semantic.query().pattern())
                        .and(Permissions.selectByTags(semantic.selector().entries()))
                : Permissions.readTags(((WatchTarget.Entries) target).entries());
    }

    private BitSet result(WatchTarget target, Namespace namespace, QueryForecast forecast) {
        BitSet candidates = instances.meeting(where(target));
        if (target instanceof WatchTarget.Query query) {
            return forecast.query(query.query(), query.since(), candidates);
        }
        BitSet found = new BitSet();
        if (target instanceof WatchTarget.Semantic semantic) {
            found.or(forecast.matches(semantic.query(), semantic.since()));
            for (String tag : semantic.selector().entries()) {
                BitSet tagged = new BitSet();
                instances.under(namespace, tag).forEach(tagged::set);
                found.and(tagged);
            }
        } else if (target instanceof WatchTarget.Entries exact) {
            exact.entries()
                    .forEach(entry -> forecast.visible()
                            .apply(entry, QueryForecast.Role.NAME_OR_TAG)
                            .forEach(found::set));
        }
        found.and(candidates);
        return found;
    }
}
