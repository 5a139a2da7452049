// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.net;

import org.jspecify.annotations.NullMarked;
