// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.gossip;

import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The release that a node runs. Patch levels are left out, because they change nothing between nodes. */
record Release(int major, int minor) implements Comparable<Release> {

    /** Set by {@code .ci/version.py}. */
    private static final String VERSION = "0.10.0";

    private static final Pattern FORMAT = Pattern.compile("(\\d{1,6})\\.(\\d{1,6})(\\D.*)?");

    private static final Comparator<Release> ORDER =
            Comparator.comparingInt(Release::major).thenComparingInt(Release::minor);

    static final Release CURRENT = parse(VERSION).orElseThrow();

    /** Reads a version such as {@code 0.9} or {@code 0.9.1}. Returns empty for any other text. */
    static Optional<Release> parse(String version) {
        Matcher parts = FORMAT.matcher(version);
        return parts.matches()
                ? Optional.of(new Release(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2))))
                : Optional.empty();
    }

    /** Returns true if the two are at most one release apart. Any release may be the last one before the next major release. */
    boolean sharesClusterWith(Release other) {
        return equals(other) || precedes(other) || other.precedes(this);
    }

    private boolean precedes(Release other) {
        return other.equals(new Release(major, minor + 1)) || other.equals(new Release(major + 1, 0));
    }

    @Override
    public int compareTo(Release other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return major + "." + minor;
    }
}
