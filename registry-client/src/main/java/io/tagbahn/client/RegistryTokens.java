// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.client.internal.runtime.ClientRuntime;
import io.tagbahn.client.internal.transport.NodeCall;
import io.tagbahn.model.Criticality;
import io.tagbahn.model.NewToken;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.TokenInfo;
import io.tagbahn.model.TokenRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Manages access tokens. Every method requires the operate scope without limits; tokens for other namespaces than the
 * default one require it in all namespaces. Obtain it from
 * {@link RegistryClient#tokens}. Thread-safe.
 *
 * <p>Methods without {@code Async} block for at most {@code call.writeTimeout} and throw a {@link RegistryException} on
 * failure.
 */
public final class RegistryTokens {

    private final ClientRuntime runtime;

    RegistryTokens(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    /**
     * Creates a token. Its secret is returned only here and cannot be retrieved later. A retried attempt may leave an
     * extra token whose secret nobody has.
     */
    public NewToken create(TokenRequest request) {
        return runtime.awaitWrite(creating(request));
    }

    /** Asynchronous version of {@link #create}. */
    public CompletionStage<NewToken> createAsync(TokenRequest request) {
        return runtime.callbacks().on(creating(request));
    }

    private CompletableFuture<NewToken> creating(TokenRequest request) {
        return call((node, context) -> node.admin().createToken(request, context));
    }

    /** Lists the tokens that the caller may manage, including recently revoked ones. */
    public List<TokenInfo> list() {
        return runtime.awaitWrite(listing());
    }

    /** Asynchronous version of {@link #list}. */
    public CompletionStage<List<TokenInfo>> listAsync() {
        return runtime.callbacks().on(listing());
    }

    private CompletableFuture<List<TokenInfo>> listing() {
        return call((node, context) -> node.admin().listTokens(context));
    }

    /**
     * Revokes a token.
     *
     * @return the nodes that could not be notified immediately; they accept the token until the revocation reaches them
     * @throws RegistryException {@code NotFound} if no token has this id
     */
    public List<String> revoke(String id) {
        return runtime.awaitWrite(revoking(id));
    }

    /** Asynchronous version of {@link #revoke}. */
    public CompletionStage<List<String>> revokeAsync(String id) {
        return runtime.callbacks().on(revoking(id));
    }

    private CompletableFuture<List<String>> revoking(String id) {
        return call((node, context) -> node.admin().revokeToken(id, context));
    }

    private <T> CompletableFuture<T> call(NodeCall<T> call) {
        Duration timeout = runtime.config().call().writeTimeout();
        return runtime.calls().call(timeout, Criticality.NORMAL, call);
    }
}
