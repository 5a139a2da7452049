// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Member;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.sparql.Budget;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.store.InstanceView;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Takes snapshots of a namespace through the service layer, and caches them in soft references until they are too old.
 * Together, the cached snapshots stay within the size limit of one. A status override made through this node invalidates
 * the cache, so the override is visible in the next query.
 *
 * <p>If a snapshot is slow to take, it is cached for longer, which limits the share of time spent reading.
 */
final class RegistryReader {

    private static final int READING_SHARE = 5;
    private static final int SNAPSHOT_BYTES = 4096;
    private static final int TAG_BYTES = 160;
    private static final int TAG_REFERENCE_BYTES = 8;
    private static final Duration CALL_TIME_MAX = Duration.ofSeconds(2);

    private record Cached(RegistrySnapshot snapshot, long bytes, long overrideCount) {}

    private final Services services;
    private final SparqlTerms config;
    private final LongSupplier ticker;
    private final InstantSource clock;
    private final Cache<Namespace, Cached> cache;

    RegistryReader(Services services, SparqlTerms config, LongSupplier ticker, InstantSource clock) {
        this.services = services;
        this.config = config;
        this.ticker = ticker;
        this.clock = clock;
        this.cache = Caffeine.newBuilder()
                .executor(Runnable::run)
                .softValues()
                .maximumWeight(config.copyBytes() + SNAPSHOT_BYTES)
                .<Namespace, Cached>weigher(
                        (namespace, cached) -> (int) Math.min(Integer.MAX_VALUE, SNAPSHOT_BYTES + cached.bytes()))
                .build();
    }

    /** Returns a sufficiently fresh snapshot. One thread refreshes it while the others wait. */
    synchronized RegistrySnapshot snapshot(CallContext context, Budget budget) {
        Namespace namespace = services.guard().namespace(context);
        Cached cached = cache.getIfPresent(namespace);
        if (cached == null || !isFresh(cached)) {
            cached = read(context, budget);
            cache.put(namespace, cached);
        }
        return cached.snapshot();
    }

    private boolean isFresh(Cached cached) {
        RegistrySnapshot snapshot = cached.snapshot();
        return cached.overrideCount() == services.registry().statusOverrideCount()
                && !config.copyAge().isZero()
                && snapshot.ageNanos(ticker.getAsLong())
                        <= Math.max(config.copyAge().toNanos(), READING_SHARE * snapshot.tookNanos());
    }

    private Cached read(CallContext context, Budget budget) {
        long overrideCount = services.registry().statusOverrideCount();
        long began = ticker.getAsLong();
        Instant readAt = clock.instant();
        List<Member> members = call(services.registry()::members, context, budget);
        List<OntologyInfo> ontologies = call(services.ontologies()::list, context, budget);
        Closure closure = call(services.queries()::closure, context, budget);
        Registrations registrations = new Registrations();
        DegradedReason reason = BlockingCalls.await(
                services.registrations()
                        .forEach(InstanceSelector.ALL, registrations::add, context.withDeadline(left(budget))),
                left(budget));
        var contents = new RegistrySnapshot.Contents(registrations.all, members, ontologies, closure, readAt, reason);
        return new Cached(
                new RegistrySnapshot(contents, began, ticker.getAsLong() - began), registrations.bytes, overrideCount);
    }

    /** Collects registrations within the size limit. Equal tags share one string. */
    private final class Registrations {
        private final Map<String, String> tags = new HashMap<>();
        private final List<RegistrationView> all = new ArrayList<>();
        private long bytes;

        void add(RegistrationView registration) {
            List<String> shared = new ArrayList<>(registration.tags().size());
            bytes += 2L * InstanceView.encodedBytesMax(registration.instance());
            for (String tag : registration.tags()) {
                String known = tags.putIfAbsent(tag, tag);
                bytes += TAG_REFERENCE_BYTES + (known == null ? TAG_BYTES + 2L * tag.length() : 0);
                shared.add(known == null ? tag : known);
            }
            if (bytes > config.copyBytes()) {
                throw new InvalidArgument(
                        "query",
                        "registry snapshot exceeds this node's SPARQL limit of " + config.copyBytes()
                                + " bytes (sparql.copy-bytes)");
            }
            all.add(registration.withTags(shared));
        }
    }

    private static <T> T call(Function<CallContext, CompletionStage<T>> call, CallContext context, Budget budget) {
        Duration timeout = Collections.min(List.of(left(budget), CALL_TIME_MAX));
        return BlockingCalls.await(call.apply(context.withDeadline(timeout)), timeout);
    }

    private static Duration left(Budget budget) {
        return Duration.ofNanos(Math.max(1_000_000, budget.nanosLeft()));
    }
}
