// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.thrift.RegisterQuery;
import io.tagbahn.wire.WireInstance;
import io.tagbahn.wire.WireLease;

/** Maps a registration that one node forwards to another to and from its Thrift type. */
final class WireRegisterCommand {

    private WireRegisterCommand() {}

    /** Decodes a registration. Its tags are not parsed again, because the coordinator has done that. */
    static RegisterCommand command(RegisterQuery wire) {
        boolean usesCopyRoom = wire.isRestored();
        return new RegisterCommand(
                WireInstance.fromWire(wire.getInstance()),
                wire.getServiceTags(),
                WireLease.lease(wire),
                WireLease.fromWire(wire.getMode()),
                WireLease.generation(wire),
                WireLease.registrant(usesCopyRoom ? wire.deepCopy().setRestored(false) : wire),
                usesCopyRoom);
    }

    static RegisterQuery toWire(RegisterCommand command) {
        RegisterQuery wire = WireLease.withRegistrant(
                WireLease.query(
                        command.instance(), command.tags(), command.lease(), command.mode(), command.generation()),
                command.registrant());
        return command.usesCopyRoom() ? wire.setRestored(true) : wire;
    }
}
