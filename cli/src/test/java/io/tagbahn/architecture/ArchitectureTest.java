// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.architecture;

import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;

/** Checks all architecture rules in one test class, because importing the classes takes longer than any rule. */
@ArchTag("extended")
@AnalyzeClasses(packages = "io.tagbahn", importOptions = ShippedClasses.class)
final class ArchitectureTest {

    @ArchTest
    static final ArchTests cores = ArchTests.in(CoresRules.class);

    @ArchTest
    static final ArchTests optionalParts = ArchTests.in(OptionalPartsRules.class);

    @ArchTest
    static final ArchTests dependencyDirection = ArchTests.in(DependencyDirectionRules.class);

    @ArchTest
    static final ArchTests names = ArchTests.in(NamesRules.class);

    @ArchTest
    static final ArchTests publicApi = ArchTests.in(PublicApiRules.class);

    @ArchTest
    static final ArchTests serialization = ArchTests.in(SerializationRules.class);

    @ArchTest
    static final ArchTests routerDependencies = ArchTests.in(RouterDependenciesRules.class);

    @ArchTest
    static final ArchTests subpackages = ArchTests.in(SubpackagesRules.class);

    @ArchTest
    static final ArchTests gateway = ArchTests.in(GatewayRules.class);

    @ArchTest
    static final ArchTests advisories = ArchTests.in(AdvisoryRules.class);
}
