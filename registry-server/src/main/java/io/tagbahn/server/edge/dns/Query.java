// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.dns.DnsOpCode;
import io.netty.handler.codec.dns.DnsQuery;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsSection;
import java.util.ArrayList;
import java.util.List;

/**
 * A received DNS query.
 *
 * @param readable false if only the header could be parsed
 * @param questions exactly one in a well-formed query
 * @param extensions OPT records; at most one in a well-formed query
 */
record Query(
        int id,
        DnsOpCode opCode,
        boolean recursionDesired,
        boolean readable,
        List<Question> questions,
        List<Edns> extensions) {

    static final int HEADER_BYTES = 12;

    static Query of(DnsQuery message) {
        List<Question> questions = new ArrayList<>(1);
        for (int i = 0; i < message.count(DnsSection.QUESTION); i++) {
            if (message.recordAt(DnsSection.QUESTION, i) instanceof Question question) {
                questions.add(question);
            }
        }
        List<Edns> extensions = new ArrayList<>(1);
        for (int i = 0; i < message.count(DnsSection.ADDITIONAL); i++) {
            DnsRecord record = message.recordAt(DnsSection.ADDITIONAL, i);
            if (record instanceof Edns edns) {
                extensions.add(edns);
            }
        }
        return new Query(message.id(), message.opCode(), message.isRecursionDesired(), true, questions, extensions);
    }

    /** Returns whether the bytes start with a query header. Anything else, especially a response, is never answered. */
    static boolean isQuery(ByteBuf in) {
        return in.readableBytes() >= HEADER_BYTES && in.getByte(in.readerIndex() + 2) >= 0;
    }

    /** Builds a query from the header of a message whose body is malformed. */
    static Query unreadable(ByteBuf in, int begin) {
        int flags = in.getUnsignedShort(begin + 2);
        return new Query(
                in.getUnsignedShort(begin),
                DnsOpCode.valueOf(flags >> 11 & 0xF),
                (flags >> 8 & 1) == 1,
                false,
                List.of(),
                List.of());
    }
}
