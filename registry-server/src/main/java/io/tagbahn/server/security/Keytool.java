// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.security;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs the JDK's {@code keytool} to create certificates, which avoids a dependency on Bouncy Castle. */
final class Keytool {

    /** Not a secret: file permissions protect the key stores. */
    static final String PASSWORD = "tagbahn-keys";

    private static final int DAYS = 3_650;
    private static final int RUN_SECONDS_MAX = 120;
    private static final int OUTPUT_CHARS_MAX = 500;

    private Keytool() {}

    /** Generates a CA key pair with a self-signed certificate. */
    static void authority(Path store, String alias, String cluster) throws IOException {
        List<String> line = new ArrayList<>(pair(store, alias, "Authority of " + cluster));
        line.addAll(List.of("-ext", "bc:critical=ca:true,pathlen:0", "-ext", "ku:critical=keyCertSign"));
        run(line);
    }

    /** Generates a key pair with a certificate signed by a CA in the same key store. */
    static void certified(Path store, String alias, String signer, CertifiedName name) throws IOException {
        List<String> line =
                new ArrayList<>(pair(store, alias, name.node().orElse("Any node") + " of " + name.cluster()));
        line.addAll(List.of("-signer", signer, "-ext", "san=uri:" + name.uri()));
        line.addAll(List.of("-ext", "ku:critical=digitalSignature", "-ext", "eku=serverAuth,clientAuth"));
        run(line);
    }

    private static List<String> pair(Path store, String alias, String subject) {
        // Backdated by a day to tolerate clock skew.
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair",
                "-alias",
                alias,
                "-keystore",
                store.toString(),
                "-storetype",
                "PKCS12",
                "-storepass",
                PASSWORD,
                "-keyalg",
                "EC",
                "-groupname",
                "secp256r1",
                "-sigalg",
                "SHA256withECDSA",
                "-validity",
                String.valueOf(DAYS),
                "-startdate",
                "-1d",
                "-dname",
                "CN=" + commonName(subject));
    }

    /**
     * Builds the common name, which is informational and limited to 64 characters. Only the alternative name is
     * verified.
     */
    private static String commonName(String subject) {
        String plain = subject.replaceAll("[^A-Za-z0-9 ._-]", "_");
        return plain.substring(0, Math.min(64, plain.length()));
    }

    private static void run(List<String> line) throws IOException {
        List<String> quick = new ArrayList<>(line);
        // keytool exits before the optimizing compiler would pay off.
        quick.add(1, "-J-XX:TieredStopAtLevel=1");
        Path output = Files.createTempFile("keytool", ".txt");
        try {
            Process process = new ProcessBuilder(quick)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            process.getOutputStream().close();
            if (!process.waitFor(RUN_SECONDS_MAX, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IOException("keytool did not finish within " + RUN_SECONDS_MAX + " s");
            }
            if (process.exitValue() != 0) {
                String text =
                        Files.readString(output, StandardCharsets.ISO_8859_1).strip();
                throw new IOException("keytool: " + text.substring(0, Math.min(OUTPUT_CHARS_MAX, text.length())));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while generating keys", e);
        } finally {
            Files.deleteIfExists(output);
        }
    }
}
