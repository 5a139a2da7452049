// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import java.util.Comparator;
import java.util.Map;
import java.util.Set;

/**
 * A finished read.
 *
 * @param via has the id of the node as one of its words
 * @param incompleteFrom the mildest effect that can make it incomplete
 */
record Result(String via, Interval interval, Content content, Cause.Effect incompleteFrom) {

    /** What a read returned. */
    sealed interface Content {}

    /** An error, or a marked response whose content is not checked. */
    record Failure(Answer.Mark mark, String description) implements Content {}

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

    boolean isFrom(String node) {
        return (" " + via + " ").contains(" " + node + " ");
    }

    /** Returns the worst mark of its parts. An error counts as incomplete. */
    Answer.Mark mark() {
        if (content instanceof Answers answers) {
            return answers.byQuery().values().stream()
                    .map(Answer::mark)
                    .max(Comparator.naturalOrder())
                    .orElse(Answer.Mark.NONE);
        }
        return content instanceof Failure failure ? failure.mark() : Answer.Mark.NONE;
    }

    boolean isComplete() {
        return content instanceof Answers answers
                ? answers.byQuery().values().stream().allMatch(Answer::isComplete)
                : !(content instanceof Failure);
    }

    /** Returns the number of parts that take memory. */
    int size() {
        return switch (content) {
            case Answers answers -> answers.byQuery().size();
            case Services services -> services.listed().size();
            case Listing listing -> listing.listed().size();
            case Failure _ -> 0;
        };
    }
}
