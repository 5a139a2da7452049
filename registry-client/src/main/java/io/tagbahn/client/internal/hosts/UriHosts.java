// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.hosts;

import io.tagbahn.model.Host;
import io.tagbahn.model.HostPort;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;

/**
 * Helps to call a host whose name {@link URI} does not accept, such as one with an underscore. The clients of the JDK and of Spring can reach
 * it only by its IP address.
 */
public final class UriHosts {

    private UriHosts() {}

    /** Applies RFC 2396, under which the last of several labels must also start with a letter. */
    public static boolean accepts(HostPort address) {
        String name = address.host().toString();
        int lastDot = name.lastIndexOf('.');
        return address.host().address().isPresent()
                || (name.indexOf('_') < 0 && (lastDot < 0 || Character.isLetter(name.charAt(lastDot + 1))));
    }

    /**
     * Returns an address that a URI accepts. Blocks if the name must be resolved for that.
     *
     * @throws UnknownHostException also for such a name under TLS, because its certificate would no longer be checked against the name
     */
    public static HostPort usable(HostPort address, boolean usesTls) throws UnknownHostException {
        if (accepts(address)) {
            return address;
        }
        if (usesTls) {
            throw new UnknownHostException(
                    address.host() + " for TLS, because Java cannot check a certificate for such a name;"
                            + " register an IP address, or a host name of letters, digits and hyphens");
        }
        return new HostPort(
                Host.ofAddress(InetAddress.getByName(address.host().toString()).getAddress()), address.port());
    }
}
