// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.server.node.AccessShop.Client;
import io.tagbahn.server.node.AccessShop.Reply;
import io.tagbahn.thrift.ChangeOntologyQuery;
import io.tagbahn.thrift.DeregisterQuery;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.HeartbeatQuery;
import io.tagbahn.thrift.InstanceStatus;
import io.tagbahn.thrift.LeaseRef;
import io.tagbahn.thrift.OntologyQuery;
import io.tagbahn.thrift.PutOntologyQuery;
import io.tagbahn.thrift.RegisterMode;
import io.tagbahn.thrift.RegisterQuery;
import io.tagbahn.thrift.Scope;
import io.tagbahn.thrift.StatusQuery;
import io.tagbahn.thrift.TokenIdQuery;
import io.tagbahn.thrift.TokenQuery;
import io.tagbahn.thrift.WeightQuery;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiFunction;

/** The writes of {@link AccessTableTest}. Each acts on a target that is created for it. */
final class AccessWrites {

    /** The API through which the target is created, or the kind of target if it is not an instance. */
    enum Origin {
        NATIVE,
        CONSUL,
        EUREKA,
        ONTOLOGY,
        TOKEN
    }

    /**
     * The target of a write.
     *
     * @param id the id in the registry; the id in Consul's and Eureka's APIs is {@link #ID}
     */
    record Target(String service, String tag, String id, long generation) {

        String quotedTags() {
            return tag.isEmpty() ? "" : "'" + tag + "'";
        }

        /** Fills in the placeholders of a path or a body. */
        String in(String template) {
            return template.replace("{service}", service)
                    .replace("{tags}", quotedTags())
                    .replace("{id}", TestingWeb.encoded(id))
                    .replace("{generation}", String.valueOf(generation));
        }
    }

    /** @param scopes the scopes of which the token needs one */
    record Write(String name, Origin origin, String scopes, BiFunction<Client, Target, Reply> send) {

        /** A renewal changes nothing that a listing shows, except the time that is left. */
        boolean isRenewal() {
            return name.matches(".*(heartbeats?|/lease\\?.*|PUT apps/\\{service}/" + ID + ")");
        }

        /** A denial may repeat the service's name if the request has sent it. */
        boolean sendsServiceName() {
            return name.matches(".*(service/register|catalog/register|POST apps/.*)");
        }

        @Override
        public String toString() {
            return name;
        }
    }

    static final String ID = "target";
    static final String TAXONOMY = "ontology: urn:target\nconcepts:\n  %s: {}\n";

    private static final String REMOVE = "register operate";

    static final List<Write> OF_INSTANCES = List.of(
            advertise(RegisterMode.REPLACE),
            advertise(RegisterMode.ADD),
            new Write(
                    "Thrift heartbeat",
                    Origin.NATIVE,
                    "register",
                    (client, target) -> client.thrift(
                            "heartbeat",
                            context -> new Discovery.heartbeat_args(
                                    new HeartbeatQuery(List.of(new LeaseRef(ID, target.generation())))
                                            .setContext(context)),
                            Discovery.heartbeat_result::new)),
            new Write(
                    "Thrift deregister",
                    Origin.NATIVE,
                    REMOVE,
                    (client, target) -> client.thrift(
                            "deregister",
                            context -> new Discovery.deregister_args(
                                    new DeregisterQuery(new LeaseRef(ID, 0)).setContext(context)),
                            Discovery.deregister_result::new)),
            new Write(
                    "Thrift setStatus",
                    Origin.NATIVE,
                    "operate",
                    (client, target) -> client.thrift(
                            "setStatus",
                            context -> new Discovery.setStatus_args(
                                    new StatusQuery(ID, InstanceStatus.DRAINING).setContext(context)),
                            Discovery.setStatus_result::new)),
            new Write(
                    "Thrift setWeight",
                    Origin.NATIVE,
                    "operate",
                    (client, target) -> client.thrift(
                            "setWeight",
                            context -> new Discovery.setWeight_args(
                                    new WeightQuery(ID).setWeight(5).setContext(context)),
                            Discovery.setWeight_result::new)),
            http(
                    "PUT instances/{id}",
                    "register",
                    "{'service':'{service}','host':'127.0.0.1','port':2,'tags':[{tags}]}"),
            http("PUT instances/{id}/lease?generation={generation}", "register", ""),
            http("POST heartbeats", "register", "{'leases':[{'instanceId':'target','generation':{generation}}]}"),
            http("DELETE instances/{id}", REMOVE, ""),
            http("PUT instances/{id}/status", "operate", "{'status':'draining'}"),
            http("PUT instances/{id}/weight", "operate", "{'weight':5}"),
            http("DELETE instances/{id}/weight", "operate", ""),
            consul("agent/service/register", "register", "{'ID':'target','Name':'{service}','Port':2,'Tags':[{tags}]}"),
            consul("agent/service/deregister/target", REMOVE, ""),
            consul("agent/service/maintenance/target?enable=true", "operate", ""),
            consul("agent/check/register", "register", "{'Name':'more','ServiceID':'target','TTL':'1h'}"),
            consul("agent/check/deregister/alive", "register", ""),
            consul("agent/check/fail/alive", "register", ""),
            consul("agent/check/update/alive", "register", "{'Status':'critical'}"),
            consul(
                    "catalog/register",
                    "register",
                    "{'Node':'127-0-0-1','Address':'127.0.0.1','Service':{'ID':'target','Service':'{service}','Port':2,'Tags':[{tags}]}}"),
            consul("catalog/deregister", REMOVE, "{'Node':'127-0-0-1','ServiceID':'target'}"),
            new Write(
                    "Eureka POST apps/{service}",
                    Origin.EUREKA,
                    "register",
                    (client, target) -> client.eureka(
                            "POST",
                            "apps/" + target.service(),
                            AccessShop.eurekaInstance(target.service(), ID, 2, target.tag()))),
            eureka("PUT apps/{service}/target", "register"),
            eureka("DELETE apps/{service}/target", REMOVE),
            eureka("PUT apps/{service}/target/status?value=OUT_OF_SERVICE", "operate"),
            eureka("PUT apps/{service}/target/metadata?colour=blue", "register"));

