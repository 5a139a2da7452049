// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import io.tagbahn.model.MemberState;

/** One entry of the member list in a push-pull. */
record StateEntry(NodeRecord node, long incarnation, MemberState state) {}
