// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.junit;

import org.jspecify.annotations.NullMarked;
