// SPDX-License-Identifier: Apache-2.0
/** Ring changes, state transfer and decommissioning. */
@NullMarked
package io.tagbahn.server.cluster.ownership;

import org.jspecify.annotations.NullMarked;
