// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.model.AdminState;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.Page;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.wire.WireBackup;
import io.tagbahn.wire.WireContext;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The backup calls of one registry node. Follows the contract of {@link RegistryNode}. */
public record ThriftBackup(ThriftChannel channel) {

    public CompletionStage<Page<List<RegisterRequest>>> listPersistent(Optional<String> cursor, CallContext context) {
        var arguments = new Discovery.listPersistent_args(
                WireBackup.query(cursor, context).setWithGenerations(true));
        return channel.call("listPersistent", arguments, Discovery.listPersistent_result::new, context)
                .thenApply(result -> WireBackup.fromWire(ThriftNode.valueOf(result, result.getSuccess())));
    }

    public CompletionStage<Page<AdminState>> exportAdminState(Optional<String> cursor, CallContext context) {
        var arguments = new Discovery.exportAdminState_args(WireBackup.query(cursor, context));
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
