// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.protocol.LogPosition;
import io.tagbahn.server.protocol.LoggedChange;
import io.tagbahn.server.protocol.LoggedChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Maps change logs to and from their Thrift types. */
public final class WireLog {

    private WireLog() {}

    public static io.tagbahn.thrift.peer.LogPosition toWire(LogPosition position) {
        return new io.tagbahn.thrift.peer.LogPosition(position.epoch(), position.next());
    }

    public static LogPosition fromWire(io.tagbahn.thrift.peer.LogPosition wire) {
        return new LogPosition(wire.getEpoch(), wire.getNext());
    }

    public static io.tagbahn.thrift.peer.LoggedChanges toWire(LoggedChanges changes) {
        List<String> entries = new ArrayList<>(changes.changes().size());
        byte[] kinds = new byte[changes.changes().size()];
        for (LoggedChange change : changes.changes()) {
            kinds[entries.size()] = toWire(change.kind());
            entries.add(change.entry());
        }
        io.tagbahn.thrift.peer.LoggedChanges wire = new io.tagbahn.thrift.peer.LoggedChanges();
        return wire.setNode(WirePeer.toWire(changes.node()))
                .setNext(toWire(changes.next()))
                .setReset(changes.reset())
                .setEntries(entries)
                .setKinds(kinds)
                .setAtEnd(changes.atEnd())
                .setOntologyVersion(WireMatch.toWire(changes.ontologyVersion()));
    }

    private static byte toWire(LoggedChange.Kind kind) {
        return switch (kind) {
            case ADDED -> 0;
            case REMOVED -> 1;
            case TOUCHED -> 2;
        };
    }

    private static LoggedChange.Kind kind(byte wire) {
        return switch (wire) {
            case 0 -> LoggedChange.Kind.ADDED;
            case 1 -> LoggedChange.Kind.REMOVED;
            case 2 -> LoggedChange.Kind.TOUCHED;
            default -> throw new InvalidArgument("kinds", "must be between 0 and 2, got " + wire);
        };
    }

    /** @throws InvalidArgument if the kinds are invalid or do not match the entries */
    public static LoggedChanges fromWire(io.tagbahn.thrift.peer.LoggedChanges wire) {
        byte[] kinds = wire.getKinds();
        if (kinds.length != wire.getEntriesSize()) {
            throw new InvalidArgument("kinds", "must have " + wire.getEntriesSize() + " elements, got " + kinds.length);
        }
        List<LoggedChange> changes = new ArrayList<>(kinds.length);
        for (int i = 0; i < kinds.length; i++) {
            changes.add(new LoggedChange(wire.getEntries().get(i), kind(kinds[i])));
        }
        return new LoggedChanges(
                WirePeer.fromWire(wire.getNode()),
                fromWire(wire.getNext()),
                wire.isReset(),
                changes,
                wire.isAtEnd(),
                WireMatch.ontologyVersion(Objects.requireNonNullElse(wire.getOntologyVersion(), "")));
    }
}
