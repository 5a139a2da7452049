// SPDX-License-Identifier: Apache-2.0
/** Repository-wide rules: dependency direction, names and file conventions. */
@NullMarked
package io.tagbahn.architecture;

import org.jspecify.annotations.NullMarked;
