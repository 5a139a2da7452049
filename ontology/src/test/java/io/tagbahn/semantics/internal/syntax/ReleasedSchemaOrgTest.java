// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The table in {@link SchemaOrgTerms} is a stored format. The recorded document uses each of its entries. */
final class ReleasedSchemaOrgTest {

    private static final Path FIXTURE =
            Path.of("../cli/src/test/resources/io/tagbahn/cli/released/5b9a6aef/selections");
    private static final Path DOCUMENT = FIXTURE.resolve("schema-org.jsonld");

    @Test
    void documentKeepsItsTags() throws IOException {
        List<Tag> recorded = Files.readAllLines(FIXTURE.resolve("schema-org.tags")).stream()
                .map(Tag::parse)
                .toList();

        assertThat(Description.read(DOCUMENT).tags()).isEqualTo(recorded);
    }

    /** A new entry would change the tags of other documents, which already use its name. */
    @Test
    void tableGainsNoEntry() throws IOException {
        String document = Files.readString(DOCUMENT);

        assertThat(matches("\"([\\w-]+):term\"", document)).containsAll(SchemaOrgTerms.PREFIXES.keySet());
        assertThat(matches("\"(\\w+)\"", document))
                .containsAll(SchemaOrgTerms.ALIASES.keySet())
                .containsAll(SchemaOrgTerms.IRI_PROPERTIES)
                .containsAll(SchemaOrgTerms.DATE_PROPERTIES);
    }

    private static List<String> matches(String regex, String document) {
        return Pattern.compile(regex)
                .matcher(document)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
