// SPDX-License-Identifier: Apache-2.0
/** The {@code bench} commands. */
@NullMarked
package io.tagbahn.cli.bench;

import org.jspecify.annotations.NullMarked;
