// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.internal.calls.DeclaredSelection;
import io.tagbahn.model.Namespace;
import java.util.Optional;

/**
 * Where a call goes.
 *
 * @param selection present if the router evaluates the target with Jena, instead of asking the registry
 */
public record Destination(CallTarget target, Optional<DeclaredSelection> selection) {

    /** What the selections that share a semantic copy have in common. An empty namespace is the router's. */
    public record CopyKey(Optional<Namespace> namespace, String reasoner) {}

    public static Destination of(CallTarget target) {
        return new Destination(target, Optional.empty());
    }

    /** Identifies the copy that the selection needs, if there is a selection. */
    public Optional<CopyKey> copyKey() {
        Optional<Namespace> namespace =
                target instanceof CallTarget.Namespaced other ? Optional.of(other.namespace()) : Optional.empty();
        return selection.map(each -> new CopyKey(namespace, each.reasonerId()));
    }

    /** Returns whether each request completes the selection with its own values. */
    public boolean takesValues() {
        return selection.isPresent() && selection.get().takesValues();
    }

    /** See {@link DeclaredSelection#candidates}. */
    public Optional<Destination> candidates() {
        return selection
                .flatMap(DeclaredSelection::candidates)
                .map(wider -> new Destination(
                        target instanceof CallTarget.Namespaced other
                                ? new CallTarget.Namespaced(other.namespace(), wider.target())
                                : wider.target(),
                        Optional.of(wider)));
    }

    /** Returns the name in metrics and logs. A service has its plain name, and different destinations differ. */
    String label() {
        if (target instanceof CallTarget.Namespaced namespaced) {
            return "namespace " + namespaced.namespace() + " "
                    + new Destination(namespaced.target(), selection).label();
        }
        if (selection.isPresent()) {
            return "selection " + selection.get();
        }
        if (target instanceof CallTarget.Named) {
            return target.toString();
        }
        return (target instanceof CallTarget.Tagged
                        ? "tag "
                        : target instanceof CallTarget.Meant ? "concept " : "query ")
                + target;
    }
}
