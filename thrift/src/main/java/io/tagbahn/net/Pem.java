// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** Certificates and keys in files, in the form that has lines of dashes around them; and what TLS makes of them. */
public final class Pem {

    private static final int FILE_BYTES_MAX = 1 << 20;
    private static final char[] NO_PASSWORD = {};
    private static final String BEGIN = "-----BEGIN PRIVATE KEY-----";
    private static final String END = "-----END PRIVATE KEY-----";

    private Pem() {}

    /** @param remedy what to do where there is no such file; for people */
    public static byte[] bytes(Path file, String remedy) throws BadPem {
        try {
            if (Files.size(file) > FILE_BYTES_MAX) {
                throw new BadPem(file, "is longer than " + FILE_BYTES_MAX + " bytes");
            }
            return Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            throw new BadPem(file, "no such file; " + remedy);
        } catch (IOException e) {
            throw new BadPem(file, e);
        }
    }

    /** All certificates in a file, at least one. */
    public static List<X509Certificate> certificates(Path file, String remedy) throws BadPem {
        try {
            Collection<? extends Certificate> found = CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(bytes(file, remedy)));
            List<X509Certificate> certificates = found.stream()
                    .filter(X509Certificate.class::isInstance)
                    .map(X509Certificate.class::cast)
                    .toList();
            if (certificates.isEmpty()) {
                throw new BadPem(file, "holds no certificate");
            }
            return certificates;
        } catch (CertificateException e) {
            throw new BadPem(file, "holds what is no certificate");
        }
    }

    /** The private key in a file, which has to be that of a certificate. */
    public static PrivateKey privateKey(Path file, PublicKey certified, Path certificate, String remedy) throws BadPem {
        String text = new String(bytes(file, remedy), StandardCharsets.US_ASCII);
        int from = text.indexOf(BEGIN);
        int to = text.indexOf(END);
        if (from < 0 || to < from) {
            String other = text.contains("PRIVATE KEY-----")
                    ? "; 'openssl pkcs8 -topk8 -nocrypt -in FILE' makes one of another kind of key"
                    : "";
            throw new BadPem(file, "holds no private key: PKCS #8, unencrypted, as PEM" + other);
        }
        byte[] encoded = {};
        try {
            encoded = Base64.getMimeDecoder().decode(text.substring(from + BEGIN.length(), to));
            PrivateKey key =
                    KeyFactory.getInstance(certified.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(encoded));
            if (!belong(key, certified)) {
                throw new BadPem(file, "is not the key of the certificate in " + certificate.getFileName());
            }
            return key;
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new BadPem(file, "holds no private key that suits the certificate in " + certificate.getFileName());
        } finally {
            Arrays.fill(encoded, (byte) 0);
        }
    }

    /** Whether they are a pair: while files are being replaced, they may not be. */
    private static boolean belong(PrivateKey key, PublicKey certified) throws GeneralSecurityException {
        String algorithm = switch (certified.getAlgorithm()) {
            case "EC" -> "SHA256withECDSA";
            case "RSA" -> "SHA256withRSA";
            default -> certified.getAlgorithm();
        };
        byte[] text = BEGIN.getBytes(StandardCharsets.US_ASCII);
        Signature signature = Signature.getInstance(algorithm);
        signature.initSign(key);
        signature.update(text);
        byte[] signed = signature.sign();
        signature.initVerify(certified);
        signature.update(text);
        return signature.verify(signed);
    }

    /** What shows a certificate to the other side. */
    public static KeyManager[] keyManagers(PrivateKey key, List<X509Certificate> chain)
            throws GeneralSecurityException, IOException {
        KeyStore own = KeyStore.getInstance("PKCS12");
        own.load(null, NO_PASSWORD);
        own.setKeyEntry("node", key, NO_PASSWORD, chain.toArray(Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(own, NO_PASSWORD);
        return keys.getKeyManagers();
    }

    /** What believes in certificates that these authorities vouch for, and in no others. */
    public static TrustManager[] trustManagers(List<X509Certificate> authorities)
            throws GeneralSecurityException, IOException {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, NO_PASSWORD);
        for (int i = 0; i < authorities.size(); i++) {
            trusted.setCertificateEntry("authority-" + i, authorities.get(i));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        return trust.getTrustManagers();
    }

    /** Each connection is judged by the keys of the day: no session is taken up again. */
    public static void forgetSessions(SSLContext context) {
        context.getClientSessionContext().setSessionCacheSize(1);
        context.getServerSessionContext().setSessionCacheSize(1);
    }
}
