// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos.history;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.dns.DefaultDnsQuery;
import io.netty.handler.codec.dns.DefaultDnsQuestion;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponse;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.handler.codec.dns.DnsSection;
import io.netty.handler.codec.dns.TcpDnsQueryEncoder;
import io.netty.handler.codec.dns.TcpDnsResponseDecoder;
import io.tagbahn.model.HostPort;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Asks a node for SRV records over TCP, so that no response is a sample. */
final class DnsLookup {

    private static final int TIMEOUT_MILLIS = 2_000;

    /** The first label of an SRV record's target follows the priority, the weight, the port and the label's length. */
    private static final int LABEL_OFFSET = 7;

    private static final int IPV4_HEX_DIGITS = 8;

    private DnsLookup() {}

    /**
     * Returns the IPv4 addresses of the instances under a name, as numbers.
     *
     * @return empty if the response is an error or must not be cached, which is how DNS says that it may be incomplete
     */
    static Optional<List<Integer>> addresses(HostPort server, String name) throws IOException {
        EmbeddedChannel codec = new EmbeddedChannel(new TcpDnsQueryEncoder(), new TcpDnsResponseDecoder());
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(server.host().toString(), server.port()), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            codec.writeOutbound(new DefaultDnsQuery(1)
                    .setRecord(DnsSection.QUESTION, new DefaultDnsQuestion(name + ".tagbahn", DnsRecordType.SRV)));
            ByteBuf query = codec.readOutbound();
            byte[] bytes = ByteBufUtil.getBytes(query);
            query.release();
            socket.getOutputStream().write(bytes);
            while (codec.inboundMessages().isEmpty()) {
                byte[] part = new byte[4_096];
                int length = socket.getInputStream().read(part);
                if (length < 0) {
                    throw new EOFException("the connection was closed before the response");
                }
                codec.writeInbound(Unpooled.wrappedBuffer(part, 0, length));
            }
            return addresses((DnsResponse) codec.inboundMessages().element());
        } finally {
            codec.finishAndReleaseAll();
        }
    }

    private static Optional<List<Integer>> addresses(DnsResponse response) {
        if (!response.code().equals(DnsResponseCode.NOERROR) && !response.code().equals(DnsResponseCode.NXDOMAIN)) {
            return Optional.empty();
        }
        List<Integer> addresses = new ArrayList<>();
        for (int i = 0; i < response.count(DnsSection.ANSWER); i++) {
            DnsRawRecord record = response.recordAt(DnsSection.ANSWER, i);
            if (record.timeToLive() == 0) {
                return Optional.empty();
            }
            ByteBuf content = record.content();
            addresses.add(Integer.parseUnsignedInt(
                    content.toString(content.readerIndex() + LABEL_OFFSET, IPV4_HEX_DIGITS, StandardCharsets.US_ASCII),
                    16));
        }
        return Optional.of(addresses);
    }
}
