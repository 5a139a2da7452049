// SPDX-License-Identifier: Apache-2.0
/** {@code tagbahn bench peers}: Tagbahn against Consul and etcd. */
@NullMarked
package io.tagbahn.bench.peers;

import org.jspecify.annotations.NullMarked;
