// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import io.grpc.NameResolver;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.calls.InstanceWatch;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SparqlSelector;
import java.util.Objects;

/**
 * Makes a channel call the instances that Jena selects in a {@link SemanticCopy}.
 *
 * <pre>{@code
 * Grpc.newChannelBuilder("tagbahn:///payment", credentials)
 *         .setNameResolverArg(TagbahnSelection.KEY, TagbahnSelection.of(copy, cheapest))
 *         .build();
 * }</pre>
 *
 * <p>The name in the {@linkplain TagbahnTarget target} is not looked up, but remains the default authority. The target may have the
 * parameters {@code port} and {@code authority}. Shut the channel down before you close the copy.
 */
public final class TagbahnSelection {

    /** The key for {@link io.grpc.ManagedChannelBuilder#setNameResolverArg}. */
    public static final NameResolver.Args.Key<TagbahnSelection> KEY = NameResolver.Args.Key.create("tagbahn-selection");

    private final SemanticCopy copy;
    private final HostQuery query;

    private TagbahnSelection(SemanticCopy copy, HostQuery query) {
        this.copy = Objects.requireNonNull(copy, "copy");
        this.query = Objects.requireNonNull(query, "query");
        copy.engine().requireRunnable(query);
    }

    /**
     * Selects instances by a {@link MatchQuery} or a {@link SparqlSelector}.
     *
     * @throws io.tagbahn.model.InvalidArgument if the selector lacks a value, or the copy's reasoner does not read the tags
     */
    public static TagbahnSelection of(SemanticCopy copy, HostQuery query) {
        return new TagbahnSelection(copy, query);
    }

    InstanceWatch watch(InstanceWatch.Listener listener) {
        return InstanceWatch.of(copy, query, listener);
    }
}
