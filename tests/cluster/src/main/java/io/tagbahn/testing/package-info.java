// SPDX-License-Identifier: Apache-2.0
/** Shared test support for the integrations. */
@NullMarked
package io.tagbahn.testing;

import org.jspecify.annotations.NullMarked;
