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
public record ThriftBackup(ThriftNode node) {

    public CompletionStage<Page<List<RegisterRequest>>> listPersistent(Optional<String> cursor, CallContext context) {
        return node.call(
                "listPersistent",
                new Discovery.listPersistent_args(
                        WireBackup.query(cursor, context).setWithGenerations(true)),
                Discovery.listPersistent_result::new,
                context,
                result -> WireBackup.fromWire(ThriftNode.present(result.getSuccess())));
    }

    public CompletionStage<Page<AdminState>> exportAdminState(Optional<String> cursor, CallContext context) {
        return node.call(
                "exportAdminState",
                new Discovery.exportAdminState_args(WireBackup.query(cursor, context)),
                Discovery.exportAdminState_result::new,
                context,
                result -> WireBackup.fromWire(ThriftNode.present(result.getSuccess())));
    }

    public CompletionStage<Void> importAdminState(AdminState state, CallContext context) {
        return node.call(
                        "importAdminState",
                        new Discovery.importAdminState_args(
                                WireBackup.toWire(new Page<>(state, Optional.empty())), WireContext.toWire(context)),
                        Discovery.importAdminState_result::new,
                        context,
                        result -> true)
                .thenAccept(done -> {});
    }

    public CompletionStage<byte[]> exportConceptHistory(CallContext context) {
        return node.call(
                "exportConceptHistory",
                new Discovery.exportConceptHistory_args(WireContext.toWire(context)),
                Discovery.exportConceptHistory_result::new,
                context,
                result -> ThriftNode.present(result.getSuccess()));
    }

    public CompletionStage<List<String>> importConceptHistory(byte[] history, CallContext context) {
        return node.call(
                "importConceptHistory",
                new Discovery.importConceptHistory_args(ByteBuffer.wrap(history), WireContext.toWire(context)),
                Discovery.importConceptHistory_result::new,
                context,
                result -> ThriftNode.present(result.getSuccess()));
    }
}
