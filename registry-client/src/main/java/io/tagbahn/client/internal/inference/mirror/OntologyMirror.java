// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.NodeAffinity;
import io.tagbahn.client.internal.transport.NodeCall;
import io.tagbahn.client.internal.transport.OntologyBudget;
import io.tagbahn.client.internal.transport.RegistryNode;
import io.tagbahn.client.internal.transport.SharedLookups;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NodeStatus;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.OntologyDocument;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.parsing.OntologyParser;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the registry's ontologies, and compiles each version once. Fetches only the documents that have changed.
 * Thread-safe.
 *
 * <p>If a version exceeds its {@link OntologyBudget}, the registry runs the queries. A client with a reasoner of its
 * own keeps the previous version instead.
 */
public final class OntologyMirror implements OntologySource {

    private static final Logger log = LoggerFactory.getLogger(OntologyMirror.class);

    static final Duration REASONING_RETRY = Duration.ofMinutes(5);
    private static final Duration DOWNLOAD_TIMEOUT = Duration.ofSeconds(60);

    /** @param bytes the memory that was charged to the budget for this document */
    private record Parsed(Ontology ontology, long bytes) {}

    private final ClientContext client;
    private final SharedLookups statusReads;

    private final Optional<Reasoning> reasoning;
    private final String identity;
    private final Set<String> ruleTerms;

    /** Parses documents and waits for the reasoner. Its queue holds one task, because updates run one at a time. */
    private final ExecutorService compiler;

    /** The last update. It was started for {@link #requestedVersion}. */
    @GuardedBy("this")
    private CompletableFuture<Compiled> update = CompletableFuture.completedFuture(Compiled.NONE);

    @GuardedBy("this")
    private String requestedVersion = "";

    // Written by one update at a time.
    private Map<String, Parsed> documents = Map.of();
    private String reportedVersion = "";
    private OntologyScope scope = OntologyScope.EVERYTHING;
    /**
     * The version that is computed from the documents. It differs from the version that the registry reports while a
     * change spreads among the nodes.
     */
    private volatile Optional<String> documentsVersion = Optional.empty();
    /** When to run the reasoner again after it reached its time limit; a busy machine may have been the cause. */
    private volatile OptionalLong retryNanos = OptionalLong.empty();

    /** Tracks how long the oldest unfinished update has been pending. */
    private volatile Optional<Backlog> backlog = Optional.empty();

    /** When the registry last confirmed the version of the documents. */
    private volatile long confirmedNanos;

    private volatile Compiled latest = Compiled.NONE;

    public OntologyMirror(ClientContext client, Optional<Reasoning> reasoning) {
        this.client = client;
        this.statusReads = new SharedLookups(client.polling().timing());
        this.compiler = client.workers(
                ClientContext.Job.ONTOLOGIES,
                new ThreadPoolExecutor(
                        0,
                        1,
                        1,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Threads.daemon("tagbahn-client-ontologies")));
        this.reasoning = reasoning;
        this.identity = "registry "
                + reasoning.map(chosen -> chosen.setup().fingerprint()).orElse("");
        this.ruleTerms = reasoning.map(chosen -> chosen.setup().ruleTerms()).orElse(Set.of());
    }

    public Set<String> ruleTerms() {
        return ruleTerms;
    }

    @Override
    public String identity() {
        return identity;
    }

    @Override
    public CompletableFuture<Compiled> current() {
        return readStatus().thenCompose(status -> updateTo(status.ontologyVersion()));
    }

    @Override
    public CompletableFuture<Compiled> recent(Lag lag) {
        return readStatus().thenCompose(status -> {
            CompletableFuture<Compiled> compiled = updateTo(status.ontologyVersion());
            return compiled.isDone()
                    ? compiled
                    : backlog.orElseThrow().await(compiled, lag).thenApply(done -> latest);
        });
    }

    private CompletableFuture<NodeStatus> readStatus() {
        return statusReads.lookup(NodeStatus.class, () -> client.calls().read(RegistryNode::status));
    }

    @Override
    public boolean readsTags() {
        return reasoning.isPresent() && reasoning.get().readsTags();
    }

    @Override
    public Compiled latest() {
        return latest;
    }

