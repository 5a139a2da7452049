// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers.report;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.semantics.Closure;
import io.tagbahn.server.callers.RecordedLookup;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.callers.Replay;
import io.tagbahn.server.callers.RowSelection;
import io.tagbahn.server.inference.MeaningSince;
import io.tagbahn.server.listing.RegistrationView;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells which queries may find some given instances, whatever else is registered and whoever asks. It errs towards yes. */
final class ConcernedQueries {

    private final List<RegistrationView> instances;
    private final Set<Integer> serviceDigests;
    private final Set<Integer> nameDigests;
    private final Closure closure;

    /** @param services those whose callers count even if no instance is left */
    ConcernedQueries(List<RegistrationView> instances, List<String> services, Closure closure) {
        this.instances = instances;
        this.closure = closure;
        this.serviceDigests = services.stream().map(RowSelection::digest).collect(Collectors.toSet());
        this.nameDigests = new HashSet<>(serviceDigests);
        for (RegistrationView each : instances) {
            String service = each.instance().serviceName().value();
            Stream.of(List.of(service), each.tags(), closure.concepts().shortNamesOffered(service, each.tags()))
                    .flatMap(List::stream)
                    .forEach(name -> nameDigests.add(RowSelection.digest(name)));
        }
    }

    /** Returns the digests of the instances' service names, tags and concepts. */
    Set<Integer> nameDigests() {
        return nameDigests;
    }

    List<RecordedLookup> among(List<RecordedLookup> samples, Function<RegistrationView, Replay.ForeignView> foreign) {
        Replay replay = new Replay(samples.stream().map(RecordedLookup::query).toList());
        instances.forEach(
                each -> replay.add(each.effective(), each.tags(), Replay.Standing.AVAILABLE, foreign.apply(each)));
        Set<Namespace> namespaces =
                replay.groups().stream().map(Replay.Group::namespace).collect(Collectors.toSet());
        return samples.stream()
                .filter(row -> isPlainlyConcerned(row)
                        || namespaces.stream()
                                .anyMatch(namespace -> finds(replay, row, MeaningSince.NOW, namespace)
                                        || finds(replay, row, row.caller().since(), namespace)))
                .toList();
    }

    /** Substitutes depend on the other instances, and exclusions on the tags that a token sees. */
    private boolean isPlainlyConcerned(RecordedLookup row) {
        RecordedQuery query = row.query();
        return query instanceof RecordedQuery.Everything
                || (query instanceof RecordedQuery.Compound several
                        && (several.query().substitutes()
                                || !several.query().not().isEmpty()))
                || query.terms().stream().map(RowSelection::digest).anyMatch(nameDigests::contains)
                || row.lastFound().stream().map(RowSelection::digest).anyMatch(serviceDigests::contains);
    }

    private boolean finds(Replay replay, RecordedLookup row, MeaningSince since, Namespace namespace) {
        try {
            return !replay.matches(
                            row.query(),
                            since,
                            namespace,
                            closure,
                            CallerReplay.UNLIMITED.in(namespace),
                            CallerReplay.ALL)
                    .isEmpty();
        } catch (InvalidArgument | InvalidServiceName | NotReady e) {
            return false; // the lookup fails too
        }
    }
}
