// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import io.tagbahn.net.Pem;
import io.tagbahn.net.TlsIdentity;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;

/** A certificate authority and certificates for local hosts, as an operator would provide them. */
final class TestingCertificates {

    private static final String PASSWORD = "changeit";

    private final Path folder;
    private final Path store;

    TestingCertificates(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.store = folder.resolve("store.p12");
        run("-genkeypair", "-alias", "authority", "-dname", "CN=Authority", "-keyalg", "EC", "-ext", "bc:c");
    }

    Path authority() {
        return folder.resolve("authority.pem");
    }

    Path certificate() {
        return folder.resolve("node.pem");
    }

    /** Returns a context that presents the current certificate and trusts the authority. */
    SSLContext context() throws Exception {
        TlsIdentity identity = TlsIdentity.readValid(certificate(), key(), Instant.now(), "");
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(identity.keyManagers(), Pem.trustManagers(Pem.certificates(authority(), "")), null);
        return context;
    }

    Path key() {
        return folder.resolve("node.key");
    }

    /**
     * Replaces the current certificate and key.
     *
     * @param names in keytool syntax: {@code ip:127.0.0.1}
     */
    void issue(String alias, String names) throws IOException, GeneralSecurityException {
        run(
                "-genkeypair",
                "-alias",
                alias,
                "-dname",
                "CN=" + alias,
                "-keyalg",
                "EC",
                "-signer",
                "authority",
                "-ext",
                "san=" + names);
        KeyStore keys = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(store)) {
            keys.load(in, PASSWORD.toCharArray());
        }
        put(authority(), "CERTIFICATE", keys.getCertificate("authority").getEncoded());
        put(key(), "PRIVATE KEY", keys.getKey(alias, PASSWORD.toCharArray()).getEncoded());
        Certificate certificate = keys.getCertificate(alias);
        put(certificate(), "CERTIFICATE", certificate.getEncoded());
    }

    private static void put(Path file, String what, byte[] encoded) throws IOException {
        Path fresh = file.resolveSibling(file.getFileName() + ".new");
        Files.writeString(
                fresh,
                "-----BEGIN " + what + "-----\n"
                        + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(encoded) + "\n-----END " + what
                        + "-----\n");
        Files.move(fresh, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    }

    private void run(String... arguments) throws IOException {
        List<String> line = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC"));
        line.addAll(List.of(arguments));
        line.addAll(List.of(
                "-keystore",
                store.toString(),
                "-storetype",
                "PKCS12",
                "-storepass",
                PASSWORD,
                "-validity",
                "30",
                "-startdate",
                "-1d"));
        Process process = new ProcessBuilder(line)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("keytool.txt").toFile())
                .start();
        try {
            if (!process.waitFor(60, TimeUnit.SECONDS) || process.exitValue() != 0) {
                throw new IOException(Files.readString(folder.resolve("keytool.txt")));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        } finally {
            process.destroyForcibly();
        }
    }
}
