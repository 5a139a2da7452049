// SPDX-License-Identifier: Apache-2.0
/** Example: a Spring Boot provider and consumer. */
@NullMarked
package io.tagbahn.examples.spring;

import org.jspecify.annotations.NullMarked;
