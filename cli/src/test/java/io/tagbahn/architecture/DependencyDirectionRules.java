// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.containAnyFieldsThat;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasType.Predicates.rawType;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static io.tagbahn.architecture.Packages.ACCESS;
import static io.tagbahn.architecture.Packages.ADMISSION;
import static io.tagbahn.architecture.Packages.ANNOTATION;
import static io.tagbahn.architecture.Packages.BENCH;
import static io.tagbahn.architecture.Packages.CACHE;
import static io.tagbahn.architecture.Packages.CALLS;
import static io.tagbahn.architecture.Packages.CALLS_INTERNAL;
import static io.tagbahn.architecture.Packages.CLI;
import static io.tagbahn.architecture.Packages.CLIENT;
import static io.tagbahn.architecture.Packages.CLIENT_INTERNAL;
import static io.tagbahn.architecture.Packages.CLUSTER;
import static io.tagbahn.architecture.Packages.CODEC;
import static io.tagbahn.architecture.Packages.CONCURRENT;
import static io.tagbahn.architecture.Packages.CONSUL_EDGE;
import static io.tagbahn.architecture.Packages.DNS_EDGE;
import static io.tagbahn.architecture.Packages.EDGE;
import static io.tagbahn.architecture.Packages.EUREKA_EDGE;
import static io.tagbahn.architecture.Packages.FEATURE_REPLICATION;
import static io.tagbahn.architecture.Packages.GOSSIP;
import static io.tagbahn.architecture.Packages.HEALTH;
import static io.tagbahn.architecture.Packages.HTTP_EDGE;
import static io.tagbahn.architecture.Packages.IMPORTER;
import static io.tagbahn.architecture.Packages.INFERENCE;
import static io.tagbahn.architecture.Packages.KUBERNETES;
import static io.tagbahn.architecture.Packages.LAB;
import static io.tagbahn.architecture.Packages.MODEL;
import static io.tagbahn.architecture.Packages.NET;
import static io.tagbahn.architecture.Packages.NODE;
import static io.tagbahn.architecture.Packages.OWNERSHIP;
import static io.tagbahn.architecture.Packages.PEER_EDGE;
import static io.tagbahn.architecture.Packages.PROBE;
import static io.tagbahn.architecture.Packages.PROTOCOL;
import static io.tagbahn.architecture.Packages.REPLICATION;
import static io.tagbahn.architecture.Packages.RESILIENCE;
import static io.tagbahn.architecture.Packages.REST_EDGE;
import static io.tagbahn.architecture.Packages.RING;
import static io.tagbahn.architecture.Packages.ROUTER;
import static io.tagbahn.architecture.Packages.RPC;
import static io.tagbahn.architecture.Packages.SECURITY;
import static io.tagbahn.architecture.Packages.SEMANTICS;
import static io.tagbahn.architecture.Packages.SEMANTICS_INTERNAL;
import static io.tagbahn.architecture.Packages.SERVER;
import static io.tagbahn.architecture.Packages.SERVICE;
import static io.tagbahn.architecture.Packages.SPARQL_EDGE;
import static io.tagbahn.architecture.Packages.STORE;
import static io.tagbahn.architecture.Packages.SWIM;
import static io.tagbahn.architecture.Packages.TCHANNEL;
import static io.tagbahn.architecture.Packages.TEXT;
import static io.tagbahn.architecture.Packages.THRIFT;
import static io.tagbahn.architecture.Packages.THRIFT_EDGE;
import static io.tagbahn.architecture.Packages.WIRE;
import static io.tagbahn.architecture.Packages.YAML;

import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import io.tagbahn.client.internal.runtime.ClientRuntime;
import io.tagbahn.client.internal.runtime.CopyRuntime;
import io.tagbahn.model.Backoff;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.server.cluster.ClusterConfig;
import io.tagbahn.server.edge.WireQueries;
import io.tagbahn.server.health.probe.Prober;
import io.tagbahn.server.node.InvalidConfig;
import io.tagbahn.server.node.ListenAddress;
import io.tagbahn.server.store.InstanceView;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Dependencies point one way: node, edges, services, features, cluster, cores, model. */
final class DependencyDirectionRules {

    /** The client's classes that map its own types to the generated ones. */
    private static final String CLIENT_WIRE =
            "io\\.tagbahn\\.client\\.internal\\.(transport|cache)\\.Thrift\\w+(\\$.*)?";

