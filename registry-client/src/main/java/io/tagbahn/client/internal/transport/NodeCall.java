// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.model.CallContext;
import java.util.concurrent.CompletionStage;

/** One attempt of a call on one node. */
public interface NodeCall<T> {
    CompletionStage<T> on(RegistryNode node, CallContext context);
}
