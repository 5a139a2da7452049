// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.cli.console.Table;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Walks all commands, and holds the rules that let a user guess one from the others. */
@Tag("extended")
final class CommandGrammarTest {

    /** These commands serve until they are stopped, or print a document for another program. */
    private static final Set<String> REPORT_NOTHING =
            Set.of("serve", "cluster", "route", "export", "plan", "completion");

    /** These listings print one name on each line, for other programs to read. */
    private static final Set<String> PLAIN_LISTS = Set.of("names", "owners");

    private static final String LONG_NAME = "card-authorisation-for-the-european-union";
    private static final String LONG_ID = LONG_NAME + "/payments-7f9c8d6b5-x2k4p.eu-central-1.example";
    private static final String LONG_TEXT = "the kernel of this machine is being updated, ".repeat(4) + "until noon";

    private static Path folder;
    private static TestingShop shop;

    @BeforeAll
    static void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        shop = new TestingShop(folder, Map.of());
        shop.put("shop", "payment: {label: \"" + LONG_TEXT + "\"}\ncard-payment: {is-a: payment, services: [cards]}\n");
        shop.succeed("namespace create prod");
        shop.succeed(
                "register --persistent --service cards --id cards-1 --address 127.0.0.1:9001 --concept card-payment"
                        + " --meta version=7 --port admin=9090 --zone east --weight 5");
        shop.succeed("register --persistent -n prod --name wallet --id wallet-1 --address 127.0.0.1:9002");
        shop.succeed("register --persistent --name " + LONG_NAME + " --id " + LONG_ID + " --address 127.0.0.1:9003");
        shop.succeed("set-status " + LONG_ID + " draining --reason", LONG_TEXT);
        String rule = "read,register namespace=prod name=" + LONG_NAME + " name=wallet concept=payment";
        shop.succeed("token create --ttl 90d", "--note", LONG_TEXT, "--allow", rule, "--allow", rule + " tag=v2");
    }

    @AfterAll
    static void stop() {
        shop.close();
    }

    private static Stream<CommandSpec> commands(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .distinct()
                .flatMap(each -> each.getSubcommands().isEmpty() ? Stream.of(each.getCommandSpec()) : commands(each));
    }

    private static List<CommandSpec> commands() {
        return commands(CommandSyntaxTest.grammar()).toList();
    }

    private static String title(CommandSpec command) {
        return command.qualifiedName().substring("tagbahn ".length());
    }

    private static Outcome run(String command) {
        return TestingShop.run(shop.node(), shop.root(), command);
    }

    @Test
    void everyCommandThatReportsSomethingHasJson() {
        assertThat(commands())
                .filteredOn(command -> !command.optionsMap().keySet().containsAll(List.of("--json", "-o")))
                .extracting(CommandGrammarTest::title)
                .containsExactlyInAnyOrderElementsOf(REPORT_NOTHING);
    }

    @Test
    void anOptionHasTheSameAliasesEverywhere() {
        assertThat(commands()).flatExtracting(CommandSpec::options).allSatisfy(option -> {
            List<String> names = List.of(option.names());
            boolean namesAService = names.contains("--service")
                    || (names.contains("--name") && !option.command().name().equals("import"));
            if (namesAService) {
                assertThat(names).as(title(option.command())).contains("--name", "--service");
            }
            assertThat(names.contains("-n")).isEqualTo(names.contains("--namespace"));
            assertThat(names.contains("-y")).isEqualTo(names.contains("--yes"));
        });
    }

    @Test
    void aVerbHasTheSameAliasesEverywhere() {
        assertThat(commands()).allSatisfy(command -> {
            if (Set.of("delete", "remove", "revoke").contains(command.name())) {
                assertThat(command.names()).contains("delete", "remove", "rm");
            }
            assertThat(command.names().contains("ls")).isEqualTo(command.name().equals("list"));
        });
    }

    /** A listing is called {@code list}, or is named by a plural. */
    @Test
    void everyTableHasHeadingsAndFits() {
        List<String> listings = commands().stream()
                .filter(command ->
                        command.name().equals("list") || title(command).matches("[a-z]+s"))
                .map(CommandGrammarTest::title)
                .filter(title -> !title.matches("keys|descriptions") && !PLAIN_LISTS.contains(title))
                .toList();
        shop.succeed("discover cards");

        assertThat(listings).contains("instances", "token list", "ontology list");
        assertThat(Stream.concat(listings.stream(), Stream.of("instances -A", "services -A", "concepts pay")))
                .allSatisfy(listing -> {
                    List<String> lines = shop.succeed(listing).out().lines().toList();
                    assertThat(lines.get(0)).as(listing).matches("[A-Z -]+");
                    assertThat(lines).allMatch(line -> line.length() <= Table.WIDTH_MAX);
                    assertThat(shop.succeed(listing + " -o json").json().isJsonNull())
                            .isFalse();
                });
    }

    @Test
    void aWideTableLosesNothingAndSplitsNoWord() {
        String table = shop.succeed("instances " + LONG_NAME).out();

        assertThat(table).contains(" " + LONG_ID + " ", "127.0.0.1:9003").containsSubsequence(LONG_TEXT.split(" "));
    }

    @Test
    void describeShowsAllOfAnInstance() {
        shop.succeed("register --persistent --name invoices --id invoices-1 --address 127.0.0.1:9004 --tag eu --tag v2"
                + " --meta version=7 --meta team=billing --port admin=9090 --zone east --weight 5"
                + " --check http=/health --check-port admin --check-interval 1h");

        assertThat(shop.succeed("describe invoices-1").out().replaceAll(" +", " "))
                .contains(
                        "Address: 127.0.0.1:9004\nNamed ports: admin=9090\n",
                        "Health check: http=/health on the port admin, every 1h,",
                        "Weight: 5\n",
                        "Zone: east\n",
                        "Tags: eu\n v2\nMetadata: team=billing\n version=7\n");
        JsonObject described =
                shop.succeed("describe --id invoices-1 --json").json().getAsJsonObject();
        assertThat(described.getAsJsonObject("check").get("portName").getAsString())
                .isEqualTo("admin");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "instances cards",
                "describe cards-1",
                "discover --service cards",
                "discover --all payment",
                "watch --name cards --changes 1"
            })
    void jsonHasMetadataAndNamedPorts(String command) {
        assertThat(shop.succeed(command + " --json").out())
                .contains("\"namedPorts\":{\"admin\":9090}", "\"metadata\":{\"version\":\"7\"}");
    }

    @Test
    void discoverListsAnInstanceOnce() {
        assertThat(shop.succeed("discover --concept payment").out()).containsOnlyOnce("cards-1");
        assertThat(shop.succeed("discover --concept payment --json")
                        .json()
                        .getAsJsonObject()
                        .getAsJsonArray("matches"))
                .hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "set-status wallet-1 up",
                "set-status --service wallet up",
                "deregister wallet-1",
                "describe wallet-1"
            })
    void anInstanceInAnotherNamespaceIsPointedOut(String command) {
        Outcome outcome = run(command);

        assertThat(outcome.exitCode()).isEqualTo(1);
        assertThat(outcome.err()).contains("it is registered in the namespace prod; pass --namespace prod");
    }

    @Test
    void changesReportWhatTheyDidAsJson() throws IOException {
        Path file = Files.writeString(
                folder.resolve("services.yaml"), "instances: [{id: db-1, service: db, host: db.example, port: 5432}]");

        assertJson("namespace create trial", "{name: trial, fallback: [], instancesMax: null, created: true}");
        assertJson("namespace update trial --fallback prod", "{name: trial, fallback: [prod], instancesMax: null}");
        assertJson(
                "apply -n trial -f " + file,
                "{dryRun: false, changes: [{change: created, instanceId: db-1}], unchanged: 0, kept: 0, refused: 0}");
        assertJson("set-status -n trial db-1 draining", "{status: DRAINING, instanceIds: [db-1], strandedCallers: []}");
        assertJson("set-status -n trial up --name db", "{status: UP, instanceIds: [db-1], strandedCallers: []}");
        assertJson("deregister -n trial db-1", "{instanceId: db-1, deregistered: true, strandedCallers: []}");
        assertJson("namespace rm trial", "{name: trial, deleted: true}");
        assertThat(shop.succeed("snapshot save --json " + folder.resolve("backup.zip"))
                        .out())
                .contains("\"tokens\":2");
        assertThat(shop.succeed("snapshot restore --json " + folder.resolve("backup.zip"))
                        .out())
                .contains("\"rejected\":0");
        assertThat(shop.succeed("version --json").json().getAsJsonObject().keySet())
                .containsExactly("version", "commit");
    }

    @Test
    void importReportsEachChangeAsJson() {
        shop.succeed("namespace create copies");
        Outcome imported = new TestingRun()
                .with("TAGBAHN_REGISTRY", shop.node().address())
                .with("TAGBAHN_TOKEN", shop.root())
                .with("TAGBAHN_IMPORT_CREDENTIALS", shop.root())
                .run(("import --from tagbahn " + shop.node().address()
                                + " --source-namespace prod --into copies --dry-run --json")
                        .split(" "));

        assertThat(imported.json())
                .as(imported.err())
                .isEqualTo(JsonParser.parseString("{change: created, instanceId: wallet-1, dryRun: true}"));
    }

    private static void assertJson(String command, String expected) {
        assertThat(shop.succeed(command + " --json").json()).isEqualTo(JsonParser.parseString(expected));
    }

    @Test
    void anOntologyIsRemovedByThePrefixThatGetTakes() throws IOException {
        shop.put("garden", "watering: {}\n");

        assertThat(shop.succeed("ontology delete garden").out()).startsWith("https://garden.example/ns, removed");
        assertThat(run("ontology rm garden").err()).contains("neither an IRI nor the prefix of an ontology");
    }

    @ParameterizedTest
    @CsvSource({"--scope=read|--concept=paymnt", "--allow=read concept=paymnt"})
    void aMisspeltConceptOfATokenGetsASuggestion(String options) {
        Outcome outcome = TestingShop.run(shop.node(), shop.root(), "token create", options.split("\\|"));

        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err()).contains("did you mean 'payment'?");
    }

    @Test
    void optionsThatFewUsersNeedComeLast() {
        assertThat(TestingRun.of("route", "--help").out())
                .containsSubsequence("General:", "TChannel, for", "--tchannel=");
        assertThat(TestingRun.of("discover", "--help").out()).containsSubsequence("General:", "thesis:", "--infer=");
    }

    @Test
    void nodeChecksOnlyTheNodeThatItNames() throws IOException {
        try (Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            String down = "127.0.0.1:" + notListening.getLocalPort();
            String both = " --registry " + down + "," + shop.node().address();

            assertThat(run("node " + down + both).exitCode()).isEqualTo(3);
            assertThat(shop.succeed("node " + shop.node().address() + both).err())
                    .isEmpty();
            assertThat(shop.succeed("node" + both).err())
                    .contains("only " + shop.node().id() + " was checked");
        }
    }

    @Test
    void contradictingFormatsAreRefused() {
        assertThat(run("services --json -o text").exitCode()).isEqualTo(2);
        assertThat(run("services -o yaml").err()).contains("must be one of text, json");
    }
}
