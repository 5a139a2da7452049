// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.testsupport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** Checks that the shipped systemd and Kubernetes files match the command line and the settings. */
final class DeploymentsTest {

    private static final String SHARE = "deploy/";

    /** The example's settings, including commented-out ones, because users copy those too. */
    private static Map<String, String> example() {
        Map<String, String> settings = new HashMap<>();
        ContainerFiles.read(SHARE + "tagbahn.conf")
                .lines()
                .map(line -> line.startsWith("# ") ? line.substring(2) : line)
                .filter(line -> line.matches("[a-z-]+(\\.[a-z-]+)+=\\S+"))
                .forEach(line -> settings.put(line.split("=", 2)[0], line.split("=", 2)[1]));
        return settings;
    }

    private static String line(String unit, String key) {
        List<String> found = unit.lines()
                .filter(line -> line.startsWith(key + "="))
                .map(line -> line.substring(key.length() + 1))
                .toList();
        assertThat(found).as(key).hasSize(1);
        return found.get(0);
    }

    /** The manifest's documents by kind, or by kind and name if a kind occurs twice. */
    private static Map<String, Map<?, ?>> manifests() {
        Map<String, Map<?, ?>> documents = new HashMap<>();
        new Yaml(new SafeConstructor(new LoaderOptions()))
                .loadAll(ContainerFiles.read(SHARE + "kubernetes/tagbahn.yaml"))
                .forEach(each -> {
                    Map<?, ?> document = map(each);
                    documents.put(document.get("kind") + "/" + at(document, "metadata", "name"), document);
                });
        return documents;
    }

    private static Map<?, ?> map(@Nullable Object node) {
        assertThat(node).isInstanceOf(Map.class);
        return (Map<?, ?>) requireNonNull(node);
    }

    private static List<?> list(@Nullable Object node) {
        assertThat(node).isInstanceOf(List.class);
        return (List<?>) requireNonNull(node);
    }

    private static @Nullable Object at(Map<?, ?> node, String... path) {
        Object at = node;
        for (String key : path) {
            at = map(at).get(key);
        }
        return at;
    }

    /** Expands the variables as on a cluster that does not copy topology labels to pods. */
    private static String withoutLocality(String argument) {
        return argument.replace("$(NODE_ZONE)", "").replace("$(NODE_REGION)", "");
    }

    @Test
    void everyExampleSettingIsValid() {
        Map<String, String> settings = example();
        assertThat(settings).containsKeys("node.listen", "cluster.seeds", "tls.cert", "http.listen", "dns.listen");
        assertThat(NodeConfig.parse(settings).listen().port()).isEqualTo(21300);
    }

