// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;

import io.tagbahn.thrift.AdminState;
import io.tagbahn.thrift.CallContext;
import io.tagbahn.thrift.CallersQuery;
import io.tagbahn.thrift.CatalogQuery;
import io.tagbahn.thrift.ChangeInstancesQuery;
import io.tagbahn.thrift.ChangeOntologyQuery;
import io.tagbahn.thrift.ConceptSearch;
import io.tagbahn.thrift.DeleteNamespaceQuery;
import io.tagbahn.thrift.DeregisterQuery;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.DiscoveryQuery;
import io.tagbahn.thrift.ExplainQuery;
import io.tagbahn.thrift.ExplainTarget;
import io.tagbahn.thrift.HeartbeatQuery;
import io.tagbahn.thrift.InstanceQuery;
import io.tagbahn.thrift.InstanceStatus;
import io.tagbahn.thrift.LeaseGrant;
import io.tagbahn.thrift.LeaseRef;
import io.tagbahn.thrift.ListInstancesQuery;
import io.tagbahn.thrift.ListNamespacesQuery;
import io.tagbahn.thrift.ListOverridesQuery;
import io.tagbahn.thrift.ListServicesQuery;
import io.tagbahn.thrift.ListServicesResult;
import io.tagbahn.thrift.NamespaceDefinition;
import io.tagbahn.thrift.NewToken;
import io.tagbahn.thrift.NodeStatus;
import io.tagbahn.thrift.OntologyQuery;
import io.tagbahn.thrift.PageQuery;
import io.tagbahn.thrift.PutOntologyQuery;
import io.tagbahn.thrift.RegisterQuery;
import io.tagbahn.thrift.Registry;
import io.tagbahn.thrift.ReportSelectionQuery;
import io.tagbahn.thrift.ReportedSelection;
import io.tagbahn.thrift.Scope;
import io.tagbahn.thrift.SelectQuery;
import io.tagbahn.thrift.SemanticQuery;
import io.tagbahn.thrift.ServiceNamesQuery;
import io.tagbahn.thrift.ServiceNamesResult;
import io.tagbahn.thrift.StatusQuery;
import io.tagbahn.thrift.TagDiscoveryQuery;
import io.tagbahn.thrift.ToTagsQuery;
import io.tagbahn.thrift.TokenIdQuery;
import io.tagbahn.thrift.TokenInfo;
import io.tagbahn.thrift.TokenQuery;
import io.tagbahn.thrift.WatchQuery;
import io.tagbahn.thrift.WatchTarget;
import io.tagbahn.thrift.WeightQuery;
import io.tagbahn.thrift.WithdrawnQuery;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A caller with an optional token. */
final class AccessCaller implements AutoCloseable {

    final TestingCaller calls;
    private final @Nullable String token;

    AccessCaller(Node node, @Nullable String token) {
        this.calls = new TestingCaller(node.address());
        this.token = token;
    }

