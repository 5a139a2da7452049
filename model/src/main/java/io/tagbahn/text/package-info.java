// SPDX-License-Identifier: Apache-2.0
/**
 * Reads the text files that users write, writes files durably, and words what goes wrong. Shared by all modules;
 * not part of the public API.
 *
 * <p>This package depends on the JDK only.
 */
@NullMarked
package io.tagbahn.text;

import org.jspecify.annotations.NullMarked;
