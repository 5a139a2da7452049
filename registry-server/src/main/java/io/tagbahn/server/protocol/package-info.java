// SPDX-License-Identifier: Apache-2.0
/** The messages that nodes exchange. */
@NullMarked
package io.tagbahn.server.protocol;

import org.jspecify.annotations.NullMarked;
