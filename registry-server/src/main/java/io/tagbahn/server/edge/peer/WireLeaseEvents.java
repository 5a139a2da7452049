// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.protocol.LeaseEvent;
import io.tagbahn.server.protocol.LeaseEventFilter;
import io.tagbahn.server.protocol.LeaseEventPage;
import io.tagbahn.thrift.peer.Caller;
import io.tagbahn.thrift.peer.LeaseDenied;
import io.tagbahn.thrift.peer.LeaseDeregistered;
import io.tagbahn.thrift.peer.LeaseEvents;
import io.tagbahn.thrift.peer.LeaseExpired;
import io.tagbahn.wire.WireErrors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.apache.thrift.TDeserializer;
import org.apache.thrift.TException;
import org.apache.thrift.TSerializer;
import org.apache.thrift.protocol.TCompactProtocol;

/** Maps lease events to and from their Thrift types. */
public final class WireLeaseEvents {

    private WireLeaseEvents() {}

    /** Encodes events for the data directory. */
    public static byte[] toBytes(List<LeaseEvent> events) throws IOException {
        try {
            return new TSerializer(new TCompactProtocol.Factory())
                    .serialize(toWire(new LeaseEventPage(events, OptionalLong.empty())));
        } catch (TException e) {
            throw new IOException(e);
        }
    }

    /** @throws IOException if the bytes are not a result of {@link #toBytes} */
    public static List<LeaseEvent> fromBytes(byte[] bytes) throws IOException {
        try {
            LeaseEvents wire = new LeaseEvents();
            // No list or string can be longer than the input.
            new TDeserializer(new TCompactProtocol.Factory(bytes.length, bytes.length)).deserialize(wire, bytes);
            return fromWire(wire).events();
        } catch (TException | RuntimeException e) {
            throw new IOException("it is damaged", e);
        }
    }

    static LeaseEventFilter filter(Namespace namespace, Caller wire) {
        List<String> ids = wire.isSetEventIds() ? wire.getEventIds() : List.of();
        return new LeaseEventFilter(
                namespace,
                Optional.ofNullable(wire.getEventService()).map(ServiceName::new),
                ids.stream().map(InstanceId::new).collect(Collectors.toSet()),
                wire.isFormerRecords());
    }

    static LeaseEvents toWire(LeaseEventPage page) {
        LeaseEvents wire = new LeaseEvents(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (LeaseEvent event : page.events()) {
            if (event instanceof LeaseEvent.Expired expired) {
                wire.addToExpired(new LeaseExpired(WireChange.record(expired.record()), event.atMillis()));
            } else if (event instanceof LeaseEvent.Deregistered gone) {
                wire.addToDeregistered(new LeaseDeregistered(
                        gone.id().value(),
                        gone.service().map(ServiceName::value).orElse(""),
                        gone.generation(),
                        event.atMillis()));
            } else if (event instanceof LeaseEvent.Denied denied) {
                wire.addToDenied(
                        new LeaseDenied(denied.id().value(), WireErrors.toWire(denied.reason()), event.atMillis()));
            }
        }
        page.next().ifPresent(wire::setNext);
        return wire;
    }

    static LeaseEventPage fromWire(LeaseEvents wire) {
        List<LeaseEvent> events = new ArrayList<>();
        for (LeaseExpired expired : wire.getExpired()) {
            events.add(new LeaseEvent.Expired(WireChange.record(expired.getRecord()), expired.getAtMillis()));
        }
        for (LeaseDeregistered gone : wire.getDeregistered()) {
            events.add(new LeaseEvent.Deregistered(
                    new InstanceId(gone.getInstanceId()),
                    Optional.of(gone.getServiceName())
                            .filter(name -> !name.isEmpty())
                            .map(ServiceName::new),
                    gone.getGeneration(),
                    gone.getAtMillis()));
        }
        for (LeaseDenied denied : wire.getDenied()) {
            events.add(new LeaseEvent.Denied(
                    new InstanceId(denied.getInstanceId()),
                    WireErrors.fromWire(denied.getDenial()),
                    denied.getAtMillis()));
        }
        return new LeaseEventPage(events, wire.isSetNext() ? OptionalLong.of(wire.getNext()) : OptionalLong.empty());
    }
}
