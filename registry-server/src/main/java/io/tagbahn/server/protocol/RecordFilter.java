// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Selects the records of one namespace that meet any of its conditions. A condition is the {@link String#hashCode} of a text, so that
 * requests stay small. A reader must therefore expect further records: hashes collide, and a node of an earlier release ignores the filter.
 *
 * @param ids the store keys of instances
 * @param services service names in lower case
 * @param entries the store keys of service names and tags
 * @param classes the C of a statement {@code S a C}
 * @param terms the subject, predicate or object of any statement
 * @param addresses the {@link RecordHashes#ofAddress hashes} of a host with its main port or a named one
 */
public record RecordFilter(
        HashCodes ids, HashCodes services, HashCodes entries, HashCodes classes, HashCodes terms, HashCodes addresses) {

    /** Beyond this number of hashes, a request selects all records. */
    public static final int HASHES_MAX = 50_000;

    public static RecordFilter ofAddresses(Set<Integer> hashes) {
        HashCodes none = new HashCodes(Set.of());
        return new RecordFilter(none, none, none, none, none, new HashCodes(hashes));
    }

    public boolean selectsNothing() {
        return ids.isEmpty()
                && services.isEmpty()
                && entries.isEmpty()
                && classes.isEmpty()
                && terms.isEmpty()
                && addresses.isEmpty();
    }

    /**
     * @param keys the store keys of the instance's service name and tags
     * @param hashes the {@link RecordHashes} of both
     */
    public boolean selects(Instance stored, List<String> keys, int[] hashes) {
        return RecordHashes.meet(hashes, this)
                || (!terms.isEmpty() && hasTerm(keys, StatementText.start(stored)))
                || (!addresses.isEmpty() && hasAddress(stored, RecordHashes.host(hashes)));
    }

    private boolean hasAddress(Instance stored, int hostHash) {
        for (int port : stored.namedPorts().values()) {
            if (addresses.contains(RecordHashes.ofAddress(hostHash, port))) {
                return true;
            }
        }
        return addresses.contains(RecordHashes.ofAddress(hostHash, stored.port()));
    }

    private boolean hasTerm(List<String> keys, int start) {
        for (String key : keys) {
            if (StatementText.isStatement(key, start)
                    && StatementText.termsOf(key, start).stream().anyMatch(term -> terms.contains(term.hashCode()))) {
                return true;
            }
        }
        return false;
    }

    /** Collects conditions from plain texts. Not thread-safe. */
    public static final class Builder {
        private final Namespace namespace;
        private final Set<Integer> ids = new HashSet<>();
        private final Set<Integer> services = new HashSet<>();
        private final Set<Integer> entries = new HashSet<>();
        private final Set<Integer> classes = new HashSet<>();
        private final Set<Integer> terms = new HashSet<>();
        private boolean selectsAll;

        public Builder(Namespace namespace) {
            this.namespace = namespace;
        }

        public void addId(InstanceId id) {
            addKey(ids, id.value());
        }

        /** Adds the services that have this name in any letter case. */
        public void addService(String name) {
            add(services, RecordHashes.ofService(name));
        }

        public void addEntry(String entry) {
            addKey(entries, entry);
        }

        public void addClass(String iri) {
            add(classes, iri.hashCode());
        }

        /** @param term an IRI without angle brackets, or a literal in N-Triples syntax */
        public void addTerm(String term) {
            add(terms, term.hashCode());
        }

        public void addAll() {
            selectsAll = true;
        }

        /** Returns true if further conditions make no difference. */
        public boolean selectsAll() {
            return selectsAll;
        }

        /** No instance has an id or an entry that is spelled like the key of another namespace. */
        private void addKey(Set<Integer> hashes, String text) {
            if (!StoreKeys.isQualified(text)) {
                add(hashes, StoreKeys.key(namespace, text).hashCode());
            }
        }

        private void add(Set<Integer> hashes, int hash) {
            if (!selectsAll && hashes.add(hash)) {
                selectsAll = ids.size() + services.size() + entries.size() + classes.size() + terms.size() > HASHES_MAX;
            }
        }

        /** Returns empty if all records are needed. */
        public Optional<RecordFilter> build() {
            return selectsAll
                    ? Optional.empty()
                    : Optional.of(new RecordFilter(
                            new HashCodes(ids),
                            new HashCodes(services),
                            new HashCodes(entries),
                            new HashCodes(classes),
                            new HashCodes(terms),
                            new HashCodes(Set.of())));
        }
    }
}
