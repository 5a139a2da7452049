// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.dns.DnsQuestion;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRecordType;

/**
 * Decodes the records of a query: questions byte for byte, OPT records, and only the fixed fields of all others.
 *
 * <p>Netty's default decoder converts names to strings, which loses bytes that the response must echo.
 */
final class RecordReader implements DnsRecordDecoder {

    private static final int POINTER = 0xC0;

    /** A record whose name and RDATA were skipped. */
    private record Unread(DnsRecordType type, int dnsClass, long timeToLive) implements DnsRecord {
        @Override
        public String name() {
            return ".";
        }
    }

    @Override
    public DnsQuestion decodeQuestion(ByteBuf in) {
        DomainName name = DomainName.read(in);
        return new Question(name, DnsRecordType.valueOf(in.readUnsignedShort()), in.readUnsignedShort());
    }

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the signature is dictated by DnsRecordDecoder
    public <T extends DnsRecord> T decodeRecord(ByteBuf in) {
        boolean atRoot = skipName(in);
        DnsRecordType type = DnsRecordType.valueOf(in.readUnsignedShort());
        int dnsClass = in.readUnsignedShort();
        long ttl = in.readUnsignedInt();
        in.skipBytes(in.readUnsignedShort());
        return (T) (type.equals(DnsRecordType.OPT) ? new Edns(atRoot, dnsClass, ttl) : new Unread(type, dnsClass, ttl));
    }

    private static boolean skipName(ByteBuf in) {
        for (int labels = 0; ; labels++) {
            int length = in.readUnsignedByte();
            if (length == 0) {
                return labels == 0;
            }
            if (length >= POINTER) {
                in.skipBytes(1);
                return false;
            }
            if (length > DomainName.LABEL_BYTES_MAX) {
                throw new CorruptedFrameException("invalid label length " + length);
            }
            in.skipBytes(length);
        }
    }
}
