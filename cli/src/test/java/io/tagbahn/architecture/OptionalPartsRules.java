// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.stream.Stream;

/** The core depends on no optional part, which the start of architecture.md names. Nor may it depend on any other package that is not listed here. */
final class OptionalPartsRules {

    private static final DescribedPredicate<JavaClass> FOUNDATIONS = below(
            "io.tagbahn.",
            "annotation",
            "model",
            "text..",
            "semantics..",
            "thrift..",
            "wire",
            "rpc..",
            "net",
            "concurrent");
    private static final DescribedPredicate<JavaClass> RING = below(
            "io.tagbahn.server.",
            "ring",
            "swim",
            "gossip",
            "store",
            "replication",
            "cluster..",
            "changes",
            "protocol",
            "limits",
            "security",
            "trace");
    private static final DescribedPredicate<JavaClass> CLIENT = below(
                    "io.tagbahn.", "client", "client.internal..", "client.resilience")
            .and(resideOutsideOfPackage(Packages.CALLS_INTERNAL));
    private static final DescribedPredicate<JavaClass> CORE =
            FOUNDATIONS.or(RING).or(CLIENT);

    private static final DescribedPredicate<JavaClass> REQUEST_PATH =
            below("io.tagbahn.server.", "edge", "edge.thrift", "edge.peer", "service..");
    private static final DescribedPredicate<JavaClass> FEATURES = below(
            "io.tagbahn.server.",
            "access..",
            "admission..",
            "cache",
            "callers..",
            "census",
            "health..",
            "impact",
            "inference..",
            "listing",
            "namespace..",
            "ontology..",
            "watch");
    private static final DescribedPredicate<JavaClass> LIBRARIES = resideOutsideOfPackage("io.tagbahn..");

    @ArchTest
    static final ArchRule ringAndClientDependOnlyOnTheCore =
            classes().that(CORE).should().onlyDependOnClassesThat(CORE.or(LIBRARIES));

    @ArchTest
    static final ArchRule threeCallsDependOnNoOptionalPart = classes()
            .that(REQUEST_PATH.or(FEATURES))
            .should()
            .onlyDependOnClassesThat(REQUEST_PATH.or(FEATURES).or(CORE).or(LIBRARIES));

    private OptionalPartsRules() {}

    private static DescribedPredicate<JavaClass> below(String prefix, String... names) {
        return resideInAnyPackage(Stream.of(names).map(prefix::concat).toArray(String[]::new));
    }
}
