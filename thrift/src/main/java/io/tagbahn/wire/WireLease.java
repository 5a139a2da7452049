// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.wire;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.HeartbeatResult;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Registrant;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagWarning;
import io.tagbahn.thrift.HeartbeatQuery;
import io.tagbahn.thrift.RegisterQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Maps registrations, heartbeats and their responses to and from their Thrift types. */
public final class WireLease {

    private WireLease() {}

    /**
     * Converts a registration sent by a caller.
     *
     * @throws InvalidArgument if a field is invalid; a tag is named by its index
     * @throws InvalidServiceName if the service name is invalid
     */
    public static RegisterRequest fromWire(RegisterQuery wire) {
        return new RegisterRequest(
                WireInstance.fromWire(wire.getInstance()),
                Tag.parseAll("serviceTags", wire.getServiceTags()),
                lease(wire),
                fromWire(wire.getMode()),
                wire.isDryRun() ? OptionalLong.empty() : generation(wire),
                wire.isPersistent());
    }

    public static RegisterQuery toWire(RegisterRequest request, CallContext context) {
        return toWire(request).setContext(WireContext.toWire(context));
    }

    public static Registrant registrant(RegisterQuery wire) {
        if (wire.isDryRun()) {
            return Registrant.DRY_RUN;
        }
        if (wire.isRestored()) {
            return Registrant.RESTORE;
        }
        return !wire.isSetNewProcess()
                ? Registrant.UNKNOWN
                : wire.isNewProcess() ? Registrant.NEW_PROCESS : Registrant.SAME_PROCESS;
    }

    public static RegisterQuery withRegistrant(RegisterQuery wire, Registrant registrant) {
        return switch (registrant) {
            case UNKNOWN -> wire;
            case NEW_PROCESS, SAME_PROCESS -> wire.setNewProcess(registrant == Registrant.NEW_PROCESS);
            case RESTORE -> wire.setRestored(true);
            // A node that does not know dry runs refuses this generation.
            case DRY_RUN -> wire.setDryRun(true).setGeneration(-1);
        };
    }

    static RegisterQuery toWire(RegisterRequest request) {
        List<String> tags = new ArrayList<>(request.tags().size());
        request.tags().forEach(tag -> tags.add(tag.spelling()));
        RegisterQuery wire = query(request.instance(), tags, request.lease(), request.mode(), request.generation());
        if (request.persistent()) {
            wire.setPersistent(true);
        }
        return wire;
    }

    public static RegisterQuery query(
            Instance instance,
            List<String> tags,
            Optional<Duration> lease,
            RegisterMode mode,
            OptionalLong generation) {
        RegisterQuery wire = new RegisterQuery(WireInstance.toWire(instance), tags);
        lease.ifPresent(length -> wire.setLeaseMillis(length.toMillis()));
        generation.ifPresent(wire::setGeneration);
        return wire.setMode(
                switch (mode) {
                    case REPLACE -> io.tagbahn.thrift.RegisterMode.REPLACE;
                    case ADD -> io.tagbahn.thrift.RegisterMode.ADD;
                    case REMOVE -> io.tagbahn.thrift.RegisterMode.REMOVE;
                });
    }

    public static Optional<Duration> lease(RegisterQuery wire) {
        return wire.isSetLeaseMillis() ? Optional.of(Duration.ofMillis(wire.getLeaseMillis())) : Optional.empty();
    }

    public static OptionalLong generation(RegisterQuery wire) {
        return wire.isSetGeneration() ? OptionalLong.of(wire.getGeneration()) : OptionalLong.empty();
    }

    public static io.tagbahn.thrift.LeaseGrant toWire(LeaseGrant grant) {
        io.tagbahn.thrift.LeaseGrant wire = new io.tagbahn.thrift.LeaseGrant(
                grant.instanceId().value(),
                grant.generation(),
                grant.lease().toMillis(),
                grant.heartbeat().toMillis(),
                grant.copiesMade(),
                grant.copiesWanted());
        if (grant.persistent()) {
            wire.setPersistent(true);
        }
        if (!grant.warnings().isEmpty()) {
            wire.setWarnings(grant.warnings().stream()
                    .map(warning -> new io.tagbahn.thrift.TagWarning(warning.tag(), warning.message()))
                    .toList());
        }
        return wire;
    }

