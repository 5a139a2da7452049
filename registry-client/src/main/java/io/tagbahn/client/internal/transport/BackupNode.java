// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.model.AdminState;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.Page;
import io.tagbahn.model.RegisterRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The backup calls of one registry node. Follows the contract of {@link RegistryNode}. */
public interface BackupNode {

    CompletionStage<Page<List<RegisterRequest>>> listPersistent(Optional<String> cursor, CallContext context);

    CompletionStage<Page<AdminState>> exportAdminState(Optional<String> cursor, CallContext context);

    CompletionStage<Void> importAdminState(AdminState state, CallContext context);

    CompletionStage<byte[]> exportConceptHistory(CallContext context);

    CompletionStage<List<String>> importConceptHistory(byte[] history, CallContext context);
}
