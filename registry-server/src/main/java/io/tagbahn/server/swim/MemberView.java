// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import io.tagbahn.model.MemberState;

/** A snapshot of a member as this node sees it. */
public record MemberView(NodeRecord record, long incarnation, MemberState state) {

    public String id() {
        return record.id();
    }

    /** Returns whether the member is alive or suspect. */
    public boolean live() {
        return state == MemberState.ALIVE || state == MemberState.SUSPECT;
    }
}
