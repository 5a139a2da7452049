// SPDX-License-Identifier: Apache-2.0
/**
 * The impact report: predicts what a change to the ontologies does to services, tokens and callers. It asks the same
 * questions under the closures before and after the change, and reports the answers that differ. It does no I/O.
 */
@NullMarked
package io.tagbahn.server.impact;

import org.jspecify.annotations.NullMarked;
