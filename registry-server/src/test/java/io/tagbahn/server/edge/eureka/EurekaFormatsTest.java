// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.server.edge.eureka.ResponseCache.Representation;
import io.tagbahn.server.edge.http.LenientJson;
import io.tagbahn.server.store.StoredBytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads and writes instances in both formats, with random text and random damage. */
final class EurekaFormatsTest {

    private static final long SEED = 24;
    private static final List<String> PIECES = List.of(
            "<",
            ">",
            "&",
            "\"",
            "'",
            "]]>",
            "<!--",
            "&amp;",
            "_",
            "__",
            "_-",
            "_.0041",
            "$",
            ":",
            " ",
            "\r",
            "\n",
            "\t",
            "1",
            "-",
            ".",
            "a",
            "xml",
            "é",
            "😀",
            "{",
            "}",
            "[",
            ",",
            "\\",
            "null",
            "</metadata>",
            "<?",
            "@");

    private static final EurekaRegistration SAMPLE = read(true, StandardCharsets.UTF_8.encode("""
            {"instance": {"app": "Web", "hostName": "not a host", "ipAddr": "10.0.0.1", "instanceId": null,
              "port": 8080, "securePort": {"$": "443", "@enabled": true}, "vipAddress": "web,Shop,${unresolved}",
              "status": "DOWN", "lastDirtyTimestamp": 5, "leaseInfo": {"durationInSecs": 10, "renewalIntervalInSecs": 3},
              "dataCenterInfo": {"name": "Amazon", "metadata": {"instance-id": "i-1"}},
              "metadata": {"@class": "java.util.Collections$EmptyMap"}}}"""));

    private final Random random = new Random(SEED);

    @Test
    void changeOfStatusNeedsNoRoomInAFullRegistry() {
        Instance up = Instance.of(new ServiceName("cards"), HostPort.parse("10.0.0.1:80"));

        for (EurekaStatus status : EurekaStatus.values()) {
            assertThat(StoredBytes.ofInstance(EurekaRegistration.withStatus(up, status)))
                    .as(status.name())
                    .isEqualTo(StoredBytes.ofInstance(up));
        }
    }

    private static EurekaRegistration read(boolean json, ByteBuffer body) {
        return EurekaRegistration.of((json ? LenientJson.parse(body, 1 << 20) : EurekaXml.read(body)).get("instance"));
    }

    private static ByteBuffer write(boolean json, EurekaRegistration registration) {
        List<String> tags = registration.tags().stream().map(Tag::spelling).toList();
        Element instance = EurekaInstance.of(EurekaIndexTest.mirrored(registration.instance(), tags), app -> false)
                .element(EurekaInstance.Action.ADDED);
        return new Representation(json, false)
                .render(new Element().put("instance", instance))
                .body();
    }

    private static EurekaRegistration with(String key, String value) {
        return new EurekaRegistration(
                EurekaRegistration.withMetadata(SAMPLE.instance(), Map.of(key, value)), SAMPLE.tags(), SAMPLE.lease());
    }

    private String text() {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(4); i >= 0; i--) {
            text.append(PIECES.get(random.nextInt(PIECES.size())));
        }
        return text.toString();
    }

    @Test
    void mapsTheFieldsThatOtherApisUse() {
        assertThat(SAMPLE.instance().id()).hasToString("web/i-1");
        assertThat(SAMPLE.instance().address()).hasToString("10.0.0.1:8080");
        assertThat(SAMPLE.instance().namedPorts()).isEqualTo(Map.of("secure", 443));
        assertThat(SAMPLE.tags()).containsExactly(Tag.parse("shop"));
        assertThat(SAMPLE.lease()).hasSeconds(10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anyKeyAndValueStaysText(boolean json) {
        for (int i = 0; i < 300; i++) {
            EurekaRegistration written = with(text(), text());
            assertThat(read(json, write(json, written)).instance())
                    .as("seed %d, round %d", SEED, i)
                    .isEqualTo(written.instance());
        }
    }

    @Test
    void xmlReplacesTheCharactersThatItCannotCarry() {
        assertThat(read(false, write(false, with("\0", "a\0\uFFFFb")))
                        .instance()
                        .metadata())
                .containsEntry("\0", "a\uFFFD\uFFFDb");
    }

    @org.junit.jupiter.api.Tag("slow")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDamagedDocumentIsRejectedOrCanBeListed(boolean json) {
        String valid =
                StandardCharsets.UTF_8.decode(write(json, with("k", "v"))).toString();
        int accepted = 0;
        for (int i = 0; i < 1_500; i++) {
            int at = random.nextInt(valid.length());
            byte[] damaged = new StringBuilder(valid)
                    .replace(at, at + random.nextInt(12), random.nextBoolean() ? text() : "")
                    .toString()
                    .getBytes(StandardCharsets.UTF_8);
            if (i % 5 == 0) {
                damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            }
            EurekaRegistration registration;
            try {
                registration = read(json, ByteBuffer.wrap(damaged));
            } catch (InvalidArgument rejected) {
                continue;
            }
            assertThat(read(json, write(json, registration)).instance().port())
                    .as("seed %d, round %d", SEED, i)
                    .isEqualTo(registration.instance().port());
            accepted++;
        }
        assertThat(accepted).isBetween(10, 1_400);
    }
}
