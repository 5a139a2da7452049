// SPDX-License-Identifier: Apache-2.0
/** The data directory and its files. */
@NullMarked
package io.tagbahn.server.node.disk;

import org.jspecify.annotations.NullMarked;
