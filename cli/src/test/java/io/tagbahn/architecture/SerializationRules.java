// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.junit.ArchTest;
import java.io.Serializable;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Every exception implements {@link Serializable}, but it can be serialized only if the values of its fields can. */
final class SerializationRules {

    /** The JDK's implementations of these interfaces are serializable if their elements are. */
    private static final Set<Class<?>> COLLECTIONS = Set.of(List.class, Set.class, Map.class);

    @ArchTest
    static void publicExceptionsAreSerializable(JavaClasses classes) {
        List<JavaField> fields = classes.stream()
                .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC))
                .filter(type -> Throwable.class.isAssignableFrom(type.reflect()))
                .flatMap(SerializationRules::serializedFields)
                .distinct()
                .toList();

        assertThat(fields).isNotEmpty();
        assertThat(fields.stream()
                        .filter(field -> !isSerializable(field, new HashSet<>()))
                        .map(JavaField::getFullName))
                .as("fields of public exceptions that must either have a serializable type or be transient")
                .isEmpty();
    }

    /** Follows type arguments, the elements of arrays, and the fields of our own types. */
    private static boolean isSerializable(JavaField field, Set<JavaClass> visited) {
        for (JavaClass type : field.getAllInvolvedRawTypes()) {
            if (type.isPrimitive() || type.isEnum() || COLLECTIONS.contains(type.reflect()) || !visited.add(type)) {
                continue;
            }
            if (!Serializable.class.isAssignableFrom(type.reflect())
                    || !serializedFields(type).allMatch(each -> isSerializable(each, visited))) {
                return false;
            }
        }
        return true;
    }

    private static Stream<JavaField> serializedFields(JavaClass type) {
        return type.getAllFields().stream()
                .filter(field -> field.getOwner().getName().startsWith("io.tagbahn."))
                .filter(field -> !field.getModifiers().contains(JavaModifier.STATIC))
                .filter(field -> !field.getModifiers().contains(JavaModifier.TRANSIENT));
    }
}
