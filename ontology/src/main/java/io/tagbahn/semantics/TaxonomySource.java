// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.annotation.Internal;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.OntologyDocument;
import io.tagbahn.semantics.internal.syntax.TurtleOutput;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * Keeps the YAML of a taxonomy in comments at the end of the Turtle that was compiled from it.
 *
 * <p>As part of the stored document, the YAML reaches every node, disk and snapshot, including those of older releases.
 * The last line is a checksum of all the others, so that Turtle which someone has edited no longer claims this source.
 */
public final class TaxonomySource {

    /** Every release has begun the Turtle with this line, so it must not change. */
    public static final String FIRST_LINE = "# Compiled from a YAML taxonomy by Tagbahn.\n";

    private static final String HEADING = "\n# The taxonomy as it was uploaded:";
    private static final String MARGIN = "\n#| ";
    private static final int CHECKSUM_BYTES = checksumLine(0).length();
    private static final int PART_CHARS = 8_192;
    private static final Pattern ESCAPE = Pattern.compile("%([0-9a-f]{4})");

    private TaxonomySource() {}

    /**
     * Returns whether a stored document was compiled from a taxonomy, whether or not it still has the YAML.
     *
     * @hidden
     */
    @Internal
    public static boolean isCompiled(byte[] document) {
        return document.length >= FIRST_LINE.length() && hasAt(document, 0, FIRST_LINE);
    }

    /**
     * Ends a document with its source.
     *
     * @hidden
     */
    @Internal
    public static void append(String yaml, TurtleOutput turtle) {
        StringBuilder part = new StringBuilder(HEADING + MARGIN);
        for (int i = 0; i < yaml.length(); i++) {
            char c = yaml.charAt(i);
            if (c == '\n') {
                part.append(MARGIN);
            } else if (c == '%' || c == '\uFEFF' || Character.isISOControl(c)) {
                part.append('%').append(HexFormat.of().toHexDigits(c));
            } else {
                part.append(c);
            }
            if (part.length() >= PART_CHARS && !Character.isHighSurrogate(c)) {
                turtle.append(part.toString());
                part.setLength(0);
            }
        }
        turtle.append(part.toString());
        turtle.append(checksumLine(turtle.checksum()));
    }

    private static String checksumLine(long checksum) {
        return "\n# CRC-32 " + HexFormat.of().toHexDigits((int) checksum) + "\n";
    }

    /**
     * Returns a stored taxonomy as the YAML that was uploaded, in UTF-8.
     *
     * @throws NotFound if the document does not have it
     */
    public static OntologyDocument require(OntologyDocument stored) {
        byte[] yaml = of(stored.document())
                .orElseThrow(
                        () -> new NotFound("ontology " + stored.info().iri().value()
                                + " has no YAML, because it was uploaded as RDF or to an older release; "
                                + "get it as it is stored"));
        return new OntologyDocument(stored.info(), yaml, OntologyReader.YAML);
    }

    /**
     * Returns the YAML from which a stored document was compiled, in UTF-8. Empty if the document was uploaded as RDF,
     * or compiled by a release that did not keep the YAML.
     *
     * @hidden
     */
    @Internal
    public static Optional<byte[]> of(byte[] document) {
        int end = document.length - CHECKSUM_BYTES;
        if (end < 0) {
            return Optional.empty();
        }
        CRC32 checksum = new CRC32();
        checksum.update(document, 0, end);
        if (!hasAt(document, end, checksumLine(checksum.getValue()))) {
            return Optional.empty();
        }
        String first = HEADING + MARGIN;
        for (int start = end; start >= first.length(); start--) {
            if (hasAt(document, start - first.length(), first)) {
                String lines = new String(document, start, end - start, StandardCharsets.UTF_8).replace(MARGIN, "\n");
                return Optional.of(ESCAPE.matcher(lines)
                        .replaceAll(escape ->
                                Matcher.quoteReplacement(Character.toString(HexFormat.fromHexDigits(escape.group(1)))))
                        .getBytes(StandardCharsets.UTF_8));
            }
        }
        return Optional.empty();
    }

    private static boolean hasAt(byte[] document, int offset, String ascii) {
        for (int i = 0; i < ascii.length(); i++) {
            if (document[offset + i] != ascii.charAt(i)) {
                return false;
            }
        }
        return true;
    }
}
