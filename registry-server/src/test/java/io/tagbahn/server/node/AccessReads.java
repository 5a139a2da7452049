// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.server.node.AccessShop.Client;
import io.tagbahn.server.node.AccessShop.Reply;
import io.tagbahn.thrift.CallContext;
import io.tagbahn.thrift.CallersQuery;
import io.tagbahn.thrift.CatalogQuery;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.DiscoveryQuery;
import io.tagbahn.thrift.ExplainQuery;
import io.tagbahn.thrift.ExplainTarget;
import io.tagbahn.thrift.InstanceQuery;
import io.tagbahn.thrift.InstanceSelection;
import io.tagbahn.thrift.ListInstancesQuery;
import io.tagbahn.thrift.ListServicesQuery;
import io.tagbahn.thrift.PageQuery;
import io.tagbahn.thrift.SelectQuery;
import io.tagbahn.thrift.SemanticQuery;
import io.tagbahn.thrift.ServiceNamesQuery;
import io.tagbahn.thrift.TagDiscoveryQuery;
import io.tagbahn.thrift.WatchQuery;
import io.tagbahn.thrift.WatchTarget;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.thrift.TBase;
import org.apache.thrift.TFieldIdEnum;

/** The reads of {@link AccessTableTest}: every way to ask for all instances, for a service's, and for a concept's. */
final class AccessReads {

    /** How an interface treats a limited token. */
    enum Limits {
        /** It leaves out what the token may not see. */
        FILTER,
        /** It also denies a term that is outside the limits. */
        CHECK_TERM,
        /** It denies the token. */
        DENY,
        /** It carries no token. */
        NO_TOKENS
    }

    /** @param send takes the name of a service or concept */
    record Read(String name, Limits limits, BiFunction<Client, String, Reply> send) {

        @Override
        public String toString() {
            return name;
        }
    }

    static final List<Read> OF_ALL = List.of(
            listInstances(any -> new InstanceSelection()),
            http("instances", Limits.FILTER),
            http("sd", Limits.FILTER),
            sparql(""),
            consul("catalog/node/127-0-0-1"),
            eureka("apps"),
            eureka("apps/delta"));

    static final List<Read> OF_SERVICE = List.of(
            new Read(
                    "Thrift discover",
                    Limits.CHECK_TERM,
                    (client, name) -> client.thrift(
                            "discover",
                            context -> new Discovery.discover_args(new DiscoveryQuery(name).setContext(context)),
                            Discovery.discover_result::new)),
            new Read(
                    "Thrift tagDiscover",
                    Limits.CHECK_TERM,
                    (client, name) -> client.thrift(
                            "tagDiscover",
                            context -> new Discovery.tagDiscover_args(
                                    new TagDiscoveryQuery(List.of(name)).setContext(context)),
                            Discovery.tagDiscover_result::new)),
            query(),
            listInstances(name -> new InstanceSelection().setServiceName(name)),
            watch("tags", name -> WatchTarget.serviceTags(List.of(name))),
            http("services/%s/instances", Limits.CHECK_TERM),
            http("lookups?tag=%s", Limits.CHECK_TERM),
            http("query?all=%s", Limits.CHECK_TERM),
            http("services/%s/instances?why=cards", Limits.CHECK_TERM),
            http("lookups?tag=%s&why=web", Limits.CHECK_TERM),
            http("watch?tag=%s", Limits.CHECK_TERM),
            http("instances?service=%s", Limits.FILTER),
            http("sd?service=%s", Limits.CHECK_TERM),
            sparql("?instance tb:serviceName \"%s\""),
            dns("%s.service.tagbahn"),
            dns("%s.service.consul"),
            consul("health/service/%s"),
            consul("catalog/service/%s"),
            eureka("apps/%s"));

