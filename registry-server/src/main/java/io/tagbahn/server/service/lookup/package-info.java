// SPDX-License-Identifier: Apache-2.0
/**
 * Lookups, queries, watches and listings.
 */
@NullMarked
package io.tagbahn.server.service.lookup;

import org.jspecify.annotations.NullMarked;
