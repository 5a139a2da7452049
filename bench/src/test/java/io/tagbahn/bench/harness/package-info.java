// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.bench.harness;

import org.jspecify.annotations.NullMarked;
