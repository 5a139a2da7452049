// SPDX-License-Identifier: Apache-2.0
/**
 * The entry point of the {@code tagbahn} command. Dependencies point from here to {@code bench}, then {@code command},
 * then {@code terms} and {@code console}.
 */
@NullMarked
package io.tagbahn.cli;

import org.jspecify.annotations.NullMarked;
