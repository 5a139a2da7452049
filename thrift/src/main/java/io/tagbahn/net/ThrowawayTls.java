// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import static io.tagbahn.net.Pkcs8.element;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.security.auth.x500.X500Principal;

/** Creates a TLS context with a new key that only it trusts, for a handshake that never leaves the process. */
public final class ThrowawayTls {

    /** The name in the certificate. */
    public static final String HOST = "server.invalid";

    private static final byte SEQUENCE = 0x30;
    private static final byte INTEGER = 0x02;
    private static final byte BIT_STRING = 0x03;
    private static final byte GENERALIZED_TIME = 0x18;
    private static final byte[] ECDSA_WITH_SHA256 = HexFormat.of().parseHex("300a06082a8648ce3d040302");
    private static final String AUTHORITY = "CN=authority";

    private ThrowawayTls() {}

    /** Returns a context for both ends. Its certificate has a separate issuer, so the client validates a chain. */
    public static SSLContext newContext() throws GeneralSecurityException, IOException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        KeyPair pair = generator.generateKeyPair();
        char[] password = {};
        KeyStore store = KeyStore.getInstance("JKS"); // PKCS12 would spend a long time on encrypting the key
        store.load(null, password);
        store.setKeyEntry("server", pair.getPrivate(), password, new Certificate[] {issue("CN=" + HOST, pair)});
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, password);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), Pem.trustManagers(List.of(issue(AUTHORITY, pair))), null);
        return context;
    }

    /** Encodes a version 1 certificate (RFC 5280, section 4.1), for which the JDK has no public API. */
    private static X509Certificate issue(String subject, KeyPair pair) throws GeneralSecurityException {
        byte[] content = element(
                SEQUENCE,
                element(INTEGER, new byte[] {1}),
                ECDSA_WITH_SHA256,
                new X500Principal(AUTHORITY).getEncoded(),
                element(SEQUENCE, time("19700101000000Z"), time("99991231235959Z")),
                new X500Principal(subject).getEncoded(),
                pair.getPublic().getEncoded());
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(pair.getPrivate());
        signature.update(content);
        byte[] signed =
                element(SEQUENCE, content, ECDSA_WITH_SHA256, element(BIT_STRING, new byte[] {0}, signature.sign()));
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(signed));
    }

    private static byte[] time(String text) {
        return element(GENERALIZED_TIME, text.getBytes(US_ASCII));
    }
}
