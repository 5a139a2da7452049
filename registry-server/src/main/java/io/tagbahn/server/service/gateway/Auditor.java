// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.access.Access;
import io.tagbahn.server.protocol.PersistentCopy;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Turns requests and their outcomes into entries of the audit log. Thread-safe. */
public final class Auditor {

    private final RequestGuard guard;
    private final Access access;
    private final String node;
    private volatile Audit audit = Audit.NONE;

    Auditor(RequestGuard guard, Access access, String node) {
        this.guard = guard;
        this.access = access;
        this.node = node;
    }

    /** Sets the destination of the entries. Until then, they are dropped. */
    public void writeTo(Audit newAudit) {
        audit = newAudit;
    }

    /** Writes the outcome of an operator action to the audit log when it completes. */
    public <T> CompletionStage<T> record(
            String operation, Map<String, String> details, CallContext context, CompletionStage<T> done) {
        return record(operation, details, context, done, result -> AuditEntry.DONE);
    }

    /** @param outcome names the outcome of a request that did not fail */
    public <T> CompletionStage<T> record(
            String operation,
            Map<String, String> details,
            CallContext context,
            CompletionStage<T> done,
            Function<T, String> outcome) {
        return done.whenComplete((result, error) -> audit.record(new AuditEntry(
                Instant.ofEpochMilli(access.epochMillis()),
                node,
                operation,
                access.holder(context.token()),
                context.caller(),
                context.from(),
                withNamespace(details, context),
                error == null
                        ? outcome.apply(result)
                        : Futures.cause(error).getClass().getSimpleName(),
                Optional.ofNullable(error)
                        .map(failure -> String.valueOf(Futures.cause(failure).getMessage())))));
    }

    private Map<String, String> withNamespace(Map<String, String> details, CallContext context) {
        Namespace namespace = namespace(context);
        if (namespace.isDefault()) {
            return details;
        }
        Map<String, String> all = new LinkedHashMap<>(details);
        all.putIfAbsent("namespace", namespace.name());
        return all;
    }

    /** Returns the namespace of a request, even if its token is invalid. */
    Namespace namespace(CallContext context) {
        try {
            return guard.namespace(context);
        } catch (Unauthorized | NotReady e) {
            return access.namespace(context.token());
        }
    }

    /** Returns true if the request has a valid token with the operate scope. */
    public boolean isOperator(CallContext context) {
        try {
            return guard.caller(context).isOperator();
        } catch (Unauthorized | NotReady e) {
            return false; // the request itself fails for the same reason
        }
    }

    /** Returns true if this node knows the instance as persistent. It decides only what is audited, so it needs no token. */
    public boolean isPersistent(InstanceId id, CallContext context) {
        try {
            return guard.data()
                    .store()
                    .findPersistent(StoreKeys.key(namespace(context), id))
                    .filter(PersistentCopy::isLive)
                    .isPresent();
        } catch (InvalidArgument e) {
            return false; // the request itself fails for the same reason
        }
    }
}
