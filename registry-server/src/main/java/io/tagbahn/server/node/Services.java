// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.server.edge.sparql.SparqlResource;
import io.tagbahn.server.edge.sparql.SparqlTerms;
import io.tagbahn.server.service.AccessService;
import io.tagbahn.server.service.OntologyService;
import io.tagbahn.server.service.RegistrationsService;
import io.tagbahn.server.service.RegistryService;
import io.tagbahn.server.service.SemanticService;
import io.tagbahn.server.service.WatchService;

/** The front doors of a node, one of each kind, which all its edges share. */
record Services(
        RegistryService registry,
        RegistrationsService registrations,
        SemanticService meaning,
        OntologyService ontologies,
        WatchService watches,
        AccessService access) {

    SparqlResource sparql(SparqlTerms terms, Node.Sources sources) {
        return new SparqlResource(
                registry, registrations, meaning, ontologies, terms, sources.ticker(), sources.clock());
    }
}
