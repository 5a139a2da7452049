// SPDX-License-Identifier: Apache-2.0
/** Tests of the pure parts of Eureka's API. */
@NullMarked
package io.tagbahn.server.edge.eureka;

import org.jspecify.annotations.NullMarked;
