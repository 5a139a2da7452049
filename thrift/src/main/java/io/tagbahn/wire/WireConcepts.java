// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.wire;

import io.tagbahn.model.ConceptInfo;
import io.tagbahn.model.ConceptPage;
import io.tagbahn.model.ConceptQuery;
import io.tagbahn.model.Iri;
import io.tagbahn.thrift.ConceptList;
import io.tagbahn.thrift.ConceptSearch;
import io.tagbahn.thrift.ConceptSummary;
import io.tagbahn.thrift.FormerName;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Maps concept searches and their results to and from their Thrift types. */
public final class WireConcepts {

    private WireConcepts() {}

    public static ConceptSearch toWire(ConceptQuery query) {
        ConceptSearch wire = new ConceptSearch()
                .setSearch(query.search())
                .setRoots(query.roots())
                .setOffered(query.offered())
                .setCounts(query.counts())
                .setLimit(query.limit());
        query.concept().ifPresent(wire::setConcept);
        query.parent().ifPresent(wire::setParent);
        return wire;
    }

    public static ConceptQuery fromWire(ConceptSearch wire) {
        return new ConceptQuery(
                wire.isSetSearch() ? wire.getSearch() : "",
                Optional.ofNullable(wire.getConcept()),
                Optional.ofNullable(wire.getParent()),
                wire.isRoots(),
                wire.isOffered(),
                !wire.isSetCounts() || wire.isCounts(),
                wire.isSetLimit() ? wire.getLimit() : ConceptQuery.LIMIT_DEFAULT);
    }

    public static ConceptList toWire(ConceptPage page) {
        return new ConceptList(
                        page.concepts().stream().map(WireConcepts::toWire).toList(), page.total())
                .setDegraded(page.degraded())
                .setDegradedReason(WireDiscovery.toWire(page.degradedReason()));
    }

    public static ConceptPage fromWire(ConceptList wire) {
        return new ConceptPage(
                wire.getConcepts().stream().map(WireConcepts::fromWire).toList(),
                wire.getTotal(),
                WireDiscovery.fromWire(wire.isDegraded(), wire.getDegradedReason()));
    }

    private static ConceptSummary toWire(ConceptInfo concept) {
        ConceptSummary wire = new ConceptSummary(
                concept.iri().value(),
                concept.name(),
                concept.synonyms(),
                concept.parents().stream().map(Iri::value).toList(),
                concept.children().stream().map(Iri::value).toList(),
                concept.childCount());
        concept.label().ifPresent(wire::setLabel);
        concept.instances().ifPresent(wire::setInstances);
        concept.was()
                .forEach(former -> wire.addToWas(new FormerName(former.iri().value(), former.services())));
        return wire;
    }

    private static ConceptInfo fromWire(ConceptSummary wire) {
        return new ConceptInfo(
                new Iri(wire.getIri()),
                wire.getName(),
                Optional.ofNullable(wire.getLabel()),
                wire.getSynonyms(),
                wire.getParents().stream().map(Iri::new).toList(),
                wire.getChildren().stream().map(Iri::new).toList(),
                wire.getChildCount(),
                wire.isSetInstances() ? OptionalInt.of(wire.getInstances()) : OptionalInt.empty(),
                wire.isSetWas()
                        ? wire.getWas().stream().map(WireConcepts::fromWire).toList()
                        : List.of());
    }

    private static ConceptInfo.FormerName fromWire(FormerName wire) {
        return new ConceptInfo.FormerName(new Iri(wire.getIri()), wire.getServices());
    }
}
