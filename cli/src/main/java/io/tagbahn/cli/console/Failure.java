// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.console;

import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.model.Unreachable;
import io.tagbahn.rpc.RpcClient;
import io.tagbahn.server.node.InvalidConfig;
import io.tagbahn.server.node.config.BindFailure;
import io.tagbahn.server.node.config.NodeSettings;
import io.tagbahn.text.Causes;
import io.tagbahn.text.Durations;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import javax.net.ssl.SSLException;

/**
 * An error as the user sees it. This is the only place that maps exceptions to exit codes.
 *
 * @param hint what to do next
 */
public record Failure(int exitCode, String message, Optional<String> hint) {

    public static Failure of(Throwable error) {
        String message = String.valueOf(error.getMessage());
        if (error instanceof UsageError || error instanceof InvalidArgument || error instanceof InvalidConfig) {
            return new Failure(ExitCode.USAGE, message, Optional.empty());
        }
        if (error instanceof InvalidServiceName invalid) {
            return new Failure(
                    ExitCode.USAGE, "service name '" + invalid.serviceName() + "': " + message, Optional.empty());
        }
        if (error instanceof StaleGeneration) {
            return new Failure(
                    ExitCode.USAGE,
                    message,
                    Optional.of("another process has registered this instance; use a different --id"));
        }
        if (error instanceof Unauthorized unauthorized) {
            return new Failure(
                    ExitCode.USAGE,
                    message,
                    Optional.of(
                            switch (unauthorized.reason()) {
                                case NO_TOKEN -> "pass a token with --token-file FILE or set TAGBAHN_TOKEN";
                                case BAD_TOKEN ->
                                    "run 'tagbahn token list' with a valid token to see which tokens exist. If you have"
                                            + " none, run 'tagbahn token bootstrap' on a node";
                                case NOT_ALLOWED -> "ask an operator of the registry for a token with that permission";
                            }));
        }
        if (isDueTo(error, ErrorCause.UNENCRYPTED_TOKEN)) {
            return new Failure(
                    ExitCode.USAGE,
                    message,
                    Optional.of(
                            "to use TLS, pass --tls or --tls-ca FILE; for an import's source, --source-tls or --source-ca FILE"));
        }
        // A script must not mistake a misspelt namespace for an empty one.
        if (error instanceof NotFound && isDueTo(error, ErrorCause.UNKNOWN_NAMESPACE)) {
            return new Failure(ExitCode.USAGE, message, Optional.empty());
        }
        if (error instanceof NotFound || error instanceof NoPeersAvailable) {
            return new Failure(ExitCode.NOTHING_FOUND, message, Optional.empty());
        }
        return unavailable(error, message);
    }

    /** Like {@link #of}, for a command that {@linkplain ChangesRegistry changes the registry}. */
    public static Failure ofChange(Throwable error) {
        Failure failure = of(error);
        return error instanceof OutcomeUnknown
                ? new Failure(failure.exitCode, failure.message + "; the change may still take effect", failure.hint)
                : failure;
    }

    /** Returns true if a TLS handshake has failed for another reason than a slow node. */
    private static boolean isTlsMismatch(Throwable error) {
        return error.getCause() instanceof SSLException failure && !RpcClient.isTimeout(failure);
    }

    private static boolean isDueTo(Throwable error, ErrorCause cause) {
        return error instanceof RegistryException known && known.isDueTo(cause);
    }

