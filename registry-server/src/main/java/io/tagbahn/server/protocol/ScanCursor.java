// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.InstanceId;
import java.util.Optional;

/**
 * A position in a scan of all instances: a bucket, and the last instance read in it.
 *
 * @param after empty at the start of the bucket
 */
public record ScanCursor(int bucket, Optional<InstanceId> after) {

    public static final ScanCursor START = new ScanCursor(0, Optional.empty());
}