    @ArchTest
    static final ArchRule modelDependsOnTheJdkOnly = classes()
            .that()
            .resideInAPackage(MODEL)
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(MODEL, ANNOTATION, "java..", "org.jspecify..");

    @ArchTest
    static final ArchRule textDependsOnCommonsIoOnly = classes()
            .that()
            .resideInAPackage(TEXT)
            .and()
            .resideOutsideOfPackage(YAML)
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(TEXT, ANNOTATION, "java..", "org.apache.commons.io..", "org.jspecify..");

    @ArchTest
    static final ArchRule yamlReaderDependsOnSnakeYamlOnly = classes()
            .that()
            .resideInAPackage(YAML)
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(TEXT, ANNOTATION, "org.yaml.snakeyaml..", "java..", "org.jspecify..");

    @ArchTest
    static final ArchRule semanticsDependsOnTheModelOnly = noClasses()
            .that()
            .resideInAPackage(SEMANTICS)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(THRIFT, WIRE, RPC, NET, SERVER, CLIENT, BENCH, CLI);

    // The benchmarks also measure Netty and Jena directly, as baselines.
    @ArchTest
    static final ArchRule jenaStaysInSemanticsAndSparql = noClasses()
            .that()
            .resideOutsideOfPackages(SEMANTICS, SPARQL_EDGE, BENCH)
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.apache.jena..");

    @ArchTest
    static final ArchRule nettyStaysWhereProtocolsAre = noClasses()
            .that()
            .resideOutsideOfPackages(RPC, NET, GOSSIP, DNS_EDGE, HTTP_EDGE, PROBE, ROUTER, KUBERNETES, BENCH)
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.netty..");

    @ArchTest
    static final ArchRule generatedTypesStayAtTheWire = noClasses()
            .that()
            .resideOutsideOfPackages(THRIFT, WIRE, THRIFT_EDGE, PEER_EDGE, TCHANNEL, BENCH)
            .and(not(type(WireQueries.class)))
            .and()
            .haveNameNotMatching(CLIENT_WIRE)
            .should()
            .dependOnClassesThat()
            .resideInAPackage(THRIFT);

    @ArchTest
    static final ArchRule thriftLibraryStaysAtTheWire = noClasses()
            .that()
            .resideOutsideOfPackages(THRIFT, WIRE, RPC, EDGE, TCHANNEL, BENCH)
            .and()
            .haveNameNotMatching(CLIENT_WIRE)
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.apache.thrift..");

    @ArchTest
    static final ArchRule wireAndRpcKnowNeitherSemanticsNorEitherSide = noClasses()
            .that()
            .resideInAnyPackage(THRIFT, WIRE, RPC, NET, CONCURRENT)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(SEMANTICS, SERVER, CLIENT, BENCH, CLI);

    @ArchTest
    static final ArchRule clientDoesNotKnowTheServer = noClasses()
            .that()
            .resideInAPackage(CLIENT)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(SERVER, BENCH, CLI);

