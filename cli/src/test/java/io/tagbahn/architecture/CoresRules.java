// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static io.tagbahn.architecture.Packages.ACCESS;
import static io.tagbahn.architecture.Packages.ADMISSION;
import static io.tagbahn.architecture.Packages.CACHE;
import static io.tagbahn.architecture.Packages.CALLS;
import static io.tagbahn.architecture.Packages.CALLS_INTERNAL;
import static io.tagbahn.architecture.Packages.CLUSTER;
import static io.tagbahn.architecture.Packages.EDGE;
import static io.tagbahn.architecture.Packages.FEATURE_REPLICATION;
import static io.tagbahn.architecture.Packages.HEALTH;
import static io.tagbahn.architecture.Packages.INFERENCE;
import static io.tagbahn.architecture.Packages.MODEL;
import static io.tagbahn.architecture.Packages.PROBE;
import static io.tagbahn.architecture.Packages.PROTOCOL;
import static io.tagbahn.architecture.Packages.REPLICATION;
import static io.tagbahn.architecture.Packages.RESILIENCE;
import static io.tagbahn.architecture.Packages.RING;
import static io.tagbahn.architecture.Packages.SEMANTICS;
import static io.tagbahn.architecture.Packages.SERVICE;
import static io.tagbahn.architecture.Packages.STORE;
import static io.tagbahn.architecture.Packages.SWIM;
import static io.tagbahn.architecture.Packages.WIRE;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/** Cores do no I/O and start no threads. Time and randomness are injected. */
final class CoresRules {

    private static final Map<String, Set<String>> AMBIENT = Map.of(
            System.class.getName(), Set.of("nanoTime", "currentTimeMillis", "getenv", "getProperty"),
            Instant.class.getName(), Set.of("now"),
            InstantSource.class.getName(), Set.of("system"),
            Clock.class.getName(), Set.of("systemUTC", "systemDefaultZone", "system"),
            Math.class.getName(), Set.of("random"),
            UUID.class.getName(), Set.of("randomUUID"),
            ThreadLocalRandom.class.getName(), Set.of("current"),
            Random.class.getName(), Set.of("<init>"),
            SplittableRandom.class.getName(), Set.of("<init>"));

    @ArchTest
    static final ArchRule coresDoNoInputOrOutput = noClasses()
            .that()
            .resideInAnyPackage(STORE, RING, SWIM, REPLICATION, RESILIENCE, ADMISSION, HEALTH, ACCESS)
            .should()
            .dependOnClassesThat(new DescribedPredicate<>("do I/O") {
                @Override
                public boolean test(JavaClass used) {
                    // Records and enums refer to Serializable implicitly.
                    // An InetAddress is a plain value unless its name is resolved.
                    return (Set.of("java.net", "java.nio.channels", "java.nio.file")
                                            .contains(used.getPackageName())
                                    && !used.getSimpleName().equals("InetAddress"))
                            || (used.getPackageName().equals("java.io")
                                    && !used.getSimpleName().equals("Serializable"));
                }
            });

    @ArchTest
    static final ArchRule coresStartNoThreads = noClasses()
            .that()
            .resideInAnyPackage(STORE, RING, SWIM, REPLICATION, RESILIENCE, ADMISSION, HEALTH, ACCESS)
            .should()
            .dependOnClassesThat(new DescribedPredicate<>("run threads or wait for them") {
                @Override
                public boolean test(JavaClass used) {
                    // Concurrent maps are allowed: other threads read them while one owner writes.
                    return used.getName().equals("java.lang.Thread")
                            || used.getPackageName().equals("io.tagbahn.concurrent")
                            || (used.getPackageName().startsWith("java.util.concurrent")
                                    && !used.getSimpleName().startsWith("Concurrent"));
                }
            });

    @ArchTest
    static final ArchRule ownershipMachineIsPure = noClasses()
            .that()
            .haveNameMatching(
                    ".*\\.ownership\\.(Ownership(Machine|Event|Effect|State)|Coverage|RingHistory|LostMembers|ReturningMembers|BrokenLinks).*")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.tagbahn.concurrent..", "java.util.concurrent..", "org.slf4j..", "..cluster.replica..", STORE);

    @ArchTest
    static final ArchRule coresAreGivenTimeAndRandomness = noClasses()
            .that()
            .resideInAnyPackage(
                    STORE,
                    RING,
                    SWIM,
                    REPLICATION,
                    RESILIENCE,
                    ADMISSION,
                    HEALTH,
                    ACCESS,
                    MODEL,
                    SEMANTICS,
                    WIRE,
                    PROTOCOL)
            .should()
            .accessTargetWhere(ambient());

    @ArchTest
    static final ArchRule shellsAreGivenTimeAndRandomness = noClasses()
            .that()
            .resideInAnyPackage(CLUSTER, CACHE, INFERENCE, FEATURE_REPLICATION, PROBE, SERVICE, EDGE)
            .should()
            .accessTargetWhere(ambient());

    // Exceptions: CallerRuntime is the composition root, and Here reads the process's location from its environment.
    @ArchTest
    static final ArchRule callsAreGivenTimeAndRandomness = noClasses()
            .that()
            .resideInAnyPackage(CALLS, CALLS_INTERNAL)
            .and()
            .haveNameNotMatching(".*\\.calls\\.(CallerRuntime|Here)")
            .should()
            .accessTargetWhere(ambient());

    private static DescribedPredicate<JavaAccess<?>> ambient() {
        return new DescribedPredicate<>("time, randomness or settings come from the JVM") {
            @Override
            public boolean test(JavaAccess<?> access) {
                return AMBIENT.getOrDefault(access.getTargetOwner().getName(), Set.of())
                        .contains(access.getTarget().getName());
            }
        };
    }
}
