// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.cluster.read.LookupResult;
import java.util.concurrent.CompletionStage;

/** Finds the instances under the tags of one namespace, in the cluster or among a few records. */
interface TermSource {

    /** Looks up a plain entry without inference. The caller applies its visibility. */
    CompletionStage<LookupResult> find(String entry);

    /** Finds all matches that the caller may see, whatever the query's limit. */
    CompletionStage<PatternLookupResult> matchAll(MatchQuery query);
}
