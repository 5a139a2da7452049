// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Collects the reasons why an answer of the client's inference may be out of date, and what it was selected from.
 * Written by one thread at a time.
 */
public final class Lag {

    /** How long an answer waits for a change to be processed. After that, the previous state is served as stale. */
    public static final Duration PATIENCE = Duration.ofMillis(500);

    private OptionalLong sinceNanos = OptionalLong.empty();
    private boolean isStale;
    private OptionalLong unreadSinceNanos = OptionalLong.empty();
    private Optional<InvalidArgument> failure = Optional.empty();
    private Optional<RegistryException> registryFailure = Optional.empty();
    private volatile List<Consulted> consulted = List.of();

    /** Notes that the answer lacks a change of which the client learned at this time. */
    public void lacksChange(long learnedNanos) {
        unreadSinceNanos = earlier(unreadSinceNanos, learnedNanos);
        sinceNanos = earlier(sinceNanos, learnedNanos);
    }

    private static OptionalLong earlier(OptionalLong known, long nanos) {
        return known.isPresent() && known.getAsLong() - nanos <= 0 ? known : OptionalLong.of(nanos);
    }

    /** Notes that the registry has not confirmed the answer since this time, which makes it stale at once. */
    public void isStaleSince(long confirmedNanos) {
        sinceNanos = earlier(sinceNanos, confirmedNanos);
        isStale = true;
    }

    /** Notes that a selector's answer cannot be kept current. A refusal takes precedence over an outage. */
    public void registryFailed(RegistryException reason) {
        if (registryFailure.isEmpty() || !Failures.isOutage(reason)) {
            registryFailure = Optional.of(reason);
        }
    }

    public Optional<RegistryException> registryFailure() {
        return registryFailure;
    }

    /** Adds the marks of another lag. */
    public void add(Lag other) {
        other.sinceNanos.ifPresent(nanos -> sinceNanos = earlier(sinceNanos, nanos));
        other.unreadSinceNanos.ifPresent(this::lacksChange);
        isStale |= other.isStale;
        failure = failure.or(() -> other.failure);
        other.registryFailure.ifPresent(this::registryFailed);
    }

    public boolean marksLike(Lag other) {
        return sinceNanos.equals(other.sinceNanos)
                && isStale == other.isStale
                && unreadSinceNanos.equals(other.unreadSinceNanos)
                && failure.equals(other.failure)
                && registryFailure.equals(other.registryFailure);
    }

    public long ageNanos(ClientContext client) {
        return sinceNanos.isEmpty() ? 0 : Math.max(0, client.nanos().getAsLong() - sinceNanos.getAsLong());
    }

    public OptionalLong sinceNanos() {
        return sinceNanos;
    }

    public boolean lacksAnyChange() {
        return sinceNanos.isPresent();
    }

    public boolean lacksChangeFrom(long nanos) {
        return sinceNanos.isPresent() && sinceNanos.getAsLong() - nanos <= 0;
    }

    /** Returns whether an answer with a change from before this time is on its way. Later changes may never end. */
    public boolean isCatchingUp(long nanos) {
        return unreadSinceNanos.isPresent()
                && unreadSinceNanos.getAsLong() - nanos <= 0
                && registryFailure.isEmpty()
                && failure.isEmpty();
    }

    /** Notes the last search in a namespace. */
    public void consulted(Consulted latest) {
        consulted = Stream.concat(
                        consulted.stream().filter(each -> !each.source().equals(latest.source())), Stream.of(latest))
                .toList();
    }

    public List<Consulted> consulted() {
        return consulted;
    }

    public void reasoningFailed(InvalidArgument reason) {
        failure = Optional.of(reason);
    }

    /**
     * Marks the answer as stale or incomplete if inference is behind or has failed. Call this after the answer has
     * passed through the cache, which would add departed hosts back to an incomplete answer.
     *
     * @param otherFailure a failure of inference that has not been noted here
     */
    public SemanticAnswer mark(SemanticAnswer answer, Optional<InvalidArgument> otherFailure, ClientContext client) {
        long ageNanos = ageNanos(client);
        SemanticAnswer marked = answer;
        if ((isStale || ageNanos >= PATIENCE.toNanos()) && !answer.freshness().stale()) {
            marked = SemanticAnswers.marked(
                    answer, DegradedReason.INCOMPLETE, new Freshness(Duration.ofNanos(ageNanos), true));
            client.calls().counters().servedStale(marked.freshness().age());
        }
        Optional<InvalidArgument> reason = otherFailure.isPresent() ? otherFailure : failure;
        return reason.isEmpty()
                ? marked
                : SemanticAnswers.withDiagnostic(
                        SemanticAnswers.marked(marked, DegradedReason.INCOMPLETE, marked.freshness()),
                        "using outdated conclusions, because reasoning over the current data failed: "
                                + reason.get().getMessage());
    }
}
