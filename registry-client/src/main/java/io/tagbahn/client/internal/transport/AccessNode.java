// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.NamespaceStatus;
import io.tagbahn.model.NewToken;
import io.tagbahn.model.TokenInfo;
import io.tagbahn.model.TokenRequest;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The token and namespace calls of one registry node. Follows the contract of {@link RegistryNode}. */
public interface AccessNode {

    CompletionStage<NewToken> createToken(TokenRequest request, CallContext context);

    CompletionStage<List<TokenInfo>> listTokens(CallContext context);

    /** Returns the nodes that could not be notified immediately. */
    CompletionStage<List<String>> revokeToken(String id, CallContext context);

    CompletionStage<List<NamespaceStatus>> listNamespaces(boolean withCounts, CallContext context);

    CompletionStage<Void> putNamespace(NamespaceInfo definition, CallContext context);

    CompletionStage<Void> putNamespaces(List<NamespaceInfo> definitions, CallContext context);

    CompletionStage<Void> deleteNamespace(Namespace name, boolean force, CallContext context);
}