    @Test
    void unitStartsANodeAndGivesItTimeToHandOver() {
        String unit = ContainerFiles.read(SHARE + "systemd/tagbahn.service");
        List<String> command = List.of(line(unit, "ExecStart").split(" ", -1));
        assertThat(command.get(0)).isEqualTo("/opt/tagbahn/bin/tagbahn");
        assertThat(CommandSyntaxTest.grammar()
                        .parseArgs(command.subList(1, command.size()).toArray(String[]::new))
                        .hasSubcommand())
                .isTrue();
        assertThat(command).contains("/var/lib/" + line(unit, "StateDirectory"));
        NodeConfig config = NodeConfig.parse(example());
        assertThat(Duration.ofSeconds(Long.parseLong(line(unit, "TimeoutStopSec"))))
                .isGreaterThan(config.cluster().handover().plus(config.drain()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"tagbahn-router.service", "tagbahn-import@.service"})
    void unitAcceptsTheOptionsOfItsExample(String file) {
        String unit = ContainerFiles.read(SHARE + "systemd/" + file);
        String[] arguments = line(unit, "ExecStart")
                .replace("/opt/tagbahn/bin/tagbahn ", "")
                .replace("$OPTIONS", line(unit, "#   OPTIONS"))
                .split(" ", -1);
        assertThat(CommandSyntaxTest.grammar().parseArgs(arguments).hasSubcommand())
                .isTrue();
    }

    /** Kubernetes refuses to change these fields, so another value would break the upgrade of a released manifest. */
    @Test
    void statefulSetKeepsItsImmutableFields() {
        Map<?, ?> spec = map(at(requireNonNull(manifests().get("StatefulSet/tagbahn")), "spec"));
        assertThat(spec.get("serviceName")).isEqualTo("tagbahn-nodes");
        assertThat(spec.get("podManagementPolicy")).isEqualTo("Parallel");
        assertThat(spec.get("selector")).hasToString("{matchLabels={app.kubernetes.io/name=tagbahn}}");
        assertThat(spec.get("volumeClaimTemplates"))
                .hasToString("[{metadata={name=data}, spec={accessModes=[ReadWriteOnce],"
                        + " resources={requests={storage=1Gi}}}}]");
    }

    @Test
    void imageHasTheVersionOfTheBuild() {
        Map<?, ?> set = requireNonNull(manifests().get("StatefulSet/tagbahn"));
        String image = String.valueOf(
                map(list(at(set, "spec", "template", "spec", "containers")).get(0))
                        .get("image"));
        assertThat(ContainerFiles.read("pom.xml")
                        .lines()
                        .filter(line -> line.contains("<version>"))
                        .findFirst())
                .contains("  <version>" + image.substring("tagbahn:".length()) + "</version>");
    }

    @Test
    void podsUseValidSettingsAndTheirDeclaredPorts() {
        Map<?, ?> set = requireNonNull(manifests().get("StatefulSet/tagbahn"));
        Map<?, ?> pod = map(at(set, "spec", "template", "spec"));
        Map<?, ?> container = map(list(pod.get("containers")).get(0));
        List<String> arguments = list(container.get("args")).stream()
                .map(String::valueOf)
                .map(text -> text.replace("$(POD_NAME)", "tagbahn-0").replace("$(POD_NAMESPACE)", "registry"))
                .map(DeploymentsTest::withoutLocality)
                .toList();
        assertThat(CommandSyntaxTest.grammar()
                        .parseArgs(arguments.toArray(String[]::new))
                        .hasSubcommand())
                .isTrue();

        Map<String, String> settings = new HashMap<>();
        List<String> seeds = new ArrayList<>();
        for (String argument : arguments) {
            if (argument.startsWith("--set=")) {
                String[] pair = argument.substring("--set=".length()).split("=", 2);
                settings.put(pair[0], pair[1]);
            } else if (argument.startsWith("--listen=")) {
                settings.put("node.listen", argument.substring("--listen=".length()));
            } else if (argument.startsWith("--seed=")) {
                seeds.add(argument);
            }
        }
        NodeConfig config = NodeConfig.parse(settings);
        int port = config.listen().port();
        List<Object> ports = new ArrayList<>();
        list(container.get("ports")).forEach(each -> ports.add(map(each).get("containerPort")));
        int http = Integer.parseInt(requireNonNull(settings.get("http.listen")).split(":", 2)[1]);
        assertThat(ports).isEqualTo(List.of(port, port + 1, port + 1, http));
        assertThat(seeds).hasSize((Integer) requireNonNull(at(set, "spec", "replicas")));
        assertThat(seeds).allMatch(seed -> seed.contains("." + at(set, "spec", "serviceName") + "."));
        assertThat(manifests()).containsKey("Service/" + at(set, "spec", "serviceName"));

        List<String> mounted = list(container.get("volumeMounts")).stream()
                .map(each -> String.valueOf(map(each).get("mountPath")))
                .toList();
        settings.values().stream()
                .filter(value -> value.startsWith("/"))
                .forEach(path -> assertThat(mounted).anyMatch(path::startsWith));
        assertThat(Duration.ofSeconds((Integer) requireNonNull(pod.get("terminationGracePeriodSeconds"))))
                .isGreaterThan(config.cluster().handover().plus(config.drain()));
    }

    /** Root runs the pod's command as the pod's user. Any other user runs it as itself, on a volume with the same mode. */
    @Test
    @Tag("slow")
    void podGetsItsFirstTokenOnAVolumeThatItDoesNotOwn(@TempDir Path folder) throws Exception {
        Map<?, ?> pod = map(at(requireNonNull(manifests().get("StatefulSet/tagbahn")), "spec", "template", "spec"));
        Path keys = folder.resolve("keys");
        TestingRun.of("keys", "init", keys.toString());
        TestingCertificates tls = new TestingCertificates(folder.resolve("tls"));
        tls.issue("node", "ip:127.0.0.1");
        Path data = Files.createDirectory(folder.resolve("data"));
        TestingPod user =
                new TestingPod(folder, (Integer) requireNonNull(at(pod, "securityContext", "runAsUser")), (Integer)
                        requireNonNull(at(pod, "securityContext", "fsGroup")));
        user.mountVolume(data);
        user.mountSecret(keys);
        user.mountSecret(folder.resolve("tls"));
        String address = "127.0.0.1:" + FreePorts.next();
        List<String> serve = list(map(list(pod.get("containers")).get(0)).get("args")).stream()
                .map(String::valueOf)
                .map(text -> text.replaceFirst("(--listen|--advertise|--seed)=.*", "$1=" + address)
                        .replace("0.0.0.0:8500", "127.0.0.1:0")
                        .replace("$(POD_NAME)", "tagbahn-0")
                        .replace("/var/lib/tagbahn", data.toString())
                        .replace("/etc/tagbahn/keys", keys.resolve("every-node").toString())
                        .replace("/etc/tagbahn/tls/tls.crt", tls.certificate().toString())
                        .replace("/etc/tagbahn/tls/tls.key", tls.key().toString()))
                .map(DeploymentsTest::withoutLocality)
                .distinct()
                .toList();
        String[] bootstrap = {"token", "bootstrap", "--data-dir", data.toString()};

        try (TestingProcess node = user.start(serve)) {
            await().atMost(Duration.ofMinutes(2))
                    .until(() ->
                            node.err().contains("is ready") || !node.handle().isAlive());
            assertThat(node.err()).contains("is ready");
            try (TestingProcess exec = user.start(List.of(bootstrap))) {
                assertThat(exec.exitCode()).as(exec.err()).isZero();
                for (String token : List.of(exec.out(), TestingRun.of(bootstrap).out())) {
                    String[] list = {
                        "token",
                        "list",
                        "--registry",
                        address,
                        "--tls-ca",
                        tls.authority().toString(),
                        "--token",
                        token.strip()
                    };
                    await().until(() -> TestingRun.of(list).exitCode() == 0);
                }
            }
        }
    }

    @Test
    void tokenThatRootLeavesOnAFreshVolumeIsReadableByTheGroupOnly(@TempDir Path data) throws IOException {
        TestingPod user = new TestingPod(data, 10_001, 10_001);
        user.mountVolume(data);
        assertThat(TestingRun.of("token", "bootstrap", "--data-dir", data.toString())
                        .exitCode())
                .isZero();
        try (Stream<Path> files = Files.walk(data.resolve("access"))) {
            for (Path file : files.toList()) {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                        .matches(user.isSimulated() ? "rw.------" : "rw.rw.---");
                assertThat(Files.getAttribute(file, "unix:gid")).isEqualTo(Files.getAttribute(data, "unix:gid"));
            }
        }
    }

    @Test
    void probesUseExistingHttpRoutes() {
        Map<?, ?> set = requireNonNull(manifests().get("StatefulSet/tagbahn"));
        Map<?, ?> container = map(
                list(at(map(at(set, "spec", "template", "spec")), "containers")).get(0));
        String described =
                ContainerFiles.read("registry-server/src/main/resources/io/tagbahn/server/edge/rest/openapi.json");
        for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
            Object path = at(container, probe, "httpGet", "path");
            assertThat(described).contains("\"" + path + "\"");
            assertThat(at(container, probe, "httpGet", "port")).isEqualTo("http");
        }
    }

    @Test
    void aRolloutWaitsUntilTheOldAddressOfAPodIsForgotten() {
        Map<?, ?> set = requireNonNull(manifests().get("StatefulSet/tagbahn"));
        Map<?, ?> container =
                map(list(at(set, "spec", "template", "spec", "containers")).get(0));
        int dnsSeconds = 30;
        int jvmSeconds = 5;
        int nodeSeconds = 10;
        assertThat(String.valueOf(container.get("env"))).contains("-Dsun.net.inetaddr.ttl=" + jvmSeconds);
        assertThat(Integer.parseInt(String.valueOf(at(container, "readinessProbe", "initialDelaySeconds"))))
                .isGreaterThan(dnsSeconds + jvmSeconds + nodeSeconds);
    }
}
