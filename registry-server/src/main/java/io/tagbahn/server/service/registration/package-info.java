// SPDX-License-Identifier: Apache-2.0
/**
 * Registers, renews and deregisters instances, and reports the status of the node.
 */
@NullMarked
package io.tagbahn.server.service.registration;

import org.jspecify.annotations.NullMarked;
