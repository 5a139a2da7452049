// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import io.netty.util.NetUtil;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/** Formats socket addresses for logs and errors as users write them. The JDK prints {@code /127.0.0.1:8500}. */
public final class Addresses {

    private Addresses() {}

    /** Returns {@code HOST:PORT} or {@code [IPV6]:PORT}, without a name lookup. */
    public static String format(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress inet ? NetUtil.toSocketAddressString(inet) : "an unknown address";
    }

    /** Returns the exception for an address that cannot be bound. */
    public static UncheckedIOException cannotBind(InetSocketAddress address, String protocol, Throwable cause) {
        String message = "cannot bind " + format(address) + " (" + protocol + "): " + Causes.reason(cause);
        return new UncheckedIOException(message, new IOException(message, cause));
    }
}
