// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.dns.DnsQuestion;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordEncoder;
import io.netty.handler.codec.dns.DnsRecordType;

/** Writes response records. {@link Reply} has already encoded them, because it needs their sizes. */
final class RecordWriter implements DnsRecordEncoder {

    /** A record in wire format. */
    static final class Encoded implements DnsRecord {
        private final DnsRecordType type;
        private final byte[] bytes;

        Encoded(DnsRecordType type, byte[] bytes) {
            this.type = type;
            this.bytes = bytes;
        }

        @Override
        public String name() {
            return ".";
        }

        @Override
        public DnsRecordType type() {
            return type;
        }

        @Override
        public int dnsClass() {
            return CLASS_IN;
        }

        @Override
        public long timeToLive() {
            return 0;
        }
    }

    @Override
    public void encodeQuestion(DnsQuestion question, ByteBuf out) {
        if (!(question instanceof Question original)) {
            throw new IllegalArgumentException("expected a question decoded by RecordReader, got " + question);
        }
        original.domainName().write(out);
        out.writeShort(original.type().intValue());
        out.writeShort(original.dnsClass());
    }

    @Override
    public void encodeRecord(DnsRecord record, ByteBuf out) {
        if (!(record instanceof Encoded encoded)) {
            throw new IllegalArgumentException("expected a pre-encoded record, got " + record);
        }
        out.writeBytes(encoded.bytes);
    }
}