    @Override
    public boolean infersLikeTheRegistry() {
        return reasoning.isEmpty();
    }

    private CompletableFuture<Compiled> updateTo(String reported) {
        CompletableFuture<Void> start = new CompletableFuture<>();
        CompletableFuture<Compiled> next;
        synchronized (this) {
            if (!update.isDone() && reported.equals(requestedVersion)) {
                return update;
            }
            if (update.isDone() && documentsVersion.equals(Optional.of(reported)) && !isRetryDue()) {
                confirmedNanos = client.nanos().getAsLong();
                return CompletableFuture.completedFuture(latest);
            }
            if (update.isDone()) {
                backlog = Optional.of(new Backlog(client.polling()));
            }
            next = Futures.all(List.of(update, start)).toCompletableFuture().thenCompose(done -> fetch(reported));
            update = next;
            requestedVersion = reported;
        }
        Runnable closeAction = this::close;
        client.addCloseAction(closeAction); // only during the update, because nobody closes an index
        CompletionStage<Compiled> ended = next;
        ended.whenComplete((done, error) -> client.removeCloseAction(closeAction));
        start.complete(null); // outside the lock, because a call runs the application's token source
        return next;
    }

    private boolean isRetryDue() {
        OptionalLong due = retryNanos;
        return due.isPresent() && client.nanos().getAsLong() - due.getAsLong() >= 0;
    }

    private CompletableFuture<Compiled> fetch(String reported) {
        // While a change reaches the nodes, one node may lack a document that another has listed.
        NodeAffinity source = new NodeAffinity();
        return list(source)
                .thenComposeAsync(infos -> fetchAndCompile(source, infos, reported), compiler)
                .handle((done, error) -> {
                    if (error != null) {
                        RegistryException cause = Failures.of(error);
                        if (!(cause instanceof InvalidArgument invalid && Failures.isInvalidRequest(invalid))) {
                            throw cause;
                        }
                        recordFailure(invalid, reported);
                        reportedVersion = reported;
                    }
                    return latest;
                });
    }

    /** Fetches and compiles the listed documents. Starts again if one of them is gone and the list has changed. */
    private CompletableFuture<Void> fetchAndCompile(NodeAffinity source, List<OntologyInfo> infos, String reported) {
        if (mayHaveLostDocuments(infos)) {
            return CompletableFuture.completedFuture(null);
        }
        OntologyBudget budget = reasoning.isPresent() ? OntologyBudget.forReasoner() : OntologyBudget.forClosure();
        return fetch(source, infos, budget)
                .thenAcceptAsync(fetched -> compile(fetched, reported, budget), compiler)
                .exceptionallyCompose(error -> {
                    CompletableFuture<Void> failed = CompletableFuture.failedFuture(error);
                    if (!(Futures.cause(error) instanceof NotFound)) {
                        return failed;
                    }
                    return list(source)
                            .thenComposeAsync(
                                    now -> now.equals(infos) ? failed : fetchAndCompile(source, now, reported),
                                    compiler);
                });
    }

    /**
     * Returns whether documents may be missing only because the registry has just restarted without its data. It gets
     * as much time to regain its ontologies as to regain its hosts.
     */
    private boolean mayHaveLostDocuments(List<OntologyInfo> infos) {
        long restartNanos = client.calls().restarts().lastRestartNanos().orElse(confirmedNanos);
        long sinceNanos = client.nanos().getAsLong() - restartNanos;
        List<String> listed = infos.stream().map(info -> info.iri().value()).toList();
        return restartNanos - confirmedNanos > 0
                && sinceNanos < client.config().kept().refillTime().toNanos()
                && !listed.containsAll(documents.keySet());
    }

    private CompletableFuture<List<OntologyInfo>> list(NodeAffinity source) {
        return download(source, (node, context) -> node.semantics().listOntologies(context));
    }

