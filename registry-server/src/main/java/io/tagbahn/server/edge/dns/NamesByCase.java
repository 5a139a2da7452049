// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A case-insensitive index of service names. Confined to one thread.
 *
 * <p>The registry distinguishes {@code Books} from {@code books}, but DNS does not. The index lets a query find both
 * without scanning all names.
 */
final class NamesByCase {

    /** Maximum indexed names. Lower-case names beyond the limit still resolve. */
    static final int NAMES_MAX = 1_000_000;

    /** Maximum case variants of one name that are merged into one response. */
    static final int SPELLINGS_MAX = 16;

    private final int namesMax;
    private final Map<String, List<String>> spellings = new HashMap<>();
    /** Number of subdomains of each name. For example, {@code books.eu} counts for {@code eu}. */
    private final Map<String, Integer> subdomainCounts = new HashMap<>();

    NamesByCase() {
        this(NAMES_MAX);
    }

    NamesByCase(int namesMax) {
        this.namesMax = namesMax;
    }

    /** Adds a catalog entry if it is a service name that DNS can represent. */
    void add(String entry) {
        if (!isName(entry)) {
            return;
        }
        String folded = DomainName.folded(entry);
        List<String> known = spellings.get(folded);
        if (known == null) {
            if (spellings.size() < namesMax) {
                spellings.put(folded, List.of(entry));
                parents(folded).forEach(parent -> subdomainCounts.merge(parent, 1, Integer::sum));
            }
        } else if (!known.contains(entry) && known.size() < SPELLINGS_MAX) {
            List<String> more = new ArrayList<>(known);
            more.add(entry);
            spellings.put(folded, List.copyOf(more));
        }
    }

    void remove(String entry) {
        String folded = DomainName.folded(entry);
        List<String> known = spellings.getOrDefault(folded, List.of());
        if (!known.contains(entry)) {
            return;
        }
        List<String> fewer = known.stream().filter(each -> !each.equals(entry)).toList();
        if (fewer.isEmpty()) {
            spellings.remove(folded);
            parents(folded)
                    .forEach(parent ->
                            subdomainCounts.computeIfPresent(parent, (name, count) -> count == 1 ? null : count - 1));
        } else {
            spellings.put(folded, fewer);
        }
    }

    /** Returns all registered case variants of a lower-case name. */
    List<String> spellings(String folded) {
        return spellings.getOrDefault(folded, List.of());
    }

    /** Returns whether the name or one of its subdomains exists. */
    boolean exists(String folded) {
        return spellings.containsKey(folded) || subdomainCounts.containsKey(folded);
    }

    /** Returns whether a name ends in a dot and this one. */
    boolean hasSubdomains(String folded) {
        return subdomainCounts.containsKey(folded);
    }

    int size() {
        return spellings.size();
    }

    private static List<String> parents(String name) {
        List<String> parents = new ArrayList<>();
        for (int dot = name.indexOf('.'); dot >= 0; dot = name.indexOf('.', dot + 1)) {
            parents.add(name.substring(dot + 1));
        }
        return parents;
    }

    /** Returns whether an entry is a service name that consists of valid DNS labels. */
    static boolean isName(String entry) {
        if (entry.indexOf('<') >= 0 || entry.length() > ServiceName.BYTES_MAX) {
            return false;
        }
        try {
            // An entry without a colon cannot be an IRI.
            return (entry.indexOf(':') < 0 || Tag.parse(entry) instanceof ServiceName)
                    && DomainName.of(List.of(entry.split("\\.", -1))).length() > 0;
        } catch (InvalidArgument e) {
            return false;
        }
    }
}
