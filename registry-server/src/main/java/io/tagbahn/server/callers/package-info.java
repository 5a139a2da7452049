// SPDX-License-Identifier: Apache-2.0
/**
 * The record of lookups and watches: who has asked for what, and when last. Each node keeps the part that it has served.
 */
@NullMarked
package io.tagbahn.server.callers;

import org.jspecify.annotations.NullMarked;
