// SPDX-License-Identifier: Apache-2.0
/**
 * Watches: long polls that wait for a query result or the catalog to change.
 *
 * <p>A watch token is a hash of the result, so any node can continue a watch. Per-reader subscriptions at the owners
 * would be lost on every failure.
 *
 * <p>Tags are read from the nodes whose change feed is followed, not from nearer ones. Another owner may receive a
 * write after the feed has reported it, and the change would be missed. If another node responded anyway, the query is
 * rerun after 1 s.
 *
 * <p>If the feed may have missed changes (startup, lag, membership change), every query is rerun; while a node is
 * unreachable, this happens every second. If no owner responds, readers get {@code NotReady}, never "unchanged".
 */
@NullMarked
package io.tagbahn.server.watch;

import org.jspecify.annotations.NullMarked;
