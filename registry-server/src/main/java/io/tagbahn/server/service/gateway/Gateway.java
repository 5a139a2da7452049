// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceChange;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.callers.report.Callers;
import io.tagbahn.server.namespace.WriteGate;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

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

    /**
     * Runs a lookup, and records who has asked what.
     *
     * @param found returns the instances of a result
     */
    public <T> CompletionStage<T> lookUp(
            RecordedQuery query, Function<Lookups, CompletionStage<T>> lookup, Function<T, Stream<Instance>> found) {
        return guard.callers().lookUp(caller, context, query, () -> lookup.apply(lookups()), found);
    }

    /** Records what the caller's own reasoning selects, and returns this node's time in milliseconds. */
    public long report(SelectionReport.Delivery delivery) {
        guard.callers().reported(caller, context, delivery);
        return guard.epochMillis();
    }

    public void outdateReports(long query, long sinceMillis, long untilMillis) {
        guard.callers().outdate(caller, context, query, sinceMillis, untilMillis);
    }

    /** Records that the caller reads everything from a copy that it shares with others. */
    public void readsCopy() {
        guard.callers().asked(caller, context, RecordedQuery.Everything.WITH_CONCEPTS);
    }

    /** Returns true if this node stores the text as an entry, which proves that its spelling is canonical. */
    public boolean isStored(String text) {
        return !StoreKeys.isQualified(text) && guard.data().store().hasEntry(StoreKeys.key(caller.namespace(), text));
    }

    /** See {@link Lookups#checkResolves}. */
    public void checkResolves(InstanceQuery query) {
        lookups().checkResolves(query);
    }

    /** See {@link Lookups#owners}. */
    public List<String> owners(String entry) {
        return lookups().owners(entry);
    }

    private Lookups lookups() {
        return new Lookups(guard, caller, context);
    }

    /** Returns the reads of the record of callers. */
    public Callers callers() {
        return new Callers(guard.callers(), caller, guard.visibility(caller));
    }

    /** Returns the check of what a change does to callers. The token also needs the read scope. */
    public WithdrawalCheck withdrawalCheck(InstanceChange change, long deadlineNanos) {
        return new WithdrawalCheck(guard, caller, guard.caller(context, Permissions.READ), change, deadlineNanos);
    }

    /** Returns the explanations of the results of lookups. */
    public Explanations explanations() {
        return new Explanations(guard, caller, context);
    }

    /** Returns the long polls. */
    public Watches watches() {
        return new Watches(guard, caller, context);
    }

    /** Returns the records of a fallback of the caller's namespace, under the limits of that namespace. */
    public Records recordsInFallback(Namespace fallback) {
        return new Records(guard, caller.inFallback(fallback), context);
    }

    /** Returns the reads of whole registrations, whatever their status. */
    public Records records() {
        return new Records(guard, caller, context);
    }

    /** Returns the reads of status and weight overrides. */
    public Overrides overrides() {
        return new Overrides(guard, caller);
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
