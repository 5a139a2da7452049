// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.description;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The generated IRI of a node that a description owns.
 *
 * <pre>
 * PROVIDER~dDIGEST-COUNT             the provider
 * PROVIDER~dDIGEST-COUNT-b0          a blank node
 * PROVIDER~dDIGEST-COUNT-r%23plan    the relative IRI #plan
 * </pre>
 *
 * <p>Every owned statement thus says how many there are, whichever of them a caller can see. After an IRI that ends
 * with its host or port, {@code /~h} replaces {@code ~d}.
 *
 * @param description the provider's generated IRI, which identifies the description
 * @param statements the number of tags whose subject the description owns
 * @param node what follows the provider's generated IRI
 */
public record OwnedIri(String description, int statements, String node) {

    /** Stands in for the IRI of a provider that has no absolute one. */
    private static final String UNNAMED = "urn:tagbahn:provider";

    private static final int DIGEST_CHARS = 20;
    private static final String BLANK = "-b";
    private static final String RELATIVE = "-r";
    private static final int COUNT_DIGITS_MAX = 6;
    private static final Pattern RELATIVE_NODE = Pattern.compile(RELATIVE + "[\\w.*%-]*+");
    private static final Pattern ENDS_WITH_AUTHORITY = Pattern.compile("[^:]++://[^/?#]*+");

    static String ofProvider(String original, String digest, int statements) {
        return original + (ENDS_WITH_AUTHORITY.matcher(original).matches() ? "/~h" : "~d")
                + digest.substring(0, DIGEST_CHARS) + "-" + statements;
    }

    /** Returns the IRI of a description's own copy of a named part. */
    public static String ofCopy(String description, String part) {
        return description + relativeNode(part);
    }

    /** Returns an IRI for some of a provider's hosts, which has the same original as the provider. */
    public static String ofGroup(String provider, String identity) {
        return ofProvider(
                parse(provider).map(OwnedIri::originalProvider).orElse(provider), BlankNodeOrder.digest(identity), 1);
    }

    /** Returns the stand-in for a provider's relative IRI. */
    static String unnamed(String reference) {
        return reference.isEmpty() ? UNNAMED : UNNAMED + relativeNode(reference);
    }

    /** Returns whether an {@link #originalProvider} only stands in for a relative IRI or a blank node. */
    public static boolean isUnnamed(String provider) {
        return provider.equals(UNNAMED) || provider.startsWith(UNNAMED + RELATIVE);
    }

    static String blankNode(int number) {
        return BLANK + number;
    }

    static String relativeNode(String reference) {
        return RELATIVE + URLEncoder.encode(reference, StandardCharsets.UTF_8);
    }

    /** Returns empty for an IRI that no description has generated. */
    public static Optional<OwnedIri> parse(String iri) {
        int mark = iri.indexOf('~') < 0 ? -1 : iri.lastIndexOf('~');
        if (mark <= 0 || !(iri.startsWith("d", mark + 1) || iri.startsWith("h", mark + 1))) {
            return Optional.empty();
        }
        int digestStart = mark + "~d".length();
        int digestEnd = digitsEnd(iri, digestStart, /* isHex= */ true);
        if (digestEnd - digestStart != DIGEST_CHARS || !iri.startsWith("-", digestEnd)) {
            return Optional.empty();
        }
        int countStart = digestEnd + 1;
        int countEnd = digitsEnd(iri, countStart, /* isHex= */ false);
        String node = iri.substring(countEnd);
        return countEnd > countStart
                        && countEnd - countStart <= COUNT_DIGITS_MAX
                        && iri.charAt(countStart) != '0'
                        && isNode(node)
                ? Optional.of(
                        new OwnedIri(iri.substring(0, countEnd), Integer.parseInt(iri, countStart, countEnd, 10), node))
                : Optional.empty();
    }

    private static int digitsEnd(String text, int start, boolean isHex) {
        for (int end = start; end < text.length(); end++) {
            char c = text.charAt(end);
            if ((c < '0' || c > '9') && (!isHex || c < 'a' || c > 'f')) {
                return end;
            }
        }
        return text.length();
    }

    private static boolean isNode(String node) {
        return node.startsWith(BLANK)
                ? node.length() > BLANK.length() && digitsEnd(node, BLANK.length(), /* isHex= */ false) == node.length()
                : node.isEmpty() || RELATIVE_NODE.matcher(node).matches();
    }

    public static boolean isOwned(Iri iri) {
        return parse(iri.value()).isPresent();
    }

    /** Returns the subject of a tag in canonical spelling, if a description owns it. */
    public static Optional<OwnedIri> subjectOf(String tag) {
        int end = tag.startsWith("<") && tag.indexOf('~') >= 0 ? tag.indexOf('>') : -1;
        return end < 0 ? Optional.empty() : parse(tag.substring(1, end));
    }

    public boolean isProvider() {
        return node.isEmpty();
    }

    public boolean isBlank() {
        return node.startsWith(BLANK);
    }

    /** Returns the IRI from which the provider's was generated. */
    public String originalProvider() {
        int mark = description.lastIndexOf('~');
        return description.substring(0, description.charAt(mark + 1) == 'h' ? mark - 1 : mark);
    }

    /** Returns the node's original name, as a Turtle term. */
    String original() {
        if (!isProvider()) {
            return isBlank() ? "_:" + node.substring(1) : reference(node);
        }
        String provider = originalProvider();
        if (provider.startsWith(UNNAMED + RELATIVE)) {
            return reference(provider.substring(UNNAMED.length()));
        }
        return provider.equals(UNNAMED) ? "<>" : "<" + provider + ">";
    }

    private static String reference(String relativeNode) {
        String encoded = relativeNode.substring(RELATIVE.length());
        try {
            String decoded = URLDecoder.decode(encoded, StandardCharsets.UTF_8);
            new Iri(UNNAMED + decoded);
            return "<" + decoded + ">";
        } catch (IllegalArgumentException | InvalidArgument e) {
            return "<" + encoded + ">"; // a hand-made tag, which could hide control characters
        }
    }
}
