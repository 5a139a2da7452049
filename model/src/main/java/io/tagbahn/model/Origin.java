// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Where a node received a request from. It is never sent over the wire.
 *
 * @param stream if the request opens an event stream, completes when the stream ends
 * @param port the named port that a DNS question asks for, or else empty
 * @param family the kind of address that a DNS question asks for
 * @hidden
 */
@Internal
public record Origin(
        Api api, Optional<InetAddress> address, Optional<CompletionStage<?>> stream, String port, Family family) {

    /** The interfaces of a node. The constants are stored by name. */
    public enum Api {
        THRIFT,
        HTTP,
        DNS,
        CONSUL,
        EUREKA;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The addresses that a request asks for. The constants are stored by name. */
    public enum Family {
        ANY,
        IPV4,
        IPV6;

        public static Family of(InetAddress address) {
            return address instanceof Inet4Address ? IPV4 : IPV6;
        }

        /** Returns the family that includes both. */
        public Family or(Family other) {
            return this == other ? this : ANY;
        }
    }

    public static Origin of(Api api, SocketAddress peer) {
        return new Origin(
                api,
                peer instanceof InetSocketAddress socket ? Optional.ofNullable(socket.getAddress()) : Optional.empty(),
                Optional.empty(),
                "",
                Family.ANY);
    }

    /** Returns a copy for a request that opens an event stream. */
    public Origin until(CompletionStage<?> streamEnded) {
        return new Origin(api, address, Optional.of(streamEnded), port, family);
    }

    /** Returns a copy for a DNS question. */
    public Origin askingFor(String portName, Family wanted) {
        return portName.equals(port) && wanted == family ? this : new Origin(api, address, stream, portName, wanted);
    }
}
