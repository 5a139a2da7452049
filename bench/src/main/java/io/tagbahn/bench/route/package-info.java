// SPDX-License-Identifier: Apache-2.0
/** {@code tagbahn bench route}: the router against Traefik and HAProxy. */
@NullMarked
package io.tagbahn.bench.route;

import org.jspecify.annotations.NullMarked;
