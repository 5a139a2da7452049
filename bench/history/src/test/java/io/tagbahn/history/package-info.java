// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.history;

import org.jspecify.annotations.NullMarked;
