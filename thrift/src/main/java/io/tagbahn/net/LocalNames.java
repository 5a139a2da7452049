// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import io.netty.util.NetUtil;

/** The host names that DNS rebinding cannot produce, because no DNS server resolves them. */
public final class LocalNames {

    private LocalNames() {}

    /** Returns true for {@code localhost}, its subdomains and IP addresses. The name is in lower case and has no port. */
    public static boolean isLocal(String name) {
        return name.equals("localhost")
                || name.endsWith(".localhost")
                || (name.startsWith("[") && name.endsWith("]"))
                || NetUtil.isValidIpV4Address(name);
    }
}
