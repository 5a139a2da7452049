// SPDX-License-Identifier: Apache-2.0
/** Reads and checks settings. Not for use by applications. */
@NullMarked
package io.tagbahn.client.internal.config;

import org.jspecify.annotations.NullMarked;
