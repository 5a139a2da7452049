// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import org.jspecify.annotations.Nullable;

/**
 * One blocking attempt of a call to a host. It must return or throw within {@link CalledHost#remaining}.
 *
 * <p>The exception of a failed attempt determines whether it is retried; see {@link FailureKind}.
 *
 * @param <T> the result type
 */
@FunctionalInterface
public interface HostCall<T extends @Nullable Object> {

    T on(CalledHost host) throws Exception;
}
