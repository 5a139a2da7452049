// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.GenerationClaim;
import io.tagbahn.server.protocol.KnownGenerations;
import io.tagbahn.server.protocol.PersistentCopy;
import io.tagbahn.server.protocol.PersistentPage;
import io.tagbahn.server.protocol.VoterSet;
import io.tagbahn.thrift.peer.Peer;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.apache.thrift.TDeserializer;
import org.apache.thrift.TException;
import org.apache.thrift.TSerializer;
import org.apache.thrift.protocol.TCompactProtocol;

/** Maps persistent registrations and their voters to and from their Thrift types. */
public final class WirePersistent {

    private WirePersistent() {}

    /** Encodes a copy for the data directory. */
    public static byte[] encode(PersistentCopy copy) throws IOException {
        try {
            return new TSerializer(new TCompactProtocol.Factory()).serialize(toWire(copy));
        } catch (TException e) {
            throw new IOException("cannot encode the registration of " + copy.id() + ": " + e.getMessage(), e);
        }
    }

    /** Decodes a copy from the data directory. */
    public static PersistentCopy decode(byte[] bytes) throws IOException {
        try {
            var wire = new io.tagbahn.thrift.peer.PersistentCopy();
            new TDeserializer(new TCompactProtocol.Factory()).deserialize(wire, bytes);
            return fromWire(wire);
        } catch (TException | RuntimeException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    static io.tagbahn.thrift.peer.PersistentCopy toWire(PersistentCopy copy) {
        var wire = new io.tagbahn.thrift.peer.PersistentCopy(copy.id().value(), copy.generation());
        return copy.record()
                .map(record -> wire.setRecord(WireChange.record(record)))
                .orElseGet(() -> wire.setDeletedDay(copy.deletedDay()));
    }

    /** @throws InvalidArgument if the copy is invalid */
    static PersistentCopy fromWire(io.tagbahn.thrift.peer.PersistentCopy wire) {
        if (!wire.isSetRecord()) {
            return PersistentCopy.tombstone(
                    new InstanceId(wire.getInstanceId()),
                    WireChange.positive("generation", wire.getGeneration()),
                    wire.getDeletedDay());
        }
        Change.RecordCopy record = WireChange.record(wire.getRecord());
        if (!record.isPersistent()) {
            throw new InvalidArgument("record", "must not have a lease");
        }
        return PersistentCopy.of(record);
    }

    static io.tagbahn.thrift.peer.PersistentPage toWire(PersistentPage page) {
        return new io.tagbahn.thrift.peer.PersistentPage(
                page.copies().stream().map(WirePersistent::toWire).toList(), page.more());
    }

    static PersistentPage fromWire(io.tagbahn.thrift.peer.PersistentPage wire) {
        return new PersistentPage(
                wire.getCopies().stream().map(WirePersistent::fromWire).toList(), wire.isMore());
    }

    static io.tagbahn.thrift.peer.VoterSet toWire(VoterSet voters) {
        var wire = new io.tagbahn.thrift.peer.VoterSet(voters.version(), voters.members());
        voters.tieBreaker().ifPresent(wire::setTieBreaker);
        return wire;
    }

    static VoterSet fromWire(io.tagbahn.thrift.peer.VoterSet wire) {
        return new VoterSet(wire.getVersion(), wire.getMembers(), Optional.ofNullable(wire.getTieBreaker()));
    }

    static io.tagbahn.thrift.peer.KnownGenerations toWire(KnownGenerations known) {
        return new io.tagbahn.thrift.peer.KnownGenerations(known.registered(), known.removed());
    }

    static GenerationClaim fromWire(Peer.claimGeneration_args wire) {
        return new GenerationClaim(
                new InstanceId(wire.getInstanceId()),
                WireChange.positive("generation", wire.getGeneration()),
                wire.getContentHash(),
                Duration.ofMillis(wire.getHoldMillis()));
    }

    static KnownGenerations fromWire(io.tagbahn.thrift.peer.KnownGenerations wire) {
        return new KnownGenerations(wire.getRegistered(), wire.getRemoved());
    }
}
