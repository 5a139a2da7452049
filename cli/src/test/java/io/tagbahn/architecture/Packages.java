// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.architecture;

/** The package patterns that the architecture rules refer to. */
final class Packages {

    static final String ANNOTATION = "io.tagbahn.annotation..";
    static final String MODEL = "io.tagbahn.model..";
    static final String SEMANTICS = "io.tagbahn.semantics..";
    static final String SEMANTICS_INTERNAL = "io.tagbahn.semantics.internal..";
    static final String TEXT = "io.tagbahn.text..";
    static final String YAML = "io.tagbahn.text.yaml..";
    static final String THRIFT = "io.tagbahn.thrift..";
    static final String WIRE = "io.tagbahn.wire..";
    static final String RPC = "io.tagbahn.rpc..";
    static final String CODEC = "io.tagbahn.rpc.codec..";
    static final String NET = "io.tagbahn.net..";
    static final String CONCURRENT = "io.tagbahn.concurrent..";
    static final String SERVER = "io.tagbahn.server..";
    static final String PROTOCOL = "io.tagbahn.server.protocol..";
    static final String STORE = "io.tagbahn.server.store..";
    static final String RING = "io.tagbahn.server.ring..";
    static final String SWIM = "io.tagbahn.server.swim..";
    static final String REPLICATION = "io.tagbahn.server.replication..";
    static final String CLUSTER = "io.tagbahn.server.cluster..";
    static final String OWNERSHIP = "io.tagbahn.server.cluster.ownership..";
    static final String CACHE = "io.tagbahn.server.cache..";
    static final String INFERENCE = "io.tagbahn.server.inference..";

    /** The cluster side of ontologies, tokens, quotas and health checks. */
    static final String FEATURE_REPLICATION = "io.tagbahn.server.*.cluster..";

    // The pure cores of three features, without their subpackages.
    static final String ACCESS = "io.tagbahn.server.access";
    static final String ADMISSION = "io.tagbahn.server.admission";
    static final String HEALTH = "io.tagbahn.server.health";

    static final String PROBE = "io.tagbahn.server.health.probe..";
    static final String GOSSIP = "io.tagbahn.server.gossip..";
    static final String SECURITY = "io.tagbahn.server.security..";
    static final String SERVICE = "io.tagbahn.server.service..";
    static final String EDGE = "io.tagbahn.server.edge..";
    static final String THRIFT_EDGE = "io.tagbahn.server.edge.thrift..";
    static final String HTTP_EDGE = "io.tagbahn.server.edge.http..";
    static final String REST_EDGE = "io.tagbahn.server.edge.rest..";
    static final String PEER_EDGE = "io.tagbahn.server.edge.peer..";
    static final String CONSUL_EDGE = "io.tagbahn.server.edge.consul..";
    static final String EUREKA_EDGE = "io.tagbahn.server.edge.eureka..";
    static final String DNS_EDGE = "io.tagbahn.server.edge.dns..";
    static final String SPARQL_EDGE = "io.tagbahn.server.edge.sparql..";
    static final String NODE = "io.tagbahn.server.node..";
    static final String CLIENT = "io.tagbahn.client..";
    static final String CLIENT_INTERNAL = "io.tagbahn.client.internal..";
    static final String RESILIENCE = "io.tagbahn.client.resilience..";
    static final String CALLS = "io.tagbahn.client.calls..";
    static final String CALLS_INTERNAL = "io.tagbahn.client.internal.calls..";
    static final String ROUTER = "io.tagbahn.router..";
    static final String TCHANNEL = "io.tagbahn.router.tchannel..";
    static final String IMPORTER = "io.tagbahn.importer..";
    static final String KUBERNETES = "io.tagbahn.importer.kubernetes";
    static final String BENCH = "io.tagbahn.bench..";
    static final String LAB = "io.tagbahn.lab..";
    static final String CLI = "io.tagbahn.cli..";

    private Packages() {}
}
