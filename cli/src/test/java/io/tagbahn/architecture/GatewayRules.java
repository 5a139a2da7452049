// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.conditions.ArchConditions.have;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static io.tagbahn.architecture.Packages.CACHE;
import static io.tagbahn.architecture.Packages.CLUSTER;
import static io.tagbahn.architecture.Packages.INFERENCE;
import static io.tagbahn.architecture.Packages.SERVICE;
import static io.tagbahn.architecture.Packages.STORE;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.callers.report.CallerRecord;
import io.tagbahn.server.census.ConceptCensus;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.cluster.read.ReadGap;
import io.tagbahn.server.cluster.read.ServiceCensus;
import io.tagbahn.server.cluster.replica.BroadcastResult;
import io.tagbahn.server.cluster.write.WriteResult;
import io.tagbahn.server.inference.ClusterInference;
import io.tagbahn.server.inference.Fallback;
import io.tagbahn.server.inference.InferenceEngine;
import io.tagbahn.server.inference.MultiTermLookupResult;
import io.tagbahn.server.inference.PatternLookupResult;
import io.tagbahn.server.inference.explain.Outcome;
import io.tagbahn.server.listing.CatalogPages;
import io.tagbahn.server.listing.RegistrationReader;
import io.tagbahn.server.listing.SharedCatalog;
import io.tagbahn.server.namespace.WriteGate;
import io.tagbahn.server.ontology.cluster.OntologyReplicator;
import io.tagbahn.server.store.InstanceView;
import io.tagbahn.server.store.Utf8;
import io.tagbahn.server.watch.Delta;
import io.tagbahn.server.watch.DeltaRequest;
import io.tagbahn.server.watch.WatchAnswer;
import io.tagbahn.server.watch.WatchHub;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** No service and no route can use registrations or ontologies without the checks of the gateway. */
final class GatewayRules {

    private static final String GATEWAY = "io.tagbahn.server.service.gateway..";

    /** Results that the gateway has already filtered, and functions of them. A type that can read does not belong here. */
    private static final DescribedPredicate<JavaClass> RESULTS = belongToAnyOf(
            BroadcastResult.class,
            Delta.class,
            DeltaRequest.class,
            Fallback.class,
            InstanceView.class,
            LookupResult.class,
            Outcome.class,
            MultiTermLookupResult.class,
            ReadGap.class,
            PatternLookupResult.class,
            ServiceCensus.Result.class,
            Utf8.class,
            WatchAnswer.class,
            WatchHub.Change.class,
            WatchHub.Update.class,
            WriteResult.class);

    private static final DescribedPredicate<JavaClass> NODE_DATA = resideInAnyPackage(
                    STORE, CLUSTER, CACHE, INFERENCE, "io.tagbahn.server.watch..", "io.tagbahn.server.health.cluster..")
            .or(belongToAnyOf(
                    StoreKeys.class,
                    WriteGate.class,
                    CallerRecord.class,
                    RegistrationReader.class,
                    CatalogPages.class,
                    SharedCatalog.class,
                    ConceptCensus.class))
            .and(not(RESULTS))
            .as("hold the data of all namespaces");

    @ArchTest
    static final ArchRule servicesUseTheGateway =
            useOnlyTheGateway(resideInAPackage(SERVICE).and(not(resideInAPackage(GATEWAY))));

    // The write routes need the whole index, because a new id must also differ from those of hidden instances.
    @ArchTest
    static final ArchRule consulReadsThroughViews = confined(
            "consul",
            "ConsulCatalog|ConsulIndex",
            "ConsulApi|ConsulView|BlockingQueries|WriteRoutes|ConsulWriter|ConsulIds");

    @ArchTest
    static final ArchRule eurekaReadsThroughViews =
            confined("eureka", "EurekaIndexes|EurekaIndex", "EurekaApi|EurekaView|ResponseCache|WriteRoutes");

    /** A context that a request has brought has an origin, by which the gateway records its lookups. */
    @ArchTest
    static final ArchRule interfacesKeepTheOriginOfARequest = noClasses()
            .that(resideInAnyPackage(SERVICE, "io.tagbahn.server.edge..").and(not(resideInAPackage(GATEWAY))))
            .and()
            .haveNameNotMatching(".*[.](DnsServer|DnsAdmission|ConsulApi|WatchRoutes|ThriftEdge)")
            .should()
            .accessField(CallContext.class, "NONE")
            .because("a lookup without an origin is not recorded; start from the request's context, or add an Origin");

    @ArchTest
    static final ArchRule ontologiesComeFromTheGateway = noClasses()
            .that(resideInAnyPackage(SERVICE, "io.tagbahn.server.edge..")
                    .and(not(resideInAnyPackage(GATEWAY, "io.tagbahn.server.edge.peer.."))))
            .should()
            .dependOnClassesThat(belongToAnyOf(OntologyReplicator.class, InferenceEngine.class, ClusterInference.class))
            .because("only the gateway checks that the ontologies are current");

    @ArchTest
    static final ArchRule ontologiesAreNotKept = noFields()
            .that()
            .areDeclaredInClassesThat(
                    resideInAnyPackage(SERVICE, "io.tagbahn.server.edge..").and(not(resideInAPackage(GATEWAY))))
            .should(have(describe(
                    "a supplier of the ontologies as their type",
                    (JavaField field) -> field.getType()
                            .getName()
                            .matches(".*Supplier<.*[.](Closure|Concepts|OntologyRepository|OntologySet)>"))))
            .because("a request must get them from the gateway, which checks that they are current");

    /** An index or a view of it lives for one step of a request. Only {@code Mirrored} holds it for longer. */
    @ArchTest
    static final ArchRule mirrorIndexesAreReachedThroughMirrored = noFields()
            .that()
            .areDeclaredInClassesThat()
            .haveNameNotMatching(".*[.]ConsulIndex")
            .should()
            .haveRawType(nameMatching("io[.]tagbahn[.]server[.]edge[.].*[.](ConsulCatalog|ConsulIds|EurekaIndexes)"))
            .because("each use of an index must say how current the index has to be");

    private GatewayRules() {}

    private static ArchRule useOnlyTheGateway(DescribedPredicate<? super JavaClass> services) {
        return noClasses()
                .that(services)
                .should()
                .dependOnClassesThat(NODE_DATA)
                .because("only the Gateway applies the caller's namespace and token; add the operation there");
    }

    private static ArchRule confined(String api, String indexes, String users) {
        String names = "io[.]tagbahn[.]server[.]edge[.]" + api + "[.](%s)([$].*)?";
        return noClasses()
                .that()
                .haveNameNotMatching(names.formatted(indexes + "|" + users))
                .should()
                .dependOnClassesThat()
                .haveNameMatching(names.formatted(indexes))
                .because("a read must go through the view that applies the caller's token");
    }

    /** A service whose method would show the entries of all namespaces to any caller. */
    private record CarelessService(Supplier<Cluster> cluster) {
        @SuppressWarnings("UnusedMethod") // ArchUnit reads its bytecode
        CompletionStage<?> entries(long deadlineNanos) {
            return cluster.get().list("", Optional.empty(), 10, deadlineNanos);
        }
    }

    @ArchTest
    static void aMethodThatBypassesTheGatewayBreaksTheRule(JavaClasses shipped) {
        JavaClasses careless = new ClassFileImporter().importClasses(CarelessService.class);

        assertThat(useOnlyTheGateway(DescribedPredicate.alwaysTrue())
                        .evaluate(careless)
                        .getFailureReport()
                        .getDetails())
                .anyMatch(violation ->
                        violation.contains("CarelessService.entries") && violation.contains("Cluster.list"));
    }
}