    static final List<Read> OF_CONCEPT = List.of(
            new Read(
                    "Thrift semanticDiscover",
                    Limits.CHECK_TERM,
                    (client, name) -> client.thrift(
                            "semanticDiscover",
                            context -> new Discovery.semanticDiscover_args(new SemanticQuery(name).setContext(context)),
                            Discovery.semanticDiscover_result::new)),
            query(),
            watch("a concept", name -> WatchTarget.semantic(new SemanticQuery(name))),
            watch("a query", name -> WatchTarget.query(new InstanceQuery().setAnyOf(List.of(name)))),
            http("matches?concept=%s", Limits.CHECK_TERM),
            http("matches?concept=%s&limit=100&explain=true", Limits.CHECK_TERM),
            http("query?all=%s", Limits.CHECK_TERM),
            http("matches?concept=%s&why=adyen", Limits.CHECK_TERM),
            http("query?all=%s&why=web", Limits.CHECK_TERM),
            http("watch?concept=%s", Limits.CHECK_TERM),
            http("watch?all=%s", Limits.CHECK_TERM),
            http("sd?concept=%s", Limits.CHECK_TERM),
            sparql("?tag tb:satisfies \"" + AccessShop.NS + "%s\" . ?instance tb:tag|tb:service ?tag"),
            new Read(
                    "Thrift select",
                    Limits.DENY,
                    (client, name) -> client.thrift(
                            "select",
                            context -> new Discovery.select_args(new SelectQuery(selectorOf(name)).setContext(context)),
                            Discovery.select_result::new)),
            dns("%s.concept.tagbahn"),
            dns("%s.service.consul"),
            consul("health/service/%s"),
            consul("catalog/service/%s"),
            eureka("vips/%s"),
            eureka("svips/%s"));

    /** The reads whose results name the service {@code ledger}, or its instance, but give no address. */
    static final List<Read> OF_NAMES = List.of(
            thrift(
                    "serviceNames",
                    context -> new Discovery.serviceNames_args(new ServiceNamesQuery().setContext(context)),
                    Discovery.serviceNames_result::new,
                    Limits.FILTER),
            thrift(
                    "listServices",
                    context -> new Discovery.listServices_args(new ListServicesQuery().setContext(context)),
                    Discovery.listServices_result::new,
                    Limits.FILTER),
            thrift(
                    "catalog",
                    context -> new Discovery.catalog_args(new CatalogQuery().setContext(context)),
                    Discovery.catalog_result::new,
                    Limits.DENY),
            thrift(
                    "catalog",
                    context -> new Discovery.catalog_args(
                            new CatalogQuery().setAllowPartial(true).setContext(context)),
                    Discovery.catalog_result::new,
                    Limits.FILTER),
            thrift(
                    "listPersistent",
                    context -> new Discovery.listPersistent_args(new PageQuery().setContext(context)),
                    Discovery.listPersistent_result::new,
                    Limits.DENY),
            http("entries", Limits.FILTER),
            http("services", Limits.FILTER),
            http("summary", Limits.FILTER),
            http("summary?concepts=true", Limits.FILTER),
            new Read("HTTP /metrics/services", Limits.FILTER, (client, name) -> client.metrics("/metrics/services")),
            http("catalog", Limits.DENY),
            consul("catalog/services"));

    /** The explanations of a lookup of one service. They say that it is in the result, or that it has no zone. */
    static final List<Read> OF_CAUSES = List.of(
            explain("a name", ExplainTarget::serviceName),
            explain("tags", name -> ExplainTarget.serviceTags(List.of(name))),
            explain("a query", name -> ExplainTarget.query(new InstanceQuery().setAllOf(List.of(name)))),
            http("services/%s/instances?zone=none&explain=true", Limits.CHECK_TERM),
            http("lookups?tag=%s&zone=none&explain=true", Limits.CHECK_TERM),
            http("query?all=%s&zone=none&explain=true", Limits.CHECK_TERM));

    /** The listings of the callers of one service. */
    static final List<Read> OF_CALLERS = List.of(
            new Read(
                    "Thrift listCallers",
                    Limits.FILTER,
                    (client, name) -> client.thrift(
                            "listCallers",
                            context -> new Discovery.listCallers_args(
                                    new CallersQuery().setServiceName(name).setContext(context)),
                            Discovery.listCallers_result::new)),
            http("callers?service=%s", Limits.FILTER));

    /** The Thrift methods and HTTP GET routes that are in none of the lists above, by the reason. */
    static final Map<String, List<String>> EXEMPT = Map.of(
            "They are writes.",
            List.of(
                    "register",
                    "advertise",
                    "heartbeat",
                    "deregister",
                    "setStatus",
                    "setWeight",
                    "changeInstances",
                    "reportSelection",
                    "createToken",
                    "revokeToken",
                    "putNamespace",
                    "putNamespaces",
                    "deleteNamespace",
                    "importAdminState",
                    "importConceptHistory",
                    "putOntology",
                    "changeOntology",
                    "removeOntology"),
            "They describe the cluster, and no instance.",
            List.of(
                    "status",
                    "members",
                    "owners",
                    "listTokens",
                    "listNamespaces",
                    "getOntology",
                    "listOntologies",
                    "/health/live",
                    "/health/ready",
                    "/metrics",
                    "/v1/status",
                    "/v1/members",
                    "/v1/owners",
                    "/v1/tokens",
                    "/v1/namespaces",
                    "/v1/ontologies",
                    "/v1/ontologies/{}",
                    "/v1/openapi.json",
                    "/v1/vocabulary"),
            "It returns only what the caller has sent.",
            List.of("toTags"),
            "They need every scope in all namespaces.",
            List.of("exportAdminState", "exportConceptHistory"),
            "They also serve tokens that may only operate, and have tests of their own.",
            List.of("listOverrides", "/v1/overrides"),
            "They take an id or give only counts, and have tests of their own.",
            List.of("findWithdrawn", "concepts", "/v1/concepts", "/v1/instances/{}"));

