// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.server.limits.ServiceLimits;
import io.tagbahn.server.node.config.LimitSettings;
import io.tagbahn.server.node.config.RpcSettings;
import io.tagbahn.server.node.config.Settings;
import io.tagbahn.server.store.StoreLimits;

/**
 * The capacity of the store and the size limits of requests and responses.
 *
 * @param writesQueuedMax the length of the write queue
 */
public record LimitsConfig(StoreLimits store, ServiceLimits service, int writesQueuedMax) {

    /** Space reserved in a response for the frame header, the method name and the enclosing fields. */
    private static final int ENVELOPE_BYTES = 1_024;

    static LimitsConfig of(Settings settings) {
        return new LimitsConfig(
                new StoreLimits(
                        settings.get(LimitSettings.INSTANCES),
                        settings.get(LimitSettings.ENTRIES),
                        settings.get(LimitSettings.TAGS_PER_REGISTRATION),
                        settings.get(RpcSettings.FRAME_BYTES) / 4 * 3,
                        settings.get(LimitSettings.TOMBSTONES),
                        settings.get(LimitSettings.OPERATOR_STATUSES),
                        LimitSettings.memory(settings)),
                new ServiceLimits(
                        settings.get(LimitSettings.TAGS_PER_QUERY),
                        settings.get(LimitSettings.LEASES_PER_HEARTBEAT),
                        settings.get(LimitSettings.NAMES_PER_PAGE),
                        settings.get(RpcSettings.FRAME_BYTES) - ENVELOPE_BYTES),
                settings.get(LimitSettings.QUEUED_WRITES));
    }
}
