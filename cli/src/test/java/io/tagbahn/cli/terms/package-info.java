// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.cli.terms;

import org.jspecify.annotations.NullMarked;
