// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.model.Availability;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Diagnostics;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Marks and limits a {@link SemanticAnswer}. */
public final class SemanticAnswers {

    private SemanticAnswers() {}

    public static SemanticAnswer marked(SemanticAnswer answer, DegradedReason reason, Freshness freshness) {
        return new SemanticAnswer(answer.matches(), answer.ontologyVersion(), reason, answer.diagnostics(), freshness);
    }

    public static SemanticAnswer withMatches(SemanticAnswer answer, List<SemanticMatch> matches) {
        return new SemanticAnswer(
                matches, answer.ontologyVersion(), answer.degradedReason(), answer.diagnostics(), answer.freshness());
    }

    static SemanticMatch withInstances(SemanticMatch match, List<Instance> instances) {
        return new SemanticMatch(
                match.tag(), match.degree(), match.distance(), match.explanation(), instances, match.row());
    }

    public static SemanticAnswer withDiagnostic(SemanticAnswer answer, String diagnostic) {
        Diagnostics all = Diagnostics.from(answer.diagnostics()).plus(List.of(diagnostic));
        return new SemanticAnswer(
                answer.matches(), answer.ontologyVersion(), answer.degradedReason(), all, answer.freshness());
    }

    /** Applies a query's limit as the registry does. See {@link Availability#limit}. */
    public static List<SemanticMatch> limit(Collection<SemanticMatch> bestFirst, int limit) {
        return Availability.limit(bestFirst, limit, SemanticAnswers::availability);
    }

    /** Returns true if a limit may cut off the matches after this one. */
    public static boolean isConfirmed(SemanticMatch match) {
        return availability(match) == Availability.CONFIRMED;
    }

    private static Availability availability(SemanticMatch match) {
        return Availability.ofBest(match.instances().stream());
    }

    public static boolean canTakeCalls(SemanticMatch match) {
        return match.instances().stream().anyMatch(Instance::canTakeCalls);
    }

    public static Set<InstanceId> ids(SemanticAnswer answer) {
        Set<InstanceId> ids = new HashSet<>();
        answer.matches().forEach(match -> match.instances().forEach(instance -> ids.add(instance.id())));
        return ids;
    }
}
