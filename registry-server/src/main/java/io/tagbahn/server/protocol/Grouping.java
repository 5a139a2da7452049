// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.Host;
import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.Instance;
import io.tagbahn.model.StoreKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Tells homes which instances to count together.
 *
 * @param hashes if present, only the hosts or terms whose text has one of these hash codes are told apart
 */
public record Grouping(Kind kind, Optional<HashCodes> hashes) {

    public static final Grouping BY_SERVICE = new Grouping(Kind.SERVICE, Optional.empty());
    public static final Grouping BY_TAGS = new Grouping(Kind.TAGS, Optional.empty());

    /** What the instances of a group share besides their service. The constants are sent by name. */
    public enum Kind {
        SERVICE,
        /**
         * Their host. The instances on other hosts than the given ones are not counted. The groups only tell whether a host has one service
         * or several, so a home may stop counting for a hash code that has two groups.
         */
        HOST,
        /** All their tags. */
        TAGS,
        /** The tags and classes through which they may offer a concept, and their import. */
        TERMS
    }

    public Grouping {
        hashes = hashes.filter(all -> all.size() <= RecordFilter.HASHES_MAX);
    }

    public static Grouping byHost(Collection<Host> hosts) {
        return of(Kind.HOST, hosts.stream().map(Host::toString));
    }

    /** @param terms the IRIs and plain names that matter */
    public static Grouping byTerms(Stream<String> terms) {
        return of(Kind.TERMS, terms);
    }

    private static Grouping of(Kind kind, Stream<String> texts) {
        return new Grouping(
                kind,
                Optional.of(new HashCodes(texts.map(String::hashCode)
                        .distinct()
                        .limit(RecordFilter.HASHES_MAX + 1)
                        .toList())));
    }

    /** Returns false if the instances on a host with this {@linkplain RecordHashes#ofHost hash code} are in no group. */
    public boolean counts(int hostHash) {
        return kind != Kind.HOST || includes(hostHash);
    }

    /** @param keys the store keys of the instance's service name and tags */
    public InstanceGroup groupOf(Instance stored, List<String> keys, boolean isLeased) {
        String service = stored.serviceName().value();
        return switch (kind) {
            case SERVICE -> InstanceGroup.of(service);
            case HOST -> new InstanceGroup(service, Optional.of(stored.host()), List.of(), List.of(), Optional.empty());
            case TAGS ->
                new InstanceGroup(
                        service,
                        Optional.empty(),
                        keys.stream()
                                .map(StoreKeys::plain)
                                .filter(tag -> !tag.equals(service))
                                .toList(),
                        List.of(),
                        Optional.empty());
            case TERMS -> byTerms(stored, keys, isLeased);
        };
    }

    private InstanceGroup byTerms(Instance stored, List<String> keys, boolean isLeased) {
        String service = stored.serviceName().value();
        int start = StatementText.start(stored);
        List<String> tags = new ArrayList<>();
        List<String> classes = new ArrayList<>();
        for (String key : keys) {
            if (StatementText.isStatement(key, start)) {
                StatementText.classOf(key, start).filter(this::includes).ifPresent(classes::add);
            } else {
                String tag = key.substring(start);
                if (!tag.equals(service) && includes(tag)) {
                    tags.add(tag);
                }
            }
        }
        return new InstanceGroup(
                service,
                Optional.empty(),
                tags,
                classes.size() < 2 ? classes : List.copyOf(new TreeSet<>(classes)),
                Optional.ofNullable(isLeased ? stored.metadata().get(ImportMetadata.SOURCE) : null));
    }

    private boolean includes(String text) {
        return includes(text.hashCode());
    }

    private boolean includes(int hash) {
        return hashes.isEmpty() || hashes.get().contains(hash);
    }
}