    /** Only unlimited tokens may make these. */
    static final List<Write> OF_THE_REGISTRY = List.of(
            new Write(
                    "Thrift putOntology",
                    Origin.ONTOLOGY,
                    "ontology",
                    (client, target) -> client.thrift(
                            "putOntology",
                            context -> new Discovery.putOntology_args(new PutOntologyQuery(
                                            target.id(),
                                            StandardCharsets.UTF_8.encode(TAXONOMY.formatted("other")),
                                            "application/yaml")
                                    .setContext(context)),
                            Discovery.putOntology_result::new)),
            new Write(
                    "Thrift removeOntology",
                    Origin.ONTOLOGY,
                    "ontology",
                    (client, target) -> client.thrift(
                            "removeOntology",
                            context -> new Discovery.removeOntology_args(
                                    new OntologyQuery(target.id()).setContext(context)),
                            Discovery.removeOntology_result::new)),
            new Write(
                    "Thrift changeOntology",
                    Origin.ONTOLOGY,
                    "ontology",
                    (client, target) -> client.thrift(
                            "changeOntology",
                            context -> new Discovery.changeOntology_args(new ChangeOntologyQuery(target.id())
                                    .setRemove(true)
                                    .setContext(context)),
                            Discovery.changeOntology_result::new)),
            new Write(
                    "Thrift createToken",
                    Origin.TOKEN,
                    "operate",
                    (client, target) -> client.thrift(
                            "createToken",
                            context -> new Discovery.createToken_args(
                                    new TokenQuery(List.of(Scope.OPERATE)).setContext(context)),
                            Discovery.createToken_result::new)),
            new Write(
                    "Thrift revokeToken",
                    Origin.TOKEN,
                    "operate",
                    (client, target) -> client.thrift(
                            "revokeToken",
                            context ->
                                    new Discovery.revokeToken_args(new TokenIdQuery(target.id()).setContext(context)),
                            Discovery.revokeToken_result::new)),
            http(Origin.ONTOLOGY, "PUT ontologies/{id}", "ontology", TAXONOMY.formatted("other")),
            http(Origin.ONTOLOGY, "DELETE ontologies/{id}", "ontology", ""),
            http(Origin.TOKEN, "POST tokens", "operate", "{'scopes':['operate']}"),
            http(Origin.TOKEN, "DELETE tokens/{id}", "operate", ""));

    private AccessWrites() {}

    private static Write advertise(RegisterMode mode) {
        return new Write(
                "Thrift advertise " + mode,
                Origin.NATIVE,
                "register",
                (client, target) -> client.thrift(
                        "advertise",
                        context -> new Discovery.advertise_args(new RegisterQuery(
                                        TestingCaller.instance(ID, target.service(), "127.0.0.1", 1),
                                        List.of(AccessShop.NS + "invoice-reminder"))
                                .setMode(mode)
                                .setContext(context)),
                        Discovery.advertise_result::new));
    }

    private static Write http(String request, String scopes, String body) {
        return http(Origin.NATIVE, request, scopes, body);
    }

    private static Write http(Origin origin, String request, String scopes, String body) {
        String[] parts = request.split(" ", 2);
        return new Write(
                "HTTP " + request,
                origin,
                scopes,
                (client, target) -> client.http(parts[0], target.in(parts[1]), target.in(body)));
    }

    private static Write consul(String path, String scopes, String body) {
        return new Write(
                "Consul " + path,
                Origin.CONSUL,
                scopes,
                (client, target) -> client.consul("PUT", path, target.in(body)));
    }

    private static Write eureka(String request, String scopes) {
        String[] parts = request.split(" ", 2);
        return new Write(
                "Eureka " + request,
                Origin.EUREKA,
                scopes,
                (client, target) -> client.eureka(parts[0], target.in(parts[1]), ""));
    }
}
