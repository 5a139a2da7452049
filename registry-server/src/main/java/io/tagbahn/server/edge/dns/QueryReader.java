// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.codec.dns.DatagramDnsQueryDecoder;
import io.netty.handler.codec.dns.DnsQuery;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decodes queries, falling back to the header alone if the body is malformed.
 *
 * <p>Netty's datagram decoder also serves for TCP, because a TCP message without its length prefix has the same format.
 */
final class QueryReader extends DatagramDnsQueryDecoder {

    private static final Logger log = LoggerFactory.getLogger(QueryReader.class);

    QueryReader() {
        super(new RecordReader());
    }

    /** @param packet must start with a {@linkplain Query#isQuery query header} */
    Query read(ChannelHandlerContext context, DatagramPacket packet) {
        int begin = packet.content().readerIndex();
        List<Object> messages = new ArrayList<>(1);
        try {
            decode(context, packet, messages);
            return Query.of((DnsQuery) messages.get(0));
        } catch (Exception e) {
            log.debug("malformed DNS query: {}", e.toString());
            return Query.unreadable(packet.content(), begin);
        } finally {
            messages.forEach(ReferenceCountUtil::release);
        }
    }
}
