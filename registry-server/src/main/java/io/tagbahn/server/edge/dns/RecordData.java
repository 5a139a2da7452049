// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.handler.codec.dns.DnsRecordType;
import io.tagbahn.model.Host;
import io.tagbahn.model.Origin.Family;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** The type and RDATA of a resource record, without its owner name. */
final class RecordData {

    static final DnsRecordType HINFO = DnsRecordType.valueOf(13);

    private static final int SERVICE_FIXED_BYTES = 6;
    private static final int STRING_BYTES_MAX = 255;

    private final DnsRecordType type;
    private final byte[] bytes;
    private final Optional<Glue> glue;
    private final Optional<DomainName> canonicalName;

    /**
     * A name in the RDATA whose address belongs in the additional section (glue).
     *
     * @param offset position of the name in the RDATA
     */
    record Glue(DomainName name, int offset, InetAddress address) {}

    private RecordData(DnsRecordType type, byte[] bytes, Optional<Glue> glue) {
        this(type, bytes, glue, Optional.empty());
    }

    private RecordData(DnsRecordType type, byte[] bytes, Optional<Glue> glue, Optional<DomainName> canonicalName) {
        this.canonicalName = canonicalName;
        this.type = type;
        this.bytes = bytes;
        this.glue = glue;
    }

    static DnsRecordType typeOf(InetAddress address) {
        return address instanceof Inet4Address ? DnsRecordType.A : DnsRecordType.AAAA;
    }

    static RecordData address(InetAddress address) {
        return new RecordData(typeOf(address), address.getAddress(), Optional.empty());
    }

    /** Creates an SRV record. The target name is not compressed, as RFC 2782 requires. */
    static RecordData service(int weight, int port, Host host, Zone zone) {
        DomainName name = zone.nameOf(host);
        ByteBuffer bytes = ByteBuffer.allocate(SERVICE_FIXED_BYTES + name.length())
                .putShort((short) 0)
                .putShort((short) weight)
                .putShort((short) port)
                .put(name.bytes());
        return new RecordData(
                DnsRecordType.SRV,
                bytes.array(),
                host.address().map(address -> new Glue(name, SERVICE_FIXED_BYTES, address)));
    }

    static RecordData alias(DomainName name) {
        return new RecordData(DnsRecordType.CNAME, name.bytes(), Optional.empty(), Optional.of(name));
    }

    static RecordData nameServer(DomainName name, Optional<InetAddress> address) {
        return new RecordData(DnsRecordType.NS, name.bytes(), address.map(known -> new Glue(name, 0, known)));
    }

    /**
     * Creates a TXT record {@code KEY=VALUE} (RFC 1464). As in Consul, a key that starts with {@code rfc1035-} is left out.
     */
    static RecordData attribute(String key, String value) {
        String name = key.replace("`", "``").replace("=", "`=");
        byte[] text = (key.startsWith("rfc1035-") ? value : name + "=" + value.replace("`", "``"))
                .getBytes(StandardCharsets.UTF_8);
        int strings = Math.max(1, (text.length + STRING_BYTES_MAX - 1) / STRING_BYTES_MAX);
        ByteBuffer bytes = ByteBuffer.allocate(strings + text.length);
        for (int at = 0; bytes.hasRemaining(); at += STRING_BYTES_MAX) {
            int length = Math.min(STRING_BYTES_MAX, text.length - at);
            bytes.put((byte) length).put(text, at, length);
        }
        return new RecordData(DnsRecordType.TXT, bytes.array(), Optional.empty());
    }

    /** Creates the minimal HINFO response to an ANY query (RFC 8482, section 4.2). */
    static RecordData minimalAny() {
        byte[] why = "RFC8482".getBytes(StandardCharsets.US_ASCII);
        ByteBuffer bytes = ByteBuffer.allocate(why.length + 2)
                .put((byte) why.length)
                .put(why)
                .put((byte) 0);
        return new RecordData(HINFO, bytes.array(), Optional.empty());
    }

    /**
     * Creates the SOA record.
     *
     * @param negativeSeconds TTL of negative responses
     */
    static RecordData authority(DomainName server, DomainName contact, long serial, long negativeSeconds) {
        ByteBuffer bytes = ByteBuffer.allocate(server.length() + contact.length() + 20)
                .put(server.bytes())
                .put(contact.bytes())
                .putInt((int) serial)
                .putInt(3600)
                .putInt(600)
                .putInt(86_400)
                .putInt((int) negativeSeconds);
        return new RecordData(DnsRecordType.SOA, bytes.array(), Optional.empty());
    }

    DnsRecordType type() {
        return type;
    }

    int length() {
        return bytes.length;
    }

    void put(ByteBuffer out) {
        out.put(bytes);
    }

    Optional<Glue> glue() {
        return glue;
    }

    /** Returns the name that a CNAME record points to. */
    Optional<DomainName> canonicalName() {
        return canonicalName;
    }

    static Family familyOf(DnsRecordType type) {
        if (type.equals(DnsRecordType.A)) {
            return Family.IPV4;
        }
        return type.equals(DnsRecordType.AAAA) ? Family.IPV6 : Family.ANY;
    }
}
