// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.runtime;

import io.tagbahn.client.internal.inference.mirror.OntologyMirror;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Unreachable;
import io.tagbahn.semantics.Reasoning;
import java.util.Map;
import java.util.Optional;

/** A reference-counted copy that reasons with RDFS over the tags. A client and its views have one for each namespace. Thread-safe. */
public final class SharedCopy {

    /** The settings in which the lookups of a client's views can differ. */
    record Scope(Optional<Namespace> namespace, boolean fallback) {}

    private final Map<Scope, SharedCopy> copies;
    private final Scope scope;
    private final CopyRuntime copy;
    private int users; // guarded by copies

    private SharedCopy(ClientRuntime root, Scope scope) {
        this.copies = root.sharedCopies();
        this.scope = scope;
        // The copy gets its own view, because the view of its first user may close before the other users.
        ClientRuntime view = scope.namespace().map(root::inNamespace).orElse(root);
        ClientRuntime scoped = scope.fallback() ? view : view.withoutFallback();
        this.copy = new CopyRuntime(
                scoped, new OntologyMirror(scoped, Optional.of(Reasoning.rdfs().withTags())));
    }

    static SharedCopy acquire(ClientRuntime runtime) {
        if (runtime.isClosed()) {
            throw new Unreachable("the client is closed");
        }
        Map<Scope, SharedCopy> copies = runtime.sharedCopies();
        synchronized (copies) {
            SharedCopy shared = copies.computeIfAbsent(
                    new Scope(runtime.config().namespace(), runtime.config().fallback()),
                    scope -> new SharedCopy(runtime.root(), scope));
            shared.users++;
            return shared;
        }
    }

    public CopyEngine copy() {
        return copy;
    }

    /** Closes the copy if this was its last user. */
    public void release() {
        synchronized (copies) {
            if (--users > 0) {
                return;
            }
            copies.remove(scope);
        }
        copy.close();
    }
}
