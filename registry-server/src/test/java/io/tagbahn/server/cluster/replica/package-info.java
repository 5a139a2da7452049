// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.server.cluster.replica;

import org.jspecify.annotations.NullMarked;
