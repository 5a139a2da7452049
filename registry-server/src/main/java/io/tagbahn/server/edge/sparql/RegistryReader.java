// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Member;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.semantics.Closure;
import io.tagbahn.server.service.RegistrationView;
import io.tagbahn.server.service.RegistrationsPage;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.store.InstanceView;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongSupplier;

/**
 * Takes registry snapshots through the service layer and caches the latest one in a soft reference until it is too old.
 * A status override made through this node invalidates the cache, so the override is visible in the next query.
 *
 * <p>If a snapshot is slow to take, it is cached for longer, which limits the share of time spent reading.
 */
final class RegistryReader {

    /** Small, so that other requests can run between pages. */
    private static final int PAGE = 200;

    private static final int READING_SHARE = 5;
    private static final int TAG_BYTES = 160;
    private static final int TAG_REFERENCE_BYTES = 8;
    private static final Duration PAGE_TIME_MAX = Duration.ofSeconds(2);

    private final Services services;
    private final SparqlTerms terms;
    private final LongSupplier ticker;
    private final InstantSource clock;
    private SoftReference<RegistrySnapshot> last = new SoftReference<>(null);
    private long lastWords;

    RegistryReader(Services services, SparqlTerms terms, LongSupplier ticker, InstantSource clock) {
        this.services = services;
        this.terms = terms;
        this.ticker = ticker;
        this.clock = clock;
    }

    /** Returns a sufficiently fresh snapshot. One thread refreshes it while the others wait. */
    synchronized RegistrySnapshot copy(CallContext context, Budget budget) {
        RegistrySnapshot known = last.get();
        long now = ticker.getAsLong();
        long words = services.registry().statusOverrideCount();
        if (known != null
                && words == lastWords
                && !terms.copyAge().isZero()
                && known.ageNanos(now) <= Math.max(terms.copyAge().toNanos(), READING_SHARE * known.tookNanos())) {
            return known;
        }
        RegistrySnapshot fresh = read(context, budget);
        last = new SoftReference<>(fresh);
        lastWords = words;
        return fresh;
    }

    private RegistrySnapshot read(CallContext context, Budget budget) {
        long began = ticker.getAsLong();
        Instant readAt = clock.instant();
        List<Member> members = BlockingCalls.within(services.registry().members(within(context, budget)), left(budget));
        List<OntologyInfo> ontologies =
                BlockingCalls.within(services.ontologies().list(within(context, budget)), left(budget));
        Closure closure = BlockingCalls.within(services.semantic().closure(within(context, budget)), left(budget));
        Map<String, String> tags = new HashMap<>();
        List<RegistrationView> registrations = new ArrayList<>();
        Optional<String> cursor = Optional.empty();
        boolean degraded = false;
        long bytes = 0;
        do {
            budget.step();
            RegistrationsPage page = BlockingCalls.within(
                    services.registrations().registrations(cursor, OptionalInt.of(PAGE), within(context, budget)),
                    left(budget));
            for (RegistrationView registered : page.registrations()) {
                List<String> shared = new ArrayList<>(registered.tags().size());
                bytes += 2L * InstanceView.encodedBytesMax(registered.instance());
                for (String tag : registered.tags()) {
                    String known = tags.putIfAbsent(tag, tag);
                    bytes += TAG_REFERENCE_BYTES + (known == null ? TAG_BYTES + 2L * tag.length() : 0);
                    shared.add(known == null ? tag : known);
                }
                registrations.add(registered.withTags(shared));
            }
            if (bytes > terms.copyBytes()) {
                throw new InvalidArgument(
                        "query",
                        "registry snapshot exceeds this node's SPARQL limit of " + terms.copyBytes()
                                + " bytes (sparql.copy-bytes)");
            }
            degraded |= page.degraded();
            cursor = page.nextCursor();
        } while (cursor.isPresent());
        return new RegistrySnapshot(
                new RegistrySnapshot.Read(registrations, members, ontologies, closure, readAt, degraded),
                began,
                ticker.getAsLong() - began);
    }

    private static CallContext within(CallContext context, Budget budget) {
        return context.withDeadline(left(budget));
    }

    private static Duration left(Budget budget) {
        Duration left = Duration.ofNanos(Math.max(1_000_000, budget.nanosLeft()));
        return left.compareTo(PAGE_TIME_MAX) < 0 ? left : PAGE_TIME_MAX;
    }
}
