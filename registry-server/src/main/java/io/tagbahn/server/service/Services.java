// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service;

import io.tagbahn.server.service.admin.AccessService;
import io.tagbahn.server.service.admin.BackupService;
import io.tagbahn.server.service.admin.NamespaceService;
import io.tagbahn.server.service.gateway.RequestGuard;
import io.tagbahn.server.service.lookup.CallersService;
import io.tagbahn.server.service.lookup.CopyService;
import io.tagbahn.server.service.lookup.DiscoveryService;
import io.tagbahn.server.service.lookup.ExplanationService;
import io.tagbahn.server.service.lookup.QueryService;
import io.tagbahn.server.service.lookup.RegistrationsService;
import io.tagbahn.server.service.lookup.WatchService;
import io.tagbahn.server.service.ontology.DescriptionService;
import io.tagbahn.server.service.ontology.OntologyService;
import io.tagbahn.server.service.registration.RegistryService;
import io.tagbahn.server.service.registration.SafeChangeService;

/** The services of one node. Every edge (Thrift, HTTP, DNS, SPARQL) calls the same instances, behind the same guard. */
public record Services(
        RequestGuard guard,
        RegistryService registry,
        DiscoveryService discovery,
        RegistrationsService registrations,
        BackupService backup,
        QueryService queries,
        OntologyService ontologies,
        DescriptionService descriptions,
        WatchService watches,
        AccessService access,
        NamespaceService namespaces,
        CallersService callers) {

    /** Returns the service that explains lookups, which has no state of its own. */
    public ExplanationService explanations() {
        return new ExplanationService(guard, discovery, queries);
    }

    /** Returns the service for copies of a namespace's registrations, which has no state of its own. */
    public CopyService copies() {
        return new CopyService(guard);
    }

    /** Returns the service for conditional changes of instances, which has no state of its own. */
    public SafeChangeService safeChanges() {
        return new SafeChangeService(guard, registry);
    }
}
