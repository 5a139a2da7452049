// SPDX-License-Identifier: Apache-2.0
/** Tests of the comparison with other registries. */
@NullMarked
package io.tagbahn.bench.peers;

import org.jspecify.annotations.NullMarked;
