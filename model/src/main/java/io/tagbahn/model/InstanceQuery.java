// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * A query for instances over several terms.
 *
 * <p>A term is a concept (an IRI, a prefixed name or a short name), a statement whose terms may be {@code *}, a plain
 * tag or a service name. An instance meets a term if it has that tag or, by default, a narrower one.
 *
 * @param all terms that an instance must all meet
 * @param any terms of which an instance must meet at least one, unless the list is empty
 * @param not terms that an instance must not meet
 * @param prefer terms that rank an instance higher
 * @param substitutes if no instance matches, whether to return those under the closest ancestor of the missing concept
 * @param explain whether each match includes the axioms that led to it
 * @param limit maximum number of instances, best first; 1 to 100,000
 * @param near ranks otherwise equal instances by their distance from this locality
 * @param mode the tags that meet the terms of all, any and prefer; a not term always excludes equal and narrower ones
 * @param rank the order of the instances
 */
public record InstanceQuery(
        List<String> all,
        List<String> any,
        List<String> not,
        List<String> prefer,
        Where where,
        boolean substitutes,
        boolean explain,
        int limit,
        Optional<Locality> near,
        MatchMode mode,
        Rank rank) {

    /** Maximum number of terms in the four lists together. */
    public static final int TERMS_MAX = 32;

    public static final int LIMIT_DEFAULT = 10_000;
    public static final int LIMIT_MAX = 100_000;

    /** @throws InvalidArgument if a term is malformed, a limit is exceeded, or both all and any are empty */
    public InstanceQuery {
        int terms = all.size() + any.size() + not.size() + prefer.size();
        if (terms > TERMS_MAX) {
            throw new InvalidArgument(
                    "query", "must have at most " + TERMS_MAX + " terms in all, any, not and prefer, got " + terms);
        }
        if (all.isEmpty() && any.isEmpty()) {
            throw new InvalidArgument("all", "a query needs at least one term in all or any");
        }
        if (limit < 1 || limit > LIMIT_MAX) {
            throw new InvalidArgument("limit", "must be between 1 and " + LIMIT_MAX + ", got " + limit);
        }
        all = checked("all", all);
        any = checked("any", any);
        not = checked("not", not);
        prefer = checked("prefer", prefer);
    }

    /** Returns true unless both the mode and the rank have their defaults. */
    public boolean hasModeOrRank() {
        return mode != MatchMode.SPECIALISE || rank != Rank.DEFAULT;
    }

    private static List<String> checked(String field, List<String> terms) {
        for (int i = 0; i < terms.size(); i++) {
            try {
                if (plainName(terms.get(i)).isEmpty()) {
                    TagPattern.parseQuery(terms.get(i));
                }
            } catch (InvalidArgument e) {
                throw e.at(field + "[" + i + "]");
            }
        }
        return List.copyOf(terms);
    }

    /**
     * Returns a term as a plain name, or empty if it has the form of an IRI or a statement.
     *
     * @throws InvalidArgument if it is not a valid name, IRI or statement
     */
    public static Optional<ServiceName> plainName(String term) {
        boolean isStatement = term.startsWith("<")
                || term.startsWith("* ")
                // Three bare words may also be a plain name.
                || (TagPattern.NamedShape.of(term).isPresent() && term.chars().anyMatch(c -> "*<\"".indexOf(c) >= 0));
        return !isStatement && Tag.parse(term) instanceof ServiceName name ? Optional.of(name) : Optional.empty();
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Returns the terms and conditions, for logs and messages. */
    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(" ");
        describe(text, "all", all);
        describe(text, "any", any);
        describe(text, "not", not);
        describe(text, "prefer", prefer);
        describe(text, "where", where.conditions().entrySet());
        return text.toString();
    }

    private static void describe(StringJoiner text, String name, Collection<?> values) {
        if (!values.isEmpty()) {
            text.add(name + values);
        }
    }

    /** Builds a query. Each call adds to the terms and conditions given so far. Not thread-safe. */
    public static final class Builder {
        private final List<String> all = new ArrayList<>();
        private final List<String> any = new ArrayList<>();
        private final List<String> not = new ArrayList<>();
        private final List<String> prefer = new ArrayList<>();
        private final Map<String, String> where = new HashMap<>();
        private boolean substitutes;
        private boolean explain;
        private int limit = LIMIT_DEFAULT;
        private Optional<Locality> near = Optional.empty();
        private MatchMode mode = MatchMode.SPECIALISE;
        private Rank rank = Rank.DEFAULT;

        private Builder() {}

        public Builder all(String... terms) {
            return all(List.of(terms));
        }

        public Builder all(Collection<String> terms) {
            all.addAll(terms);
            return this;
        }

        public Builder any(String... terms) {
            return any(List.of(terms));
        }

        public Builder any(Collection<String> terms) {
            any.addAll(terms);
            return this;
        }

        public Builder not(String... terms) {
            return not(List.of(terms));
        }

        public Builder not(Collection<String> terms) {
            not.addAll(terms);
            return this;
        }

        public Builder prefer(String... terms) {
            return prefer(List.of(terms));
        }

        public Builder prefer(Collection<String> terms) {
            prefer.addAll(terms);
            return this;
        }

        /**
         * Adds a condition; see {@link Where} for the keys.
         *
         * @throws InvalidArgument if the key already has a condition
         */
        public Builder where(String key, String value) {
            if (where.putIfAbsent(key, value) != null) {
                throw new InvalidArgument("where." + key, "must be given only once");
            }
            return this;
        }

        public Builder substitutes(boolean wanted) {
            substitutes = wanted;
            return this;
        }

        public Builder explain(boolean wanted) {
            explain = wanted;
            return this;
        }

        public Builder limit(int instances) {
            limit = instances;
            return this;
        }

        public Builder near(Locality locality) {
            near = Optional.of(locality);
            return this;
        }

        public Builder mode(MatchMode wanted) {
            mode = wanted;
            return this;
        }

        public Builder rank(Rank wanted) {
            rank = wanted;
            return this;
        }

        /** @throws InvalidArgument if the query is invalid */
        public InstanceQuery build() {
            return new InstanceQuery(
                    all, any, not, prefer, new Where(where), substitutes, explain, limit, near, mode, rank);
        }
    }
}
