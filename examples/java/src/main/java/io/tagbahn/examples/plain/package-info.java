// SPDX-License-Identifier: Apache-2.0
/** Example: a service and a caller that use only the JDK and the client library. */
@NullMarked
package io.tagbahn.examples.plain;

import org.jspecify.annotations.NullMarked;
