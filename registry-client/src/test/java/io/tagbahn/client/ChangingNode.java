// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.SemanticNode;
import io.tagbahn.client.internal.transport.WatchDelta;
import io.tagbahn.client.internal.transport.WatchUpdate;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.CatalogPage;
import io.tagbahn.model.CatalogRequest;
import io.tagbahn.model.CatalogResponse;
import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.ConceptPage;
import io.tagbahn.model.ConceptQuery;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Locality;
import io.tagbahn.model.OntologyDocument;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.model.OntologyReceipt;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.TagPeers;
import io.tagbahn.semantics.MatchQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** A simulated node whose data changes with every call. */
public class ChangingNode implements SemanticNode {

    private final SteppedTimer timer;
    /** The arrival time of each call. */
    final List<Duration> calls = new ArrayList<>();

    /** The tokens that callers sent. */
    final List<Optional<String>> tokens = new ArrayList<>();

    /** Whether each watch offered to take a delta. */
    final List<Boolean> offers = new ArrayList<>();

    /** What to send with the result, if the caller has one and takes a delta. */
    Function<String, Optional<WatchDelta>> delta = token -> Optional.empty();

    Duration answersAfter = Duration.ZERO;
    Optional<RegistryException> failure = Optional.empty();

    public ChangingNode(SteppedTimer timer) {
        this.timer = timer;
    }

    @Override
    public CompletionStage<WatchUpdate> watch(
            LookupQuery<?> target, Optional<String> token, boolean takesDelta, Duration wait, CallContext context) {
        offers.add(takesDelta);
        return answer(
                token,
                () -> new WatchUpdate(
                        "w" + calls.size(),
                        Optional.of(new TagPeers(
                                Map.of("books", List.of(SimulatedClient.instance("books", calls.size()))), false)),
                        Optional.empty(),
                        Optional.empty(),
                        token.filter(known -> takesDelta).flatMap(delta)));
    }

    /** Each page contains a new entry. */
    @Override
    public CompletionStage<CatalogResponse> catalog(
            CatalogRequest request, OptionalInt limit, Duration wait, CallContext context) {
        Optional<String> token = request.token();
        return answer(
                token,
                () -> CatalogResponse.of(new CatalogPage(
                        List.of("e" + calls.size()), List.of(), "c" + calls.size(), false, token.isEmpty())));
    }

    private <T> CompletionStage<T> answer(Optional<String> token, Supplier<T> answer) {
        calls.add(timer.elapsed());
        tokens.add(token);
        CompletableFuture<T> given = new CompletableFuture<>();
        timer.after(
                answersAfter,
                () -> failure.ifPresentOrElse(given::completeExceptionally, () -> given.complete(answer.get())));
        return given;
    }

    @Override
    public CompletionStage<SemanticAnswer> semanticDiscover(
            MatchQuery query, Optional<Locality> near, CallContext context) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<QueryResult> query(InstanceQuery query, CallContext context) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<OntologyReceipt> putOntology(
            OntologyFile file, ChangeOptions options, boolean force, CallContext context) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<OntologyDocument> getOntology(Iri iri, int bytesMax, CallContext context) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<List<OntologyInfo>> listOntologies(CallContext context) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<ConceptPage> concepts(ConceptQuery query, CallContext context) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<OntologyReceipt> removeOntology(
            Iri iri, ChangeOptions options, boolean force, CallContext context) {
        throw new UnsupportedOperationException();
    }
}
