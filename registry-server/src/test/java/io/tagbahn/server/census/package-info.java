// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.server.census;

import org.jspecify.annotations.NullMarked;