    @ArchTest
    static final ArchRule resilienceDependsOnTheJdkAndBackoffOnly = classes()
            .that()
            .resideInAPackage(RESILIENCE)
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(RESILIENCE, ANNOTATION, "java..", "org.jspecify..")
                    .or(type(Backoff.class)));

    @ArchTest
    static final ArchRule clientImplementationDependsDownwards = downwards(
            "io.tagbahn.client.internal",
            List.of(
                    Set.of("calls"),
                    Set.of("runtime"),
                    Set.of("inference"),
                    Set.of("hosts", "watches"),
                    Set.of("cache", "leases"),
                    Set.of("transport", "config")));

    @ArchTest
    static final ArchRule clientInferenceDependsDownwards = downwards(
            "io.tagbahn.client.internal.inference",
            List.of(Set.of("copy", "index"), Set.of("selectors", "reports"), Set.of("mirror")));

    @ArchTest
    static final ArchRule semanticsEngineDependsDownwards = downwards(
            "io.tagbahn.semantics.internal",
            List.of(
                    Set.of("ranking"),
                    Set.of("matching", "impact"),
                    Set.of("reasoning", "parsing"),
                    Set.of("selection"),
                    Set.of("closure"),
                    Set.of("query", "shapes"),
                    Set.of("sparql"),
                    Set.of("axioms"),
                    Set.of("view", "rules"),
                    Set.of("local"),
                    Set.of("description"),
                    Set.of("syntax"),
                    Set.of("limits")));

    // Settings, results and listeners are public API and cannot leave their package, so the engine uses them there.
    @ArchTest
    static final ArchRule clientEngineDoesNotKnowTheClassesThatWrapIt = noClasses()
            .that()
            .resideInAPackage(CLIENT_INTERNAL)
            .should()
            .dependOnClassesThat(resideOutsideOfPackage(CLIENT_INTERNAL)
                    .and(belongTo(containAnyFieldsThat(rawType(resideInAPackage(CLIENT_INTERNAL))))));

    // The engine of semantics likewise uses queries, ontologies and limits.
    @ArchTest
    static final ArchRule semanticsEngineDoesNotKnowTheClassesThatWrapIt = noClasses()
            .that()
            .resideInAPackage(SEMANTICS_INTERNAL)
            .should()
            .dependOnClassesThat(
                    belongToAnyOf(Closure.class, Description.class, OntologyReader.class, Reasoning.class));

    @ArchTest
    static final ArchRule onlyTheClientUsesTheLowerLayersOfItsEngine = noClasses()
            .that()
            .resideOutsideOfPackages("io.tagbahn.client", CLIENT_INTERNAL)
            .should()
            .dependOnClassesThat(resideInAPackage(CLIENT_INTERNAL)
                    .and(resideOutsideOfPackage("io.tagbahn.client.internal.[calls|runtime|hosts|config]")));

    @ArchTest
    static final ArchRule callersAndLibrariesReachTheEngineThroughItsInterfaces = noClasses()
            .that()
            .resideOutsideOfPackages("io.tagbahn.client", "io.tagbahn.client.internal.runtime")
            .should()
            .dependOnClassesThat(belongToAnyOf(ClientRuntime.class, CopyRuntime.class));

    @ArchTest
    static final ArchRule clientDoesNotKnowTheCallsBuiltOnIt = noClasses()
            .that()
            .resideInAPackage(CLIENT)
            .and()
            .resideOutsideOfPackages(CALLS, CALLS_INTERNAL)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(CALLS, CALLS_INTERNAL);

    @ArchTest
    static final ArchRule serverDoesNotKnowTheClient = noClasses()
            .that()
            .resideInAPackage(SERVER)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(CLIENT, BENCH, CLI);

    // A node never loads the importer or the Kubernetes client.
    @ArchTest
    static final ArchRule onlyTheImportCommandUsesTheImporter = noClasses()
            .that()
            .resideOutsideOfPackages(IMPORTER, "io.tagbahn.cli.sync")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(IMPORTER);

    @ArchTest
    static final ArchRule kubernetesClientStaysInItsSource = noClasses()
            .that()
            .resideOutsideOfPackage(KUBERNETES)
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.fabric8..");

    @ArchTest
    static final ArchRule importerIsAnApplicationOfTheClient = noClasses()
            .that()
            .resideInAPackage(IMPORTER)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(SERVER, ROUTER, BENCH, CLI);

    @ArchTest
    static final ArchRule nothingDependsOnTheCommandLine = noClasses()
            .that()
            .resideOutsideOfPackage(CLI)
            .should()
            .dependOnClassesThat()
            .resideInAPackage(CLI);

    @ArchTest
    static final ArchRule coresKnowNothingAboveThem = noClasses()
            .that()
            .resideInAnyPackage(STORE, RING, SWIM, REPLICATION)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    CLUSTER,
                    CACHE,
                    INFERENCE,
                    FEATURE_REPLICATION,
                    GOSSIP,
                    SERVICE,
                    EDGE,
                    NODE,
                    PROBE,
                    THRIFT,
                    WIRE,
                    RPC,
                    NET);

    @ArchTest
    static final ArchRule storeDoesNotKnowTheOtherCores = noClasses()
            .that()
            .resideInAPackage(STORE)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(RING, SWIM, REPLICATION);

    @ArchTest
    static final ArchRule ringDoesNotKnowTheOtherCores = noClasses()
            .that()
            .resideInAPackage(RING)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(STORE, SWIM, REPLICATION);

    @ArchTest
    static final ArchRule swimDoesNotKnowTheOtherCores = noClasses()
            .that()
            .resideInAPackage(SWIM)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(STORE, RING, REPLICATION);

    @ArchTest
    static final ArchRule replicationDoesNotKnowMembership = noClasses()
            .that()
            .resideInAPackage(REPLICATION)
            .should()
            .dependOnClassesThat()
            .resideInAPackage(SWIM);

    @ArchTest
    static final ArchRule admissionKnowsNoOtherPartOfTheServer = noClasses()
            .that()
            .resideInAPackage(ADMISSION)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    STORE,
                    RING,
                    SWIM,
                    REPLICATION,
                    CLUSTER,
                    CACHE,
                    INFERENCE,
                    FEATURE_REPLICATION,
                    GOSSIP,
                    SERVICE,
                    EDGE,
                    NODE,
                    THRIFT,
                    WIRE,
                    RPC,
                    NET);

    @ArchTest
    static final ArchRule healthKnowsNoOtherPartOfTheServer = noClasses()
            .that()
            .resideInAPackage(HEALTH)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    STORE,
                    RING,
                    SWIM,
                    REPLICATION,
                    CLUSTER,
                    CACHE,
                    INFERENCE,
                    FEATURE_REPLICATION,
                    GOSSIP,
                    SERVICE,
                    EDGE,
                    NODE,
                    PROBE,
                    THRIFT,
                    WIRE,
                    RPC,
                    NET);

    // A probe only talks to an instance, so it needs none of the registry's data.
    @ArchTest
    static final ArchRule probesKnowNothingOfTheRegistry = noClasses()
            .that()
            .resideInAPackage(PROBE)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    STORE,
                    RING,
                    SWIM,
                    REPLICATION,
                    CLUSTER,
                    CACHE,
                    INFERENCE,
                    FEATURE_REPLICATION,
                    GOSSIP,
                    SERVICE,
                    EDGE,
                    NODE,
                    THRIFT,
                    WIRE,
                    RPC,
                    NET);

    @ArchTest
    static final ArchRule clusterAndFeaturesKnowNothingAboveThem = noClasses()
            .that()
            .resideInAnyPackage(CLUSTER, CACHE, INFERENCE, FEATURE_REPLICATION)
            .should()
            .dependOnClassesThat(
                    resideInAnyPackage(GOSSIP, PROBE, SERVICE, EDGE, NODE).and(not(type(Prober.class))));

    @ArchTest
    static final ArchRule gossipKnowsMembersOnly = noClasses()
            .that()
            .resideInAPackage(GOSSIP)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(STORE, RING, REPLICATION, SERVICE, EDGE, NODE, THRIFT, WIRE, RPC, NET);

    // Key handling is independent of what the keys protect.
    @ArchTest
    static final ArchRule securityKnowsTheTransportOnly = noClasses()
            .that()
            .resideInAPackage(SECURITY)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    STORE,
                    RING,
                    SWIM,
                    REPLICATION,
                    CLUSTER,
                    CACHE,
                    INFERENCE,
                    FEATURE_REPLICATION,
                    GOSSIP,
                    SERVICE,
                    EDGE,
                    NODE,
                    THRIFT,
                    WIRE,
                    "io.netty..");

    @ArchTest
    static final ArchRule serviceKnowsNothingAboveIt = noClasses()
            .that()
            .resideInAPackage(SERVICE)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(EDGE, NODE);

    // InstanceView is part of the services' results: it caches each edge's encoding of an instance.
    @ArchTest
    static final ArchRule edgesCallTheServiceOnly = noClasses()
            .that()
            .resideInAPackage(EDGE)
            .and()
            .resideOutsideOfPackage(PEER_EDGE)
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                            STORE, RING, SWIM, REPLICATION, CLUSTER, CACHE, INFERENCE, FEATURE_REPLICATION, NODE)
                    .and(not(type(InstanceView.class)))
                    .as("lie behind the service"));

    // A call from another node reaches this node's local roles only, so it cannot be forwarded to a third.
    @ArchTest
    static final ArchRule callsOfNodesAreNotForwarded = noClasses()
            .that()
            .resideInAPackage(PEER_EDGE)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(SERVICE, RING, SWIM, REPLICATION, NODE);

    @ArchTest
    static final ArchRule apisShareOnlyTheHttpServer = slices().matching("io.tagbahn.server.edge.(*)..")
            .should()
            .notDependOnEachOther()
            .ignoreDependency(
                    resideInAnyPackage(
                            REST_EDGE, SPARQL_EDGE, CONSUL_EDGE, EUREKA_EDGE, "io.tagbahn.server.edge.metrics.."),
                    resideInAnyPackage(HTTP_EDGE));

    @ArchTest
    static final ArchRule httpServerDoesNotKnowTheServices = noClasses()
            .that()
            .resideInAPackage(HTTP_EDGE)
            .should()
            .dependOnClassesThat()
            .resideInAPackage(SERVICE);

    @ArchTest
    static final ArchRule clusterKnowsNoFeature = noClasses()
            .that()
            .resideInAPackage(CLUSTER)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    CACHE, INFERENCE, "io.tagbahn.server.ontology..", ACCESS + "..", ADMISSION + "..", HEALTH + "..");

    @ArchTest
    static final ArchRule cacheKnowsNoOtherFeature = noClasses()
            .that()
            .resideInAPackage(CACHE)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(INFERENCE, FEATURE_REPLICATION, "io.tagbahn.server.watch..", ACCESS + "..");

    @ArchTest
    static final ArchRule clusterPackagesDependDownwards = downwards(
            "io.tagbahn.server.cluster",
            List.of(
                    Set.of("write"),
                    Set.of("read", "repair"),
                    Set.of("table"),
                    Set.of("ownership"),
                    Set.of("replica"),
                    Set.of("view")));

    @ArchTest
    static final ArchRule ownershipStaysBehindTheClusterAndItsFeatures = noClasses()
            .that()
            .resideOutsideOfPackages(CLUSTER, CACHE, INFERENCE, FEATURE_REPLICATION, NODE)
            .should()
            .dependOnClassesThat()
            .resideInAPackage(OWNERSHIP);

    @ArchTest
    static final ArchRule protocolDependsOnValueTypesOnly = classes()
            .that()
            .resideInAPackage(PROTOCOL)
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(PROTOCOL, MODEL, SEMANTICS, "java..", "org.jspecify..");

    @ArchTest
    static final ArchRule rpcFoundationsDoNotKnowRpc = noClasses()
            .that()
            .resideInAnyPackage(CODEC, NET, CONCURRENT)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.tagbahn.rpc", WIRE, THRIFT);

    @ArchTest
    static final ArchRule netDoesNotKnowTheCodec = noClasses()
            .that()
            .resideInAPackage(NET)
            .should()
            .dependOnClassesThat()
            .resideInAPackage(CODEC);

    @ArchTest
    static final ArchRule concurrentKnowsNeitherNetNorTheCodec = noClasses()
            .that()
            .resideInAPackage(CONCURRENT)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(NET, CODEC);

    @ArchTest
    static final ArchRule commandLinePackagesDependDownwards = downwards(
            "io.tagbahn.cli", List.of(Set.of("bench", "sync"), Set.of("command"), Set.of("terms"), Set.of("console")));

    // RepositoryTest checks the same in the sources and POMs of the modules that are not on this class path.
    @ArchTest
    static final ArchRule nothingDependsOnTheLab =
            noClasses().should().dependOnClassesThat().resideInAPackage(LAB);

    // The engines use the value types of their API. NodeConfig exposes ClusterConfig, InvalidConfig and ListenAddress,
    // which its subpackages also use.
    @ArchTest
    static final ArchRule packagesHaveNoCycles = slices().matching("io.tagbahn.(**)")
            .should()
            .beFreeOfCycles()
            .ignoreDependency(resideInAnyPackage(CLIENT_INTERNAL), resideInAnyPackage("io.tagbahn.client", CALLS))
            .ignoreDependency(resideInAnyPackage(SEMANTICS_INTERNAL), resideInAnyPackage("io.tagbahn.semantics"))
            .ignoreDependency(resideInAnyPackage(CLUSTER), type(ClusterConfig.class))
            .ignoreDependency(resideInAnyPackage(NODE), belongToAnyOf(InvalidConfig.class, ListenAddress.class));

    /**
     * Requires the subpackages of a package to use only those in later tiers, and not the package itself. A subpackage that
     * is in no tier fails the rule.
     */
    private static ArchRule downwards(String root, List<Set<String>> tiers) {
        List<String> below = tiers.stream()
                .flatMap(Set::stream)
                .map(name -> root + "." + name + "..")
                .collect(Collectors.toCollection(ArrayList::new));
        CompositeArchRule rule = CompositeArchRule.of(classes()
                .that()
                .resideInAPackage(root + ".*..")
                .should()
                .resideInAnyPackage(below.toArray(String[]::new)));
        for (Set<String> tier : tiers) {
            tier.forEach(name -> below.remove(root + "." + name + ".."));
            for (String name : tier) {
                String own = root + "." + name + "..";
                rule = rule.and(noClasses()
                        .that()
                        .resideInAPackage(own)
                        .should()
                        .dependOnClassesThat(resideInAnyPackage(root + "..")
                                .and(not(resideInAnyPackage(own)))
                                .and(not(resideInAnyPackage(below.toArray(String[]::new))))
                                .and(not(type(ClusterConfig.class)))));
            }
        }
        return rule;
    }
}
