// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.model.CallContext;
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
import io.tagbahn.semantics.MatchQuery;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;

/** The semantic, watch and ontology calls of one registry node. Follows the contract of {@link RegistryNode}. */
public interface SemanticNode {

    CompletionStage<SemanticAnswer> semanticDiscover(MatchQuery query, Optional<Locality> near, CallContext context);

    CompletionStage<QueryResult> query(InstanceQuery query, CallContext context);

    /** @param wait how long the node waits for a change if there is none yet */
    CompletionStage<CatalogResponse> catalog(
            CatalogRequest request, OptionalInt limit, Duration wait, CallContext context);

    /**
     * @param token identifies the result that the caller already has
     * @param takesDelta whether the response may be a delta from that result
     */
    CompletionStage<WatchUpdate> watch(
            LookupQuery<?> target, Optional<String> token, boolean takesDelta, Duration wait, CallContext context);

    CompletionStage<OntologyReceipt> putOntology(
            OntologyFile file, ChangeOptions options, boolean force, CallContext context);

    /** @param bytesMax a document that is larger after decompression fails with {@link OntologyBudget#refusal} */
    CompletionStage<OntologyDocument> getOntology(Iri iri, int bytesMax, CallContext context);

    CompletionStage<List<OntologyInfo>> listOntologies(CallContext context);

    CompletionStage<ConceptPage> concepts(ConceptQuery query, CallContext context);

    CompletionStage<OntologyReceipt> removeOntology(Iri iri, ChangeOptions options, boolean force, CallContext context);
}
