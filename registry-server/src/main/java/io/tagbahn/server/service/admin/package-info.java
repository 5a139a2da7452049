// SPDX-License-Identifier: Apache-2.0
/**
 * Manages tokens, namespaces and backups.
 */
@NullMarked
package io.tagbahn.server.service.admin;

import org.jspecify.annotations.NullMarked;