    /** Every API method except the readiness call. */
    static Map<String, Consumer<AccessCaller>> everything() {
        Map<String, Consumer<AccessCaller>> all = new LinkedHashMap<>();
        all.put("advertise", caller -> caller.register("a", "svc"));
        all.put("heartbeat", caller -> caller.heartbeat(new LeaseRef("known", 1)));
        all.put("deregister", caller -> caller.deregister("known", 0));
        all.put("setStatus", caller -> caller.setStatus("known"));
        all.put(
                "setWeight",
                caller -> caller.calls.call(
                        "setWeight",
                        new Discovery.setWeight_args(new WeightQuery("known").setContext(caller.context())),
                        Discovery.setWeight_result::new,
                        result -> "done"));
        all.put(
                "changeInstances",
                caller -> caller.calls.call(
                        "changeInstances",
                        new Discovery.changeInstances_args(new ChangeInstancesQuery(List.of("known"))
                                .setStatus(InstanceStatus.UP)
                                .setContext(caller.context())),
                        Discovery.changeInstances_result::new,
                        Discovery.changeInstances_result::getSuccess));
        all.put("discover", caller -> caller.discover("svc"));
        all.put("tagDiscover", caller -> caller.tagDiscover("svc"));
        all.put("listServices", AccessCaller::listServices);
        all.put("listInstances", AccessCaller::listInstances);
        all.put(
                "listOverrides",
                caller -> caller.calls.call(
                        "listOverrides",
                        new Discovery.listOverrides_args(new ListOverridesQuery().setContext(caller.context())),
                        Discovery.listOverrides_result::new,
                        Discovery.listOverrides_result::getSuccess));
        all.put(
                "listCallers",
                caller -> caller.calls.call(
                        "listCallers",
                        new Discovery.listCallers_args(new CallersQuery().setContext(caller.context())),
                        Discovery.listCallers_result::new,
                        Discovery.listCallers_result::getSuccess));
        ReportedSelection selection = new ReportedSelection(1, 1, "svc", "", List.of(), List.of(), List.of());
        all.put(
                "reportSelection",
                caller -> caller.calls.call(
                        "reportSelection",
                        new Discovery.reportSelection_args(
                                new ReportSelectionQuery(selection, List.of()).setContext(caller.context())),
                        Discovery.reportSelection_result::new,
                        Discovery.reportSelection_result::getSuccess));
        all.put(
                "select",
                caller -> caller.calls.call(
                        "select",
                        new Discovery.select_args(
                                new SelectQuery("SELECT ?provider { ?provider a [] }").setContext(caller.context())),
                        Discovery.select_result::new,
                        Discovery.select_result::getSuccess));
        all.put(
                "toTags",
                caller -> caller.calls.call(
                        "toTags",
                        new Discovery.toTags_args(new ToTagsQuery(StandardCharsets.UTF_8.encode("<> a <urn:payment> ."))
                                .setContext(caller.context())),
                        Discovery.toTags_result::new,
                        Discovery.toTags_result::getSuccess));
        all.put("findWithdrawn", caller -> caller.findWithdrawn("svc-1"));
        all.put("serviceNames", AccessCaller::names);
        all.put("semanticDiscover", caller -> caller.semantic(AccessFixture.NS + "Book"));
        all.put("query", caller -> caller.query("svc"));
        all.put("explain", caller -> caller.explain("svc"));
        all.put("catalog", AccessCaller::catalog);
        all.put("watch", caller -> caller.watch(null, 0, "svc"));
        all.put("putOntology", AccessCaller::putOntology);
        all.put("changeOntology", AccessCaller::removeOntologyIfSafe);
        all.put("getOntology", caller -> caller.ontology("getOntology"));
        all.put("concepts", AccessCaller::concepts);
        all.put("listOntologies", AccessCaller::listOntologies);
        all.put("removeOntology", caller -> caller.ontology("removeOntology"));
        all.put("members", AccessCaller::members);
        all.put("owners", AccessCaller::owners);
        all.put("createToken", caller -> caller.create(Scope.READ));
        all.put("listTokens", AccessCaller::list);
        all.put("listNamespaces", AccessCaller::listNamespaces);
        all.put("putNamespace", caller -> caller.putNamespace("scratch"));
        all.put("putNamespaces", AccessCaller::putNamespaces);
        all.put("deleteNamespace", caller -> caller.deleteNamespace("unknown"));
        all.put("listPersistent", AccessCaller::listPersistent);
        all.put("exportAdminState", AccessCaller::exportAdminState);
        all.put("importAdminState", AccessCaller::importAdminState);
        all.put("exportConceptHistory", AccessCaller::exportConceptHistory);
        all.put("importConceptHistory", AccessCaller::importConceptHistory);
        all.put("revokeToken", caller -> caller.revoke("aaaaaaaaaa"));
        return all;
    }

    CallContext context() {
        CallContext context = new CallContext();
        return token == null ? context : context.setToken(token);
    }

    LeaseGrant register(RegisterQuery query) {
        return calls.call(
                "register",
                new Registry.register_args(query.setContext(context())),
                Registry.register_result::new,
                Registry.register_result::getSuccess);
    }

    LeaseGrant register(String id, String name, String... tags) {
        return register(new RegisterQuery(instance(id, name, "10.0.0.1", 80), List.of(tags)));
    }

    void heartbeat(LeaseRef lease) {
        calls.call(
                "heartbeat",
                new Discovery.heartbeat_args(new HeartbeatQuery(List.of(lease)).setContext(context())),
                Discovery.heartbeat_result::new,
                Discovery.heartbeat_result::getSuccess);
    }

    void deregister(String id, long generation) {
        calls.call(
                "deregister",
                new Discovery.deregister_args(new DeregisterQuery(new LeaseRef(id, generation)).setContext(context())),
                Discovery.deregister_result::new,
                result -> "done");
    }

    List<String> listNamespaces() {
        return calls.call(
                "listNamespaces",
                new Discovery.listNamespaces_args(new ListNamespacesQuery().setContext(context())),
                Discovery.listNamespaces_result::new,
                result -> result.getSuccess().stream()
                        .map(status -> status.getDefinition().getName())
                        .toList());
    }