    /** @throws RegistryFault if the response is invalid */
    public static LeaseGrant fromWire(io.tagbahn.thrift.LeaseGrant wire) {
        List<TagWarning> warnings = new ArrayList<>();
        if (wire.isSetWarnings()) {
            wire.getWarnings().forEach(warning -> warnings.add(new TagWarning(warning.getTag(), warning.getMessage())));
        }
        return new LeaseGrant(
                responseId(wire.getInstanceId()),
                wire.getGeneration(),
                Duration.ofMillis(wire.getLeaseMillis()),
                Duration.ofMillis(wire.getHeartbeatMillis()),
                wire.getCopiesMade(),
                wire.getCopiesWanted(),
                warnings,
                wire.isPersistent());
    }

    /**
     * Converts a lease sent by a caller.
     *
     * @param field the lease's path in the request
     * @throws InvalidArgument with a field under {@code field}
     */
    public static LeaseRef fromWire(String field, io.tagbahn.thrift.LeaseRef wire) {
        try {
            return lease(wire);
        } catch (InvalidArgument e) {
            throw e.within(field);
        }
    }

    private static LeaseRef lease(io.tagbahn.thrift.LeaseRef wire) {
        if (wire.getGeneration() < 0) {
            throw new InvalidArgument("generation", "must be at least 0, got " + wire.getGeneration());
        }
        return new LeaseRef(id(wire.getInstanceId()), wire.getGeneration());
    }

    private static InstanceId id(String text) {
        try {
            return new InstanceId(text);
        } catch (InvalidArgument e) {
            throw e.at("instanceId");
        }
    }

    public static List<LeaseRef> fromWire(HeartbeatQuery wire) {
        return leases("leases", wire.getLeases());
    }

    /** @throws InvalidArgument with the field and list index of the invalid lease */
    public static List<LeaseRef> leases(String field, List<io.tagbahn.thrift.LeaseRef> wire) {
        List<LeaseRef> leases = new ArrayList<>(wire.size());
        for (int i = 0; i < wire.size(); i++) {
            try {
                leases.add(lease(wire.get(i)));
            } catch (InvalidArgument e) {
                throw e.within(field + "[" + i + "]");
            }
        }
        return leases;
    }

    public static io.tagbahn.thrift.LeaseRef toWire(LeaseRef lease) {
        return new io.tagbahn.thrift.LeaseRef(lease.instanceId().value(), lease.generation());
    }

    public static io.tagbahn.thrift.HeartbeatResult toWire(HeartbeatResult result) {
        io.tagbahn.thrift.HeartbeatResult wire = new io.tagbahn.thrift.HeartbeatResult(toWire(result.unknown()));
        if (!result.superseded().isEmpty()) {
            wire.setSuperseded(toWire(result.superseded()));
        }
        return wire;
    }

    /** @throws RegistryFault if the response is invalid */
    public static HeartbeatResult fromWire(io.tagbahn.thrift.HeartbeatResult wire) {
        return new HeartbeatResult(
                responseLeases(wire.getUnknown()),
                wire.isSetSuperseded() ? responseLeases(wire.getSuperseded()) : List.of());
    }

    public static List<io.tagbahn.thrift.LeaseRef> toWire(List<LeaseRef> leases) {
        List<io.tagbahn.thrift.LeaseRef> wire = new ArrayList<>(leases.size());
        leases.forEach(lease -> wire.add(toWire(lease)));
        return wire;
    }

    private static List<LeaseRef> responseLeases(List<io.tagbahn.thrift.LeaseRef> wire) {
        return wire.stream()
                .map(lease -> new LeaseRef(responseId(lease.getInstanceId()), lease.getGeneration()))
                .toList();
    }

    private static InstanceId responseId(String text) {
        try {
            return new InstanceId(text);
        } catch (InvalidArgument e) {
            throw new RegistryFault("the registry sent an invalid instance id: " + e.getMessage());
        }
    }

    public static RegisterMode fromWire(io.tagbahn.thrift.@Nullable RegisterMode wire) {
        if (wire == null) {
            return RegisterMode.REPLACE;
        }
        return switch (wire) {
            case REPLACE -> RegisterMode.REPLACE;
            case ADD -> RegisterMode.ADD;
            case REMOVE -> RegisterMode.REMOVE;
        };
    }
}
