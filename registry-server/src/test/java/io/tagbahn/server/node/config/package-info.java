// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.server.node.config;

import org.jspecify.annotations.NullMarked;
