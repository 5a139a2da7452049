// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.server.plan;

import org.jspecify.annotations.NullMarked;
