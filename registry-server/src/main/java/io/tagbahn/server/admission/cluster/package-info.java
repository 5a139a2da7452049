// SPDX-License-Identifier: Apache-2.0
/** Cluster-wide quotas. */
@NullMarked
package io.tagbahn.server.admission.cluster;

import org.jspecify.annotations.NullMarked;
