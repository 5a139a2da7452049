// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.TlsConfig;
import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.Degradable;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.Locality;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.model.TokenRule;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code import --from tagbahn} between two nodes. The one in the US is open; the one in the EU requires tokens and TLS. */
@org.junit.jupiter.api.Tag("extended")
final class DatacentersTest {

    private static TestingNode us;
    private static TestingNode eu;
    private static RegistryClient usClient;
    private static RegistryClient euClient;
    private static String authority;
    private static String tokenFile;

    private final Map<TestingRun, CompletableFuture<Outcome>> importers = new HashMap<>();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        TestingCertificates files = new TestingCertificates(folder);
        files.issue("eu", "ip:127.0.0.1");
        authority = files.authority().toString();
        Path data = Files.createDirectory(folder.resolve("eu-data"));
        String token = TestingRun.of("token", "bootstrap", "--data-dir", data.toString())
                .out()
                .strip();
        tokenFile = Files.writeString(folder.resolve("token"), token).toString();
        us = TestingNode.start(folder.resolve("us-data"), Map.of("lease.max", "1h"));
        eu = TestingNode.start(
                data,
                Map.of(
                        "access.mode",
                        "tokens",
                        "tls.cert",
                        files.certificate().toString(),
                        "tls.key",
                        files.key().toString()));
        usClient = RegistryClient.connect(patient(us));
        euClient = RegistryClient.connect(patient(eu).withToken(token).withTls(TlsConfig.trusting(files.authority())));
        await().ignoreExceptions().until(() -> !euClient.namespaces().list().isEmpty());
    }

    private static RegistryClientConfig patient(TestingNode node) {
        RegistryClientConfig config = TestClients.config().withRegistries(node.address());
        return config.withCall(config.call().withReadTimeout(Duration.ofSeconds(30)))
                .withConnection(config.connection().withConnectTimeout(Duration.ofSeconds(30)));
    }

    @AfterEach
    void stopImporters() {
        importers.keySet().forEach(run -> run.stop().raise());
        importers
                .values()
                .forEach(outcome -> assertThat(outcome.join().exitCode())
                        .as(outcome.join().err())
                        .isZero());
        importers.clear();
    }

    @AfterAll
    static void stop() {
        usClient.close();
        euClient.close();
        us.close();
        eu.close();
    }

    private static String fromEu(String options) {
        return "import --from tagbahn %s --source-ca %s --credentials-file %s --registry %s %s"
                .formatted(eu.address(), authority, tokenFile, us.address(), options);
    }

    private TestingRun follow(String command) {
        TestingRun run = new TestingRun();
        CompletableFuture<Outcome> outcome = CompletableFuture.supplyAsync(
                () -> run.run((command + " --follow").split(" ", -1)),
                task -> Threads.daemon("importer", task).start());
        importers.put(run, outcome);
        eventually(() -> run.out().contains("ready") || outcome.isDone());
        assertThat(outcome).as(run.err()).isNotDone();
        return run;
    }

    private static void eventually(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(25)).until(condition);
    }

    private static RegistryClient created(RegistryClient client, String namespace) {
        client.namespaces().put(new NamespaceInfo(new Namespace(namespace), List.of()));
        return client.inNamespace(namespace);
    }

    private static List<ListedInstance> listed(RegistryClient client, String namespace) {
        try (RegistryClient view = client.inNamespace(namespace)) {
            return view.inventory().all(InstanceSelector.ALL);
        }
    }

    @Test
    void watchFailsOverToAnotherServiceAndReturnsWhileClustersImportEachOther() {
        RegistryClient local = created(usClient, "prod");
        Registration cards = local.register("cards", "192.0.2.1:80", "payment");
        created(euClient, "prod").register("sepa", "192.0.2.2:80", "payment");
        follow(fromEu("--source-namespace prod --into eu-prod --interval 100ms"));
        String toEu = "import --from tagbahn %s --registry %s --tls-ca %s --token-file %s"
                .formatted(us.address(), eu.address(), authority, tokenFile);
        follow(toEu + " --source-namespace prod --into prod --interval 100ms");
        usClient.namespaces().put(new NamespaceInfo(new Namespace("prod"), List.of(new Namespace("eu-prod"))));
        List<String> seen = new CopyOnWriteArrayList<>();
        local.watch(
                List.of("payment"),
                peers -> seen.add(peers.instances().getOrDefault("payment", List.of()).stream()
                        .map(instance -> instance.serviceName().value())
                        .collect(Collectors.joining(","))));
        eventually(() -> seen.contains("cards"));

        cards.close();
        eventually(() -> seen.get(seen.size() - 1).equals("sepa")
                && listed(euClient, "prod").size() == 1);
        local.register("cards", "192.0.2.1:80", "payment");
        eventually(() -> seen.get(seen.size() - 1).equals("cards")
                && listed(euClient, "prod").size() == 2);

        assertThat(seen).containsOnly("cards", "sepa");
        assertThat(TestingRun.of(
                                fromEu("--source-namespace prod --into eu-prod").split(" ", -1))
                        .err())
                .contains("0 created, 0 updated, 0 deleted, 1 unchanged");
        local.close();
    }

    @Test
    void originalThatCanNoLongerBeCopiedKeepsItsLastGoodCopy() {
        try (RegistryClient remote = created(euClient, "large")) {
            Instance original = Instance.of(new ServiceName("cards"), HostPort.parse("192.0.2.1:80"));
            String[] command =
                    fromEu("--source-namespace large --into eu-large").split(" ", -1);
            remote.registerPersistent(original, List.of());
            TestingRun.of(command);
            remote.registerPersistent(
                    original.withMetadata(Map.of("k", "x".repeat(Instance.METADATA_BYTES_MAX - 1))), List.of());

            assertThat(TestingRun.of(command).err()).contains("0 deleted, 1 unchanged", "1 skipped");
            remote.setStatus(original.id(), InstanceStatus.DRAINING, Optional.empty());
            TestingRun.of(command);
            assertThat(listed(usClient, "eu-large"))
                    .extracting(listed -> listed.instance().status())
                    .containsExactly(InstanceStatus.DRAINING);
            remote.deregister(original.id());
            assertThat(TestingRun.of(command).err()).contains("1 deleted");
        }
    }

    @Test
    void copyFollowsTheWeightAtItsSourceUnlessALocalOperatorOverridesIt() {
        try (RegistryClient remote = created(euClient, "weights");
                RegistryClient local = created(usClient, "eu-weights")) {
            InstanceId id = remote.register("cards", "192.0.2.1:80").id();
            String command = fromEu("--source-namespace weights --into eu-weights");
            follow(command);
            remote.setWeight(id, OptionalInt.of(5), Optional.empty());
            eventually(() -> local.discover("cards").instances().get(0).weight() == 5);

            local.setWeight(id, OptionalInt.of(0), Optional.empty());

            assertThat(TestingRun.of(command.split(" ", -1)).err()).contains("0 updated, 0 deleted, 1 unchanged");
            assertThat(local.discover("cards").instances().get(0).weight()).isZero();
        }
    }

    @Test
    void twoImportersShareCopiesThatKeepEveryFieldAndFollowTheWatch() {
        RegistryClient remote = created(euClient, "fields");
        Instance original = Instance.of(new ServiceName("cards"), HostPort.parse("192.0.2.3:80"))
                .withNamedPorts(Map.of("grpc", 90))
                .withLocality(new Locality(Optional.of("n"), Optional.of("z"), Optional.of("eu")))
                .withWeight(7)
                .withMetadata(Map.of("version", "2"));
        remote.registerPersistent(original, Tag.parseAll("tags", List.of("v2", "https://shop.example/ns#payment")));
        // No poll is due during this test, so only a watch can report the change.
        String command = fromEu("--source-namespace fields --into fields --name eu --max-stale 30m --interval 5m");
        follow(command);
        assertThat(follow(command).out()).isEqualTo("ready: 1 copy\n");

        ListedInstance copy = listed(usClient, "fields").get(0);
        assertThat(copy.generation()).isOne();
        assertThat(copy.tags()).containsExactly("https://shop.example/ns#payment", "v2");
        assertThat(copy.instance().withMetadata(original.metadata()).withNamespace(Namespace.DEFAULT))
                .isEqualTo(original);
        assertThat(copy.instance().metadata())
                .containsAllEntriesOf(
                        Map.of("version", "2", ImportMetadata.SOURCE, "eu", ImportMetadata.NAMESPACE, "fields"));
        assertThat(Instant.parse(copy.instance().metadata().getOrDefault(ImportMetadata.CONTACT, "")))
                .isBetween(Instant.now().minusSeconds(300), Instant.now());

        remote.setStatus(original.id(), InstanceStatus.DRAINING);
        eventually(() -> listed(usClient, "fields").get(0).instance().status() == InstanceStatus.DRAINING);
    }

    @org.junit.jupiter.api.Tag("slow")
    @Test
    void copiesExpireWhileTheSourceIsDown(@TempDir Path data) throws Exception {
        TestingRun run;
        try (TestingNode source = TestingNode.start(data);
                RegistryClient client = RegistryClient.connect(patient(source))) {
            client.registerPersistent(Instance.of(new ServiceName("cards"), HostPort.parse("192.0.2.4:80")), List.of());
            run = follow("import --from tagbahn %s --registry %s --into brief --max-stale 2s --admin 127.0.0.1:0"
                    .formatted(source.address(), us.address()));
            assertThat(run.out()).startsWith("created cards/192.0.2.4:80\n");
        }
        eventually(() -> listed(usClient, "brief").isEmpty() && run.err().contains("cannot read the source"));

        assertThat(run.out()).doesNotContain("deleted");
        String admin = "http://127.0.0.1:" + run.err().replaceAll("(?s).*on port (\\d+).*", "$1");
        assertThat(get(admin + "/health")).isEqualTo("503 stale\n");
        assertThat(get(admin + "/metrics")).contains("tagbahn_import_age_seconds", "tagbahn_import_ready 0.0");
    }

    @Test
    void importsOfTwoNamespacesThatTheirTokensChooseKeepEachOthersCopies(@TempDir Path folder) throws Exception {
        for (String name : List.of("east", "west", "east")) {
            created(euClient, name).registerPersistent(instance(name, 1), List.of());
            String token = euClient.tokens()
                    .create(TokenRequest.of(
                            TokenRule.parse("read namespace=" + name), Optional.empty(), Optional.empty()))
                    .token();
            Path file = Files.writeString(folder.resolve(name), token);

            Outcome outcome = TestingRun.of(
                    fromEu("--into both").replace(tokenFile, file.toString()).split(" ", -1));

            assertThat(outcome.err()).contains("0 deleted");
        }
        assertThat(listed(usClient, "both")).hasSize(2);
    }

    @Test
    void copiesFollowTagsAndAReplacementAtTheLimitAndTheDeletionOfTheirNamespace() {
        RegistryClient remote = created(euClient, "doomed");
        remote.registerPersistent(instance("cards", 1), Tag.parseAll("tags", List.of("v1")));
        usClient.namespaces().put(new NamespaceInfo(new Namespace("full"), List.of(), OptionalInt.of(1)));
        String command = fromEu("--source-namespace doomed --into full --interval 100ms --grace 0s");
        assertThat(TestingRun.of(command.split(" ", -1)).exitCode()).isZero();
        remote.deregister(new LeaseRef(instance("cards", 1).id(), 0));
        remote.registerPersistent(instance("cards", 2), Tag.parseAll("tags", List.of("v1")));

        TestingRun run = follow(command);
        assertThat(run.out()).isEqualTo("deleted cards/192.0.2.1:80\ncreated cards/192.0.2.2:80\nready: 1 copy\n");

        remote.registerPersistent(instance("cards", 2), Tag.parseAll("tags", List.of("v2")));
        await().atMost(Duration.ofSeconds(50))
                .until(() -> listed(usClient, "full").get(0).tags().equals(List.of("v2")));

        euClient.namespaces().deleteWithInstances(new Namespace("doomed"));
        eventually(() -> listed(usClient, "full").isEmpty() && run.err().contains("'doomed' does not exist"));
    }

    private static Instance instance(String service, int number) {
        return Instance.of(new ServiceName(service), HostPort.parse("192.0.2." + number + ":80"));
    }

    @org.junit.jupiter.api.Tag("slow")
    @Test
    void watchesLeaveTheCopiesOfASilentImportForALaterFallbackAndReturn() {
        created(euClient, "origin")
                .registerPersistent(instance("cards", 1), Tag.parseAll("tags", List.of("urn:x:card")));
        String command = fromEu("--source-namespace origin --into first --trust-for 1s");
        TestingRun importer = follow(command + " --name before");
        RegistryClient spare = created(usClient, "spare");
        spare.registerPersistent(instance("cards", 2), Tag.parseAll("tags", List.of("urn:x:card")));
        usClient.namespaces()
                .put(new NamespaceInfo(
                        new Namespace("front"), List.of(new Namespace("first"), new Namespace("spare"))));
        try (RegistryClient front = usClient.inNamespace("front");
                SemanticCopy inference = SemanticCopy.of(front)) {
            AtomicReference<String> watched = new AtomicReference<>("");
            front.watch(
                    List.of("cards"),
                    peers -> watched.set(summary(peers.instances().getOrDefault("cards", List.of()), peers)));
            Consumer<String> expect = expected -> eventually(() -> {
                SemanticAnswer inferred = inference.discover("urn:x:card");
                return expected.equals(watched.get())
                        && summary(inferred.instances(), inferred).equals(expected);
            });
            expect.accept("[first] NONE");

            importer.stop().raise();
            expect.accept("[spare] NONE");
            spare.setStatus(instance("cards", 2).id(), InstanceStatus.DRAINING);
            expect.accept("[first] EXPIRY_PAUSED");
            spare.setStatus(instance("cards", 2).id(), InstanceStatus.UP);
            expect.accept("[spare] NONE");

            assertThat(follow(command + " --name after").out()).startsWith("updated cards/192.0.2.1:80");
            expect.accept("[first] NONE");
        }
    }

    private static String summary(List<Instance> instances, Degradable result) {
        return instances.stream().map(Instance::namespace).toList() + " " + result.degradedReason();
    }

    private static String get(String url) throws Exception {
        HttpResponse<String> response = HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --follow                                     | requires --into
            --follow --into x --source-namespace missing | --source-namespace
            --follow --into x --max-stale 2h             | raise lease.max
            --into x --max-stale 10s --interval 5s       | at most a fifth of --max-stale
            --into x --trust-for 10s --interval 5s       | at most a quarter of --trust-for
            --into x --allow-empty                       | --allow-empty cannot be used with --from tagbahn
            """)
    void mistakeEndsTheImport(String options, String message) {
        euClient.registerPersistent(Instance.of(new ServiceName("cards"), HostPort.parse("192.0.2.5:80")), List.of());

        Outcome outcome = TestingRun.of(fromEu(options).split(" ", -1));

        assertThat(outcome.err()).contains(message);
        assertThat(outcome.exitCode()).isEqualTo(2);
    }
}
