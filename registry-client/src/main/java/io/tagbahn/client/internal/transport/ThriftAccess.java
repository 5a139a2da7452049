// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.NamespaceStatus;
import io.tagbahn.model.NewToken;
import io.tagbahn.model.TokenInfo;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.thrift.DeleteNamespaceQuery;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.ListNamespacesQuery;
import io.tagbahn.thrift.TokenIdQuery;
import io.tagbahn.wire.WireAccess;
import io.tagbahn.wire.WireContext;
import io.tagbahn.wire.WireNamespace;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The token and namespace calls of one registry node. Follows the contract of {@link RegistryNode}. */
public record ThriftAccess(ThriftNode node) {

    public CompletionStage<NewToken> createToken(TokenRequest request, CallContext context) {
        return node.call(
                "createToken",
                new Discovery.createToken_args(WireAccess.toWire(request, context)),
                Discovery.createToken_result::new,
                context,
                result -> WireAccess.fromWire(ThriftNode.present(result.getSuccess())));
    }

    public CompletionStage<List<TokenInfo>> listTokens(CallContext context) {
        return node.call(
                "listTokens",
                new Discovery.listTokens_args(WireContext.toWire(context)),
                Discovery.listTokens_result::new,
                context,
                result -> ThriftNode.present(result.getSuccess()).stream()
                        .map(WireAccess::fromWire)
                        .toList());
    }

    /** Returns the nodes that could not be notified immediately. */
    public CompletionStage<List<String>> revokeToken(String id, CallContext context) {
        TokenIdQuery query = new TokenIdQuery(id).setContext(WireContext.toWire(context));
        return node.call(
                "revokeToken",
                new Discovery.revokeToken_args(query),
                Discovery.revokeToken_result::new,
                context,
                result -> List.copyOf(ThriftNode.present(result.getSuccess())));
    }

    public CompletionStage<List<NamespaceStatus>> listNamespaces(boolean withCounts, CallContext context) {
        ListNamespacesQuery query =
                new ListNamespacesQuery().setCounts(withCounts).setContext(WireContext.toWire(context));
        return node.call(
                "listNamespaces",
                new Discovery.listNamespaces_args(query),
                Discovery.listNamespaces_result::new,
                context,
                result -> ThriftNode.present(result.getSuccess()).stream()
                        .map(WireNamespace::fromWire)
                        .toList());
    }

    public CompletionStage<Void> putNamespace(NamespaceInfo definition, CallContext context) {
        return node.call(
                        "putNamespace",
                        new Discovery.putNamespace_args(WireNamespace.toWire(definition), WireContext.toWire(context)),
                        Discovery.putNamespace_result::new,
                        context,
                        result -> true)
                .thenAccept(done -> {});
    }

    public CompletionStage<Void> putNamespaces(List<NamespaceInfo> definitions, CallContext context) {
        return node.call(
                        "putNamespaces",
                        new Discovery.putNamespaces_args(
                                definitions.stream().map(WireNamespace::toWire).toList(), WireContext.toWire(context)),
                        Discovery.putNamespaces_result::new,
                        context,
                        result -> true)
                .thenAccept(done -> {});
    }

    public CompletionStage<Void> deleteNamespace(Namespace name, boolean force, CallContext context) {
        DeleteNamespaceQuery query =
                new DeleteNamespaceQuery(name.name()).setForce(force).setContext(WireContext.toWire(context));
        return node.call(
                        "deleteNamespace",
                        new Discovery.deleteNamespace_args(query),
                        Discovery.deleteNamespace_result::new,
                        context,
                        result -> true)
                .thenAccept(done -> {});
    }
}
