// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge;

import io.tagbahn.model.Criticality;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The operations of the public APIs and how admission control treats each. Thrift, HTTP and DNS all read this table.
 *
 * <p>Lease and token writes are shed last. Listings, semantic queries and watches are shed first. Status is never shed.
 */
public enum Operation {
    REGISTER("register", Criticality.CRITICAL, true),
    ADVERTISE("advertise", Criticality.CRITICAL, true),
    HEARTBEAT("heartbeat", Criticality.CRITICAL, true),
    DEREGISTER("deregister", Criticality.CRITICAL, true),
    SET_STATUS("setStatus", Criticality.CRITICAL, true),
    SET_WEIGHT("setWeight", Criticality.CRITICAL, true),
    CREATE_TOKEN("createToken", Criticality.CRITICAL, true),
    REVOKE_TOKEN("revokeToken", Criticality.CRITICAL, true),

    DISCOVER("discover", Criticality.NORMAL, true),
    TAG_DISCOVER("tagDiscover", Criticality.NORMAL, true),
    OWNERS("owners", Criticality.NORMAL, true),
    MEMBERS("members", Criticality.NORMAL, true),

    LIST_TOKENS("listTokens", Criticality.NORMAL, false),
    LIST_NAMESPACES("listNamespaces", Criticality.CRITICAL, false),
    PUT_NAMESPACE("putNamespace", Criticality.NORMAL, false),
    PUT_NAMESPACES("putNamespaces", Criticality.NORMAL, false),
    DELETE_NAMESPACE("deleteNamespace", Criticality.NORMAL, false),
    LIST_OVERRIDES("listOverrides", Criticality.NORMAL, false),
    LIST_PERSISTENT("listPersistent", Criticality.NORMAL, false),
    EXPORT_ADMIN_STATE("exportAdminState", Criticality.NORMAL, false),
    IMPORT_ADMIN_STATE("importAdminState", Criticality.NORMAL, false),
    EXPORT_CONCEPT_HISTORY("exportConceptHistory", Criticality.NORMAL, false),
    IMPORT_CONCEPT_HISTORY("importConceptHistory", Criticality.NORMAL, false),
    GET_ONTOLOGY("getOntology", Criticality.NORMAL, false),
    LIST_ONTOLOGIES("listOntologies", Criticality.NORMAL, false),
    PUT_ONTOLOGY("putOntology", Criticality.NORMAL, false),
    REMOVE_ONTOLOGY("removeOntology", Criticality.NORMAL, false),
    CHANGE_ONTOLOGY("changeOntology", Criticality.NORMAL, false),
    CHANGE_INSTANCES("changeInstances", Criticality.NORMAL, false),
    TO_TAGS("toTags", Criticality.NORMAL, false),
    REPORT_SELECTION("reportSelection", Criticality.NORMAL, false),

    SERVICE_NAMES("serviceNames", Criticality.SHEDDABLE, false),
    LIST_SERVICES("listServices", Criticality.SHEDDABLE, false),
    LIST_INSTANCES("listInstances", Criticality.SHEDDABLE, false),
    LIST_CALLERS("listCallers", Criticality.SHEDDABLE, false),
    FIND_WITHDRAWN("findWithdrawn", Criticality.SHEDDABLE, false),
    SEMANTIC_DISCOVER("semanticDiscover", Criticality.SHEDDABLE, false),
    QUERY("query", Criticality.SHEDDABLE, false),
    SELECT("select", Criticality.SHEDDABLE, false),
    EXPLAIN("explain", Criticality.SHEDDABLE, false),
    CONCEPTS("concepts", Criticality.SHEDDABLE, false),
    CATALOG("catalog", Criticality.SHEDDABLE, false),
    WATCH("watch", Criticality.SHEDDABLE, false),

    STATUS("status", null, false),

    // The rest exist over HTTP only.
    GET_INSTANCE(null, Criticality.NORMAL, true),

    /** A request to a mounted resource that may be shed, such as a SPARQL query. */
    RESOURCE(null, Criticality.SHEDDABLE, false),

    /** Health probes, metrics and static files, which operators need most during overload. */
    DIAGNOSTIC(null, null, false);

    private final Optional<String> thriftMethod;
    private final Optional<Criticality> criticality;
    private final boolean feedsConcurrencyLimit;

    Operation(@Nullable String thriftMethod, @Nullable Criticality criticality, boolean feedsConcurrencyLimit) {
        this.thriftMethod = Optional.ofNullable(thriftMethod);
        this.criticality = Optional.ofNullable(criticality);
        this.feedsConcurrencyLimit = feedsConcurrencyLimit;
    }

    /** Returns the method's name in the IDL, or empty if the operation has no Thrift method. */
    public Optional<String> thriftMethod() {
        return thriftMethod;
    }

    /** Returns the criticality used for load shedding, or empty if the operation is never shed. */
    public Optional<Criticality> criticality() {
        return criticality;
    }

    /**
     * Returns true if the operation's latency is a sample for the adaptive concurrency limit. It is not for operations
     * that are slow by nature or wait for a change: their latency says nothing about the load on other nodes.
     */
    public boolean feedsConcurrencyLimit() {
        return feedsConcurrencyLimit;
    }
}
