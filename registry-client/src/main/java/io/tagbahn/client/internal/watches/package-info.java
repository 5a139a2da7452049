// SPDX-License-Identifier: Apache-2.0
/** Long polls that keep a result up to date, and the delivery of its changes. Not for use by applications. */
@NullMarked
package io.tagbahn.client.internal.watches;

import org.jspecify.annotations.NullMarked;
