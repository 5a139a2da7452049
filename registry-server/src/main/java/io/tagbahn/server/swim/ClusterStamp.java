// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import java.util.List;

/**
 * The sender's cluster id, which accompanies every membership message. Releases without cluster ids skip it and send
 * none.
 *
 * @param toMember whether the sender knows the receiver's address as that of a current or former member
 */
record ClusterStamp(ClusterId id, Stage stage, boolean toMember) {

    /** The firmness of an id, in ascending order. The order is part of the wire format. */
    enum Stage {
        /** Proposed by a node that has not joined yet. */
        PROPOSED,
        /** The cluster is empty, or may be only a part of the intended one. */
        PROVISIONAL,
        /** The cluster holds data but is only seconds old. It may be a member that restarted without its disk. */
        YOUNG,
        /** Never changes. */
        ESTABLISHED
    }

    /** Returns whether a node with this stamp gives up its id when it receives another id. */
    boolean yieldsTo(ClusterStamp other) {
        if (stage == Stage.ESTABLISHED) {
            return false;
        }
        if (stage == other.stage) {
            return other.id.value() < id.value();
        }
        return stage == Stage.YOUNG
                ? other.stage == Stage.ESTABLISHED && other.toMember
                : stage.compareTo(other.stage) < 0;
    }

    /** Returns whether the id belongs to a cluster with data, and therefore survives a restart. */
    boolean isPersistent() {
        return stage.compareTo(Stage.YOUNG) >= 0;
    }

    ClusterStamp withToMember(boolean member) {
        return new ClusterStamp(id, stage, member);
    }

    byte[] encode() {
        WireWriter out = new WireWriter()
                .field(1, id.value())
                .field(2, List.of(Stage.values()).indexOf(stage));
        return (toMember ? out : out.field(3, 1)).bytes();
    }

    static ClusterStamp decode(WireReader in) throws BadMessage {
        Fields fields = Fields.read(in);
        Stage stage = Stage.values()[fields.number(2, "stage", Stage.values().length - 1)];
        return new ClusterStamp(new ClusterId(fields.number(1)), stage, fields.number(3, 0) == 0);
    }
}
