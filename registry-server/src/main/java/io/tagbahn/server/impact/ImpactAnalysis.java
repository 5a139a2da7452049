// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.impact;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.OntologyImpact;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Scope;
import io.tagbahn.semantics.Closure;
import io.tagbahn.server.watch.ClusterWatches;
import java.util.List;

/** Builds one impact report: pass it every registration, and then ask for the report. Not thread-safe. */
public final class ImpactAnalysis {

    private final Findings findings;
    private final ConceptImpact concepts;
    private final WatchImpact watches;

    /** @param checkDeadline is called between steps, and ends the analysis by throwing {@link Overloaded} */
    public ImpactAnalysis(
            Closure before, Closure after, ClusterWatches open, Reviewer reviewer, Runnable checkDeadline) {
        this.findings =
                new Findings(namespace -> reviewer.caller().in(namespace).isUnlimited(Scope.READ));
        this.concepts = new ConceptImpact(before, after, open.watches(), reviewer, findings, checkDeadline);
        this.watches = new WatchImpact(before, after, open.watches(), reviewer, findings, checkDeadline);
        open.gaps().forEach(findings::addGap);
    }

    /**
     * @param instance with its plain id and its namespace
     * @param tags in canonical spelling, without the service name
     * @param status the effective status
     */
    public void add(Instance instance, List<String> tags, InstanceStatus status) {
        concepts.add(instance, tags, status);
        if (status == InstanceStatus.UP) {
            watches.add(instance, tags);
        }
    }

    /** Notes, as a sentence, something that could not be checked. */
    public void addGap(String gap) {
        findings.addGap(gap);
    }

    public OntologyImpact report() {
        try {
            concepts.report();
            watches.report();
        } catch (Overloaded e) {
            findings.addGap("The check ran out of time; repeat it with a longer timeout.");
        }
        return findings.report();
    }
}
