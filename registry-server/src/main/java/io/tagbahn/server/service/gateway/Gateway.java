// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.model.CallContext;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.namespace.WriteGate;

/**
 * The registry as one authorized request may use it. Immutable.
 *
 * <p>Every operation applies the caller's namespace and token: it translates ids and entries to store keys and back,
 * hides what the token may not see, follows the fallback list in lookups, and passes writes through the namespace's
 * {@link WriteGate}. Only {@link RequestGuard} creates a gateway, and a service has no other way to the node's data.
 */
public final class Gateway {

    private final RequestGuard guard;
    private final Principal caller;
    private final CallContext context;

    Gateway(RequestGuard guard, Principal caller, CallContext context) {
        this.guard = guard;
        this.caller = caller;
        this.context = context;
    }

    /** Returns the caller, with only the rules that have allowed the request. */
    public Principal caller() {
        return caller;
    }

    /** Returns the reads of live instances by entry or by meaning. */
    public Lookups lookups() {
        return new Lookups(guard, caller, context);
    }

    /** Returns the explanations of the results of lookups. */
    public Explanations explanations() {
        return new Explanations(guard, caller, context);
    }

    /** Returns the long polls. */
    public Watches watches() {
        return new Watches(guard, caller, context);
    }

    /** Returns the reads of whole registrations, whatever their status. */
    public Records records() {
        return new Records(guard, caller);
    }

    /** Returns the changes to registrations and to their status. */
    public Writes writes() {
        return new Writes(guard, caller, context);
    }

    /**
     * Returns the ontologies.
     *
     * @throws io.tagbahn.model.NotReady if they may be outdated on this node
     */
    public Ontologies ontologies() {
        return new Ontologies(guard.ontologies().replicator(), () -> AuditEntry.author(caller, context));
    }

    /** Like {@link #ontologies}, for an upload or a removal, which may be the repair of an unreadable document. */
    public Ontologies ontologiesToChange() {
        return new Ontologies(guard.ontologies().replicatorForChange(), () -> AuditEntry.author(caller, context));
    }

    /** Returns the reads of the durable state, for backups. */
    public Exports exports() {
        return new Exports(guard, caller);
    }

    /** Returns the reads across all namespaces with which a change of the ontologies is reviewed. */
    public AllNamespaces allNamespaces() {
        guard.check(caller, Permissions.REVIEW_ONTOLOGIES);
        return new AllNamespaces(guard, caller);
    }
}
