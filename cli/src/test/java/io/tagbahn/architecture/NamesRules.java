// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.GeneralCodingRules.ACCESS_STANDARD_STREAMS;
import static io.tagbahn.architecture.Packages.BENCH;
import static io.tagbahn.architecture.Packages.CLI;
import static io.tagbahn.architecture.Packages.THRIFT;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Class names are specific nouns, every package is null-marked, and libraries log instead of printing. */
final class NamesRules {

    @ArchTest
    static final ArchRule namesSayWhatThingsAre = noClasses()
            .that()
            .resideOutsideOfPackage(THRIFT)
            .should()
            .haveNameMatching(".*\\b(Abstract\\w+|\\w*(Impl|Manager|Utils?|Helper|Processor))");

    @ArchTest
    static final ArchRule librariesDoNotPrint =
            noClasses().that().resideOutsideOfPackages(CLI, BENCH).should(ACCESS_STANDARD_STREAMS);

    @ArchTest
    static void everyPackageIsNullMarked(JavaClasses classes) {
        List<String> unmarked = classes.getPackage("io.tagbahn").getSubpackagesInTree().stream()
                .filter(each -> !each.getClasses().isEmpty() && !each.getName().startsWith("io.tagbahn.thrift"))
                .filter(each -> !each.isAnnotatedWith(NullMarked.class))
                .map(JavaPackage::getName)
                .toList();
        assertThat(unmarked).isEmpty();
    }
}
