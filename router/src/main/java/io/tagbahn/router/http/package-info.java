// SPDX-License-Identifier: Apache-2.0
/** The HTTP proxy and the admin listener, on Vert.x. */
@NullMarked
package io.tagbahn.router.http;

import org.jspecify.annotations.NullMarked;
