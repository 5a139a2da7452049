// SPDX-License-Identifier: Apache-2.0
/** Command-line tests, both in process and as separate processes. */
@NullMarked
package io.tagbahn.cli;

import org.jspecify.annotations.NullMarked;
