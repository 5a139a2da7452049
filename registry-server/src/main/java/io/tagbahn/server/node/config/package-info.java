// SPDX-License-Identifier: Apache-2.0
/** Declares and parses the settings of a node. */
@NullMarked
package io.tagbahn.server.node.config;

import org.jspecify.annotations.NullMarked;
