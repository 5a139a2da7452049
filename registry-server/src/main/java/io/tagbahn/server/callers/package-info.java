// SPDX-License-Identifier: Apache-2.0
/**
 * The record of callers: who has asked for what, and when last. Each node keeps the part that it has served.
 *
 * <p>A {@link CallerIdentity} is who asks, and a {@link RecordedQuery} is what it asks for. The record has one row, a {@link RecordedLookup}, for each pair.
 */
@NullMarked
package io.tagbahn.server.callers;

import org.jspecify.annotations.NullMarked;
