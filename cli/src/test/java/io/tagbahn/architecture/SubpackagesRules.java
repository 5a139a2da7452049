// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.tagbahn.server.node.InvalidConfig;
import io.tagbahn.server.node.ListenAddress;

/** The subpackages of the command line and of the node depend one way. */
final class SubpackagesRules {

    @ArchTest
    static final ArchRule commandLineIsLayered = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("entry")
            .definedBy("io.tagbahn.cli")
            .layer("bench")
            .definedBy("io.tagbahn.cli.bench")
            .layer("sync")
            .definedBy("io.tagbahn.cli.sync")
            .layer("command")
            .definedBy("io.tagbahn.cli.command")
            .layer("terms")
            .definedBy("io.tagbahn.cli.terms")
            .layer("console")
            .definedBy("io.tagbahn.cli.console")
            .whereLayer("entry")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("bench")
            .mayOnlyBeAccessedByLayers("entry")
            .whereLayer("sync")
            .mayOnlyBeAccessedByLayers("entry")
            .whereLayer("command")
            .mayOnlyBeAccessedByLayers("entry", "bench", "sync")
            .whereLayer("console")
            .mayNotAccessAnyLayer();

    @ArchTest
    static final ArchRule theClusterCommandAndItsHarnessKnowNoScenario = noClasses()
            .that()
            .resideInAnyPackage("io.tagbahn.cli.command", "io.tagbahn.bench.process")
            .should()
            .dependOnClassesThat(resideInAPackage("io.tagbahn.bench.chaos.."));

    // InvalidConfig and ListenAddress are public API and cannot leave their package.
    @ArchTest
    static final ArchRule settingsAndFilesDoNotKnowTheNode = noClasses()
            .that()
            .resideInAnyPackage("io.tagbahn.server.node.config", "io.tagbahn.server.node.disk")
            .should()
            .dependOnClassesThat(resideInAPackage("io.tagbahn.server.node")
                    .and(not(belongToAnyOf(InvalidConfig.class, ListenAddress.class))));

    private SubpackagesRules() {}
}
