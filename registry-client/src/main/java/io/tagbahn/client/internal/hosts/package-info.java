// SPDX-License-Identifier: Apache-2.0
/** What callers and inference know about hosts: their ranking, their refusals, and which missing ones are retained. Not for use by applications. */
@NullMarked
package io.tagbahn.client.internal.hosts;

import org.jspecify.annotations.NullMarked;
