// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.jena.irix.IRIException;

/** Rewrites the attribute values for which Jena rejects a whole RDF/XML document: malformed IRIs and language tags. */
public final class XmlRepair {

    private static final Pattern ATTRIBUTE =
            Pattern.compile("(\\s(?:rdf:(?:about|resource|datatype)|xml:lang)\\s*+=\\s*+)(\"[^\"<]*+\"|'[^'<]*+')");
    private static final Pattern REFERENCE =
            Pattern.compile("&(lt|gt|amp|quot|apos|#0*+\\d{1,3}|#x0*+\\p{XDigit}{1,2});");
    private static final Pattern ABSOLUTE = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*+:");

    private XmlRepair() {}

    /** @param text well-formed XML without entities of its own */
    public static String repaired(String text, Warnings warnings, ParseMeter meter) {
        meter.requireBuffer(text.length());
        AtomicLong chars = new AtomicLong(text.length());
        String result = ATTRIBUTE.matcher(text).replaceAll(attribute -> {
            String quoted = attribute.group(2);
            String value =
                    REFERENCE.matcher(quoted.substring(1, quoted.length() - 1)).replaceAll(XmlRepair::character);
            meter.requireBuffer(chars.addAndGet(IriMask.maskedLength(value) - value.length()));
            String repaired = attribute.group(1).contains("xml:lang") ? language(value, warnings) : iri(value);
            return Matcher.quoteReplacement(
                    repaired.equals(value)
                            ? attribute.group()
                            : attribute.group(1) + '"' + repaired.replace("&", "&amp;") + '"');
        });
        meter.charge(ParseMeter.bytesOf(result));
        return result;
    }

    private static String character(MatchResult reference) {
        String name = reference.group(1);
        int c = switch (name) {
            case "lt" -> '<';
            case "gt" -> '>';
            case "amp" -> '&';
            case "quot" -> '"';
            case "apos" -> '\'';
            default ->
                name.startsWith("#x") ? Integer.parseInt(name.substring(2), 16) : Integer.parseInt(name.substring(1));
        };
        return Matcher.quoteReplacement(Character.toString(c));
    }

    private static String language(String tag, Warnings warnings) {
        if (tag.isEmpty() || RdfTerms.isLanguageTag(tag)) {
            return tag;
        }
        warnings.add("malformed language tags", "ignored the malformed language tag " + Warnings.quoted(tag));
        return "";
    }

    private static String iri(String iri) {
        String masked = IriMask.mask(iri);
        if (!ABSOLUTE.matcher(iri).lookingAt()) {
            return masked;
        }
        try {
            BaseIri.of(masked);
            return masked;
        } catch (IRIException e) {
            return IriMask.SCHEME + masked;
        }
    }
}
