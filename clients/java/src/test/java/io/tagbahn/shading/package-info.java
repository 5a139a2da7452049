// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.shading;

import org.jspecify.annotations.NullMarked;
