// SPDX-License-Identifier: Apache-2.0
/** Write coordination, heartbeats and lease expiry. */
@NullMarked
package io.tagbahn.server.cluster.write;

import org.jspecify.annotations.NullMarked;
