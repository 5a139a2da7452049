// SPDX-License-Identifier: Apache-2.0
/** Annotations that say which parts of the libraries an application may build on. */
@NullMarked
package io.tagbahn.annotation;

import org.jspecify.annotations.NullMarked;
