// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.lab.fuzz;

import org.jspecify.annotations.NullMarked;
