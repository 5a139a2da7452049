// SPDX-License-Identifier: Apache-2.0
/** The commands that run a node or call the registry. */
@NullMarked
package io.tagbahn.cli.command;

import org.jspecify.annotations.NullMarked;
