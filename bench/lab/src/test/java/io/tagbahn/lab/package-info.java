// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.lab;

import org.jspecify.annotations.NullMarked;
