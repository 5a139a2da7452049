// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.description;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A description's tags are a stored format, so each document keeps the tags that a release printed for it. */
final class ReleasedDescriptionsTest {

    private static final Path FIXTURE =
            Path.of("../cli/src/test/resources/io/tagbahn/cli/released/01d94ea4/selections");
    private static final long SEED = Long.getLong("description.seed", 1);

    @ParameterizedTest
    @ValueSource(strings = {"acme", "acme-slow", "literals", "alike"})
    void documentKeepsItsTags(String name) throws IOException {
        assertThat(Description.read(FIXTURE.resolve(name + ".ttl")).tags()).isEqualTo(recordedTags(name));
    }

    /** Each line of these documents is a whole statement. */
    @ParameterizedTest
    @ValueSource(strings = {"literals", "alike"})
    void orderOfTheStatementsDoesNotChangeTheTags(String name) throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(FIXTURE.resolve(name + ".ttl")));
        Random random = new Random(SEED);
        for (int round = 0; round < 10; round++) {
            Collections.shuffle(lines, random);
            assertThat(DescriptionTest.describe(String.join("\n", lines)).tags())
                    .as("seed %d, round %d", SEED, round)
                    .isEqualTo(recordedTags(name));
        }
    }

    private static List<Tag> recordedTags(String name) throws IOException {
        return Files.readAllLines(FIXTURE.resolve(name + ".tags")).stream()
                .map(Tag::parse)
                .toList();
    }
}
