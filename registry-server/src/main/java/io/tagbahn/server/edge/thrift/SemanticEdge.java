// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.thrift;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.OntologyDocument;
import io.tagbahn.model.Selector;
import io.tagbahn.rpc.RpcCall;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.edge.ThriftMethods;
import io.tagbahn.server.edge.WireQueries;
import io.tagbahn.server.service.lookup.QueryService;
import io.tagbahn.server.service.lookup.SemanticDiscoverResult;
import io.tagbahn.server.service.ontology.ChangeResult;
import io.tagbahn.server.service.ontology.DescriptionService;
import io.tagbahn.server.service.ontology.OntologyPut;
import io.tagbahn.server.service.ontology.OntologyService;
import io.tagbahn.thrift.ChangeOntologyQuery;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.OntologyQuery;
import io.tagbahn.thrift.PutOntologyQuery;
import io.tagbahn.thrift.SemanticMatch;
import io.tagbahn.thrift.SemanticQuery;
import io.tagbahn.thrift.SemanticResult;
import io.tagbahn.thrift.ToTagsQuery;
import io.tagbahn.thrift.ToTagsResult;
import io.tagbahn.wire.WireConcepts;
import io.tagbahn.wire.WireDiagnostics;
import io.tagbahn.wire.WireDiscovery;
import io.tagbahn.wire.WireOntology;
import io.tagbahn.wire.WireSemantics;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The Thrift methods for semantic queries, ontologies and descriptions. */
final class SemanticEdge {

    private final QueryService queries;
    private final OntologyService ontologies;
    private final ThriftAdmission admission;

    private SemanticEdge(QueryService queries, OntologyService ontologies, ThriftAdmission admission) {
        this.queries = queries;
        this.ontologies = ontologies;
        this.admission = admission;
    }

    static RpcService serviceOf(
            QueryService queries,
            OntologyService ontologies,
            DescriptionService descriptions,
            ThriftAdmission admission) {
        SemanticEdge edge = new SemanticEdge(queries, ontologies, admission);
        ThriftMethods service = new ThriftMethods();
        edge.addQueries(service);
        edge.addOntologies(service);
        edge.addDescriptions(service, descriptions);
        return service.build();
    }

    private void addQueries(ThriftMethods service) {
        service.method(
                "semanticDiscover",
                Discovery.semanticDiscover_args::new,
                Discovery.semanticDiscover_result::new,
                Discovery.semanticDiscover_result::setSuccess,
                (arguments, call) -> semanticDiscover(arguments.getQuery(), call));
    }

    private void addDescriptions(ThriftMethods service, DescriptionService descriptions) {
        service.method(
                "toTags",
                Discovery.toTags_args::new,
                Discovery.toTags_result::new,
                Discovery.toTags_result::setSuccess,
                (arguments, call) -> {
                    ToTagsQuery query = arguments.getQuery();
                    return descriptions
                            .toTags(
                                    ByteBuffer.wrap(query.getDocument()),
                                    Optional.ofNullable(query.getMediaType()),
                                    Optional.ofNullable(query.getProvider()),
                                    admit(query.getContext(), call))
                            .thenApply(converted -> new ToTagsResult(converted.tags(), converted.warnings()));
                });
    }

    private void addOntologies(ThriftMethods service) {
        service.method(
                "concepts",
                Discovery.concepts_args::new,
                Discovery.concepts_result::new,
                Discovery.concepts_result::setSuccess,
                (arguments, call) -> ontologies
                        .concepts(
                                WireConcepts.fromWire(arguments.getQuery()),
                                admit(arguments.getQuery().getContext(), call))
                        .thenApply(WireConcepts::toWire));
        service.method(
                "putOntology",
                Discovery.putOntology_args::new,
                Discovery.putOntology_result::new,
                Discovery.putOntology_result::setSuccess,
                (arguments, call) -> put(arguments.getQuery(), call)
                        .thenApply(ChangeResult::orThrow)
                        .thenApply(WireOntology::toWire));
        service.method(
                "changeOntology",
                Discovery.changeOntology_args::new,
                Discovery.changeOntology_result::new,
                Discovery.changeOntology_result::setSuccess,
                (arguments, call) -> change(arguments.getQuery(), call)
                        .thenApply(ChangeResult::orThrow)
                        .thenApply(WireOntology::toWire));
        service.method(
                "getOntology",
                Discovery.getOntology_args::new,
                Discovery.getOntology_result::new,
                Discovery.getOntology_result::setSuccess,
                (arguments, call) -> get(arguments.getQuery(), call));
        service.method(
                "listOntologies",
                Discovery.listOntologies_args::new,
                Discovery.listOntologies_result::new,
                Discovery.listOntologies_result::setSuccess,
                (arguments, call) -> ontologies
                        .list(admit(arguments.getContext(), call))
                        .thenApply(all -> all.stream().map(WireOntology::toWire).toList()));
        service.method(
                "removeOntology",
                Discovery.removeOntology_args::new,
                Discovery.removeOntology_result::new,
                (arguments, call) -> ontologies
                        .remove(
                                WireOntology.iri(arguments.getQuery().getIri()),
                                ChangeOptions.APPLY,
                                arguments.getQuery().isForce(),
                                OntologyService.Condition.NONE,
                                admission.admitWithAddress(arguments.getQuery().getContext(), call))
                        .thenAccept(ChangeResult::orThrow));
    }

