// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.testsupport;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import javax.security.auth.x500.X500Principal;

/**
 * An X.509 certificate for 127.0.0.1, with its key and its issuers. It is encoded here (RFC 5280), because each run of keytool takes
 * a second.
 */
public final class IssuedCertificate {

    /** What a certificate may be used for. Each has its encoded extension: basic constraints, or extended key usage. */
    public enum Usage {
        AUTHORITY("300f0603551d130101ff040530030101ff"),
        SERVER("30130603551d25040c300a06082b06010505070301"),
        CLIENT("30130603551d25040c300a06082b06010505070302"),
        ANY("");

        private final String extension;

        Usage(String extension) {
            this.extension = extension;
        }
    }

    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SEQUENCE = 0x30;
    private static final int EXTENSIONS = 0xA3;
    private static final String VERSION_3 = "a003020102";
    private static final String ECDSA_WITH_SHA_256 = "300a06082a8648ce3d040302";
    private static final String LOOPBACK_NAME = "300f0603551d110408300687047f000001";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Duration YEAR = Duration.ofDays(365);
    private static final AtomicLong serials = new AtomicLong();

    private final X500Principal subject;
    private final KeyPair keys;
    private final String own;
    private final String chain;

    private IssuedCertificate(Optional<IssuedCertificate> issuer, String name, Usage usage, Instant from, Instant until)
            throws GeneralSecurityException {
        this(
                issuer,
                new X500Principal("CN=" + name),
                KeyPairGenerator.getInstance("EC").generateKeyPair(),
                usage,
                from,
                until);
    }

    private IssuedCertificate(
            Optional<IssuedCertificate> issuer,
            X500Principal subject,
            KeyPair keys,
            Usage usage,
            Instant from,
            Instant until)
            throws GeneralSecurityException {
        this.subject = subject;
        this.keys = keys;
        byte[] content = element(
                SEQUENCE,
                hex(VERSION_3),
                element(INTEGER, BigInteger.valueOf(serials.incrementAndGet()).toByteArray()),
                hex(ECDSA_WITH_SHA_256),
                issuer.map(signer -> signer.subject).orElse(subject).getEncoded(),
                element(SEQUENCE, time(from), time(until)),
                subject.getEncoded(),
                keys.getPublic().getEncoded(),
                element(EXTENSIONS, element(SEQUENCE, hex(LOOPBACK_NAME), hex(usage.extension))));
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(issuer.map(signer -> signer.keys).orElse(keys).getPrivate());
        signature.update(content);
        byte[] signed =
                element(SEQUENCE, content, hex(ECDSA_WITH_SHA_256), element(BIT_STRING, new byte[1], signature.sign()));
        this.own = pem("CERTIFICATE", signed);
        this.chain = own + issuer.map(signer -> signer.chain).orElse("");
    }

    /** Creates a root CA that is valid for a year before and after now. */
    public static IssuedCertificate authority(String name) throws GeneralSecurityException {
        Instant now = Instant.now();
        return new IssuedCertificate(Optional.empty(), name, Usage.AUTHORITY, now.minus(YEAR), now.plus(YEAR));
    }

    /** Signs a certificate that is valid for a year before and after now. */
    public IssuedCertificate issue(String name, Usage usage) throws GeneralSecurityException {
        Instant now = Instant.now();
        return issue(name, usage, now.minus(YEAR), now.plus(YEAR));
    }

    public IssuedCertificate issue(String name, Usage usage, Instant from, Instant until)
            throws GeneralSecurityException {
        return new IssuedCertificate(Optional.of(this), name, usage, from, until);
    }

    /** Signs another certificate for the name and the key of a CA. */
    public IssuedCertificate crossSign(IssuedCertificate authority, Instant from, Instant until)
            throws GeneralSecurityException {
        return new IssuedCertificate(
                Optional.of(this), authority.subject, authority.keys, Usage.AUTHORITY, from, until);
    }

    /** Writes the key and the chain to a PKCS #12 file, which also serves as a trust store for this certificate. */
    public Path writeKeyStore(Path file, String password) throws GeneralSecurityException, IOException {
        Certificate[] certificates = CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(chain.getBytes(StandardCharsets.US_ASCII)))
                .toArray(Certificate[]::new);
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("key", keys.getPrivate(), password.toCharArray(), certificates);
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, password.toCharArray());
        }
        return file;
    }

    /** Writes the key and the chain to one PEM file, and returns that file. */
    public Path write(Path file) throws IOException {
        return Files.writeString(
                file, chain + pem("PRIVATE KEY", keys.getPrivate().getEncoded()));
    }

    /** Writes this certificate's key, and exactly these certificates, to one PEM file. */
    public Path write(Path file, List<IssuedCertificate> certificates) throws IOException {
        String text = certificates.stream().map(each -> each.own).collect(Collectors.joining());
        return Files.writeString(
                file, text + pem("PRIVATE KEY", keys.getPrivate().getEncoded()));
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + label
                + "-----\n";
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }

    private static byte[] time(Instant instant) {
        return element(GENERALIZED_TIME, TIME.format(instant).getBytes(StandardCharsets.US_ASCII));
    }

    /** Encodes a DER element of less than 64 KiB. */
    private static byte[] element(int tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        ByteArrayOutputStream der = new ByteArrayOutputStream();
        der.write(tag);
        if (content.size() > 0xFF) {
            der.write(0x82);
            der.write(content.size() >> 8);
        } else if (content.size() > 0x7F) {
            der.write(0x81);
        }
        der.write(content.size());
        der.writeBytes(content.toByteArray());
        return der.toByteArray();
    }
}
