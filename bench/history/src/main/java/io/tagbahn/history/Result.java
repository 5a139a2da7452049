// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import java.util.Map;
import java.util.Set;

/** A finished read. */
record Result(String via, Interval interval, Content content) {

    /** What a read returned. */
    sealed interface Content {}

    /** An error. */
    record Failure() implements Content {}

    record Answers(Kind kind, Map<Query, Answer> byQuery) implements Content {}

    /** The entries that a listing returned for a prefix. */
    record Listing(String prefix, Set<String> listed) implements Content {}

    /** The services with a prefix, and those among them that are lost. */
    record Services(String prefix, Set<String> listed, Set<String> lost) implements Content {}

    enum Kind {
        /** Holds the instances that are in service. */
        LOOKUP,
        /** Holds the persistent registrations, whatever their status and health. */
        EXPORT,
        /** Holds a token under its own id if the token was accepted. */
        AUTHENTICATION
    }

    boolean isComplete() {
        return content instanceof Answers answers
                ? answers.byQuery().values().stream().allMatch(Answer::isComplete)
                : !(content instanceof Failure);
    }

    /** Returns the number of parts that take memory. */
    int size() {
        if (content instanceof Answers answers) {
            return answers.byQuery().size();
        }
        if (content instanceof Services services) {
            return services.listed().size();
        }
        return content instanceof Listing listing ? listing.listed().size() : 0;
    }
}
