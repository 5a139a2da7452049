// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads the files that OpenSSL writes. */
@Tag("extended") // needs OpenSSL
final class PemTest {

    private static final String FILES = """
            set -e
            openssl ecparam -name secp384r1 -genkey -out ca.sec1
            openssl req -x509 -key ca.sec1 -subj /CN=ca -days 2 -out ca.crt
            openssl genrsa -traditional -out rsa.pkcs1 2048
            openssl ecparam -name prime256v1 -genkey -noout -out ec.sec1
            openssl genpkey -algorithm ed25519 -out ed.pkcs8
            for key in rsa.pkcs1 ec.sec1 ed.pkcs8; do
              name=${key%.*}
              openssl req -x509 -key $key -subj /CN=$name -CA ca.crt -CAkey ca.sec1 -days 2 -out $name.crt
            done
            openssl pkey -in rsa.pkcs1 -out rsa.pkcs8
            openssl pkey -in ec.sec1 -text -out ec.pkcs8
            openssl pkey -in ec.sec1 -aes128 -passout pass:secret -out encrypted.pkcs8
            openssl rsa -in rsa.pkcs1 -traditional -aes128 -passout pass:secret -out encrypted.pkcs1
            openssl pkcs12 -export -inkey ec.sec1 -in ec.crt -certfile ca.crt -name café -passout pass: -out ec.p12
            openssl pkcs12 -in ec.p12 -nodes -passin pass: -out bags.pem
            openssl x509 -in ec.crt -outform DER -out ec.der
            openssl x509 -in ec.crt -text -out text.crt
            openssl crl2pkcs7 -nocrl -certfile ec.crt -certfile ca.crt -out ec.p7b
            cat rsa.pkcs1 ca.crt rsa.crt >combined.pem
            cat rsa.crt ec.crt >unrelated.crt
            openssl ecparam -name brainpoolP256r1 -genkey -out brainpool.sec1
            openssl req -x509 -key brainpool.sec1 -subj /CN=brainpool -out brainpool.crt
            openssl req -x509 -key ec.sec1 -subj /CN=ec -CA brainpool.crt -CAkey brainpool.sec1 | cat - brainpool.crt >brainpool.pem
            : >empty.pem
            head -n 3 rsa.pkcs1 >truncated.pem
            """;

    @TempDir
    private static Path folder;

    @BeforeAll
    static void writeFiles() throws IOException, InterruptedException {
        Path script = Files.writeString(folder.resolve("files.sh"), FILES);
        Process openssl = new ProcessBuilder("sh", script.toString())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(openssl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(openssl.waitFor()).as(output).isZero();
    }

    /** Loads a certificate and key as a node does, and returns the subjects of the chain. */
    private static List<String> load(String certificate, String key) throws Exception {
        TlsIdentity identity =
                TlsIdentity.readValid(folder.resolve(certificate), folder.resolve(key), Instant.now(), "");
        identity.keyManagers();
        return identity.chain().stream()
                .map(each -> each.getSubjectX500Principal().getName())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "rsa.crt, rsa.pkcs1, CN=rsa",
        "rsa.crt, rsa.pkcs8, CN=rsa",
        "ec.crt, ec.sec1, CN=ec",
        "ca.crt, ca.sec1, CN=ca",
        "text.crt, ec.pkcs8, CN=ec",
        "ed.crt, ed.pkcs8, CN=ed",
        "ec.der, ec.sec1, CN=ec",
        "unrelated.crt, ec.sec1, CN=ec",
        "brainpool.pem, ec.sec1, CN=ec CN=brainpool",
        "ec.p7b, ec.sec1, CN=ec CN=ca",
        "bags.pem, bags.pem, CN=ec CN=ca",
        "combined.pem, combined.pem, CN=rsa CN=ca"
    })
    void commonFormatsAreRead(String certificate, String key, String subjects) throws Exception {
        assertThat(String.join(" ", load(certificate, key))).isEqualTo(subjects);
    }

    @Test
    void encodingIndentationAndLineEndsDoNotMatter() throws Exception {
        String text = Files.readString(folder.resolve("combined.pem"));
        for (String end : List.of("\r\n", "\r", " \n    ", "\\n")) {
            Files.writeString(folder.resolve("saved.pem"), text.replace("\n", end), StandardCharsets.UTF_16);
            assertThat(load("saved.pem", "saved.pem")).containsExactly("CN=rsa", "CN=ca");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "ec.crt, encrypted.pkcs8, encrypted.pkcs8:1: the private key is encrypted; decrypt it with",
        "rsa.crt, encrypted.pkcs1, encrypted.pkcs1:1: the private key is encrypted; decrypt it with",
        "rsa.crt, truncated.pem, truncated.pem:1: BEGIN RSA PRIVATE KEY has no matching END line",
        "rsa.crt, ec.sec1, matches the certificate in rsa.crt",
        "ec.crt, ca.sec1, the certificate in ec.crt",
        "ec.crt, ec.crt, contains no private key; it begins with a block of type CERTIFICATE",
        "ec.sec1, ec.crt, contains no certificate; it begins with a block of type EC PRIVATE KEY",
        "ec.crt, empty.pem, empty.pem: is empty",
        "ec.p12, ec.p12, openssl pkcs12"
    })
    void unusableFileIsRefusedWithTheCause(String certificate, String key, String message) {
        assertThatThrownBy(() -> load(certificate, key))
                .isInstanceOf(BadPem.class)
                .hasMessageContaining(message);
    }

    @Test
    void certificateOutsideItsValidityIsRefusedWithTheDate() {
        Path file = folder.resolve("ec.crt");
        assertThatThrownBy(() -> TlsIdentity.readValid(
                        file, folder.resolve("ec.sec1"), Instant.now().plus(Duration.ofDays(3)), ""))
                .hasMessageContaining("expired at 2");
        assertThatThrownBy(() -> TlsIdentity.readValid(file, folder.resolve("ec.sec1"), Instant.EPOCH, ""))
                .hasMessageContaining("not valid before 2");
    }

    @Test
    void damagedFileIsReadOrRefused() throws Exception {
        String intact = Files.readString(folder.resolve("ec.crt")) + Files.readString(folder.resolve("ec.sec1"));
        Path file = folder.resolve("damaged.pem");
        Random random = new Random(1);
        for (int round = 0; round < 200; round++) {
            StringBuilder text = new StringBuilder(intact);
            text.setCharAt(random.nextInt(text.length()), "AQg/-=\n é".charAt(random.nextInt(9)));
            Files.writeString(file, text);
            try {
                TlsIdentity.readValid(file, file, Instant.now(), "");
            } catch (BadPem e) {
                assertThat(e).hasMessageStartingWith(file.toString()).hasMessageNotContaining("Exception");
            }
        }
    }
}
