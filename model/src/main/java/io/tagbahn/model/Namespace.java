// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.Locale;

/**
 * A separate set of instances, service names and tags. Ontologies and the cluster itself are shared by all namespaces.
 *
 * @param name a lower-case DNS label: 1 to 63 letters, digits and hyphens, with no hyphen at either end
 */
public record Namespace(String name) implements Comparable<Namespace> {

    /** Maximum length of a name. */
    public static final int LENGTH_MAX = 63;

    /** The namespace that always exists. */
    public static final Namespace DEFAULT = new Namespace("default");

    /** @throws InvalidArgument with field {@code namespace} if the name is invalid */
    public Namespace {
        if (!isLabel(name)) {
            Text.checked("namespace", name, LENGTH_MAX);
            String lowerCase = name.toLowerCase(Locale.ROOT);
            throw new InvalidArgument(
                    "namespace",
                    "must consist of lower-case letters, digits and inner hyphens, got '" + name + "'"
                            + (isLabel(lowerCase) ? "; did you mean '" + lowerCase + "'?" : ""));
        }
    }

    /** Returns true if the text is a valid name. */
    public static boolean isLabel(String text) {
        int length = text.length();
        if (length == 0 || length > LENGTH_MAX || text.charAt(0) == '-' || text.charAt(length - 1) == '-') {
            return false;
        }
        for (int i = 0; i < length; i++) {
            char c = text.charAt(i);
            if ((c < 'a' || c > 'z') && (c < '0' || c > '9') && c != '-') {
                return false;
            }
        }
        return true;
    }

    public boolean isDefault() {
        return name.equals("default");
    }

    @Override
    public int compareTo(Namespace other) {
        return name.compareTo(other.name);
    }

    // The generated methods go through method handles, which are slow until they are fully compiled.
    @Override
    public boolean equals(Object other) {
        return other instanceof Namespace namespace && name.equals(namespace.name);
    }

    @Override
    public int hashCode() {
        return name.hashCode();
    }

    @Override
    public String toString() {
        return name;
    }
}
