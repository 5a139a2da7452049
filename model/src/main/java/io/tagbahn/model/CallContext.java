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
        if (caller.isPresent() && Secrets.hasToken(caller.get())) {
            caller = caller.map(Secrets::redact); // records, logs and metrics show the name
        }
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
        Builder copy = new Builder(this);
        copy.from = Optional.of(address);
        return copy.build();
    }

    /** Returns a copy whose deadline is the given time from now. */
    public CallContext withDeadline(Duration remaining) {
        Builder copy = new Builder(this);
        copy.deadline = Optional.of(remaining);
        return copy.build();
    }

    public CallContext withAttempt(int newAttempt) {
        Builder copy = new Builder(this);
        copy.attempt = newAttempt;
        return copy.build();
    }

    public CallContext withToken(Optional<String> newToken) {
        Builder copy = new Builder(this);
        copy.token = newToken;
        return copy.build();
    }

    public CallContext withNamespace(Namespace newNamespace) {
        Builder copy = new Builder(this);
        copy.namespace = Optional.of(newNamespace);
        return copy.build();
    }

    public CallContext withFallback(boolean newFallback) {
        Builder copy = new Builder(this);
        copy.fallback = newFallback;
        return copy.build();
    }

    public CallContext withStale(boolean newStale) {
        Builder copy = new Builder(this);
        copy.stale = newStale;
        return copy.build();
    }

    public CallContext withCaller(Optional<String> name, CallerKind kind) {
        Builder copy = new Builder(this);
        copy.caller = name;
        copy.callerKind = kind;
        return copy.build();
    }

    public CallContext withOrigin(Origin newOrigin) {
        Builder copy = new Builder(this);
        copy.origin = Optional.of(newOrigin);
        return copy.build();
    }

    /** Returns the context of a read that only keeps a copy current, which the record of callers leaves out. */
    public CallContext inBackground() {
        Builder copy = new Builder(this);
        copy.background = true;
        copy.origin = Optional.empty();
        return copy.build();
    }

    /** Omits the token, because the result may be logged. */
    @Override
    public String toString() {
        return "CallContext[deadline=" + deadline + ", criticality=" + criticality + ", caller=" + caller
                + ", traceParent=" + traceParent + ", token=" + (token.isPresent() ? "given" : "none") + ", attempt="
                + attempt + ", from=" + from + ", namespace=" + namespace + ", fallback=" + fallback + ", stale="
                + stale + "]";
    }

    /** A mutable copy, so that a method names only the components that it changes. */
    private static final class Builder {
        Optional<Duration> deadline;
        Criticality criticality;
        Optional<String> caller;
        Optional<String> traceParent;
        Optional<String> token;
        int attempt;
        Optional<String> from;
        Optional<Namespace> namespace;
        boolean fallback;
        boolean stale;
        CallerKind callerKind;
        Optional<Origin> origin;
        boolean background;

        Builder(CallContext original) {
            deadline = original.deadline;
            criticality = original.criticality;
            caller = original.caller;
            traceParent = original.traceParent;
            token = original.token;
            attempt = original.attempt;
            from = original.from;
            namespace = original.namespace;
            fallback = original.fallback;
            stale = original.stale;
            callerKind = original.callerKind;
            origin = original.origin;
            background = original.background;
        }

        CallContext build() {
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
                    background);
        }
    }
}
