// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import io.tagbahn.model.RegistryException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Encodes and decodes stream messages: the protocol version, a kind and tagged fields. Framing is left to the driver.
 */
final class StreamCodec {

    private static final int REQUEST = 1;
    private static final int SAME = 2;
    private static final int FULL_STATE = 3;
    private static final int PUSH = 4;
    private static final int TAKEN = 5;
    private static final int PING = 6;
    private static final int ACK = 7;
    private static final int DEATH_QUERY = 8;
    private static final int DEATH_REPLY = 9;
    private static final int OTHER_CLUSTER = 10;

    private static final int CLUSTER = 1;
    private static final int SELF = 2;
    private static final int JOINING = 3;
    private static final int DIGEST = 4;
    private static final int ENTRY = 5;
    private static final int SENDER = 6;
    private static final int TARGET = 7;
    private static final int DECLARED_DEAD = 8;
    private static final int STAMP = 9;

    /** A decoded message with its stamp, which is empty if the sender's release has no cluster ids. */
    record Stamped(StreamMessage message, Optional<ClusterStamp> stamp) {}

    private StreamCodec() {}

    static byte[] encode(StreamMessage message, ClusterStamp stamp) {
        return new WireWriter()
                .raw(encode(message))
                .field(STAMP, stamp.encode())
                .bytes();
    }

    static byte[] encode(StreamMessage message) {
        WireWriter out = new WireWriter().octet(PacketCodec.VERSION);
        switch (message) {
            case StreamMessage.Request request ->
                out.octet(REQUEST)
                        .field(SELF, RecordCodec.encode(request.self()))
                        .field(JOINING, request.joining() ? 1 : 0)
                        .field(DIGEST, request.digest() & Long.MAX_VALUE);
            case StreamMessage.Same same ->
                out.octet(SAME).field(SELF, RecordCodec.encode(same.self())).field(JOINING, same.joining() ? 1 : 0);
            case StreamMessage.FullState fullState -> {
                out.octet(FULL_STATE)
                        .field(SELF, RecordCodec.encode(fullState.self()))
                        .field(JOINING, fullState.joining() ? 1 : 0);
                entries(out, fullState.entries());
            }
            case StreamMessage.Push push -> {
                out.octet(PUSH).field(SELF, RecordCodec.encode(push.self())).field(JOINING, push.joining() ? 1 : 0);
                entries(out, push.entries());
            }
            case StreamMessage.Taken taken ->
                out.octet(TAKEN)
                        .field(SELF, RecordCodec.encode(taken.holder()))
                        .field(JOINING, taken.joining() ? 1 : 0);
            case StreamMessage.StreamPing ping ->
                out.octet(PING).field(SENDER, ping.sender()).field(TARGET, ping.target());
            case StreamMessage.StreamAck ack -> out.octet(ACK).field(TARGET, ack.target());
            case StreamMessage.DeathQuery query -> out.octet(DEATH_QUERY).field(SENDER, query.sender());
            case StreamMessage.DeathReply reply -> {
                out.octet(DEATH_REPLY);
                if (reply.incarnation().isPresent()) {
                    out.field(DECLARED_DEAD, reply.incarnation().getAsLong());
                }
            }
            case StreamMessage.OtherCluster _ -> out.octet(OTHER_CLUSTER);
            default -> throw new IllegalArgumentException("cannot encode " + message);
        }
        return out.field(CLUSTER, message.cluster()).bytes();
    }

    private static void entries(WireWriter out, List<StateEntry> entries) {
        for (StateEntry entry : entries) {
            out.field(ENTRY, RecordCodec.encode(entry));
        }
    }

    /** Decodes a message; empty if the bytes are malformed. Never throws. */
    static Optional<StreamMessage> decode(byte[] bytes) {
        return decodeStamped(bytes).map(Stamped::message);
    }

    /** Like {@link #decode}, and also returns the stamp. */
    static Optional<Stamped> decodeStamped(byte[] bytes) {
        if (bytes.length > CodecLimits.STREAM_BYTES_MAX) {
            return Optional.empty();
        }
        try {
            return Optional.of(stamped(new WireReader(bytes)));
        } catch (BadMessage | RegistryException e) {
            return Optional.empty();
        }
    }

    private static Stamped stamped(WireReader in) throws BadMessage {
        if (in.octet() != PacketCodec.VERSION) {
            throw new BadMessage("unsupported protocol version");
        }
        int kind = in.octet();
        Fields body = Fields.read(in, ENTRY, CodecLimits.MEMBERS_MAX);
        return new Stamped(
                message(kind, body),
                body.hasPart(STAMP) ? Optional.of(ClusterStamp.decode(body.part(STAMP))) : Optional.empty());
    }

    private static StreamMessage message(int kind, Fields body) throws BadMessage {
        String cluster = body.part(CLUSTER).restAsText(CodecLimits.CLUSTER_BYTES_MAX);
        boolean joining = body.number(JOINING, 0) != 0;
        return switch (kind) {
            case REQUEST ->
                new StreamMessage.Request(cluster, RecordCodec.alive(body.part(SELF)), joining, body.number(DIGEST));
            case SAME -> new StreamMessage.Same(cluster, RecordCodec.alive(body.part(SELF)), joining);
            case FULL_STATE ->
                new StreamMessage.FullState(
                        cluster, RecordCodec.alive(body.part(SELF)), joining, RecordCodec.entries(body.repeated()));
            case PUSH ->
                new StreamMessage.Push(
                        cluster, RecordCodec.alive(body.part(SELF)), joining, RecordCodec.entries(body.repeated()));
            case TAKEN -> new StreamMessage.Taken(cluster, RecordCodec.alive(body.part(SELF)), joining);
            case PING -> new StreamMessage.StreamPing(cluster, body.id(SENDER), body.id(TARGET));
            case ACK -> new StreamMessage.StreamAck(cluster, body.id(TARGET));
            case DEATH_QUERY -> new StreamMessage.DeathQuery(cluster, body.id(SENDER));
            case DEATH_REPLY ->
                new StreamMessage.DeathReply(
                        cluster,
                        body.has(DECLARED_DEAD)
                                ? OptionalLong.of(body.incarnation(DECLARED_DEAD))
                                : OptionalLong.empty());
            case OTHER_CLUSTER -> new StreamMessage.OtherCluster(cluster);
            default -> throw new BadMessage("unknown stream message kind " + kind);
        };
    }
}
