// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference;

import io.tagbahn.client.InferenceConfig;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticIndex;
import io.tagbahn.client.internal.transport.EntryPages;
import io.tagbahn.client.internal.transport.QueryDeadline;
import io.tagbahn.client.internal.transport.RegistryCalls;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.model.NamesPage;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.TagIndex;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Answers a {@link SemanticIndex}'s queries in one namespace: lists its tags, selects the matches and fetches their hosts.
 * Only the tags that have changed since the last query are indexed again. Thread-safe.
 */
public final class TagListing {

    private record Listing(NamesPage page, long fetchedAtNanos) {}

    private final ClientContext runtime;
    /** A recorded listing would make this client look as if it depended on every service. */
    private final RegistryCalls unrecorded;

    private final InferenceConfig config;
    /** The newest listing, or a fetch in progress that queries may share. */
    private final AtomicReference<@Nullable CompletableFuture<Listing>> newest = new AtomicReference<>();

    // Confined to the inference thread.
    private @Nullable Listing indexed;
    private Set<String> entries = Set.of();
    private @Nullable TagIndex index;

    public TagListing(ClientContext runtime) {
        this.runtime = runtime.withoutFallback();
        this.unrecorded = this.runtime.unrecorded().calls();
        this.config = runtime.config().inference();
    }

    /** @param closure may complete later, so that the tags are listed meanwhile */
    public CompletableFuture<SemanticAnswer> answer(
            MatchQuery query, CompletableFuture<Closure> closure, QueryDeadline deadline) {
        return listing(deadline)
                .thenCompose(listing ->
                        closure.thenCompose(known -> answer(query, query.limit(), listing, known, deadline)));
    }

    private CompletableFuture<SemanticAnswer> answer(
            MatchQuery query, int tagsMax, Listing listing, Closure closure, QueryDeadline deadline) {
        return CompletableFuture.supplyAsync(
                        () -> Matches.of(index(listing, closure), query, tagsMax), runtime.inference())
                .thenCompose(matches -> new TagHosts(runtime, deadline)
                        .of(matches.tags())
                        .thenCompose(hosts -> {
                            SemanticAnswer answer =
                                    matches.answer(hosts, listing.page().degradedReason());
                            OptionalInt more = matches.widened(answer);
                            return more.isPresent()
                                    ? answer(query, more.getAsInt(), listing, closure, deadline)
                                    : CompletableFuture.completedFuture(answer);
                        }));
    }

    private CompletableFuture<Listing> listing(QueryDeadline deadline) {
        if (config.tagsMaxAge().isZero()) {
            return fetch(deadline);
        }
        CompletableFuture<Listing> before = newest.get();
        if (before != null && (!before.isDone() || isFresh(before))) {
            return before;
        }
        CompletableFuture<Void> start = new CompletableFuture<>();
        CompletableFuture<Listing> fetched = start.thenCompose(won -> fetch(deadline));
        if (!newest.compareAndSet(before, fetched)) {
            return listing(deadline);
        }
        start.complete(null);
        return fetched;
    }

    private CompletableFuture<Listing> fetch(QueryDeadline deadline) {
        return EntryPages.fetch(unrecorded, Optional.empty(), config.entriesMax(), deadline)
                .thenApply(page -> new Listing(page, runtime.nanos().getAsLong()));
    }

    private boolean isFresh(CompletableFuture<Listing> done) {
        return !done.isCompletedExceptionally()
                && runtime.nanos().getAsLong() - done.join().fetchedAtNanos()
                        <= config.tagsMaxAge().toNanos();
    }

    /** Brings the index up to date with a listing and a closure. */
    @SuppressWarnings("ReferenceEquality") // comparing the contents would cost as much as indexing them
    private TagIndex index(Listing listing, Closure closure) {
        TagIndex updated = index == null ? TagIndex.empty(closure) : index;
        if (updated.closure() != closure) {
            updated = updated.on(closure);
        }
        if (listing != indexed) {
            Set<String> listed = new HashSet<>(listing.page().names());
            updated = updated.with(only(listed, entries), only(entries, listed)).withNames(listed::contains);
            entries = listed;
            indexed = listing;
        }
        index = updated;
        return updated;
    }

    private static List<Tag> only(Set<String> some, Set<String> without) {
        return Matches.parse(
                some.stream().filter(entry -> !without.contains(entry)).toList());
    }
}