    private CompletionStage<SemanticResult> semanticDiscover(SemanticQuery wire, RpcCall call) {
        MatchQuery query = WireQueries.fromWire(wire);
        return queries.matches(query, Selector.NONE, WireSemantics.near(wire), admit(wire.getContext(), call))
                .thenApply(found -> toWire(found, query.explain()));
    }

    static SemanticResult toWire(SemanticDiscoverResult found, boolean explained) {
        List<SemanticMatch> matches = new ArrayList<>(found.found().size());
        for (SemanticDiscoverResult.Found each : found.found()) {
            matches.add(WireSemantics.toWire(each.match(), ThriftEdge.peers(each.peers()), explained));
        }
        SemanticResult result = new SemanticResult(matches, found.ontologyVersion());
        if (found.degraded()) {
            result.setDegraded(true).setDegradedReason(WireDiscovery.toWire(found.degradedReason()));
        }
        if (!found.diagnostics().isEmpty()) {
            result.setDiagnostics(found.diagnostics())
                    .setTermWarnings(WireDiagnostics.termWarnings(found.diagnostics()));
        }
        return result;
    }

    private CompletionStage<ChangeResult> put(PutOntologyQuery query, RpcCall call) {
        OntologyPut put = new OntologyPut(
                WireOntology.iri(query.getIri()),
                ByteBuffer.wrap(query.getDocument()),
                query.getMediaType(),
                Optional.ofNullable(query.getContentEncoding()),
                query.isDryRun() ? ChangeOptions.DRY_RUN : ChangeOptions.APPLY,
                query.isForce());
        return ontologies.put(put, admission.admitWithAddress(query.getContext(), call));
    }

    private CompletionStage<ChangeResult> change(ChangeOntologyQuery query, RpcCall call) {
        Iri iri = WireOntology.iri(query.getIri());
        ChangeOptions options = new ChangeOptions(
                query.isDryRun(),
                query.isIfSafe(),
                query.isSetCallersSinceMillis()
                        ? Optional.of(Duration.ofMillis(query.getCallersSinceMillis()))
                        : Optional.empty(),
                query.isSetIgnoreCallers() ? Set.copyOf(query.getIgnoreCallers()) : Set.of(),
                query.isAllowIncomplete());
        CallContext context = admission.admitWithAddress(query.getContext(), call);
        if (query.isRemove()) {
            if (query.isSetDocument() || query.isSetMediaType() || query.isSetContentEncoding()) {
                throw new InvalidArgument("remove", "cannot be combined with document, mediaType or contentEncoding");
            }
            return ontologies.remove(iri, options, query.isForce(), OntologyService.Condition.NONE, context);
        }
        if (!query.isSetDocument() || !query.isSetMediaType()) {
            throw new InvalidArgument(
                    query.isSetDocument() ? "mediaType" : "document", "is required unless remove is true");
        }
        Optional<String> encoding = Optional.ofNullable(query.getContentEncoding());
        return ontologies.put(
                new OntologyPut(
                        iri,
                        ByteBuffer.wrap(query.getDocument()),
                        query.getMediaType(),
                        encoding,
                        options,
                        query.isForce()),
                context);
    }

    private CompletionStage<io.tagbahn.thrift.OntologyDocument> get(OntologyQuery query, RpcCall call) {
        Optional<String> encoding = Optional.ofNullable(query.getAcceptEncoding());
        if (encoding.filter(name -> !name.equals("gzip")).isPresent()) {
            throw new InvalidArgument("acceptEncoding", "must be gzip, got '" + encoding.get() + "'");
        }
        return ontologies
                .get(WireOntology.iri(query.getIri()), encoding.isPresent(), admit(query.getContext(), call))
                .thenApply(encoded -> {
                    OntologyDocument document = encoded.document();
                    io.tagbahn.thrift.OntologyDocument wire = new io.tagbahn.thrift.OntologyDocument(
                            WireOntology.toWire(document.info()),
                            ByteBuffer.wrap(document.document()),
                            document.mediaType());
                    encoded.contentEncoding().ifPresent(wire::setContentEncoding);
                    return wire;
                });
    }

    private CallContext admit(io.tagbahn.thrift.@Nullable CallContext wire, RpcCall call) {
        return admission.admit(wire, call);
    }
}
