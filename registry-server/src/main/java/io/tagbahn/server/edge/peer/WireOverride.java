// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.protocol.Authors;
import io.tagbahn.server.protocol.ClockReading;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.OverrideCopy;
import io.tagbahn.server.protocol.OverridePage;
import io.tagbahn.server.protocol.WeightOverride;
import io.tagbahn.thrift.peer.OperatorWeight;
import io.tagbahn.thrift.peer.Word;
import io.tagbahn.wire.WireInstance;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Maps status overrides to and from their Thrift types. */
final class WireOverride {

    private WireOverride() {}

    static Word toWire(OperatorOverride override) {
        return new Word(WireInstance.toWire(override.status()), override.reason(), override.version())
                .setAuthor(override.author().isEmpty() ? null : override.author())
                .setServiceName(override.service().isEmpty() ? null : override.service())
                .setWeight(override.weight().version() == 0 ? null : toWire(override.weight()));
    }

    private static OperatorWeight toWire(WeightOverride weight) {
        OperatorWeight wire = new OperatorWeight(weight.reason(), weight.version())
                .setAuthor(weight.author())
                .setServiceName(weight.service().isEmpty() ? null : weight.service());
        weight.value().ifPresent(wire::setWeight);
        return wire;
    }

    /** @throws InvalidArgument if the version is negative */
    static OperatorOverride fromWire(Word wire) {
        if (wire.getVersion() < 0) {
            throw new InvalidArgument("word.version", "must be at least 0, got " + wire.getVersion());
        }
        return new OperatorOverride(
                WireInstance.fromWire(wire.getStatus()),
                wire.getReason(),
                wire.getVersion(),
                Authors.checked(wire.getAuthor()),
                service(wire.getServiceName()),
                wire.isSetWeight() ? fromWire(wire.getWeight()) : WeightOverride.NONE);
    }

    private static WeightOverride fromWire(OperatorWeight wire) {
        return wire.isSetWeight()
                ? new WeightOverride(
                        OptionalInt.of(wire.getWeight()),
                        wire.getReason(),
                        wire.getVersion(),
                        Authors.checked(wire.getAuthor()),
                        service(wire.getServiceName()))
                : WeightOverride.cleared(wire.getVersion());
    }

    private static String service(@Nullable String name) {
        return name == null ? "" : new ServiceName(name).value();
    }

    static io.tagbahn.thrift.peer.OverridePage toWire(OverridePage page) {
        return new io.tagbahn.thrift.peer.OverridePage(
                page.copies().stream()
                        .map(copy -> new io.tagbahn.thrift.peer.OverrideCopy(
                                copy.id().value(), toWire(copy.override()), copy.absentMillis()))
                        .toList(),
                page.more(),
                page.clock().wallMillis(),
                page.clock().hybridMillis());
    }

    static OverridePage fromWire(io.tagbahn.thrift.peer.OverridePage wire) {
        return new OverridePage(
                wire.getCopies().stream()
                        .map(copy -> new OverrideCopy(
                                new InstanceId(copy.getInstanceId()), fromWire(copy.getWord()), copy.getAbsentMillis()))
                        .toList(),
                wire.isMore(),
                new ClockReading(wire.getWallMillis(), wire.getHybridMillis()));
    }
}
