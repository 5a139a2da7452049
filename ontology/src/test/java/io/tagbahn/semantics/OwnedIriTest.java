// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.semantics.internal.description.OwnedIri;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

final class OwnedIriTest {

    private static final long SEED = Long.getLong("owned.seed", 1);
    private static final Pattern GRAMMAR =
            Pattern.compile("(.+~[dh][0-9a-f]{20}-([1-9][0-9]{0,5}))(|-b[0-9]+|-r[\\w.*%-]*)");
    private static final String CHARACTERS = "~dhbr-019afgA%.*#/";

    @Test
    void parserAcceptsExactlyTheGrammar() {
        Random random = new Random(SEED);
        List<String> providers = List.of("", "urn:a", "https://shop.example/~d");
        List<String> endings = List.of("1", "123456", "9-b0", "12-r", "12-r%23plan");
        for (int round = 0; round < 20_000; round++) {
            StringBuilder iri = new StringBuilder(providers.get(random.nextInt(providers.size()))
                    + "~d0123456789abcdef0123-"
                    + endings.get(random.nextInt(endings.size())));
            for (int edits = random.nextInt(3); edits > 0; edits--) {
                int at = random.nextInt(iri.length() + 1);
                int from = random.nextInt(CHARACTERS.length());
                iri.replace(at, at + random.nextInt(2), CHARACTERS.substring(from, from + random.nextInt(2)));
            }

            Matcher parts = GRAMMAR.matcher(iri);
            Optional<OwnedIri> expected = parts.matches()
                    ? Optional.of(new OwnedIri(parts.group(1), Integer.parseInt(parts.group(2)), parts.group(3)))
                    : Optional.empty();
            assertThat(OwnedIri.parse(iri.toString()))
                    .as("seed %d: %s", SEED, iri)
                    .isEqualTo(expected);
        }
    }
}
