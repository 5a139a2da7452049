// SPDX-License-Identifier: Apache-2.0
/**
 * The graph that a selector reads. The reasoner keeps versions of a provider apart under generated IRIs. A view gives
 * them their original names back, and shows each host its own statements.
 */
@NullMarked
package io.tagbahn.semantics.internal.view;

import org.jspecify.annotations.NullMarked;
