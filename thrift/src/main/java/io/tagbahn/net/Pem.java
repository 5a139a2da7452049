// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** Loads certificates and private keys for TLS from PEM files. One file may contain both. */
public final class Pem {

    private static final int FILE_BYTES_MAX = 1 << 20;

    private static final char[] NO_PASSWORD = {};

    private static final String PKCS_8 = "PRIVATE KEY";
    private static final Set<String> KEY_LABELS = Set.of(PKCS_8, "RSA PRIVATE KEY", "EC PRIVATE KEY");
    private static final String NOT_PEM = "; convert a PKCS #12 file with 'openssl pkcs12 -nodes -in FILE'";

    private Pem() {}

    /**
     * Reads a file of at most 1 MiB.
     *
     * @param remedy advice for the error message if the file does not exist
     */
    public static byte[] bytes(Path file, String remedy) throws BadPem {
        try {
            return TextFile.readBytes(file, FILE_BYTES_MAX);
        } catch (BadTextFile e) {
            throw new BadPem(
                    file, e.getCause() instanceof NoSuchFileException ? "no such file; " + remedy : e.reason());
        }
    }

    /** Reads all certificates in a PEM or DER file, which must contain at least one. */
    public static List<X509Certificate> certificates(Path file, String remedy) throws BadPem {
        return certificates(file, bytes(file, remedy));
    }

    /** Like {@link #certificates(Path, String)}, for content that has been read. The file only names it in errors. */
    public static List<X509Certificate> certificates(Path file, byte[] content) throws BadPem {
        List<PemBlock> blocks = PemBlock.parse(file, content);
        List<X509Certificate> certificates =
                new ArrayList<>(blocks.isEmpty() ? decodeCertificates(content) : List.of());
        for (PemBlock block : blocks) {
            if (block.label().endsWith("CERTIFICATE") || block.label().startsWith("PKCS")) {
                List<X509Certificate> found = decodeCertificates(block.decode());
                if (found.isEmpty()) {
                    throw block.error("contains an invalid certificate");
                }
                certificates.addAll(found);
            }
        }
        if (certificates.isEmpty()) {
            throw new BadPem(file, "contains no certificate" + contents(blocks));
        }
        return List.copyOf(certificates);
    }

    /** Returns an empty list if the encoding is invalid. */
    private static List<X509Certificate> decodeCertificates(byte[] der) {
        try {
            return CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(der)).stream()
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (CertificateException e) {
            return List.of();
        }
    }

    private static String contents(List<PemBlock> blocks) {
        return blocks.isEmpty()
                ? " in PEM format" + NOT_PEM
                : "; it begins with a block of type " + blocks.get(0).label();
    }

    /** Reads the unencrypted private key, in PKCS #8, PKCS #1 or SEC 1, that matches the certificate's public key. */
    static PrivateKey privateKey(Path file, byte[] content, PublicKey certified, Path certificate) throws BadPem {
        List<PemBlock> blocks = PemBlock.parse(file, content);
        BadPem problem = new BadPem(file, "contains no private key" + contents(blocks));
        for (PemBlock block : blocks) {
            if (block.isEncrypted()) {
                problem = block.error("the private key is encrypted; decrypt it with 'openssl pkey -in FILE -out NEW'");
            } else if (KEY_LABELS.contains(block.label())) {
                try {
                    PrivateKey key = decodeKey(block, certified);
                    if (isPair(key, certified)) {
                        return key;
                    }
                    problem = block.error("is not the key of the certificate in " + certificate.getFileName());
                } catch (GeneralSecurityException | RuntimeException e) {
                    // Providers also throw unchecked exceptions for malformed keys.
                    problem = block.error(
                            "contains no private key that matches the certificate in " + certificate.getFileName());
                }
            } else if (block.label().endsWith(PKCS_8)) {
                problem = block.error("cannot use a key of type " + block.label() + "; use PKCS #8, PKCS #1 or SEC 1");
            }
        }
        throw problem;
    }

    private static PrivateKey decodeKey(PemBlock block, PublicKey certified) throws BadPem, GeneralSecurityException {
        byte[] der = block.decode();
        byte[] pkcs8 = block.label().equals(PKCS_8) ? der : Pkcs8.wrap(der, certified);
        try {
            return KeyFactory.getInstance(certified.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
        } finally {
            Arrays.fill(der, (byte) 0);
            Arrays.fill(pkcs8, (byte) 0);
        }
    }

    /** Returns whether the keys are a pair, which they may not be while the files are being replaced. */
    private static boolean isPair(PrivateKey key, PublicKey certified) throws GeneralSecurityException {
        String algorithm = switch (certified.getAlgorithm()) {
            case "EC" -> "SHA256withECDSA";
            case "RSA" -> "SHA256withRSA";
            default -> certified.getAlgorithm();
        };
        byte[] text = PKCS_8.getBytes(StandardCharsets.US_ASCII);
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
        return keyManagerFactory(key, chain).getKeyManagers();
    }

    static KeyManagerFactory keyManagerFactory(PrivateKey key, List<X509Certificate> chain)
            throws GeneralSecurityException, IOException {
        // A PKCS #12 store refuses a chain that has more than one path.
        KeyStore own = KeyStore.getInstance("JKS");
        own.load(null, NO_PASSWORD);
        own.setKeyEntry("node", key, NO_PASSWORD, chain.toArray(Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(own, NO_PASSWORD);
        return keys;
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
}
