// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import io.tagbahn.server.store.StoreMemory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs once when the registrations come near their limit of bytes, and once when they are well below it again. Not thread-safe. */
final class MemoryLog {

    private static final int NEAR_PERCENT = 95;
    private static final int CLEAR_PERCENT = 80;
    private static final Logger log = LoggerFactory.getLogger(MemoryLog.class);

    private boolean isNear;

    void update(StoreMemory memory) {
        long percent = 100 * memory.usedBytes() / memory.bytesMax();
        if (!isNear && percent >= NEAR_PERCENT) {
            isNear = true;
            log.warn(
                    "registrations take {}% of limits.bytes, beyond which new instances and tags are refused; deregister"
                            + " instances, or raise the heap with -Xmx, and limits.bytes if it is set",
                    percent);
        } else if (isNear && percent < CLEAR_PERCENT) {
            isNear = false;
            log.info("registrations take less than {}% of limits.bytes again", CLEAR_PERCENT);
        }
    }
}
