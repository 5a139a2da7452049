// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Locality;
import io.tagbahn.rpc.RpcLimits;
import io.tagbahn.server.limits.MemoryLimits;
import io.tagbahn.server.limits.ServiceLimits;
import io.tagbahn.server.node.config.NumberRange;
import io.tagbahn.server.node.config.Setting;
import io.tagbahn.server.node.config.Settings;
import io.tagbahn.server.store.LeaseTerms;
import io.tagbahn.server.store.SelfPreservationConfig;
import io.tagbahn.server.store.StoreLimits;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class NodeConfigTest {

    private static final List<BigInteger> POWERS = List.of(
            BigInteger.ONE.shiftLeft(31).subtract(BigInteger.ONE),
            BigInteger.ONE.shiftLeft(31),
            BigInteger.ONE.shiftLeft(32),
            BigInteger.ONE.shiftLeft(63));

    @Test
    void defaults() {
        NodeConfig config = NodeConfig.defaults();

        assertThat(config.id()).isEmpty();
        assertThat(config.listen()).hasToString("127.0.0.1:21300");
        assertThat(config.advertise()).isEmpty();
        assertThat(config.dataDirectory()).isEqualTo(Path.of("tagbahn-data"));
        assertThat(config.locality()).isEqualTo(Locality.UNKNOWN);
        assertThat(config.cluster().replicas()).isEqualTo(3);
        assertThat(config.drain()).isEqualTo(Duration.ofSeconds(5));
        assertThat(config.lease())
                .isEqualTo(new LeaseTerms(
                        Duration.ofSeconds(30),
                        Duration.ofSeconds(1),
                        Duration.ofHours(24),
                        Duration.ofMinutes(10),
                        Duration.ofDays(7),
                        SelfPreservationConfig.DEFAULT));
        assertThat(config.limits().store())
                .isEqualTo(new StoreLimits(
                        1_000_000,
                        5_000_000,
                        100_000,
                        12_288_000,
                        100_000,
                        10_000,
                        MemoryLimits.ofThisJvm(OptionalLong.empty())));
        assertThat(config.limits().service()).isEqualTo(new ServiceLimits(10_000, 10_000, 100_000, 16_384_000 - 1_024));
        assertThat(config.limits().writesQueuedMax()).isEqualTo(10_000);
        long inboundBytesMax = Math.min(256L << 20, Runtime.getRuntime().maxMemory() / 4);
        assertThat(config.rpc())
                .isEqualTo(new RpcConfig(
                        0, RpcLimits.builder().inboundBytesMax(inboundBytesMax).build()));
        assertThat(config.rpc().loops(4)).isEqualTo(4);
        assertThat(config.rpc().loops(64)).isEqualTo(16);
    }

    @Test
    void nodeAndLeasesAreMapped() {
        NodeConfig config = NodeConfig.parse(Map.ofEntries(
                Map.entry("node.id", "n1"),
                Map.entry("node.listen", "[::]:0"),
                Map.entry("node.advertise", "host.example:7"),
                Map.entry("node.data-dir", "/var/lib/x"),
                Map.entry("node.zone", "z"),
                Map.entry("node.region", "r"),
                Map.entry("cluster.replicas", "2"),
                Map.entry("node.drain", "250ms"),
                Map.entry("lease.default", "2m"),
                Map.entry("lease.min", "10s"),
                Map.entry("lease.max", "1h"),
                Map.entry("lease.tombstone", "90 s"),
                Map.entry("lease.operator-status", "1d")));

        assertThat(config.id()).contains("n1");
        assertThat(config.listen()).hasToString("[::]:0");
        assertThat(config.listen().isWildcard()).isTrue();
        assertThat(config.advertise()).contains(HostPort.parse("host.example:7"));
        assertThat(config.dataDirectory()).isEqualTo(Path.of("/var/lib/x"));
        assertThat(config.locality()).isEqualTo(new Locality(Optional.empty(), Optional.of("z"), Optional.of("r")));
        assertThat(config.cluster().replicas()).isEqualTo(2);
        assertThat(config.drain()).isEqualTo(Duration.ofMillis(250));
        assertThat(config.lease())
                .isEqualTo(new LeaseTerms(
                        Duration.ofMinutes(2),
                        Duration.ofSeconds(10),
                        Duration.ofHours(1),
                        Duration.ofSeconds(90),
                        Duration.ofDays(1),
                        SelfPreservationConfig.DEFAULT));
    }

    @Test
    void limitsAreMapped() {
        assertThat(NodeConfig.parse(Map.of("limits.bytes", "10MiB"))
                        .limits()
                        .store()
                        .memory()
                        .bytesMax())
                .isEqualTo(10 << 20);
        LimitsConfig limits = NodeConfig.parse(Map.of(
                        "limits.instances", "1",
                        "limits.entries", "2",
                        "limits.tags-per-registration", "3",
                        "limits.tombstones", "4",
                        "limits.operator-statuses", "5",
                        "limits.tags-per-query", "6",
                        "limits.leases-per-heartbeat", "7",
                        "limits.names-per-page", "8",
                        "limits.queued-writes", "9",
                        "rpc.frame-bytes", "1MiB"))
                .limits();

        assertThat(limits)
                .isEqualTo(new LimitsConfig(
                        new StoreLimits(1, 2, 3, 3 << 18, 4, 5, MemoryLimits.ofThisJvm(OptionalLong.empty())),
                        new ServiceLimits(6, 7, 8, (1 << 20) - 1_024),
                        9));
    }

    @Test
    void rpcIsMapped() {
        RpcConfig rpc = NodeConfig.parse(Map.ofEntries(
                        Map.entry("rpc.threads", "3"),
                        Map.entry("rpc.frame-bytes", "16MB"),
                        Map.entry("rpc.string-bytes", "1 MiB"),
                        Map.entry("rpc.container-entries", "2000"),
                        Map.entry("rpc.depth", "9"),
                        Map.entry("rpc.connections", "10"),
                        Map.entry("rpc.calls-per-connection", "11"),
                        Map.entry("rpc.calls", "12"),
                        Map.entry("rpc.inbound-bytes", "1GiB"),
                        Map.entry("rpc.outbound-bytes", "64kB"),
                        Map.entry("rpc.first-frame-timeout", "1s"),
                        Map.entry("rpc.stalled-frame-timeout", "2s"),
                        Map.entry("rpc.idle-timeout", "3s")))
                .rpc();

        assertThat(rpc)
                .isEqualTo(new RpcConfig(
                        3,
                        new RpcLimits(
                                16_000_000,
                                1 << 20,
                                2_000,
                                9,
                                10,
                                11,
                                12,
                                1L << 30,
                                64_000,
                                Duration.ofSeconds(1),
                                Duration.ofSeconds(2),
                                Duration.ofSeconds(3))));
    }

    static Stream<Setting<?>> numericSettings() {
        return Settings.ALL.stream().filter(setting -> setting.kind().isNumeric());
    }

    @ParameterizedTest
    @MethodSource("numericSettings")
    void hugeNumbersAreAcceptedExactlyOrRejectedWithTheRange(Setting<?> setting) {
        for (BigInteger power : POWERS) {
            for (String unit : units(setting)) {
                String value = power + unit;
                BigInteger exact = power.multiply(BigInteger.valueOf(factor(unit)));
                boolean inRange = exact.compareTo(
                                        BigInteger.valueOf(range(setting).min()))
                                >= 0
                        && exact.compareTo(BigInteger.valueOf(range(setting).max())) <= 0;
                if (inRange) {
                    assertThat(range(setting).parse(value)).isEqualTo(exact.longValueExact());
                } else {
                    assertThatThrownBy(() -> NodeConfig.parse(Map.of(setting.key(), value)))
                            .isInstanceOf(InvalidConfig.class)
                            .hasMessageContaining(setting.key())
                            .hasMessageContaining(value)
                            .hasMessageContaining(range(setting).toString());
                }
            }
        }
    }

    private static List<String> units(Setting<?> setting) {
        return switch (setting.kind()) {
            case DURATION -> List.of("ms", "s", "d");
            case BYTES -> List.of("", "MiB");
            case COUNT, TEXT, BOOLEAN, LIST, ADDRESS, PATH -> List.of("");
        };
    }

    private static NumberRange range(Setting<?> setting) {
        return setting.range().orElseThrow();
    }

    private static long factor(String unit) {
        return switch (unit) {
            case "s" -> 1_000;
            case "d" -> 86_400_000;
            case "MiB" -> 1 << 20;
            default -> 1;
        };
    }

    @ParameterizedTest
    @MethodSource("numericSettings")
    void rangeIsInclusiveAndNothingOutsideItIsAccepted(Setting<?> setting) {
        String unit = setting.kind() == Setting.Kind.DURATION ? "ms" : "";

        assertThat(range(setting).parse(range(setting).min() + unit))
                .isEqualTo(range(setting).min());
        assertThat(range(setting).parse(range(setting).max() + unit))
                .isEqualTo(range(setting).max());
        for (String value : List.of(
                range(setting).min() - 1 + unit, range(setting).max() + 1 + unit, "", "-1", "1e3", "x", "1.5ms")) {
            assertThatThrownBy(() -> setting.parse(value)).as(value).isInstanceOf(InvalidConfig.class);
        }
    }

    @Test
    void aSettingTakesTheDurationsOfAnOption() {
        NumberRange range = new NumberRange(Setting.Kind.DURATION, 0, 3_600_000);

        assertThat(List.of("1.5m", "90s", "90 S", "90000ms")).map(range::parse).containsOnly(90_000L);
    }

    @Test
    void portsOutOfRangeAreRejected() {
        for (String key : List.of("node.listen", "node.advertise")) {
            for (BigInteger power : POWERS) {
                assertThatThrownBy(() -> NodeConfig.parse(Map.of(key, "127.0.0.1:" + power)))
                        .isInstanceOf(InvalidConfig.class)
                        .hasMessageContaining(key)
                        .hasMessageContaining("65535");
            }
        }
        assertThatThrownBy(() -> NodeConfig.parse(Map.of("node.advertise", "127.0.0.1:0")))
                .isInstanceOf(InvalidConfig.class);
    }

    @Test
    void unknownKeyIsRejectedWithASuggestion() {
        assertThatThrownBy(() -> NodeConfig.parse(Map.of("lease.defalt", "1s")))
                .isInstanceOf(InvalidConfig.class)
                .hasMessageContaining("lease.default");
    }

    @Test
    void contradictorySettingsAreRejected() {
        assertThatThrownBy(() -> NodeConfig.parse(Map.of("lease.min", "2h", "lease.max", "1h")))
                .isInstanceOf(InvalidConfig.class)
                .hasMessageContaining("lease.min = 2h");
        assertThatThrownBy(() -> NodeConfig.parse(Map.of("lease.min", "1m")))
                .isInstanceOf(InvalidConfig.class)
                .hasMessageContaining("lease.default = 30s");
        assertThatThrownBy(() -> NodeConfig.parse(Map.of("node.id", "no blanks")))
                .isInstanceOf(InvalidConfig.class);
    }

    @Test
    void explicitValuesOverrideTheFile(@TempDir Path folder) throws IOException {
        Path file =
                Files.writeString(folder.resolve("node.properties"), "# a node\nlease.default=1m\nnode.zone=\u00E9\n");

        NodeConfig config = NodeConfig.load(file, Map.of("lease.default", "2m"));

        assertThat(config.lease().leaseDefault()).isEqualTo(Duration.ofMinutes(2));
        assertThat(config.locality().zone()).contains("\u00E9");
    }

    @Test
    void byteOrderMarkCrlfAndLetterCaseAreAccepted(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(
                folder.resolve("node.properties"), "\uFEFFcluster.plain=TRUE\r\nhttp.listen=Off\r\nnode.drain=2S\r\n");

        assertThat(NodeConfig.load(file, Map.of()))
                .usingRecursiveComparison()
                .isEqualTo(NodeConfig.parse(Map.of("cluster.plain", "true", "http.listen", "off", "node.drain", "2s")));
    }

    @Test
    void errorNamesTheKeyTheValueAndWhatIsAllowed() {
        assertThatThrownBy(() -> NodeConfig.parse(Map.of("cluster.replicas", "0")))
                .hasMessage("cluster.replicas = 0: must be between 1 and 64, or all");
        assertThatThrownBy(() -> NodeConfig.parse(Map.of("cluster.plain", "yes")))
                .hasMessage("cluster.plain = yes: must be one of true, false");
        assertThatThrownBy(() -> NodeConfig.parse(Map.of("cluster.seeds", "a:1, b")))
                .hasMessageStartingWith("cluster.seeds = b: ");
        assertThatThrownBy(() -> NodeConfig.parse(Map.of("cluster.seeds", "a:1,".repeat(65))))
                .hasMessage("cluster.seeds = 65 items: must have at most 64 items");
    }

    @Test
    void arbitraryTextIsAcceptedOrRejectedAsInvalidConfig() {
        Random random = new Random(19);
        List<String> pieces = List.of(
                "0", "1", "99999999999", "-", ".", ",", "=", ":", "/", " ", "s", "MiB", "off", "[", "\0", "\u0130");
        for (Setting<?> setting : Settings.ALL) {
            for (int i = 0; i < 200; i++) {
                String text = random.ints(random.nextInt(5), 0, pieces.size())
                        .mapToObj(pieces::get)
                        .collect(Collectors.joining());
                try {
                    setting.parse(text);
                } catch (InvalidConfig e) {
                    assertThat(e.key()).as(text).isEqualTo(setting.key());
                }
            }
        }
    }
}
