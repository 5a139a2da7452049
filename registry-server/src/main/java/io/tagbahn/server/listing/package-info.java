// SPDX-License-Identifier: Apache-2.0
/** Reads registrations, names and the catalog in pages, with cursors that any node can resume. */
@NullMarked
package io.tagbahn.server.listing;

import org.jspecify.annotations.NullMarked;