    private static Failure unavailable(Throwable error, String message) {
        if (isTlsMismatch(error)) {
            return new Failure(
                    ExitCode.UNAVAILABLE,
                    message,
                    Optional.of(
                            "pass the CA of the node's certificate with --tls-ca FILE and check that the certificate "
                                    + "matches the --registry host; omit --tls if the port is unencrypted"));
        }
        if (error instanceof Unreachable
                && error.getCause() instanceof RegistryException refusal
                && (refusal instanceof NotReady || refusal.getCause() instanceof SSLException)) {
            return of(refusal);
        }
        if (error instanceof Unreachable && !isDueTo(error, ErrorCause.TIMEOUT)) {
            return new Failure(
                    ExitCode.UNAVAILABLE,
                    message,
                    Optional.of("start a node with 'tagbahn serve', or select one with --registry HOST:PORT"));
        }
        if (error instanceof OutcomeUnknown || error instanceof Unreachable) {
            return new Failure(ExitCode.UNAVAILABLE, message, Optional.of(noResponseHint(error)));
        }
        if (error instanceof NotReady notReady) {
            return new Failure(ExitCode.UNAVAILABLE, message, Optional.of(retryHint(notReady.retryAfter())));
        }
        if (error instanceof Overloaded overloaded) {
            return new Failure(
                    ExitCode.UNAVAILABLE,
                    message,
                    Optional.of(
                            switch (overloaded.signal()) {
                                case TRY_ELSEWHERE ->
                                    "this node is overloaded; select another with --registry HOST:PORT";
                                case RETRY_AFTER -> retryHint(overloaded.retryAfter());
                                case STOP ->
                                    overloaded.isDueTo(ErrorCause.HEAP_LIMIT)
                                            ? "an operator sees each node's memory with 'tagbahn node HOST:PORT', and all services with 'tagbahn services -A'"
                                            : "the registry is overloaded; do not retry";
                            }));
        }
        if (error instanceof RegistryFault fault && fault.isUnknownMethod()) {
            return new Failure(
                    ExitCode.UNAVAILABLE,
                    message,
                    Optional.of("the node runs an earlier release; upgrade it, or name a newer node in --registry"));
        }
        if (error instanceof RegistryFault) {
            return new Failure(
                    ExitCode.UNAVAILABLE,
                    message,
                    Optional.of(
                            "check that --registry is a node's Thrift port (21300 by default), and see the node's log"));
        }
        if (error instanceof UncheckedIOException io) {
            return ofSystem(io);
        }
        if (error instanceof OutputFailure) {
            return new Failure(ExitCode.UNAVAILABLE, message, Optional.empty());
        }
        if (error instanceof OutOfMemoryError) {
            return new Failure(
                    ExitCode.UNAVAILABLE,
                    "out of memory",
                    Optional.of("allow a larger heap, for example with TAGBAHN_JVM_OPTS=-Xmx2g"));
        }
        return new Failure(
                ExitCode.UNAVAILABLE,
                "internal error: " + Causes.describe(error),
                Optional.of("this is a bug; rerun with -v for a stack trace"));
    }

    private static String noResponseHint(Throwable error) {
        if (isDueTo(error, ErrorCause.HTTP_PORT)) {
            return "pass the node's Thrift port (node.listen, 21300 by default) to --registry";
        }
        if (isDueTo(error, ErrorCause.TIMEOUT)) {
            return "it is safe to retry. If the node is busy, raise --timeout; otherwise check that it is running and that"
                    + " --registry is its Thrift port (21300 by default)";
        }
        boolean refused = error.getCause() instanceof Unreachable last && last.getCause() instanceof ConnectException;
        // The error omits a lost connection if the same node has refused a later one.
        return refused && !isDueTo(error, ErrorCause.CONNECTION_LOST) && !isDueTo(error, ErrorCause.TLS_REJECTED)
                ? "it is safe to retry. Check that the node is running, or select another with --registry HOST:PORT"
                : "it is safe to retry. If the node uses TLS, pass --tls or --tls-ca FILE; otherwise check that it is"
                        + " running and that --registry is its Thrift port (21300 by default)";
    }

    /** Describes an operating system error, such as a busy port or an unreadable file. */
    private static Failure ofSystem(UncheckedIOException error) {
        Throwable root = error;
        for (Throwable next = error.getCause(); next != null; next = next.getCause()) {
            root = next;
        }
        String message = Causes.describe(error);
        String reason = Causes.reason(root);
        return new Failure(
                ExitCode.UNAVAILABLE,
                message.toLowerCase(Locale.ROOT).contains(reason.toLowerCase(Locale.ROOT))
                        ? message
                        : message + ": " + reason,
                error instanceof BindFailure bind ? Optional.of(bindHint(bind.key())) : Optional.empty());
    }

    private static String bindHint(String key) {
        return "choose another address or port with "
                + (key.equals(NodeSettings.LISTEN.key()) ? "--listen HOST:PORT" : "--set " + key + "=HOST:PORT");
    }

    private static String retryHint(Optional<Duration> after) {
        return "try again " + after.map(wait -> "in " + Durations.format(wait)).orElse("in a moment");
    }
}
