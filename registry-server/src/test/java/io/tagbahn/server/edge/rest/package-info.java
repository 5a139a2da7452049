// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.server.edge.rest;

import org.jspecify.annotations.NullMarked;
