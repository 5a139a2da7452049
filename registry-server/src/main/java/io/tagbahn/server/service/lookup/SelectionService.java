// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.lookup;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.Degradable;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Runs selectors on this node, for callers that have no Jena of their own. */
@FunctionalInterface
public interface SelectionService {

    int VALUES_MAX = 100;

    /** The service of a node on which SPARQL is turned off. */
    SelectionService DISABLED = (_, _) -> CompletableFuture.failedFuture(
            new InvalidArgument("query", "this node runs no selectors; start it with sparql.enabled=true"));

    /**
     * @param values one term in Turtle's syntax for each variable
     * @param why the service whose instances the result explains
     * @param listsUnselected whether the result says why each other provider is not selected
     */
    record Request(
            String query, Map<String, String> values, boolean withTies, Optional<String> why, boolean listsUnselected) {

        public Request {
            if (values.size() > VALUES_MAX) {
                throw new InvalidArgument("values", "must have at most " + VALUES_MAX + " fields");
            }
        }

        /** Omits the values, which must not be logged. */
        @Override
        public String toString() {
            return "selection with " + values.keySet();
        }
    }

    /**
     * @param row an IRI or the lexical form of a literal, for each selected variable that has a value
     * @param instances those that can take calls; never empty
     */
    record Provider(Map<String, String> row, boolean isBackup, List<Instance> instances) {}

    /**
     * Instances of one service that are not selected, for the same reason.
     *
     * @param instances the first of {@code total}
     */
    record Unselected(Optional<String> provider, String reason, List<Instance> instances, int total) {

        public static final int INSTANCES_MAX = 10;
    }

    /** @param first those of {@code total} that have come closest to being selected */
    record UnselectedList(List<Unselected> first, int total) {

        public static final int ENTRIES_MAX = 200;
    }

    /**
     * @param providers the selected ones and then their backups, best first
     * @param age of the oldest snapshot that was searched
     */
    record Result(
            List<Provider> providers,
            List<String> diagnostics,
            List<String> explanation,
            Optional<UnselectedList> unselected,
            DegradedReason degradedReason,
            Duration age)
            implements Degradable {}

    /** Selects what a Java caller would call, and notes that in the record of callers. Does not block. */
    CompletionStage<Result> select(Request request, CallContext context);
}