    private CompletableFuture<Map<String, Parsed>> fetch(
            NodeAffinity source, List<OntologyInfo> infos, OntologyBudget budget) {
        Map<String, Parsed> fetched = new HashMap<>();
        List<OntologyInfo> changed = new ArrayList<>();
        for (OntologyInfo info : infos) {
            Parsed known = documents.get(info.iri().value());
            if (known != null && known.ontology().contentHash().equals(info.contentHash())) {
                fetched.put(info.iri().value(), known);
                budget.keep(known.bytes());
            } else {
                changed.add(info);
            }
        }
        budget.requireDownloads(changed);
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        for (OntologyInfo info : changed) {
            all = all.thenCompose(before -> download(
                            source,
                            (node, context) ->
                                    node.semantics().getOntology(info.iri(), budget.documentBytesMax(), context)))
                    .thenAcceptAsync(document -> fetched.put(info.iri().value(), parse(document, budget)), compiler);
        }
        return all.thenApply(done -> fetched);
    }

    private <T> CompletableFuture<T> download(NodeAffinity source, NodeCall<T> call) {
        return client.calls().pinnedCall(DOWNLOAD_TIMEOUT, source, call);
    }

    private Parsed parse(OntologyDocument document, OntologyBudget budget) {
        long beforeBytes = budget.chargedBytes();
        budget.charge(document.document().length);
        Ontology parsed = new OntologyParser()
                .parse(document.info().iri(), RdfFormat.ofMediaType(document.mediaType()), document.document(), budget);
        // A reasoner needs all triples.
        return new Parsed(reasoning.isPresent() ? parsed : parsed.condensed(), budget.chargedBytes() - beforeBytes);
    }

    private void compile(Map<String, Parsed> fetched, String reported, OntologyBudget budget) {
        boolean isRetry = isRetryDue();
        if (!isRetry && documentsVersion.isPresent() && reported.equals(reportedVersion) && fetched.equals(documents)) {
            return; // the nodes disagree, and compiling again would not help
        }
        List<Ontology> ontologies =
                fetched.values().stream().map(Parsed::ontology).toList();
        budget.charge(ontologies.stream().mapToLong(Ontology::closureBytes).sum());
        scope = scopeOf(ontologies, reported);
        String version = TermClosure.versionOf(ontologies, scope);
        documents = fetched;
        confirmedNanos = client.nanos().getAsLong();
        if (isRetry || !documentsVersion.equals(Optional.of(version))) {
            try {
                latest = reasoning.isPresent()
                        ? Compiled.of(ontologies, scope, reasoning.get(), budget)
                        : Compiled.of(TermClosure.of(ontologies, scope));
                retryNanos = OptionalLong.empty();
                client.calls().counters().failingReasoners.remove(this);
            } catch (InvalidArgument e) {
                recordFailure(e, version);
            }
        }
        reportedVersion = reported;
        documentsVersion = Optional.of(version);
    }

    /** Works out the registry's scope setting: the scope under which the documents hash to the reported version. */
    private OntologyScope scopeOf(List<Ontology> ontologies, String reported) {
        return Stream.of(OntologyScope.values())
                .filter(candidate ->
                        TermClosure.versionOf(ontologies, candidate).equals(reported))
                .findFirst()
                .orElse(scope);
    }

    private void recordFailure(InvalidArgument failure, String version) {
        boolean isTooLarge = OntologyBudget.isRefusal(failure);
        boolean delegates = isTooLarge && infersLikeTheRegistry();
        boolean wasTooLarge = latest.isDelegated()
                || latest.failure().filter(OntologyBudget::isRefusal).isPresent();
        if (!isTooLarge || !wasTooLarge) {
            log.warn(
                    "cannot infer with ontology version {}{}: {}",
                    version,
                    delegates ? ", so the registry runs the queries" : "",
                    failure.getMessage());
        }
        retryNanos = failure.field().equals(ReasoningLimits.TIME) || (isTooLarge && !delegates)
                ? OptionalLong.of(client.nanos().getAsLong() + REASONING_RETRY.toNanos())
                : OptionalLong.empty();
        if (!delegates) {
            client.calls().counters().failingReasoners.add(this);
        }
        latest = delegates ? Compiled.delegated(version) : latest.failedWith(failure);
        documentsVersion = Optional.of(version);
    }

    /** Cancels a running reasoner. */
    @Override
    public void close() {
        compiler.shutdownNow();
        client.calls().counters().failingReasoners.remove(this);
    }
}
