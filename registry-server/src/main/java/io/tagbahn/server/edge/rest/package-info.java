// SPDX-License-Identifier: Apache-2.0
/** The JSON API over HTTP. */
@NullMarked
package io.tagbahn.server.edge.rest;

import org.jspecify.annotations.NullMarked;
