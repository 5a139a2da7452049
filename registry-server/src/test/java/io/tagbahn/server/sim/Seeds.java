// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.sim;

import io.tagbahn.testsupport.Suites;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/**
 * Runs a test for consecutive seeds. The first seed runs in the test's own suite, and the slow suite runs the others.
 * {@code -Dcluster.seeds=N} runs N seeds instead, starting after {@code -Dcluster.seed=S}.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Tag(Suites.SPLIT)
@ParameterizedTest(name = "seed {0}", allowZeroInvocations = true)
@ArgumentsSource(Seeds.Provider.class)
public @interface Seeds {

    int first() default 1;

    int count();

    /** How many of the seeds run in the test's own suite. */
    int always() default 1;

    /** Selects the seeds of the running suite. No other suite runs a slow test, so the slow suite runs all of its seeds. */
    final class Provider implements ArgumentsProvider {
        @Override
        public Stream<Arguments> provideArguments(ParameterDeclarations parameters, ExtensionContext context) {
            Seeds seeds = context.getRequiredTestMethod().getAnnotation(Seeds.class);
            long first = Long.getLong("cluster.seed", seeds.first() - 1L) + 1;
            LongStream all = LongStream.range(first, first + Long.getLong("cluster.seeds", seeds.count()));
            Stream<Arguments> cases = all.mapToObj(Arguments::of);
            boolean whole = System.getProperty("cluster.seeds") != null
                    || context.getTags().contains("slow");
            return whole ? cases : Suites.split(seeds.always(), cases);
        }
    }
}
