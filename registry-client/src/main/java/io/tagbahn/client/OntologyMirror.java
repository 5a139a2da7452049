// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.ReasoningLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls the registry's ontologies and compiles each new version. Fetches only the documents that have changed. */
final class OntologyMirror {

    private static final Logger log = LoggerFactory.getLogger(OntologyMirror.class);

    private static final Duration SOON = Duration.ofMillis(200);
    /** How often to poll again if the documents do not yield the registry's version, before using them anyway. */
    private static final int MISMATCHES_MAX = 10;

    private static final Duration REASONING_RETRY = Duration.ofMinutes(5);

    private final ClientRuntime runtime;
    private final RegistryOntologies registry;
    private final Duration interval;
    private final Executor compiling;
    private final Optional<Reasoning> reasoning;
    private final Consumer<Closure> listener;
    private final Consumer<InvalidArgument> failureListener;
    /** When to run the reasoner again after it reached its time limit; a busy machine may have been the cause. */
    private volatile OptionalLong retryNanos = OptionalLong.empty();

    private Map<String, Ontology> known = new HashMap<>();
    private OntologyScope scope = OntologyScope.EVERYTHING;
    private volatile Optional<String> version = Optional.empty();
    private int mismatches;
    /** The documents of the last compilation, and the version that the registry reported with them. */
    private Map<String, Ontology> seen = new HashMap<>();

    private String seenVersion = "";
    private volatile boolean closed;

    /**
     * @param compiling parses and compiles documents, and calls the listeners
     * @param listener receives each new closure; called again at the next poll if it throws
     * @param failureListener called instead of the listener if the reasoner fails on a version
     */
    OntologyMirror(
            ClientRuntime runtime,
            Duration interval,
            Executor compiling,
            Optional<Reasoning> reasoning,
            Consumer<Closure> listener,
            Consumer<InvalidArgument> failureListener) {
        this.reasoning = reasoning;
        this.failureListener = failureListener;
        this.runtime = runtime;
        this.registry = new RegistryOntologies(runtime);
        this.interval = interval;
        this.compiling = compiling;
        this.listener = listener;
    }

    void start() {
        poll();
    }

    private void poll() {
        if (closed || runtime.isClosed()) {
            return;
        }
        if (retryNanos.isPresent() && runtime.nanos().getAsLong() - retryNanos.getAsLong() >= 0) {
            retryNanos = OptionalLong.empty();
            version = Optional.empty();
        }
        CompletionStage<Boolean> polled = runtime.calls()
                .read((node, context) -> node.status(context))
                .thenCompose(status -> version.equals(Optional.of(status.ontologyVersion()))
                        ? CompletableFuture.completedFuture(true)
                        : fetch(status.ontologyVersion()));
        polled.whenComplete((done, error) -> {
            if (error != null) {
                log.debug("cannot poll the registry's ontologies", error);
            }
            pollAfter(error == null && !done ? SOON : interval);
        });
    }

    private void pollAfter(Duration pause) {
        closed |= !runtime.polling().after(pause, this::poll);
    }

    /** @param reported the ontology version that the registry infers with */
    private CompletionStage<Boolean> fetch(String reported) {
        return registry.listing()
                .thenCompose(this::fetch)
                .thenApplyAsync(ontologies -> compileVersion(ontologies, reported), compiling);
    }

    private static boolean isKnown(Map<String, Ontology> known, OntologyInfo info) {
        Ontology ontology = known.get(info.iri().value());
        return ontology != null && ontology.contentHash().equals(info.contentHash());
    }

    private CompletableFuture<List<Ontology>> fetch(List<OntologyInfo> infos) {
        Map<String, Ontology> before = known;
        CompletableFuture<List<Ontology>> all = CompletableFuture.completedFuture(new ArrayList<>());
        for (OntologyInfo info : infos) {
            all = all.thenCompose(list -> {
                Ontology ontology = before.get(info.iri().value());
                if (ontology != null && isKnown(before, info)) {
                    list.add(ontology);
                    return CompletableFuture.completedFuture(list);
                }
                return registry.getting(info.iri())
                        .thenApplyAsync(
                                document -> {
                                    Ontology parsed = SemanticIndex.parse(document);
                                    // A reasoner needs all triples.
                                    list.add(reasoning.isPresent() ? parsed : parsed.condensed());
                                    return list;
                                },
                                compiling);
            });
        }
        return all;
    }

    /**
     * Compiles and publishes the documents. The scope is a setting of the registry, so it is deduced: it is the scope
     * under which the documents yield the reported version.
     *
     * @return false if no scope yields that version, because the documents changed meanwhile or differ between nodes
     */
    private boolean compileVersion(List<Ontology> ontologies, String reported) {
        Map<String, Ontology> now = new HashMap<>();
        ontologies.forEach(ontology -> now.put(ontology.iri().value(), ontology));
        boolean isSeen = reported.equals(seenVersion) && now.equals(seen) && version.isPresent();
        known = now;
        seen = now;
        seenVersion = reported;
        if (isSeen) {
            return true; // The nodes disagree, and compiling again would not help.
        }
        try {
            Closure closure = Closure.of(ontologies, scope);
            for (OntologyScope other : OntologyScope.values()) {
                if (!closure.version().equals(reported) && other != scope) {
                    Closure candidate = Closure.of(ontologies, other);
                    if (candidate.version().equals(reported)) {
                        closure = candidate;
                        scope = other;
                    }
                }
            }
            if (!closure.version().equals(reported) && version.isEmpty() && mismatches++ < MISMATCHES_MAX) {
                return false;
            }
            if (!version.equals(Optional.of(closure.version()))) {
                publish(ontologies, closure);
                version = Optional.of(closure.version()); // Only after the listener has accepted it.
            }
        } catch (InvalidArgument e) {
            log.warn("cannot compile the registry's ontologies", e);
        }
        return true;
    }

    private void publish(List<Ontology> ontologies, Closure stated) {
        retryNanos = OptionalLong.empty();
        try {
            listener.accept(reasoning.isPresent() ? reasoning.get().compile(ontologies, stated.scope()) : stated);
        } catch (InvalidArgument e) {
            log.warn("reasoning failed for ontology version {}: {}", stated.version(), e.getMessage());
            if (e.field().equals(ReasoningLimits.TIME)) {
                retryNanos = OptionalLong.of(runtime.nanos().getAsLong() + REASONING_RETRY.toNanos());
            }
            failureListener.accept(e);
        }
    }

    void close() {
        closed = true;
    }
}
