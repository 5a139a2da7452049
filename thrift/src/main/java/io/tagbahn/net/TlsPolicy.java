// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import java.security.GeneralSecurityException;
import java.security.Security;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;

/** The JVM's restrictions on TLS. The JDK enforces them itself, but BoringSSL knows only the versions and suites that it is given. */
final class TlsPolicy {

    static final String TLS_1_3 = "TLSv1.3";

    private static final String TLS_1_2 = "TLSv1.2";
    private static final String DISABLED_ALGORITHMS = "jdk.tls.disabledAlgorithms";

    /** The entries of {@link #DISABLED_ALGORITHMS} that leave BoringSSL in use. They include the JDK's defaults. */
    private static final Pattern COMPATIBLE_ENTRY = Pattern.compile(
            String.join(
                    "|",
                    // The lists of versions and suites enforce these.
                    "SSLv\\w+|D?TLSv1(\\.[012])?|TLS_RSA_.*|RC4|DES|3DES_EDE_CBC|anon|NULL|ECDH",
                    // BoringSSL's TLS lacks these.
                    "MD5withRSA|(DSA|DH|DiffieHellman)( .*)?|EC keySize < 224|include jdk\\.disabled\\.namedCurves",
                    // JDK 25 has these by default. BoringSSL signs with SHA-1 only if a TLS 1.2 client offers nothing
                    // else.
                    "\\w+_sha1 usage HandshakeSignature"),
            Pattern.CASE_INSENSITIVE);

    private static final List<String> RESTRICTING_PROPERTIES = List.of(
            "jdk.tls.namedGroups",
            "jdk.tls.server.cipherSuites",
            "jdk.tls.server.SignatureSchemes",
            "jdk.tls.client.SignatureSchemes");

    private TlsPolicy() {}

    /** Returns those of TLS 1.3 and 1.2 that the JVM enables for servers. */
    static List<String> serverProtocols() throws GeneralSecurityException {
        List<String> protocols = Arrays.stream(serverEngine().getEnabledProtocols())
                .filter(List.of(TLS_1_3, TLS_1_2)::contains)
                .toList();
        if (protocols.isEmpty()) {
            throw new GeneralSecurityException("this JVM allows neither TLS 1.3 nor TLS 1.2; check "
                    + DISABLED_ALGORITHMS + " and jdk.tls.server.protocols");
        }
        return protocols;
    }

    /** Returns the suites that the JVM enables. Netty's default list is shorter. */
    static List<String> cipherSuites() throws GeneralSecurityException {
        return List.of(serverEngine().getEnabledCipherSuites());
    }

    /** Names a restriction that BoringSSL might ignore. An unfamiliar entry counts as one. */
    static Optional<String> restrictionThatNeedsJdk() {
        String disabled = Objects.requireNonNullElse(Security.getProperty(DISABLED_ALGORITHMS), "");
        Stream<String> entries = Arrays.stream(disabled.split(","))
                .map(String::strip)
                .filter(entry ->
                        !entry.isEmpty() && !COMPATIBLE_ENTRY.matcher(entry).matches())
                .map(entry -> "'" + entry + "' in " + DISABLED_ALGORITHMS);
        Stream<String> properties = RESTRICTING_PROPERTIES.stream()
                .filter(name -> !System.getProperty(name, "").isBlank());
        return Stream.concat(entries, properties).findFirst();
    }

    private static SSLEngine serverEngine() throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[0], new TrustManager[0], null);
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        return engine;
    }
}
