// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.lab.compare;

import org.jspecify.annotations.NullMarked;
