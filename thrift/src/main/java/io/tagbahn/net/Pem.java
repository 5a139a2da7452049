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

/** Loads PEM certificates and PKCS #8 private keys for TLS. */
public final class Pem {

    private static final int FILE_BYTES_MAX = 1 << 20;
    private static final char[] NO_PASSWORD = {};
    private static final String BEGIN = "-----BEGIN PRIVATE KEY-----";
    private static final String END = "-----END PRIVATE KEY-----";

    private Pem() {}

    /**
     * Reads a file of at most 1 MiB.
     *
     * @param remedy advice for the error message if the file does not exist
     */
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

    /** Reads all certificates in a file, which must contain at least one. */
    public static List<X509Certificate> certificates(Path file, String remedy) throws BadPem {
        try {
            Collection<? extends Certificate> found = CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(bytes(file, remedy)));
            List<X509Certificate> certificates = found.stream()
                    .filter(X509Certificate.class::isInstance)
                    .map(X509Certificate.class::cast)
                    .toList();
            if (certificates.isEmpty()) {
                throw new BadPem(file, "contains no certificate");
            }
            return certificates;
        } catch (CertificateException e) {
            throw new BadPem(file, "contains an invalid certificate");
        }
    }

    /** Reads a private key and verifies that it matches the certificate's public key. */
    public static PrivateKey privateKey(Path file, PublicKey certified, Path certificate, String remedy) throws BadPem {
        String text = new String(bytes(file, remedy), StandardCharsets.US_ASCII);
        int from = text.indexOf(BEGIN);
        int to = text.indexOf(END);
        if (from < 0 || to < from) {
            String other = text.contains("PRIVATE KEY-----")
                    ? "; convert other key formats with 'openssl pkcs8 -topk8 -nocrypt -in FILE'"
                    : "";
            throw new BadPem(file, "contains no private key in unencrypted PKCS #8 PEM format" + other);
        }
        byte[] encoded = {};
        try {
            encoded = Base64.getMimeDecoder().decode(text.substring(from + BEGIN.length(), to));
            PrivateKey key =
                    KeyFactory.getInstance(certified.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(encoded));
            if (!isPair(key, certified)) {
                throw new BadPem(file, "is not the key of the certificate in " + certificate.getFileName());
            }
            return key;
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new BadPem(
                    file, "contains no private key that matches the certificate in " + certificate.getFileName());
        } finally {
            Arrays.fill(encoded, (byte) 0);
        }
    }

    /** Returns whether the keys are a pair, which they may not be while the files are being replaced. */
    private static boolean isPair(PrivateKey key, PublicKey certified) throws GeneralSecurityException {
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

    /** Returns key managers that present the given certificate chain. */
    public static KeyManager[] keyManagers(PrivateKey key, List<X509Certificate> chain)
            throws GeneralSecurityException, IOException {
        KeyStore own = KeyStore.getInstance("PKCS12");
        own.load(null, NO_PASSWORD);
        own.setKeyEntry("node", key, NO_PASSWORD, chain.toArray(Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(own, NO_PASSWORD);
        return keys.getKeyManagers();
    }

    /** Returns trust managers that trust only the given certificate authorities. */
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

    /**
     * Minimizes the session caches. Sessions are not resumed, so each connection is checked against the current keys.
     */
    public static void forgetSessions(SSLContext context) {
        context.getClientSessionContext().setSessionCacheSize(1);
        context.getServerSessionContext().setSessionCacheSize(1);
    }
}
