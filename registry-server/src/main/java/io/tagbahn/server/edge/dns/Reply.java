// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Encodes one DNS response within a size limit. Netty's encoder has no limit and does not compress names.
 *
 * <p>Answer records come first, at least one if any fits. The addresses of the names in those records follow in the
 * additional section while there is space. The TC flag is set if and only if answer records were omitted (RFC 2181,
 * section 9).
 */
final class Reply {

    /** Size of the fields between a record's name and its RDATA: type, class, TTL and length. */
    private static final int FIXED_BYTES = 10;

    private static final int POINTER_OFFSET_MAX = 0x3FFF;
    private static final byte[] QUERIED_NAME = pointer(Query.HEADER_BYTES);

    // The header's flags, and the offsets of its fields (RFC 1035, section 4.1.1).
    private static final int RESPONSE = 0x8000;
    private static final int AUTHORITATIVE = 0x0400;
    private static final int TRUNCATED = 0x0200;
    private static final int RECURSION_DESIRED = 0x0100;
    private static final int FLAGS = 2;
    private static final int QUESTION_COUNT = 4;
    private static final int ANSWER_COUNT = 6;
    private static final int AUTHORITY_COUNT = 8;
    private static final int ADDITIONAL_COUNT = 10;

    private final ByteBuffer out;
    private final Query query;
    private final DnsResponseCode code;

    /** The offset at which records must end, so that the OPT record still fits. */
    private final int end;

    /**
     * Starts a response, and echoes the question if it could be parsed.
     *
     * @param scratch a buffer of at least {@code bytesMax} bytes, in use until {@link #finish}
     * @param bytesMax maximum size of the whole message
     */
    Reply(ByteBuffer scratch, Query query, DnsResponseCode code, int bytesMax) {
        this.out = scratch.clear();
        this.query = query;
        this.code = code;
        this.end = bytesMax - (query.extensions().isEmpty() ? 0 : Edns.BYTES);
        boolean authoritative = code.equals(DnsResponseCode.NOERROR) || code.equals(DnsResponseCode.NXDOMAIN);
        // The header holds four bits of the code. The OPT record carries the rest (BADVERS).
        int flags = RESPONSE
                | query.opCode().byteValue() << 11
                | (authoritative ? AUTHORITATIVE : 0)
                | (query.recursionDesired() ? RECURSION_DESIRED : 0)
                | (code.intValue() & 0xF);
        out.putShort((short) query.id()).putShort((short) flags).putLong(0);
        if (!query.questions().isEmpty()) {
            Question question = query.questions().get(0);
            question.domainName().put(out);
            out.putShort((short) question.type().intValue()).putShort((short) question.dnsClass());
            increment(QUESTION_COUNT);
        }
    }

    /** A name in the message that has a known address, and its offset in the message. */
    private record GlueRef(RecordData.Glue glue, int at) {}

    /** @param chain the records of the queried name, and then those of each name that an alias points to */
    void addAnswers(List<Resolution> chain) {
        byte[] owner = QUERIED_NAME;
        for (int i = 0; i < chain.size() && !isTruncated(); i++) {
            Resolution link = chain.get(i);
            addAnswers(owner, link.answers(), link.ttlSeconds());
            owner = link.canonicalName().map(DomainName::bytes).orElse(owner);
        }
    }

    private void addAnswers(byte[] owner, List<RecordData> answers, long seconds) {
        List<GlueRef> glueRefs = new ArrayList<>();
        for (RecordData answer : answers) {
            int content = out.position() + owner.length + FIXED_BYTES;
            if (!add(ANSWER_COUNT, owner, answer, seconds)) {
                out.putShort(FLAGS, (short) (out.getShort(FLAGS) | TRUNCATED));
                if (out.getShort(ANSWER_COUNT) != 0) {
                    break;
                }
            } else if (answer.glue().isPresent()) {
                RecordData.Glue glue = answer.glue().get();
                glueRefs.add(new GlueRef(glue, content + glue.offset()));
            }
        }
        if (!glueRefs.isEmpty()) {
            addGlue(glueRefs, seconds);
        }
    }

    private void addGlue(List<GlueRef> glueRefs, long seconds) {
        Set<InetAddress> added = new HashSet<>();
        for (GlueRef each : glueRefs) {
            InetAddress address = each.glue().address();
            byte[] owner = each.at() <= POINTER_OFFSET_MAX
                    ? pointer(each.at())
                    : each.glue().name().bytes();
            if (added.add(address) && !add(ADDITIONAL_COUNT, owner, RecordData.address(address), seconds)) {
                return;
            }
        }
    }

    /** Adds the SOA record of a negative response. */
    void addAuthority(Zone zone, RecordData authority, long seconds) {
        int below =
                query.questions().get(0).domainName().length() - zone.domain().length();
        add(AUTHORITY_COUNT, pointer(Query.HEADER_BYTES + below), authority, seconds);
    }

    boolean isTruncated() {
        return (out.getShort(FLAGS) & TRUNCATED) != 0;
    }

    /**
     * Adds the OPT record if the query had one, and returns the message.
     *
     * @param udpPayloadBytes the UDP payload size that this server advertises
     */
    byte[] finish(int udpPayloadBytes) {
        if (!query.extensions().isEmpty()) {
            long ttl =
                    Edns.responseTtl(code.intValue(), query.extensions().get(0).ttl());
            out.put((byte) 0)
                    .putShort((short) DnsRecordType.OPT.intValue())
                    .putShort((short) udpPayloadBytes)
                    .putInt((int) ttl)
                    .putShort((short) 0);
            increment(ADDITIONAL_COUNT);
        }
        byte[] message = new byte[out.position()];
        out.get(0, message);
        return message;
    }

    private static byte[] pointer(int offset) {
        return new byte[] {(byte) (0xC0 | offset >> 8), (byte) offset};
    }

    /** Adds a record if it fits, and returns whether it did. */
    private boolean add(int counter, byte[] owner, RecordData content, long seconds) {
        if (out.position() + owner.length + FIXED_BYTES + content.length() > end) {
            return false;
        }
        out.put(owner)
                .putShort((short) content.type().intValue())
                .putShort((short) DnsRecord.CLASS_IN)
                .putInt((int) seconds)
                .putShort((short) content.length());
        content.put(out);
        increment(counter);
        return true;
    }

    private void increment(int counter) {
        out.putShort(counter, (short) (out.getShort(counter) + 1));
    }
}
