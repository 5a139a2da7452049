// SPDX-License-Identifier: Apache-2.0
/** Runs a real node in a JUnit 5 or 6 test. See {@link io.tagbahn.junit.TagbahnExtension}. */
@NullMarked
package io.tagbahn.junit;

import org.jspecify.annotations.NullMarked;
