// SPDX-License-Identifier: Apache-2.0
/** The rules that map HTTP requests to targets, and the file that holds them. */
@NullMarked
package io.tagbahn.router.routes;

import org.jspecify.annotations.NullMarked;
