// SPDX-License-Identifier: Apache-2.0
/**
 * Follows hosts, picks one for each attempt, and sends HTTP requests. Not for use by applications.
 *
 * <p>Start with {@code GuardedCall}. It gets a {@code HostRoster} from its {@code Destination}, and {@code HostPicker}
 * chooses from that roster's current {@code HostSet}.
 *
 * <p>The circuit breaker, concurrency limit, outlier detector and host picker take time and randomness as inputs.
 * resilience4j is not used: a half-open permit that is never released blocks its breaker, and its decorators wrap a
 * single call, whereas this package needs a breaker and a bulkhead per host with one shared retry budget.
 */
@NullMarked
package io.tagbahn.client.internal.calls;

import org.jspecify.annotations.NullMarked;
