// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.impact;

import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.OntologyImpact.Affected;
import io.tagbahn.model.OntologyImpact.Change;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.shapes.ShapeCheck;
import io.tagbahn.semantics.internal.shapes.ShapeCheck.Verdict;
import io.tagbahn.server.access.Permissions;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reports the registered descriptions that violate a shape after a change. One that had as many violations before is listed, but is no
 * harm, so that one forced upload does not block all later ones.
 */
final class ShapeImpact {

    private static final int QUOTED_MAX = 3;

    private record Described(Namespace namespace, ServiceName service, long statements) {}

    private final TermClosure before;
    private final TermClosure after;
    private final Reviewer reviewer;
    private final Findings findings;
    private final Set<Described> judged = new HashSet<>();
    private boolean hasHiddenHarm;

    ShapeImpact(TermClosure before, TermClosure after, Reviewer reviewer, Findings findings) {
        this.before = before;
        this.after = after;
        this.reviewer = reviewer;
        this.findings = findings;
    }

    void add(Instance instance, List<String> spellings) {
        // Shapes can ask any question of a description. So only those who may change them learn whether any hidden one
        // fails, and nobody learns how many.
        boolean isShown = findings.shows(instance.namespace());
        if (after.shapes().isEmpty()
                || (!isShown && (hasHiddenHarm || !Permissions.mayChangeOntologies(reviewer.caller())))
                || spellings.stream().noneMatch(tag -> OwnedIri.subjectOf(tag).isPresent())) {
            return;
        }
        List<Tag> tags = spellings.stream().map(Tag::parse).toList();
        if (!judged.add(new Described(instance.namespace(), instance.serviceName(), ShapeCheck.fingerprint(tags)))) {
            return;
        }
        Verdict verdict = judge(after, tags);
        if (!verdict.violations().isEmpty()) {
            // The text of a violation also changes with a prefix, a message or a relaxed limit.
            boolean isNew = verdict.violations().size()
                    > judge(before, tags).violations().size();
            Change change = change(instance, verdict, isNew);
            findings.add(change);
            if (isNew) {
                findings.addHarm(change);
                hasHiddenHarm |= !isShown;
            }
        }
    }

    private static Verdict judge(TermClosure closure, List<Tag> tags) {
        return closure.shapes().map(shapes -> shapes.judge(tags, Map.of())).orElse(Verdict.CLEAN);
    }

    private static Change change(Instance instance, Verdict verdict, boolean isNew) {
        String service = instance.serviceName().value();
        return new Change(
                Change.SHAPE_VIOLATED,
                isNew,
                Optional.of(instance.namespace().name()),
                Optional.empty(),
                Optional.empty(),
                new Affected(List.of(service), List.of(), List.of(), List.of(), 0),
                "A description of the service " + service + (isNew ? " would violate" : " already violates")
                        + " the shapes: " + verdict.quoted(QUOTED_MAX) + ".",
                Optional.of(
                        "Correct the description, or give the shape sh:severity sh:Warning until then. A description that is running stays registered."),
                Optional.empty());
    }
}
