// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.server.listing.RegistrationView;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Maps Consul's tags, an ordered list of free text, to Tagbahn's and back. A tag that is not valid here is
 * percent-encoded. Metadata keeps the original list if the tags alone do not give it back.
 */
final class ConsulTags {

    private ConsulTags() {}

    static List<Tag> toNative(List<String> tags) {
        return tags.stream().flatMap(tag -> toNative(tag).stream()).distinct().toList();
    }

    /** Returns empty for a tag that is empty or too long. */
    private static Optional<Tag> toNative(String tag) {
        return exactly(tag)
                .or(() -> exactly(URLEncoder.encode(tag, StandardCharsets.UTF_8).replace("+", "%20")));
    }

    private static Optional<Tag> exactly(String text) {
        try {
            return Optional.of(Tag.parse(text)).filter(tag -> tag.spelling().equals(text));
        } catch (InvalidArgument e) {
            return Optional.empty();
        }
    }

    /** Returns the list as one text, or empty if a registration with these tags lists them in the same way. */
    static Optional<String> original(List<String> tags, ServiceName service) {
        List<String> listed = toNative(tags).stream()
                .map(Tag::spelling)
                .filter(tag -> !tag.equals(service.value()))
                .sorted(Tag.SPELLING_ORDER)
                .toList();
        return listed.equals(tags)
                ? Optional.empty()
                : Optional.of(tags.stream()
                        .map(tag -> tag.replace("%", "%25").replace(",", "%2C"))
                        .collect(Collectors.joining(",")));
    }

    /** Returns the original tags that the registration still has and shows, and then those added since. */
    static List<String> restore(String original, RegistrationView view) {
        Set<String> present = new HashSet<>(view.tags());
        present.add(view.instance().serviceName().value());
        Set<String> added = new LinkedHashSet<>(view.tags());
        List<String> tags = new ArrayList<>();
        for (String escaped : original.split(",", -1)) {
            String tag = escaped.replace("%2C", ",").replace("%25", "%");
            Optional<String> entry = toNative(tag).map(Tag::spelling);
            if (entry.map(present::contains).orElse(true)) {
                tags.add(tag);
                entry.ifPresent(added::remove);
            }
        }
        tags.addAll(added);
        return List.copyOf(tags);
    }
}
