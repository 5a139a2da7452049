// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.spring;

import org.jspecify.annotations.NullMarked;