    private AccessReads() {}

    /** Returns the Thrift methods and the HTTP routes that have a row or are exempt. A path variable is written {@code {}}. */
    static Set<String> covered() {
        Stream<String> rows = Stream.of(OF_ALL, OF_SERVICE, OF_CONCEPT, OF_NAMES, OF_CAUSES, OF_CALLERS)
                .flatMap(List::stream)
                .map(read -> read.name().split("[ ?]", 3))
                .filter(words -> words[0].equals("Thrift") || words[0].equals("HTTP"))
                .map(words -> words[0].equals("Thrift") || words[1].startsWith("/")
                        ? words[1]
                        : "/v1/" + words[1].replace("%s", "{}"));
        return Stream.concat(rows, EXEMPT.values().stream().flatMap(List::stream))
                .collect(Collectors.toSet());
    }

    static String selectorOf(String concept) {
        return "SELECT ?provider { ?provider <http://www.w3.org/2000/01/rdf-schema#subClassOf>* <" + AccessShop.NS
                + concept + "> }";
    }

    private static <R extends TBase<R, F>, F extends TFieldIdEnum> Read thrift(
            String method, Function<CallContext, TBase<?, ?>> arguments, Supplier<R> result, Limits limits) {
        return new Read("Thrift " + method, limits, (client, name) -> client.thrift(method, arguments, result));
    }

    private static Read http(String path, Limits limits) {
        return new Read("HTTP " + path, limits, (client, name) -> client.http("GET", path.formatted(name), ""));
    }

    private static Read consul(String path) {
        return new Read(
                "Consul " + path, Limits.FILTER, (client, name) -> client.consul("GET", path.formatted(name), ""));
    }

    private static Read eureka(String path) {
        return new Read(
                "Eureka " + path, Limits.FILTER, (client, name) -> client.eureka("GET", path.formatted(name), ""));
    }

    private static Read dns(String domain) {
        return new Read("DNS " + domain, Limits.NO_TOKENS, (client, name) -> client.dns(domain.formatted(name)));
    }

    private static Read sparql(String pattern) {
        String query = "PREFIX tb: <https://tagbahn.io/ns#> SELECT ?port { ?instance a tb:Instance ; tb:port ?port . "
                + pattern + " }";
        return new Read(
                "HTTP sparql",
                Limits.DENY,
                (client, name) -> client.http("GET", "sparql?query=" + TestingWeb.encoded(query.formatted(name)), ""));
    }

    private static Read listInstances(Function<String, InstanceSelection> selection) {
        return new Read(
                "Thrift listInstances",
                Limits.FILTER,
                (client, name) -> client.thrift(
                        "listInstances",
                        context -> new Discovery.listInstances_args(new ListInstancesQuery()
                                .setSelection(selection.apply(name))
                                .setContext(context)),
                        Discovery.listInstances_result::new));
    }

    private static Read query() {
        return new Read(
                "Thrift query",
                Limits.CHECK_TERM,
                (client, name) -> client.thrift(
                        "query",
                        context -> new Discovery.query_args(
                                new InstanceQuery().setAllOf(List.of(name)).setContext(context)),
                        Discovery.query_result::new));
    }

    private static Read explain(String what, Function<String, ExplainTarget> target) {
        return new Read(
                "Thrift explain of " + what,
                Limits.CHECK_TERM,
                (client, name) -> client.thrift(
                        "explain",
                        context -> new Discovery.explain_args(new ExplainQuery(target.apply(name))
                                .setWhy(name)
                                .setContext(context)),
                        Discovery.explain_result::new));
    }

    private static Read watch(String what, Function<String, WatchTarget> target) {
        return new Read(
                "Thrift watch of " + what,
                Limits.CHECK_TERM,
                (client, name) -> client.thrift(
                        "watch",
                        context -> new Discovery.watch_args(new WatchQuery(target.apply(name)).setContext(context)),
                        Discovery.watch_result::new));
    }
}
