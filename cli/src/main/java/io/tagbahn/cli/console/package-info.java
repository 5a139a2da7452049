// SPDX-License-Identifier: Apache-2.0
/** Terminal input and output, exit codes and failures. */
@NullMarked
package io.tagbahn.cli.console;

import org.jspecify.annotations.NullMarked;
