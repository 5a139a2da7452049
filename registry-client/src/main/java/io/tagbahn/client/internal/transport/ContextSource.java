// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.model.CallContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Supplies the caller name, token, trace parent and namespace of each new call, within the timeout. */
public interface ContextSource {
    CompletableFuture<CallContext> next(Duration timeout);
}
