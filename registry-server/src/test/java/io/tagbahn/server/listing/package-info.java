// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.server.listing;

import org.jspecify.annotations.NullMarked;
