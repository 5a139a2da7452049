// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.server.inference;

import org.jspecify.annotations.NullMarked;
