// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.StandardConstants;

/**
 * Sends and verifies a server's name in TLS, as kubectl does. By itself, the JDK sends no name that lacks a dot, and neither
 * sends nor verifies a name with an underscore.
 */
final class ServerNames {

    /** The type of a DNS name among a certificate's alternative names (RFC 5280). */
    private static final Integer DNS_NAME = 2;

    private ServerNames() {}

    /** @param verify whether the server's certificate must have the name */
    static void handshake(SSLSocket socket, String name, boolean verify) throws IOException {
        String host = name.replaceFirst("\\.$", "");
        boolean jdkVerifies = !host.contains("_");
        SSLParameters parameters = socket.getSSLParameters();
        if (host.matches("[\\w.-]+") && !NetUtil.isValidIpV4Address(host)) {
            byte[] encoded = host.getBytes(StandardCharsets.US_ASCII);
            parameters.setServerNames(List.of(new SNIServerName(StandardConstants.SNI_HOST_NAME, encoded) {}));
        }
        if (verify && jdkVerifies) {
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
        }
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        if (verify && !jdkVerifies) {
            try {
                check((X509Certificate) socket.getSession().getPeerCertificates()[0], host);
            } catch (CertificateException e) {
                throw new SSLException(e.getMessage(), e);
            }
        }
    }

    /** A wildcard stands for the whole first label (RFC 6125). */
    private static void check(X509Certificate certificate, String host) throws CertificateException {
        String wildcard = host.contains(".") ? "*" + host.substring(host.indexOf('.')) : host;
        boolean hasName =
                Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.<List<?>>of()).stream()
                        .filter(entry -> DNS_NAME.equals(entry.get(0)))
                        .map(entry -> String.valueOf(entry.get(1)))
                        .anyMatch(listed -> listed.equalsIgnoreCase(host) || listed.equalsIgnoreCase(wildcard));
        if (!hasName) {
            throw new CertificateException("no subject alternative DNS name matches " + host);
        }
    }
}
