// SPDX-License-Identifier: Apache-2.0
/** Code shared by all protocols: the operation table, admission control, call meters and Thrift method binding. */
@NullMarked
package io.tagbahn.server.edge;

import org.jspecify.annotations.NullMarked;
