// SPDX-License-Identifier: Apache-2.0
/** The example, against a real node. */
@NullMarked
package io.tagbahn.examples.spring;

import org.jspecify.annotations.NullMarked;
