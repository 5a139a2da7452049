// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * The load that paces watches. Only the {@link WatchHub} thread reads it.
 *
 * @param isBusy whether the loops that serve clients are short of time
 * @param streams the number of open event streams, which the hub cannot count because they share polls
 */
public record NodeLoad(BooleanSupplier isBusy, IntSupplier streams) {
    public static final NodeLoad IDLE = new NodeLoad(() -> false, () -> 0);
}
