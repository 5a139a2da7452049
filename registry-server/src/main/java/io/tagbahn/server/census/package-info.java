// SPDX-License-Identifier: Apache-2.0
/** Counts the instances of services and concepts, including the services that are lost. */
@NullMarked
package io.tagbahn.server.census;

import org.jspecify.annotations.NullMarked;
