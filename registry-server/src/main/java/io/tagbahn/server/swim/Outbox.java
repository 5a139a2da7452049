// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import io.tagbahn.model.HostPort;
import java.util.ArrayList;
import java.util.List;

/** Collects the machine's effects in order, stamps messages, and piggybacks queued gossip on outgoing datagrams. */
final class Outbox {

    private final LocalMember self;
    private final byte[] header;
    private final int packetBytesMax;
    private final GossipQueue gossip;
    private final Counters counters;
    private List<Effect> effects = new ArrayList<>();
    private int transmitsMax = 1;
    private long nextStream = 1;

    Outbox(SwimConfig config, LocalMember self, GossipQueue gossip, Counters counters) {
        this.self = self;
        this.header = PacketCodec.header(config.cluster(), self.id());
        this.packetBytesMax = config.gossip().packetBytesMax();
        this.gossip = gossip;
        this.counters = counters;
    }

    /** Sets how often each claim is transmitted. */
    void transmitsMax(int transmits) {
        transmitsMax = transmits;
    }

    int transmitsMax() {
        return transmitsMax;
    }

    void add(Effect effect) {
        effects.add(effect);
    }

    /** Sends the messages, followed by as many queued claims as fit. */
    void send(HostPort to, Message... messages) {
        WireWriter out = new WireWriter().raw(header).raw(PacketCodec.encode(self.stamp()));
        for (Message message : messages) {
            out.raw(PacketCodec.encode(message));
        }
        for (byte[] claim : gossip.take(packetBytesMax - out.length(), transmitsMax)) {
            out.raw(claim);
        }
        byte[] datagram = out.bytes();
        counters.increment(SwimCounter.DATAGRAMS_SENT);
        counters.add(SwimCounter.DATAGRAM_BYTES_SENT, datagram.length);
        effects.add(new Effect.Send(to, datagram));
    }

    /** Opens a stream to a member. */
    long open(HostPort to, StreamMessage message) {
        return open(to, message, true);
    }

    /** @param toMember see {@link ClusterStamp#toMember} */
    long open(HostPort to, StreamMessage message, boolean toMember) {
        long stream = nextStream++;
        effects.add(new Effect.OpenStream(stream, to, encoded(message, toMember)));
        return stream;
    }

    void push(long stream, StreamMessage message) {
        effects.add(new Effect.PushStream(stream, encoded(message, true)));
    }

    void reply(StreamMessage message) {
        effects.add(new Effect.Reply(encoded(message, false)));
    }

    private byte[] encoded(StreamMessage message, boolean toMember) {
        byte[] bytes = StreamCodec.encode(message, self.stamp().withToMember(toMember));
        counters.add(SwimCounter.STREAM_BYTES_SENT, bytes.length);
        return bytes;
    }

    List<Effect> flush() {
        List<Effect> flushed = effects;
        effects = new ArrayList<>();
        return flushed;
    }
}
