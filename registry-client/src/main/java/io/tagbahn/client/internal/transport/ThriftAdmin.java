// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.model.AdminState;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.NamespaceStatus;
import io.tagbahn.model.NewToken;
import io.tagbahn.model.Page;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.TokenInfo;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.thrift.DeleteNamespaceQuery;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.ListNamespacesQuery;
import io.tagbahn.thrift.TokenIdQuery;
import io.tagbahn.wire.WireAccess;
import io.tagbahn.wire.WireBackup;
import io.tagbahn.wire.WireContext;
import io.tagbahn.wire.WireNamespace;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The token, namespace and backup calls of one registry node. Follows the contract of {@link RegistryNode}. */
public record ThriftAdmin(ThriftChannel channel) {

    public CompletionStage<NewToken> createToken(TokenRequest request, CallContext context) {
        var arguments = new Discovery.createToken_args(WireAccess.toWire(request, context));
        return channel.call("createToken", arguments, Discovery.createToken_result::new, context)
                .thenApply(result -> WireAccess.fromWire(ThriftNode.valueOf(result, result.getSuccess())));
    }

    public CompletionStage<List<TokenInfo>> listTokens(CallContext context) {
        var arguments = new Discovery.listTokens_args(WireContext.toWire(context));
        return channel.call("listTokens", arguments, Discovery.listTokens_result::new, context)
                .thenApply(result -> ThriftNode.valueOf(result, result.getSuccess()).stream()
                        .map(WireAccess::fromWire)
                        .toList());
    }

    /** Returns the nodes that could not be notified immediately. */
    public CompletionStage<List<String>> revokeToken(String id, CallContext context) {
        TokenIdQuery query = new TokenIdQuery(id).setContext(WireContext.toWire(context));
        var arguments = new Discovery.revokeToken_args(query);
        return channel.call("revokeToken", arguments, Discovery.revokeToken_result::new, context)
                .thenApply(result -> List.copyOf(ThriftNode.valueOf(result, result.getSuccess())));
    }

    public CompletionStage<List<NamespaceStatus>> listNamespaces(boolean withCounts, CallContext context) {
        ListNamespacesQuery query =
                new ListNamespacesQuery().setCounts(withCounts).setContext(WireContext.toWire(context));
        var arguments = new Discovery.listNamespaces_args(query);
        return channel.call("listNamespaces", arguments, Discovery.listNamespaces_result::new, context)
                .thenApply(result -> ThriftNode.valueOf(result, result.getSuccess()).stream()
                        .map(WireNamespace::fromWire)
                        .toList());
    }

    public CompletionStage<Void> putNamespace(NamespaceInfo definition, CallContext context) {
        var arguments = new Discovery.putNamespace_args(WireNamespace.toWire(definition), WireContext.toWire(context));
        return channel.call("putNamespace", arguments, Discovery.putNamespace_result::new, context)
                .thenAccept(ThriftNode::throwError);
    }

    public CompletionStage<Void> putNamespaces(List<NamespaceInfo> definitions, CallContext context) {
        var arguments = new Discovery.putNamespaces_args(
                definitions.stream().map(WireNamespace::toWire).toList(), WireContext.toWire(context));
        return channel.call("putNamespaces", arguments, Discovery.putNamespaces_result::new, context)
                .thenAccept(ThriftNode::throwError);
    }

    public CompletionStage<Void> deleteNamespace(Namespace name, boolean force, CallContext context) {
        DeleteNamespaceQuery query =
                new DeleteNamespaceQuery(name.name()).setForce(force).setContext(WireContext.toWire(context));
        var arguments = new Discovery.deleteNamespace_args(query);
        return channel.call("deleteNamespace", arguments, Discovery.deleteNamespace_result::new, context)
                .thenAccept(ThriftNode::throwError);
    }

    public CompletionStage<Page<List<RegisterRequest>>> listPersistent(Optional<String> cursor, CallContext context) {
        var arguments = new Discovery.listPersistent_args(
                WireBackup.query(cursor, context).setWithGenerations(true));
        return channel.call("listPersistent", arguments, Discovery.listPersistent_result::new, context)
                .thenApply(result -> WireBackup.fromWire(ThriftNode.valueOf(result, result.getSuccess())));
    }

    public CompletionStage<Page<AdminState>> exportAdminState(
            Optional<String> cursor, boolean withCleared, CallContext context) {
        var arguments = new Discovery.exportAdminState_args(
                WireBackup.query(cursor, context).setWithCleared(withCleared));
        return channel.call("exportAdminState", arguments, Discovery.exportAdminState_result::new, context)
                .thenApply(result -> WireBackup.fromWire(ThriftNode.valueOf(result, result.getSuccess())));
    }

    public CompletionStage<Void> importAdminState(AdminState state, CallContext context) {
        var arguments = new Discovery.importAdminState_args(
                WireBackup.toWire(new Page<>(state, Optional.empty())), WireContext.toWire(context));
        return channel.call("importAdminState", arguments, Discovery.importAdminState_result::new, context)
                .thenAccept(ThriftNode::throwError);
    }

    public CompletionStage<byte[]> exportConceptHistory(CallContext context) {
        var arguments = new Discovery.exportConceptHistory_args(WireContext.toWire(context));
        return channel.call("exportConceptHistory", arguments, Discovery.exportConceptHistory_result::new, context)
                .thenApply(result -> ThriftNode.valueOf(result, result.getSuccess()));
    }

    public CompletionStage<List<String>> importConceptHistory(byte[] history, CallContext context) {
        var arguments = new Discovery.importConceptHistory_args(ByteBuffer.wrap(history), WireContext.toWire(context));
        return channel.call("importConceptHistory", arguments, Discovery.importConceptHistory_result::new, context)
                .thenApply(result -> ThriftNode.valueOf(result, result.getSuccess()));
    }
}
