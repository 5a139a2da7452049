// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponse;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.handler.codec.dns.DnsSection;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Builds a DNS response within a size limit.
 *
 * <p>Answer records come first, at least one if any fits. The addresses of the names in those records follow in the
 * additional section while there is space. The TC flag is set if and only if answer records were omitted (RFC 2181,
 * section 9).
 */
final class Reply {

    /** Size of the fields between a record's name and its RDATA: type, class, TTL and length. */
    private static final int FIXED_BYTES = 10;

    private static final int POINTER_BYTES = 2;
    private static final int POINTER_OFFSET_MAX = 0x3FFF;

    private final DnsResponse response;
    private final int udpPayloadBytes;
    private int bytesLeft;
    /** Offset of the next record. */
    private int at = Query.HEADER_BYTES;

    /**
     * Starts a response.
     *
     * @param bytesMax maximum size of the whole message
     * @param udpPayloadBytes the UDP payload size that this server advertises
     */
    Reply(DnsResponse response, int bytesMax, int udpPayloadBytes) {
        this.response = response;
        this.udpPayloadBytes = udpPayloadBytes;
        this.bytesLeft = bytesMax - Query.HEADER_BYTES;
    }

    /**
     * Writes the result of a query.
     *
     * @param authority the SOA record for negative responses
     * @param authoritySeconds TTL of that record
     */
    void write(Query query, Resolution resolution, Zone zone, RecordData authority, long authoritySeconds) {
        Question question = query.questions().get(0);
        response.addRecord(DnsSection.QUESTION, question);
        advance(question.length());
        Optional<DnsRecord> extensions =
                query.extensions().stream().findFirst().map(queryOpt -> extensions(resolution.code(), queryOpt));
        bytesLeft -= extensions.isPresent() ? Edns.BYTES : 0;
        response.setCode(resolution.code());
        response.setAuthoritativeAnswer(resolution.code().equals(DnsResponseCode.NOERROR)
                || resolution.code().equals(DnsResponseCode.NXDOMAIN));
        addGlue(addAnswers(resolution), resolution.ttlSeconds());
        if (resolution.isNegative()) {
            int domain = question.domainName().length() - zone.domain().length();
            add(DnsSection.AUTHORITY, pointer(Query.HEADER_BYTES + domain), authority, authoritySeconds);
        }
        extensions.ifPresent(record -> response.addRecord(DnsSection.ADDITIONAL, record));
    }

    /** Writes only a response code, and echoes the question if it could be parsed. */
    void write(Query query, DnsResponseCode code) {
        query.questions().stream().limit(1).forEach(question -> response.addRecord(DnsSection.QUESTION, question));
        // The header holds four bits of the code. The OPT record carries the rest (BADVERS).
        response.setCode(DnsResponseCode.valueOf(code.intValue() & 0xF));
        query.extensions().stream()
                .findFirst()
                .ifPresent(queryOpt -> response.addRecord(DnsSection.ADDITIONAL, extensions(code, queryOpt)));
    }

    private DnsRecord extensions(DnsResponseCode code, Edns queryOpt) {
        ByteBuffer record = ByteBuffer.allocate(Edns.BYTES)
                .put((byte) 0)
                .putShort((short) DnsRecordType.OPT.intValue())
                .putShort((short) udpPayloadBytes)
                .putInt((int) Edns.responseTtl(code.intValue(), queryOpt.ttl()))
                .putShort((short) 0);
        return new RecordWriter.Encoded(DnsRecordType.OPT, record.array());
    }

    /** A name in the message that has a known address, and its offset in the message. */
    private record GlueRef(RecordData.Glue glue, int at) {}

    private List<GlueRef> addAnswers(Resolution resolution) {
        List<GlueRef> glueRefs = new ArrayList<>();
        boolean isEmpty = true;
        for (RecordData answer : resolution.answers()) {
            int content = at + POINTER_BYTES + FIXED_BYTES;
            if (add(DnsSection.ANSWER, pointer(Query.HEADER_BYTES), answer, resolution.ttlSeconds())) {
                isEmpty = false;
                answer.glue().ifPresent(glue -> glueRefs.add(new GlueRef(glue, content + glue.offset())));
            } else {
                response.setTruncated(true);
                if (!isEmpty) {
                    break;
                }
            }
        }
        return glueRefs;
    }

    private void addGlue(List<GlueRef> glueRefs, long seconds) {
        Set<InetAddress> added = new HashSet<>();
        for (GlueRef each : glueRefs) {
            InetAddress address = each.glue().address();
            byte[] owner = each.at() <= POINTER_OFFSET_MAX
                    ? pointer(each.at())
                    : each.glue().name().bytes();
            if (added.add(address) && !add(DnsSection.ADDITIONAL, owner, RecordData.address(address), seconds)) {
                return;
            }
        }
    }

    private static byte[] pointer(int offset) {
        return new byte[] {(byte) (0xC0 | offset >> 8), (byte) offset};
    }

    /** Adds a record if it fits, and returns whether it did. */
    private boolean add(DnsSection section, byte[] owner, RecordData content, long seconds) {
        int length = owner.length + FIXED_BYTES + content.length();
        if (length > bytesLeft) {
            return false;
        }
        ByteBuffer record = ByteBuffer.allocate(length)
                .put(owner)
                .putShort((short) content.type().intValue())
                .putShort((short) DnsRecord.CLASS_IN)
                .putInt((int) seconds)
                .putShort((short) content.length());
        content.put(record);
        response.addRecord(section, new RecordWriter.Encoded(content.type(), record.array()));
        advance(length);
        return true;
    }

    private void advance(int length) {
        at += length;
        bytesLeft -= length;
    }
}
