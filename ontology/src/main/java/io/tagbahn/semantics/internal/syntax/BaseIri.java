// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.jena.irix.IRIException;
import org.apache.jena.irix.IRIx;
import org.jspecify.annotations.Nullable;

/**
 * An absolute IRI that resolves references as RFC 3986 does, for Jena's parsers of documents and queries.
 *
 * <p>Nodes store documents as text, so the resolution is part of the stored format. Jena's own depends on its version
 * and on a global setting. It also drops empty path segments, and takes {@code <urn:acme:card>} for a relative
 * reference if the base is a URN.
 */
public final class BaseIri extends IRIx {

    /** The end of the message of every refusal. */
    static final String MALFORMED = " is not a valid IRI";

    /** RFC 3986, appendix B, except that an empty scheme is a malformed scheme. */
    private static final Pattern COMPONENTS =
            Pattern.compile("(?:([^:/?#]*+):)?(?://([^/?#]*+))?([^?#]*+)(?:\\?([^#]*+))?(?:#(.*+))?", Pattern.DOTALL);

    /** A dot segment after the leading ones. */
    private static final Pattern INNER_DOTS = Pattern.compile("(?:\\.\\./)*+.*?/\\.\\.?(?:/|$)");

    private final String scheme;
    private final @Nullable String authority;
    private final String path;
    private final @Nullable String query;

    private BaseIri(
            String scheme, @Nullable String authority, String path, @Nullable String query, @Nullable String fragment) {
        super(scheme + ":" + (authority == null ? "" : "//" + authority) + path + (query == null ? "" : "?" + query)
                + (fragment == null ? "" : "#" + fragment));
        if (!IriSyntax.isValid(scheme, authority, path, query, fragment) || IriSyntax.isFalseUuid(str())) {
            throw malformed(str());
        }
        this.scheme = scheme;
        this.authority = authority;
        this.path = path;
        this.query = query;
    }

    /**
     * Returns an absolute IRI without its dot segments.
     *
     * @throws IRIException if it is malformed or relative
     */
    public static BaseIri of(String iri) {
        BaseIri base = absolute(components(iri));
        // Without its dots, a path may begin like an authority.
        return base.authority == null && base.path.startsWith("//") ? of(base.str()) : base;
    }

    /** @throws IRIException if the reference is malformed */
    @Override
    public BaseIri resolve(String reference) {
        Matcher parts = components(reference);
        // Section 5.2.2 lets a reference repeat the scheme of its base. Only file: is used like that.
        if (parts.group(1) != null && !(hasScheme("file") && hasScheme(parts.group(1)))) {
            return absolute(parts);
        }
        String newAuthority = parts.group(2);
        String newPath = parts.group(3);
        String newQuery = parts.group(4);
        if (!IriSyntax.isText(newPath)) {
            throw malformed(reference);
        }
        if (newAuthority != null || newPath.startsWith("/")) {
            newPath = withoutDots(newPath);
        } else if (newPath.isEmpty()) {
            newPath = path;
            newQuery = newQuery == null ? query : newQuery;
        } else {
            newPath = merged(newPath);
        }
        return new BaseIri(scheme, newAuthority == null ? authority : newAuthority, newPath, newQuery, parts.group(5));
    }

    @Override
    public BaseIri resolve(IRIx reference) {
        return resolve(reference.str());
    }

    private static Matcher components(String reference) {
        Matcher parts = COMPONENTS.matcher(reference);
        if (!parts.matches()) {
            throw malformed(reference);
        }
        return parts;
    }

    private static BaseIri absolute(Matcher parts) {
        String path = parts.group(3);
        if (parts.group(1) == null
                || !IriSyntax.isText(path)
                || !IriSyntax.suitsScheme(parts.group(1), parts.group(2), path, parts.group(4))) {
            throw malformed(parts.group());
        }
        return new BaseIri(
                parts.group(1),
                parts.group(2),
                hasInnerDots(path) ? withoutDots(path) : path,
                parts.group(4),
                parts.group(5));
    }

    private String merged(String relativePath) {
        String folder = authority != null && path.isEmpty() ? "/" : path.substring(0, path.lastIndexOf('/') + 1);
        if (hasInnerDots(relativePath)) {
            return withoutDots(folder + relativePath);
        }
        // Unlike in the RFC, leading dots do not give a root to a path that has none, such as that of a URN.
        int end = folder.length();
        int at = relativePath.startsWith("./") ? 2 : 0;
        while (relativePath.startsWith("../", at)
                || (relativePath.startsWith("..", at) && relativePath.length() == at + 2)) {
            end = end <= 1 ? end : folder.lastIndexOf('/', end - 2) + 1;
            at = Math.min(at + 3, relativePath.length());
        }
        String rest = relativePath.substring(at);
        return folder.substring(0, end) + (rest.equals(".") ? "" : rest);
    }

    private static boolean hasInnerDots(String path) {
        return path.contains("/.") && INNER_DOTS.matcher(path).lookingAt();
    }

    /** RFC 3986, section 5.2.4. */
    private static String withoutDots(String path) {
        StringBuilder result = new StringBuilder(path.length());
        for (int at = 0; at < path.length(); ) {
            boolean hasSlash = path.charAt(at) == '/';
            int slash = path.indexOf('/', at + 1);
            int end = slash < 0 ? path.length() : slash;
            String segment = path.substring(hasSlash ? at + 1 : at, end);
            if (!segment.equals(".") && !segment.equals("..")) {
                result.append(path, at, end);
            } else if (!hasSlash) {
                end++;
            } else {
                if (segment.equals("..")) {
                    result.setLength(Math.max(0, result.lastIndexOf("/")));
                }
                result.append(slash < 0 ? "/" : "");
            }
            at = end;
        }
        return result.toString();
    }

    private static IRIException malformed(String iri) {
        return new IRIException("<" + iri + ">" + MALFORMED);
    }

    @Override
    public boolean isAbsolute() {
        return str().indexOf('#') < 0;
    }

    @Override
    public boolean isRelative() {
        return false;
    }

    @Override
    public boolean isReference() {
        return true;
    }

    @Override
    public boolean hasScheme(String other) {
        return scheme.equalsIgnoreCase(other);
    }

    @Override
    public String scheme() {
        return scheme;
    }

    @Override
    public BaseIri normalize() {
        return this;
    }

    /** Returns null, which tells a writer to write the whole IRI. */
    @Override
    public @Nullable IRIx relativize(IRIx other) {
        return null;
    }

    @Override
    public boolean hasViolations() {
        return false;
    }

    @Override
    public void handleViolations(BiConsumer<Boolean, String> handler) {
        // A malformed IRI cannot be constructed.
    }

    @Override
    public Object getImpl() {
        return this;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof BaseIri iri && str().equals(iri.str());
    }

    @Override
    public int hashCode() {
        return Objects.hashCode(str());
    }
}