    void putNamespace(String name, String... fallback) {
        calls.call(
                "putNamespace",
                new Discovery.putNamespace_args(
                        new NamespaceDefinition(name).setFallback(List.of(fallback)), context()),
                Discovery.putNamespace_result::new,
                result -> "done");
    }

    void putNamespaces() {
        calls.call(
                "putNamespaces",
                new Discovery.putNamespaces_args(List.of(new NamespaceDefinition("scratch")), context()),
                Discovery.putNamespaces_result::new,
                result -> "done");
    }

    void deleteNamespace(String name) {
        calls.call(
                "deleteNamespace",
                new Discovery.deleteNamespace_args(new DeleteNamespaceQuery(name).setContext(context())),
                Discovery.deleteNamespace_result::new,
                result -> "done");
    }

    void listPersistent() {
        calls.call(
                "listPersistent",
                new Discovery.listPersistent_args(new PageQuery().setContext(context())),
                Discovery.listPersistent_result::new,
                result -> "done");
    }

    void exportAdminState() {
        calls.call(
                "exportAdminState",
                new Discovery.exportAdminState_args(new PageQuery().setContext(context())),
                Discovery.exportAdminState_result::new,
                result -> "done");
    }

    void exportConceptHistory() {
        calls.call(
                "exportConceptHistory",
                new Discovery.exportConceptHistory_args(context()),
                Discovery.exportConceptHistory_result::new,
                result -> "done");
    }

    void importConceptHistory() {
        calls.call(
                "importConceptHistory",
                new Discovery.importConceptHistory_args(ByteBuffer.allocate(0), context()),
                Discovery.importConceptHistory_result::new,
                result -> "done");
    }

    void importAdminState() {
        calls.call(
                "importAdminState",
                new Discovery.importAdminState_args(new AdminState(List.of(), List.of()), context()),
                Discovery.importAdminState_result::new,
                result -> "done");
    }

    void setStatus(String id) {
        calls.call(
                "setStatus",
                new Discovery.setStatus_args(new StatusQuery(id, InstanceStatus.DRAINING).setContext(context())),
                Discovery.setStatus_result::new,
                result -> "done");
    }

    int discover(String name) {
        return calls.call(
                "discover",
                new Discovery.discover_args(new DiscoveryQuery(name).setContext(context())),
                Discovery.discover_result::new,
                result -> result.getSuccess().getPeersSize());
    }

    int tagDiscover(String... tags) {
        return calls.call(
                "tagDiscover",
                new Discovery.tagDiscover_args(new TagDiscoveryQuery(List.of(tags)).setContext(context())),
                Discovery.tagDiscover_result::new,
                result -> result.getSuccess().getPeersSize());
    }

    List<String> names() {
        List<String> all = new ArrayList<>();
        String cursor = "";
        do {
            ServiceNamesQuery query =
                    new ServiceNamesQuery().setCursor(cursor).setLimit(3).setContext(context());
            ServiceNamesResult page = calls.call(
                    "serviceNames",
                    new Discovery.serviceNames_args(query),
                    Discovery.serviceNames_result::new,
                    Discovery.serviceNames_result::getSuccess);
            all.addAll(page.getServiceNames());
            cursor = page.getNextCursor();
        } while (cursor != null);
        return all;
    }

    int semantic(String pattern) {
        return calls.call(
                "semanticDiscover",
                new Discovery.semanticDiscover_args(new SemanticQuery(pattern).setContext(context())),
                Discovery.semanticDiscover_result::new,
                result -> result.getSuccess().getMatchesSize());
    }

    int query(String... all) {
        return calls.call(
                "query",
                new Discovery.query_args(
                        new InstanceQuery().setAllOf(List.of(all)).setContext(context())),
                Discovery.query_result::new,
                result -> result.getSuccess().getInstancesSize());
    }

    void catalog() {
        calls.call(
                "catalog",
                new Discovery.catalog_args(new CatalogQuery().setContext(context())),
                Discovery.catalog_result::new,
                Discovery.catalog_result::getSuccess);
    }

    String watch(@Nullable String seen, long waitMillis, String... tags) {
        WatchQuery query = new WatchQuery(WatchTarget.serviceTags(List.of(tags)))
                .setToken(seen)
                .setWaitMillis(waitMillis)
                .setContext(context());
        return calls.call(
                "watch",
                new Discovery.watch_args(query),
                Discovery.watch_result::new,
                result -> result.getSuccess().getToken());
    }

