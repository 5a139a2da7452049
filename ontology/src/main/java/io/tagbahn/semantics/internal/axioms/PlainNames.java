// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.axioms;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Tag;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * The service names and plain tags that a closure mentions, as {@code urn:tagbahn:service:NAME} and
 * {@code urn:tagbahn:tag:NAME}. Immutable.
 *
 * <p>The terms are indexed once per closure, whether they are registered or not, so a name that no ontology mentions
 * costs nothing. A registry has one key space for names and tags, so a tag's term also covers the service of that name.
 */
public final class PlainNames {

    private static final String SERVICE = "urn:tagbahn:service:";
    private static final String TAG = "urn:tagbahn:tag:";
    private static final String UNESCAPED = "-._~:@/+=,";

    private final Map<String, List<Iri>> termsByName = new HashMap<>();

    /** @param terms all terms that occur in axioms */
    public PlainNames(Collection<String> terms) {
        for (String term : terms) {
            if (isTerm(term)) {
                termsByName
                        .computeIfAbsent(name(term), fresh -> new ArrayList<>(1))
                        .add(new Iri(term));
            }
        }
    }

    public static String serviceTerm(String name) {
        return SERVICE + escape(name);
    }

    public static String tagTerm(String name) {
        return TAG + escape(name);
    }

    /** Returns whether an IRI stands for a service name or a plain tag. */
    public static boolean isTerm(String iri) {
        return isService(iri) || iri.startsWith(TAG);
    }

    /** Returns whether a term stands for a service name, and thus not for a tag of that spelling. */
    public static boolean isService(String iri) {
        return iri.startsWith(SERVICE);
    }

    /** Returns the name that a term stands for. */
    public static String name(String term) {
        String name = term.substring((isService(term) ? SERVICE : TAG).length());
        return name.indexOf('%') < 0 ? name : URLDecoder.decode(name.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private static String escape(String name) {
        StringBuilder out = new StringBuilder();
        for (byte octet : name.getBytes(StandardCharsets.UTF_8)) {
            if (octet > 0 && (Character.isLetterOrDigit(octet) || UNESCAPED.indexOf(octet) >= 0)) {
                out.append((char) octet);
            } else {
                out.append('%').append(HexFormat.of().withUpperCase().toHexDigits(octet));
            }
        }
        return out.toString();
    }

    /** Returns the terms for a name, as a service or as a tag. Empty if no ontology mentions it. */
    public List<Iri> terms(String name) {
        return Collections.unmodifiableList(termsByName.getOrDefault(name, List.of()));
    }

    /** Returns the terms that apply to an instance of a service, found under a name. */
    public List<Iri> terms(String name, String service) {
        List<Iri> all = terms(name);
        return all.isEmpty() || name.equals(service)
                ? all
                : all.stream().filter(term -> !isService(term.value())).toList();
    }

    /** Returns all terms, in {@link Tag#SPELLING_ORDER}. */
    public List<String> sortedTerms() {
        return termsByName.values().stream()
                .flatMap(List::stream)
                .map(Iri::value)
                .sorted(Tag.SPELLING_ORDER)
                .toList();
    }
}
