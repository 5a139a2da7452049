// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.server.health.probe;

import org.jspecify.annotations.NullMarked;
