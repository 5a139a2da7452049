// SPDX-License-Identifier: Apache-2.0
/** The router. It uses the client library and knows nothing of the server. */
@NullMarked
package io.tagbahn.router;

import org.jspecify.annotations.NullMarked;