    void putOntology() {
        PutOntologyQuery query = new PutOntologyQuery(
                        "http://example.org/works",
                        ByteBuffer.wrap(AccessFixture.ONTOLOGY.getBytes(StandardCharsets.UTF_8)),
                        "text/turtle")
                .setContext(context());
        calls.call(
                "putOntology",
                new Discovery.putOntology_args(query),
                Discovery.putOntology_result::new,
                Discovery.putOntology_result::getSuccess);
    }

    void removeOntologyIfSafe() {
        ChangeOntologyQuery query = new ChangeOntologyQuery("http://example.org/absent")
                .setRemove(true)
                .setIfSafe(true)
                .setContext(context());
        calls.call(
                "changeOntology",
                new Discovery.changeOntology_args(query),
                Discovery.changeOntology_result::new,
                Discovery.changeOntology_result::getSuccess);
    }

    void ontology(String method) {
        OntologyQuery query = new OntologyQuery("http://example.org/works").setContext(context());
        if (method.equals("getOntology")) {
            calls.call(
                    method,
                    new Discovery.getOntology_args(query),
                    Discovery.getOntology_result::new,
                    Discovery.getOntology_result::getSuccess);
        } else {
            calls.call(
                    method,
                    new Discovery.removeOntology_args(query),
                    Discovery.removeOntology_result::new,
                    result -> "done");
        }
    }

    void concepts() {
        calls.call(
                "concepts",
                new Discovery.concepts_args(new ConceptSearch().setContext(context())),
                Discovery.concepts_result::new,
                Discovery.concepts_result::getSuccess);
    }

    void listOntologies() {
        calls.call(
                "listOntologies",
                new Discovery.listOntologies_args(context()),
                Discovery.listOntologies_result::new,
                Discovery.listOntologies_result::getSuccess);
    }

    void members() {
        calls.call(
                "members",
                new Discovery.members_args(context()),
                Discovery.members_result::new,
                Discovery.members_result::getSuccess);
    }

    ListServicesResult listServices() {
        return calls.call(
                "listServices",
                new Discovery.listServices_args(new ListServicesQuery().setContext(context())),
                Discovery.listServices_result::new,
                Discovery.listServices_result::getSuccess);
    }

    int listInstances() {
        return calls.call(
                "listInstances",
                new Discovery.listInstances_args(new ListInstancesQuery().setContext(context())),
                Discovery.listInstances_result::new,
                result -> result.getSuccess().getInstancesSize());
    }

    List<String> findWithdrawn(String... ids) {
        return findWithdrawn(new WithdrawnQuery(List.of(ids)));
    }

    List<String> findWithdrawn(WithdrawnQuery query) {
        return calls.call(
                "findWithdrawn",
                new Discovery.findWithdrawn_args(query.setContext(context())),
                Discovery.findWithdrawn_result::new,
                Discovery.findWithdrawn_result::getSuccess);
    }

    void explain(String service) {
        calls.call(
                "explain",
                new Discovery.explain_args(new ExplainQuery(ExplainTarget.serviceName(service)).setContext(context())),
                Discovery.explain_result::new,
                Discovery.explain_result::getSuccess);
    }

    void owners() {
        calls.call(
                "owners",
                new Discovery.owners_args("x", context()),
                Discovery.owners_result::new,
                Discovery.owners_result::getSuccess);
    }

    NodeStatus status() {
        return calls.call(
                "status",
                new Discovery.status_args(context()),
                Discovery.status_result::new,
                Discovery.status_result::getSuccess);
    }

    NewToken create(TokenQuery query) {
        return calls.call(
                "createToken",
                new Discovery.createToken_args(query.setContext(context())),
                Discovery.createToken_result::new,
                Discovery.createToken_result::getSuccess);
    }

    NewToken create(Scope... scopes) {
        return create(new TokenQuery(List.of(scopes)));
    }

    List<TokenInfo> list() {
        return calls.call(
                "listTokens",
                new Discovery.listTokens_args(context()),
                Discovery.listTokens_result::new,
                Discovery.listTokens_result::getSuccess);
    }

    List<String> revoke(String id) {
        return calls.call(
                "revokeToken",
                new Discovery.revokeToken_args(new TokenIdQuery(id).setContext(context())),
                Discovery.revokeToken_result::new,
                Discovery.revokeToken_result::getSuccess);
    }

    @Override
    public void close() {
        calls.close();
    }
}
