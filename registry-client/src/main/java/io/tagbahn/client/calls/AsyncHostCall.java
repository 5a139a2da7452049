// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One non-blocking attempt of a call to a host. If the stage is not complete within {@link CalledHost#remaining}, it is
 * cancelled and the attempt counts as failed.
 *
 * <p>The exception of a failed attempt determines whether it is retried; see {@link FailureKind}.
 *
 * @param <T> the result type
 */
@FunctionalInterface
public interface AsyncHostCall<T extends @Nullable Object> {

    CompletionStage<T> on(CalledHost host) throws Exception;
}
