// SPDX-License-Identifier: Apache-2.0
/** Tests of the pure parts of Consul's API. */
@NullMarked
package io.tagbahn.server.edge.consul;

import org.jspecify.annotations.NullMarked;
