// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static io.tagbahn.architecture.Packages.ANNOTATION;
import static io.tagbahn.architecture.Packages.CALLS;
import static io.tagbahn.architecture.Packages.CLIENT;
import static io.tagbahn.architecture.Packages.MODEL;
import static io.tagbahn.architecture.Packages.SEMANTICS;
import static io.tagbahn.architecture.Packages.TEXT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.junit.ArchTest;
import io.tagbahn.annotation.Internal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Every public type that users of the client get is supported, or is {@link Internal}, or is in an internal package. */
final class PublicApiRules {

    private static final String INTERNAL = "io.tagbahn..internal..";
    private static final Path FROZEN = Path.of("../tests/compatibility/frozen-api.txt");

    @ArchTest
    static void everyPublicTypeIsSupportedOrInternal(JavaClasses classes) throws IOException {
        Set<String> supported = Files.readAllLines(FROZEN).stream()
                .filter(line -> line.matches("\\S+ \\S+"))
                .map(line -> line.substring(line.indexOf(' ') + 1))
                .collect(Collectors.toSet());

        assertThat(publicTypes(classes)
                        .filter(JavaClass::isTopLevelClass)
                        .filter(type -> supported.contains(type.getName()) == isInternal(type))
                        .map(JavaClass::getName))
                .as("types that need either a line in %s, or @Internal and the Javadoc tag @hidden", FROZEN)
                .isEmpty();
    }

    @ArchTest
    static void packagesOfTheApiHoldOnlySupportedTypes(JavaClasses classes) {
        assertThat(classes.that(resideInAnyPackage("io.tagbahn.client", CALLS, "io.tagbahn.semantics")).stream()
                        .filter(type -> !type.getSimpleName().equals("package-info"))
                        .filter(type -> isInternal(type) || (type.isTopLevelClass() && !isVisible(type)))
                        .map(JavaClass::getName))
                .as("types that belong in an internal package")
                .isEmpty();
    }

    @ArchTest
    static void supportedMembersExposeNoInternalType(JavaClasses classes) {
        List<String> exposing = publicTypes(classes)
                .filter(type -> !isInternal(type))
                .flatMap(type -> type.getMembers().stream())
                .filter(member -> isVisible(member) && !member.isAnnotatedWith(Internal.class))
                .filter(member -> member.getAllInvolvedRawTypes().stream().anyMatch(PublicApiRules::isInternal))
                .map(member -> member.getFullName())
                .toList();

        assertThat(exposing)
                .as("members that need @Internal, because their signatures have an internal type")
                .isEmpty();
    }

    @ArchTest
    static void publicTypesKeepGuardedByOutOfTheirClassFiles(JavaClasses classes) {
        assertThat(publicTypes(classes)
                        .flatMap(type -> type.getMembers().stream())
                        .filter(member -> member.isAnnotatedWith(GuardedBy.class))
                        .map(member -> member.getFullName()))
                .as("members that need a comment instead, because javac warns applications that lack the annotation")
                .isEmpty();
    }

    private static Stream<JavaClass> publicTypes(JavaClasses classes) {
        return classes
                .that(resideInAnyPackage(ANNOTATION, MODEL, SEMANTICS, TEXT, CLIENT))
                .that(resideOutsideOfPackage(INTERNAL))
                .stream()
                .filter(type -> withEnclosing(type).allMatch(PublicApiRules::isVisible));
    }

    private static boolean isInternal(JavaClass type) {
        return resideInAnyPackage(INTERNAL).test(type)
                || withEnclosing(type).anyMatch(each -> each.isAnnotatedWith(Internal.class));
    }

    private static boolean isVisible(HasModifiers element) {
        return element.getModifiers().contains(JavaModifier.PUBLIC)
                || element.getModifiers().contains(JavaModifier.PROTECTED);
    }

    private static Stream<JavaClass> withEnclosing(JavaClass type) {
        return Stream.concat(Stream.of(type), type.getEnclosingClass().stream().flatMap(PublicApiRules::withEnclosing));
    }
}
