// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.wire;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Locality;
import io.tagbahn.model.Member;
import io.tagbahn.model.MemberState;
import io.tagbahn.model.NodeReport;
import io.tagbahn.model.NodeStatus;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.thrift.MemberInfo;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/** Maps members and node status to and from their Thrift types. */
public final class WireCluster {

    private WireCluster() {}

    public static MemberInfo toWire(Member member) {
        MemberInfo wire =
                new MemberInfo(member.id(), member.address().toString(), toWire(member.state()), member.incarnation());
        if (!member.locality().equals(Locality.UNKNOWN)) {
            wire.setLocality(WireInstance.toWire(member.locality()));
        }
        member.ringShare().ifPresent(wire::setRingShare);
        member.commit().ifPresent(wire::setCommit);
        member.replicas().ifPresent(wire::setReplicas);
        member.requestedReplicas().ifPresent(wire::setRequestedReplicas);
        return wire;
    }

    /** @throws RegistryFault if the response is invalid */
    public static Member fromWire(MemberInfo wire) {
        try {
            return new Member(
                    wire.getId(),
                    HostPort.parse(wire.getAddress()),
                    fromWire(wire.getState()),
                    wire.getIncarnation(),
                    WireInstance.fromWire(wire.getLocality()),
                    wire.isSetRingShare() ? OptionalDouble.of(wire.getRingShare()) : OptionalDouble.empty(),
                    Optional.ofNullable(wire.getCommit()),
                    Optional.ofNullable(wire.getReplicas()),
                    Optional.ofNullable(wire.getRequestedReplicas()));
        } catch (InvalidArgument e) {
            throw new RegistryFault("the registry sent an invalid member: " + e.getMessage());
        }
    }

    public static io.tagbahn.thrift.NodeStatus toWire(NodeStatus status) {
        io.tagbahn.thrift.NodeStatus wire = new io.tagbahn.thrift.NodeStatus(
                status.id(),
                status.version(),
                status.ready(),
                status.replicas(),
                status.tags(),
                status.instances(),
                status.ontologyVersion(),
                status.uptime().toMillis());
        status.clusterId().ifPresent(wire::setClusterId);
        status.hasMajority().ifPresent(wire::setHasMajority);
        if (!status.voters().isEmpty()) {
            wire.setVoters(status.voters());
        }
        return wire;
    }

    public static io.tagbahn.thrift.NodeStatus toWire(NodeReport report) {
        io.tagbahn.thrift.NodeStatus wire = toWire(report.status());
        report.memory().ifPresent(memory -> wire.setBytes(memory.bytes()).setBytesMax(memory.bytesMax()));
        return wire;
    }

    public static NodeReport reportFromWire(io.tagbahn.thrift.NodeStatus wire) {
        return new NodeReport(
                fromWire(wire),
                wire.isSetBytes() && wire.isSetBytesMax()
                        ? Optional.of(new NodeReport.Memory(wire.getBytes(), wire.getBytesMax()))
                        : Optional.empty());
    }

    public static NodeStatus fromWire(io.tagbahn.thrift.NodeStatus wire) {
        return new NodeStatus(
                wire.getId(),
                wire.getVersion(),
                wire.isReady(),
                wire.getReplicas(),
                wire.getTags(),
                wire.getInstances(),
                wire.getOntologyVersion(),
                Duration.ofMillis(wire.getUptimeMillis()),
                Optional.ofNullable(wire.getClusterId()),
                wire.isSetVoters() ? wire.getVoters() : List.of(),
                wire.isSetHasMajority() ? Optional.of(wire.isHasMajority()) : Optional.empty());
    }

    private static io.tagbahn.thrift.MemberState toWire(MemberState state) {
        return switch (state) {
            case JOINING -> io.tagbahn.thrift.MemberState.JOINING;
            case ALIVE -> io.tagbahn.thrift.MemberState.ALIVE;
            case SUSPECT -> io.tagbahn.thrift.MemberState.SUSPECT;
            case DEAD -> io.tagbahn.thrift.MemberState.DEAD;
            case LEFT -> io.tagbahn.thrift.MemberState.LEFT;
        };
    }

    private static MemberState fromWire(io.tagbahn.thrift.MemberState wire) {
        return switch (wire) {
            case JOINING -> MemberState.JOINING;
            case ALIVE -> MemberState.ALIVE;
            case SUSPECT -> MemberState.SUSPECT;
            case DEAD -> MemberState.DEAD;
            case LEFT -> MemberState.LEFT;
        };
    }
}
