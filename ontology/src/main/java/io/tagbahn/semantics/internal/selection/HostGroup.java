// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Tag;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Those hosts of a provider that make the same statements, while its other hosts make different ones. */
public record HostGroup(Set<InstanceId> hosts, Condition condition) {

    /**
     * Identifies the hosts of a group by their tags, so that the registry also recognizes their future replicas. A
     * report encodes it as an IRI.
     *
     * @param topics hashes of the subjects and predicates on which the hosts disagree
     * @param digest of the statements that the group makes on these topics
     */
    public record Condition(String topics, String digest) {

        private static final String PREFIX = "urn:tagbahn:hosts:";
        private static final Pattern ENTRY =
                Pattern.compile(PREFIX + "([0-9a-f.]*+):([0-9a-f]++):((?:[^%]|%[0-9A-F]{2})++)");

        static Condition of(Collection<String> disputed, Collection<String> stated) {
            return new Condition(
                    disputed.stream()
                            .map(Condition::topicOf)
                            .distinct()
                            .sorted()
                            .collect(Collectors.joining(".")),
                    digestOf(stated));
        }

        private static String topicOf(String statement) {
            int predicateEnd = statement.indexOf('>', statement.indexOf('>') + 1);
            return HexFormat.of()
                    .toHexDigits(
                            statement.substring(0, Math.max(0, predicateEnd)).hashCode());
        }

        private static String digestOf(Collection<String> statements) {
            return HexFormat.of()
                    .toHexDigits(
                            SelectionReport.digest(statements.stream().sorted().collect(Collectors.joining("\n"))));
        }

        /** Returns whether a host with these tags belongs to the group. */
        public boolean isMetBy(Collection<String> tags) {
            return digest.equals(digestOf(tags.stream()
                    .filter(tag -> tag.startsWith("<") && topics.contains(topicOf(tag)))
                    .toList()));
        }

        /**
         * Returns the entry of a report for the group's hosts under a tag. If that is too long, it stands for all hosts
         * of the tag.
         */
        public String entryFor(String tag) {
            String entry = PREFIX + topics + ":" + digest + ":" + URLEncoder.encode(tag, StandardCharsets.UTF_8);
            return entry.length() <= Tag.BYTES_MAX / 4 ? entry : tag;
        }

        /** Returns the condition in an entry of a report, unless the entry is only a tag. */
        public static Optional<Condition> in(String entry) {
            return parse(entry).map(found -> new Condition(found.group(1), found.group(2)));
        }

        /** Returns the tag in an entry of a report. */
        public static String tagIn(String entry) {
            return parse(entry)
                    .map(found -> URLDecoder.decode(found.group(3), StandardCharsets.UTF_8))
                    .orElse(entry);
        }

        private static Optional<Matcher> parse(String entry) {
            return Optional.of(entry)
                    .filter(text -> text.startsWith(PREFIX))
                    .map(ENTRY::matcher)
                    .filter(Matcher::matches);
        }
    }
}
