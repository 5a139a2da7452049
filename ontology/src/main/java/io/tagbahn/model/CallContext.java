// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.time.Duration;
import java.util.Optional;

/**
 * Metadata that accompanies a call.
 *
 * @param deadline how long the caller will still wait; work is dropped after that
 * @param caller name of the calling service
 * @param traceParent W3C Trace Context of the call
 * @param attempt 0 for the first attempt, 1 for the first retry
 * @param from the caller's address, if the receiving node recorded it; never sent over the wire
 * @param namespace if empty, the token's namespace if it has exactly one, and otherwise the default namespace
 * @param fallback whether a lookup that finds nothing may be answered from the namespace's fallback list
 * @param stale whether a lookup or query may return a cached result that was current within the last second
 * @param origin set by the receiving node; empty for its own lookups, which it does not record
 * @param background whether a library reads only to keep its copy current, so that the read is not recorded
 * @hidden
 */
@Internal
public record CallContext(
        Optional<Duration> deadline,
        Criticality criticality,
        Optional<String> caller,
        Optional<String> traceParent,
        Optional<String> token,
        int attempt,
        Optional<String> from,
        Optional<Namespace> namespace,
        boolean fallback,
        boolean stale,
        CallerKind callerKind,
        Optional<Origin> origin,
        boolean background) {

    /** Maximum length of a caller name, in UTF-8 bytes. */
    public static final int CALLER_BYTES_MAX = 255;
    /** Maximum length of a trace parent, in UTF-8 bytes. */
    public static final int TRACE_PARENT_BYTES_MAX = 512;
    /** Maximum length of a token, in UTF-8 bytes. */
    public static final int TOKEN_BYTES_MAX = 4096;

    /** An empty context with normal criticality. */
    public static final CallContext NONE = new CallContext(
            Optional.empty(), Criticality.NORMAL, Optional.empty(), Optional.empty(), Optional.empty(), 0);

    /** @throws InvalidArgument if a field is out of range */
    public CallContext {
        deadline.ifPresent(remaining -> {
            if (remaining.isNegative()) {
                throw new InvalidArgument("deadlineMillis", "must be at least 0, got " + remaining.toMillis());
            }
        });
        if (attempt < 0) {
            throw new InvalidArgument("attempt", "must be at least 0, got " + attempt);
        }
        caller.ifPresent(text -> Text.checked("caller", text, CALLER_BYTES_MAX));
        traceParent.ifPresent(text -> Text.checked("traceParent", text, TRACE_PARENT_BYTES_MAX));
        token.ifPresent(text -> Text.checked("token", text, TOKEN_BYTES_MAX));
    }

    /** Creates a context that is not in the background. */
    public CallContext(
            Optional<Duration> deadline,
            Criticality criticality,
            Optional<String> caller,
            Optional<String> traceParent,
            Optional<String> token,
            int attempt,
            Optional<String> from,
            Optional<Namespace> namespace,
            boolean fallback,
            boolean stale,
            CallerKind callerKind,
            Optional<Origin> origin) {
        this(
                deadline,
                criticality,
                caller,
                traceParent,
                token,
                attempt,
                from,
                namespace,
                fallback,
                stale,
                callerKind,
                origin,
                false);
    }

    /** Creates a context whose caller, if it has one, was configured. */
    public CallContext(
            Optional<Duration> deadline,
            Criticality criticality,
            Optional<String> caller,
            Optional<String> traceParent,
            Optional<String> token,
            int attempt,
            Optional<String> from,
            Optional<Namespace> namespace,
            boolean fallback,
            boolean stale) {
        this(
                deadline,
                criticality,
                caller,
                traceParent,
                token,
                attempt,
                from,
                namespace,
                fallback,
                stale,
                CallerKind.CONFIGURED,
                Optional.empty());
    }

    /** Creates a context that names no namespace. */
    public CallContext(
            Optional<Duration> deadline,
            Criticality criticality,
            Optional<String> caller,
            Optional<String> traceParent,
            Optional<String> token,
            int attempt,
            Optional<String> from) {
        this(deadline, criticality, caller, traceParent, token, attempt, from, Optional.empty(), true, false);
    }

    /** Creates a context without a caller address. */
    public CallContext(
            Optional<Duration> deadline,
            Criticality criticality,
            Optional<String> caller,
            Optional<String> traceParent,
            Optional<String> token,
            int attempt) {
        this(deadline, criticality, caller, traceParent, token, attempt, Optional.empty());
    }

    /** Returns a copy with the caller's address. */
    public CallContext withFrom(String address) {
        return new CallContext(
                deadline,
                criticality,
                caller,
                traceParent,
                token,
                attempt,
                Optional.of(address),
                namespace,
                fallback,
                stale,
                callerKind,
                origin,
                background);
    }

    /** Returns a copy whose deadline is the given time from now. */
    public CallContext withDeadline(Duration remaining) {
        return new CallContext(
                Optional.of(remaining),
                criticality,
                caller,
                traceParent,
                token,
                attempt,
                from,
                namespace,
                fallback,
                stale,
                callerKind,
                origin,
                background);
    }

    public CallContext withAttempt(int newAttempt) {
        return new CallContext(
                deadline,
                criticality,
                caller,
                traceParent,
                token,
                newAttempt,
                from,
                namespace,
                fallback,
                stale,
                callerKind,
                origin,
                background);
    }

    public CallContext withToken(Optional<String> newToken) {
        return new CallContext(
                deadline,
                criticality,
                caller,
                traceParent,
                newToken,
                attempt,
                from,
                namespace,
                fallback,
                stale,
                callerKind,
                origin,
                background);
    }

    public CallContext withNamespace(Namespace newNamespace) {
        return new CallContext(
                deadline,
                criticality,
                caller,
                traceParent,
                token,
                attempt,
                from,
                Optional.of(newNamespace),
                fallback,
                stale,
                callerKind,
                origin,
                background);
    }

    public CallContext withFallback(boolean newFallback) {
        return new CallContext(
                deadline,
                criticality,
                caller,
                traceParent,
                token,
                attempt,
                from,
                namespace,
                newFallback,
                stale,
                callerKind,
                origin,
                background);
    }

    public CallContext withStale(boolean newStale) {
        return new CallContext(
                deadline,
                criticality,
                caller,
                traceParent,
                token,
                attempt,
                from,
                namespace,
                fallback,
                newStale,
                callerKind,
                origin,
                background);
    }

    public CallContext withCaller(Optional<String> name, CallerKind kind) {
        return new CallContext(
                deadline,
                criticality,
                name,
                traceParent,
                token,
                attempt,
                from,
                namespace,
                fallback,
                stale,
                kind,
                origin,
                background);
    }

    public CallContext withOrigin(Origin newOrigin) {
        return new CallContext(
                deadline,
                criticality,
                caller,
                traceParent,
                token,
                attempt,
                from,
                namespace,
                fallback,
                stale,
                callerKind,
                Optional.of(newOrigin),
                background);
    }

    public CallContext inBackground() {
        return new CallContext(
                deadline,
                criticality,
                caller,
                traceParent,
                token,
                attempt,
                from,
                namespace,
                fallback,
                stale,
                callerKind,
                origin,
                true);
    }

    /** Omits the token, because the result may be logged. */
    @Override
    public String toString() {
        return "CallContext[deadline=" + deadline + ", criticality=" + criticality + ", caller=" + caller
                + ", traceParent=" + traceParent + ", token=" + (token.isPresent() ? "given" : "none") + ", attempt="
                + attempt + ", from=" + from + ", namespace=" + namespace + ", fallback=" + fallback + ", stale="
                + stale + "]";
    }
}
