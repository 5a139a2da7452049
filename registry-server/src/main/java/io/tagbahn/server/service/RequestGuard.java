// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Signal;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.semantics.Closure;
import io.tagbahn.server.access.Access;
import io.tagbahn.server.access.Permission;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What every call goes through first, whatever it asks for: whether the node answers by now, who calls and may he do
 * so, and by when all has to be over.
 */
public final class RequestGuard {

    static final Duration READ_DEADLINE_DEFAULT = Duration.ofSeconds(1);
    static final Duration WRITE_DEADLINE_DEFAULT = Duration.ofSeconds(10);
    static final Duration NOT_READY_RETRY = Duration.ofSeconds(1);

    private final Access access;
    private final Supplier<Closure> closure;
    private final String node;
    private final LongSupplier ticker;
    private final Denials denials = new Denials();
    private volatile Phase phase = Phase.STARTING;
    private volatile Audit audit = Audit.NONE;

    /**
     * @param access decides who may do what
     * @param closure of the ontologies, for those who may do something under a concept only
     * @param node the id of this one
     */
    public RequestGuard(Access access, Supplier<Closure> closure, String node, LongSupplier ticker) {
        this.access = access;
        this.closure = closure;
        this.node = node;
        this.ticker = ticker;
    }

    interface Call<T> {
        CompletionStage<T> start(long deadlineNanos);
    }

    /** A call to which it matters who makes it. */
    interface CallBy<T> {
        CompletionStage<T> start(long deadlineNanos, Principal caller);
    }

    public void phase(Phase newPhase) {
        phase = newPhase;
    }

    boolean isOpen() {
        return phase == Phase.READY;
    }

    public void audit(Audit newAudit) {
        audit = newAudit;
    }

    /** Calls that were not allowed. */
    public Denials denials() {
        return denials;
    }

    // ------------------------------------------------------------ calls that begin

    <T> CompletionStage<T> read(CallContext context, Permission demand, Call<T> call) {
        return admitted(context, demand, READ_DEADLINE_DEFAULT, call);
    }

    <T> CompletionStage<T> write(CallContext context, Permission demand, CallBy<T> call) {
        return admitted(context, demand, WRITE_DEADLINE_DEFAULT, call);
    }

    <T> CompletionStage<T> admitted(CallContext context, Permission demand, Duration usual, Call<T> call) {
        return admitted(context, demand, usual, (deadlineNanos, caller) -> call.start(deadlineNanos));
    }

    /**
     * Begins a call that may be made now, by its caller. Everything that any edge asks for comes through here.
     *
     * @param usual how long the call may take where it doesn't say
     */
    <T> CompletionStage<T> admitted(CallContext context, Permission demand, Duration usual, CallBy<T> call) {
        try {
            checkPhase();
            // Before the deadline: who may not call is told so, and written down as such, however late he says he is.
            Principal caller = caller(context, demand);
            if (context.deadline().isPresent() && context.deadline().get().compareTo(Duration.ZERO) <= 0) {
                throw late();
            }
            return call.start(ticker.getAsLong() + nanos(context.deadline().orElse(usual)), caller);
        } catch (RegistryException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void checkPhase() {
        switch (phase) {
            case READY -> {}
            case STARTING -> throw new NotReady("the node is starting", Optional.of(NOT_READY_RETRY));
            case STOPPING -> throw new NotReady("the node is stopping: ask another", Optional.empty());
        }
    }

    /** @throws Overloaded where the deadline of a call that has not begun to change anything has passed */
    void checkTime(long deadlineNanos) {
        if (deadlineNanos - ticker.getAsLong() <= 0) {
            throw late();
        }
    }

    private static Overloaded late() {
        return new Overloaded("the deadline of the call has passed; nothing was done", Signal.STOP, Optional.empty());
    }

    /** Bounded, so that a deadline centuries away doesn't wrap round. */
    private static long nanos(Duration remaining) {
        return remaining.compareTo(Duration.ofDays(1)) > 0 ? Duration.ofDays(1).toNanos() : remaining.toNanos();
    }

    // ------------------------------------------------------------ who calls

    /** @throws Unauthorized where the token of the call is none that holds */
    Principal caller(CallContext context) {
        return access.caller(context.token());
    }

    /** @throws Unauthorized where the caller may not do what is demanded */
    Principal caller(CallContext context, Permission demand) {
        return counted(() -> {
            Principal caller = access.caller(context.token());
            demand.check(caller, closure);
            return caller;
        });
    }

    /**
     * Checks that the caller has the read scope. Works in every phase.
     *
     * @throws Unauthorized if it does not
     */
    public void checkReads(CallContext context) {
        caller(context, Permissions.READ);
    }

    /**
     * Checks that the caller is authenticated, so that no memory is spent on an anonymous request.
     *
     * @throws Unauthorized if a token is required and is missing or invalid
     */
    public void authenticate(CallContext context) {
        caller(context, Permissions.ANY_TOKEN);
    }

    /** Once more, for a call that has waited: its token may have been revoked meanwhile. */
    void recheck(Principal caller) {
        counted(() -> {
            access.recheck(caller);
            return caller;
        });
    }

    /** What a call asks of its caller besides, once it is known what it is about. */
    void check(Principal caller, Permission demand) {
        counted(() -> {
            demand.check(caller, closure);
            return caller;
        });
    }

    /** Whether a caller may see an entry in a list. */
    boolean mayRead(Principal caller, String entry) {
        return Permissions.mayRead(caller, entry, closure);
    }

    /** Has a check counted where it refuses the caller. */
    private Principal counted(Supplier<Principal> check) {
        try {
            return check.get();
        } catch (Unauthorized e) {
            denials.count(e.reason());
            throw e;
        }
    }

    /** The time by the clock that tokens are judged by. */
    long epochMillis() {
        return access.epochMillis();
    }

    // ------------------------------------------------------------ what operators did

    /** Has it written down how something ends that is an operator's business. */
    <T> CompletionStage<T> audited(
            String operation, Map<String, String> what, CallContext context, CompletionStage<T> done) {
        return done.whenComplete((result, error) -> audit.note(new AuditEntry(
                Instant.ofEpochMilli(access.epochMillis()),
                node,
                operation,
                access.holder(context.token()),
                context.caller(),
                context.from(),
                what,
                error == null ? "done" : Futures.cause(error).getClass().getSimpleName(),
                Optional.ofNullable(error)
                        .map(told -> String.valueOf(Futures.cause(told).getMessage())))));
    }

    /** Whether a call shows a token that holds and may operate. */
    boolean isOfOperator(CallContext context) {
        try {
            return caller(context).isOperator();
        } catch (Unauthorized | NotReady e) {
            return false; // the call is refused for that
        }
    }
}
