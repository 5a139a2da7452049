// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.server.cluster.ownership;

import org.jspecify.annotations.NullMarked;
