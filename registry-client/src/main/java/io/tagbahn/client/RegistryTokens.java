// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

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
 * The tokens with which callers show what they may do. All of this needs one that may operate and has no limits.
 *
 * <p>Methods without {@code Async} block for {@code call.writeTimeout} at most and throw a {@link RegistryException}.
 */
public final class RegistryTokens {

    private final ClientRuntime runtime;

    RegistryTokens(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    /** Makes a token; its text is in the answer, and nowhere else. A repeated attempt may leave one that nobody has. */
    public NewToken create(TokenRequest request) {
        return runtime.awaitWrite(creating(request));
    }

    /** Without blocking, {@link #create}. */
    public CompletionStage<NewToken> createAsync(TokenRequest request) {
        return runtime.callbacks().on(creating(request));
    }

    private CompletableFuture<NewToken> creating(TokenRequest request) {
        return call((node, context) -> node.access().createToken(request, context));
    }

    /** All tokens that are known, those that were revoked lately among them. */
    public List<TokenInfo> list() {
        return runtime.awaitWrite(listing());
    }

    /** Without blocking, {@link #list}. */
    public CompletionStage<List<TokenInfo>> listAsync() {
        return runtime.callbacks().on(listing());
    }

    private CompletableFuture<List<TokenInfo>> listing() {
        return call((node, context) -> node.access().listTokens(context));
    }

    /**
     * Revokes a token.
     *
     * @return the nodes that could not be told at once: they refuse it when they have heard of it
     * @throws RegistryException NotFound
     */
    public List<String> revoke(String id) {
        return runtime.awaitWrite(revoking(id));
    }

    /** Without blocking, {@link #revoke}. */
    public CompletionStage<List<String>> revokeAsync(String id) {
        return runtime.callbacks().on(revoking(id));
    }

    private CompletableFuture<List<String>> revoking(String id) {
        return call((node, context) -> node.access().revokeToken(id, context));
    }

    private <T> CompletableFuture<T> call(RegistryCalls.NodeCall<T> call) {
        Duration timeout = runtime.config().call().writeTimeout();
        return runtime.guard().call(timeout, Criticality.NORMAL, call);
    }
}
