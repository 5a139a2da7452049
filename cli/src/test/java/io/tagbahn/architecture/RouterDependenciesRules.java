// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static io.tagbahn.architecture.Packages.BENCH;
import static io.tagbahn.architecture.Packages.CLI;
import static io.tagbahn.architecture.Packages.SERVER;

import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** The router is an application of the client, and its core knows no protocol. */
final class RouterDependenciesRules {

    private static final String CORE = "io.tagbahn.router";
    private static final String ALL = CORE + "..";
    private static final String HTTP = CORE + ".http..";

    @ArchTest
    static final ArchRule routerDoesNotKnowTheServer = noClasses()
            .that()
            .resideInAPackage(ALL)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(SERVER, BENCH, CLI);

    @ArchTest
    static final ArchRule coreKnowsNoProtocol = noClasses()
            .that()
            .resideInAPackage(CORE)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(HTTP, CORE + ".routes..", CORE + ".tchannel..");

    @ArchTest
    static final ArchRule vertxStaysInTheHttpProxy = noClasses()
            .that()
            .resideOutsideOfPackage(HTTP)
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.vertx..");
}
