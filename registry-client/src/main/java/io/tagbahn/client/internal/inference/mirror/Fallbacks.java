// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.model.Availability;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.NamespaceStatus;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.closure.TermClosure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The rules of fallback for inference in the client, which tries one namespace after another as the registry does.
 *
 * <p>A token gets results from its namespace's fallbacks even if it may not list their tags. The registry then has to
 * run the query.
 */
public final class Fallbacks {

    private Fallbacks() {}

    /** Fetches the fallback list of the client's namespace. The result is empty if only the registry can follow it. */
    public static CompletableFuture<Optional<List<Namespace>>> fetch(ClientContext client) {
        return client.calls()
                .read((node, context) -> node.admin()
                        .listNamespaces(false, context)
                        .thenApply(usable -> listOf(
                                context.token().isPresent()
                                        ? context.namespace()
                                        : Optional.of(context.namespace().orElse(Namespace.DEFAULT)),
                                usable)))
                .exceptionally(error -> {
                    RegistryException cause = Failures.of(error);
                    if (cause instanceof Unauthorized) {
                        return Optional.empty();
                    }
                    throw cause;
                });
    }

    /**
     * Returns the fallback list, or empty if it is ambiguous or has a namespace that the token may not use.
     *
     * @param own the client's namespace, or empty if the token chooses it. It may then be any of the usable ones.
     */
    private static Optional<List<Namespace>> listOf(Optional<Namespace> own, List<NamespaceStatus> usable) {
        List<NamespaceInfo> definitions =
                usable.stream().map(NamespaceStatus::definition).toList();
        List<List<Namespace>> candidates = definitions.stream()
                .filter(definition -> own.isEmpty() || own.get().equals(definition.name()))
                .map(NamespaceInfo::fallback)
                .distinct()
                .toList();
        List<Namespace> names = definitions.stream().map(NamespaceInfo::name).toList();
        return candidates.size() == 1 && names.containsAll(candidates.get(0))
                ? Optional.of(candidates.get(0))
                : Optional.empty();
    }

    /** Returns whether a lookup must try the next namespace, having found no confirmed instance that can take calls. */
    public static boolean continues(Inferred found) {
        return availability(found) != Availability.CONFIRMED;
    }

    private static Availability availability(Inferred found) {
        return Availability.ofBest(found.examined().matches().stream().flatMap(match -> match.instances().stream()));
    }

    /** Returns the result of a lookup that {@linkplain #continues continued} in the next namespace. */
    public static Inferred combine(Inferred before, Inferred next) {
        Inferred result = Availability.firstBest(List.of(before, next), Fallbacks::availability);
        return before.examined().mayBeIncomplete() || next.examined().mayBeIncomplete()
                ? result.withMarksOf(
                        SemanticAnswers.marked(result.examined(), DegradedReason.INCOMPLETE, Freshness.NOW))
                : result;
    }

    /**
     * Checks the result of the last namespace.
     *
     * @throws io.tagbahn.model.InvalidArgument if nothing matched an ambiguous prefix, not even a tag of that spelling
     */
    public static Inferred checkUnambiguous(Inferred found, HostQuery query, TermClosure closure) {
        if (found.examined().matches().isEmpty() && query instanceof MatchQuery match) {
            closure.concepts().find(match.pattern().spelling());
        }
        return found;
    }

    /** Adds the diagnostic that a selector has skipped the fallback namespaces whose tags the token may not list. */
    public static Inferred unsearched(Inferred found) {
        return found.withDiagnostic("a selector searches only the fallback namespaces whose tags it can list;"
                + " name the client's namespace and let its token read the fallbacks");
    }

    /** Returns the query with its names resolved, because the registry's ontologies may not define them. */
    public static MatchQuery forRegistry(MatchQuery query, TermClosure closure) {
        return query.withPattern(closure.concepts().resolve(query.pattern()).get(0));
    }

    /**
     * Applies the client's own ontologies to the tags that the registry found. A diagnostic tells the caller that no
     * other tags were examined.
     */
    public static Inferred rematch(Inferred empty, Inferred found, MatchQuery query, TermClosure closure) {
        Map<String, List<Instance>> hosts = new HashMap<>();
        found.examined().matches().forEach(match -> hosts.put(match.tag(), match.instances()));
        SemanticAnswer own =
                Matches.among(hosts, query, closure, found.examined().degradedReason());
        return combine(empty, new Inferred(own))
                .withDiagnostic(
                        "in fallback namespaces, only the tags that the registry's own inference finds were examined;"
                                + " to examine all, name the client's namespace"
                                + " and let its token read the fallbacks");
    }
}
