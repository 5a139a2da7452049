// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Exact conditions that an instance must all meet. No inference applies to them.
 *
 * @param conditions required values by key: {@code zone}, {@code region}, {@code node}, {@code service}, {@code tag}
 *     or {@code metadata.KEY}
 */
public record Where(Map<String, String> conditions) {

    public static final int CONDITIONS_MAX = 32;

    /** Starts the key of a condition on an instance's metadata. */
    public static final String METADATA = "metadata.";

    private static final String TAG = "tag";
    private static final Set<String> KEYS = Set.of("zone", "region", "node", "service", TAG);

    /** Accepts every instance. */
    public static final Where NONE = new Where(Map.of());

    /** @throws InvalidArgument if a key is unknown, a value is invalid, or there are too many conditions */
    public Where {
        if (conditions.size() > CONDITIONS_MAX) {
            throw new InvalidArgument(
                    "where", "must have at most " + CONDITIONS_MAX + " conditions, got " + conditions.size());
        }
        conditions = Collections.unmodifiableMap(new TreeMap<>(conditions));
        conditions.forEach(Where::check);
    }

    private static void check(String key, String value) {
        if (key.length() + value.length() > Instance.METADATA_BYTES_MAX + METADATA.length()) {
            throw new InvalidArgument(
                    "where", "a condition must have at most " + Instance.METADATA_BYTES_MAX + " characters");
        }
        if (key.startsWith(METADATA) && !key.equals(METADATA)) {
            return;
        }
        if (!KEYS.contains(key)) {
            throw new InvalidArgument(
                    "where", "unknown key '" + key + "'; use zone, region, node, service, tag or metadata.KEY");
        }
        if (value.isEmpty()) {
            throw new InvalidArgument("where." + key, "must not be empty");
        }
        if (key.equals(TAG)) {
            parseTag(value);
        }
    }

    private static Tag parseTag(String text) {
        try {
            return Tag.parse(text);
        } catch (InvalidArgument e) {
            throw e.at("where." + TAG);
        }
    }

    /** Returns the tag that an instance must have, if any. */
    public Optional<Tag> tag() {
        return Optional.ofNullable(conditions.get(TAG)).map(Where::parseTag);
    }

    /** Returns whether an instance meets all conditions except the {@link #tag}, since it does not list its tags. */
    public boolean accepts(Instance instance) {
        if (conditions.isEmpty()) {
            return true;
        }
        for (Map.Entry<String, String> condition : conditions.entrySet()) {
            String key = condition.getKey();
            String actual = switch (key) {
                case "zone" -> instance.locality().zone().orElse(null);
                case "region" -> instance.locality().region().orElse(null);
                case "node" -> instance.locality().node().orElse(null);
                case "service" -> instance.serviceName().value();
                case TAG -> condition.getValue();
                default -> instance.metadata().get(key.substring(METADATA.length()));
            };
            if (!condition.getValue().equals(actual)) {
                return false;
            }
        }
        return true;
    }
}
