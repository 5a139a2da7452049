// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.impact;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Scope;
import io.tagbahn.semantics.internal.closure.ConceptHistory;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.impact.DefinitionChange;
import io.tagbahn.server.callers.ClusterLookups;
import io.tagbahn.server.callers.Replay;
import io.tagbahn.server.watch.ClusterWatches;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Builds one impact report: pass it every registration, and then ask for the report. Not thread-safe. */
public final class ImpactAnalysis {
    /** The version of the change under review: later than any other, and earlier than a lookup's. */
    private static final long VERSION = Long.MAX_VALUE - 1;

    private final TermClosure before;
    private final TermClosure after;
    private final ClusterWatches open;
    private final Reviewer reviewer;
    private final Runnable checkDeadline;
    private final Findings findings;
    private final CallerImpact lookups;
    private final Replay replay;
    private final ShapeImpact shapes;
    private final List<String> callerGaps;

    /** @param checkDeadline is called between steps, and ends the analysis by throwing {@link Overloaded} */
    public ImpactAnalysis(
            TermClosure before,
            TermClosure after,
            ClusterWatches open,
            ClusterLookups recorded,
            Reviewer reviewer,
            Runnable checkDeadline) {
        this.before = before;
        this.after = after;
        this.open = open;
        this.reviewer = reviewer;
        this.checkDeadline = checkDeadline;
        this.findings =
                new Findings(namespace -> reviewer.caller().in(namespace).isUnlimited(Scope.READ));
        this.lookups = new CallerImpact(open.watches(), recorded.lookups(), reviewer);
        this.replay = new Replay(lookups.queries());
        this.shapes = new ShapeImpact(before, after, reviewer, findings);
        this.callerGaps = Stream.concat(open.gaps().stream(), recorded.incomplete().stream())
                .toList();
    }

    /**
     * @param instance with its plain id and its namespace
     * @param tags in canonical spelling, without the service name
     * @param status the effective status
     */
    public void add(Instance instance, List<String> tags, InstanceStatus status, Replay.ForeignView foreign) {
        shapes.add(instance, tags);
        replay.add(
                instance,
                tags,
                status == InstanceStatus.UP ? Replay.Standing.AVAILABLE : Replay.Standing.UNAVAILABLE,
                foreign);
    }

    /** Notes, as a sentence, something that could not be checked. */
    public void addGap(String gap) {
        findings.addGap(gap);
    }

    /** @param documents adds the triples of the ontologies, if a caller that infers needs them */
    public Assessment report(Consumer<DefinitionChange> documents) {
        try {
            Set<String> entries = replay.entries();
            Comparison comparison = new Comparison(replay, before, withHistory(entries), checkDeadline);
            ConceptUsers users = new ConceptUsers(
                    before.concepts(), lookups.countedWatches(), lookups.report(comparison, findings), reviewer);
            new ConceptImpact(comparison, users, findings).report();
            ChangedTerms changed = new ChangedTerms(comparison, entries);
            new ServiceImpact(comparison, changed, users, reviewer, findings).report();
            new RegistrationImpact(comparison, changed, reviewer).report(findings);
            new InferenceImpact(comparison, entries, documents).report(lookups.inferring(), findings);
            reviewer.rule()
                    .doubts(callerGaps, findings.hasLosses() || changed.losesAnswers())
                    .forEach(gap -> findings.addGap(gap + " To accept this gap, pass --allow-incomplete."));
        } catch (Overloaded e) {
            findings.addGap("The check ran out of time; repeat it with a longer timeout.");
        }
        return findings.report();
    }

    /** Returns the new closure with the history as it will be once the change is recorded. Only watches and tokens consult it. */
    private TermClosure withHistory(Set<String> entries) {
        if (open.watches().isEmpty() && reviewer.tokens().isEmpty()) {
            return after;
        }
        ConceptHistory history = before.history().copy();
        history.record(before, after, VERSION, () -> open.termsInUse(entries, reviewer.tokens(), true));
        return after.withHistory(history);
    }
}
