// SPDX-License-Identifier: Apache-2.0
/** Client tests: components in virtual time, and the whole client against a node. */
@NullMarked
package io.tagbahn.client;

import org.jspecify.annotations.NullMarked;
