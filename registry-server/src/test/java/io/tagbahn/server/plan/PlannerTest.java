// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.TextFile;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Topology files and the stacks that they give. tests/third-party/compose reads the stacks with Compose, and tests/docker deploys them. */
final class PlannerTest {

    private static final String SHOP = """
            entry: front
            services:
              front: {image: shop/front, port: 8081, calls: [user-auth, cache, mongo]}
              user-auth: {image: shop/auth, port: 8080, replicas: 2}
              cache: {image: redis, port: 6379, protocol: tcp}
              mongo: {image: mongo, port: 27017, shared: true}
            nodes:
              - {hostname: virginia-1, provider: aws, region: us-east-1}
              - {hostname: London.1, region: eu-west-2, zone: eu-west-2a}
            """;

    private static Topology parse(String text) throws BadTextFile {
        return Topology.parse(TextFile.decode("topology.yaml", text.getBytes(StandardCharsets.UTF_8)), warning -> {});
    }

    private static JsonNode tree(String yaml) {
        return new ObjectMapper().valueToTree(new Yaml().load(yaml));
    }

    private static JsonNode services(String topology, StackFormat format) throws BadTextFile {
        return tree(StackFile.of(parse(topology), format)).get("services");
    }

    @Test
    void eachNodeGetsARouterAndAPipelineThatCallsIt() throws BadTextFile {
        JsonNode services = services(SHOP, StackFormat.SWARM);

        for (String name : List.of("tagbahn-router", "front", "user-auth", "cache")) {
            assertThat(services.at("/" + name + "-london-1/deploy/placement/constraints/0")
                            .asString())
                    .isEqualTo("node.hostname == London.1");
        }
        assertThat(services.get("mongo")).isEqualTo(tree("""
                {image: mongo, networks: [mesh], deploy: {replicas: 1}, sysctls: {net.ipv4.tcp_keepalive_time: '600'}}
                """));
        assertThat(services.at("/user-auth-london-1/deploy/replicas").asInt()).isEqualTo(2);
        assertThat(services.at("/front-london-1/environment")).isEqualTo(tree("""
                NODE_HOSTNAME: London.1
                USER_AUTH_URL: http://user-auth.service.tagbahn:3001
                CACHE_HOST: cache-london-1
                CACHE_PORT: '6379'
                MONGO_HOST: mongo
                MONGO_PORT: '27017'
                """));
        assertThat(services.at("/front-london-1/networks")).isEqualTo(tree("[mesh, node-london-1]"));
        assertThat(services.at("/tagbahn-router-london-1/networks"))
                .isEqualTo(tree(
                        "{mesh: {}, node-london-1: {aliases: [front.service.tagbahn, user-auth.service.tagbahn]}}"));
        assertThat(services.findValues("ports")).containsOnly(tree("[{target: 3000, published: 3000, mode: host}]"));
        JsonNode registrations =
                tree(services.at("/tagbahn-register/environment/INSTANCES").asString());
        assertThat(registrations.findValuesAsString("host")).hasSize(7).allMatch(services::has);
        assertThat(registrations.findValues("locality"))
                .containsOnly(
                        tree("{node: virginia-1, zone: us-east-1, region: us-east-1}"),
                        tree("{node: London.1, zone: eu-west-2a, region: eu-west-2}"));
    }

    @Test
    void composePinsNothingAndPublishesOnTheLoopbackOnly() throws BadTextFile {
        JsonNode services = services(SHOP, StackFormat.COMPOSE);

        assertThat(services.findValues("placement")).isEmpty();
        assertThat(services.findValues("ports"))
                .map(ports -> ports.get(0).asString())
                .containsExactly("127.0.0.1:8500:8500", "127.0.0.1:3000:3000", "127.0.0.1:3001:3000");
    }

    @Test
    void routersWaitForTheirPipelineOnlyUnderCompose() throws BadTextFile {
        JsonNode compose = services(SHOP, StackFormat.COMPOSE);
        JsonNode swarm = services(SHOP, StackFormat.SWARM);
        String check = "/tagbahn-router-london-1/healthcheck/test/3";

        assertThat(compose.at(check).asString())
                .contains("3002 /health", "front-london-1", "user-auth-london-1", "cache-london-1", "mongo")
                .contains("Tagbahn-Caller-Kind: person")
                .doesNotContain("virginia");
        assertThat(swarm.at(check).asString()).contains("3002 /health").doesNotContain("tagbahn-registry");
        assertThat(List.of(compose, swarm))
                .map(services ->
                        services.at("/tagbahn-registry/healthcheck/test/3").asString())
                .allMatch(script -> script.contains("8500 /health/ready"));
    }

    @Test
    void variablesAndTemplatesInTextAreEscaped() throws BadTextFile {
        String topology = SHOP.replace("shared: true", "shared: true, environment: {PASSWORD: '$HOME {{.Node}}'}");

        assertThat(services(topology, StackFormat.SWARM)
                        .at("/mongo/environment/PASSWORD")
                        .asString())
                .isEqualTo("$$HOME {{\"{{\"}}.Node}}");
        assertThat(services(topology, StackFormat.COMPOSE)
                        .at("/mongo/environment/PASSWORD")
                        .asString())
                .isEqualTo("$$HOME {{.Node}}");
    }

    @Test
    void dollarSignsAreTextOrVariablesThatDockerCanRead() {
        SplittableRandom random = new SplittableRandom(23);
        List<String> pieces = List.of("$", "$", "{", "}", "A", ":-", ".", " ", "${A}");
        for (int i = 0; i < 5_000; i++) {
            String text = random.ints(random.nextInt(8), 0, pieces.size())
                    .mapToObj(pieces::get)
                    .collect(Collectors.joining());

            assertThat(Variables.escapeText(text)).as(text).matches("([^$]|\\$\\$|\\$\\{A+(}|:-.*}))*");
            if (!text.contains("${A")) {
                assertThat(Variables.escapeText(text)).isEqualTo(text.replace("$", "$$"));
            }
        }
    }

    @Test
    void longHostNamesGiveShortDistinctNames() throws BadTextFile {
        String host = "ip-172-31-20-100.eu-west-2.compute.internal";
        JsonNode services =
                services(SHOP.replace("virginia-1", host + "1").replace("London.1", host + "2"), StackFormat.SWARM);

        assertThat(services.properties())
                .hasSize(11)
                .allMatch(service -> service.getKey().length() <= 35);
    }

    @Test
    void largeStacksAreWarnedAboutAndLargerOnesRefused() throws BadTextFile {
        assertThat(StackFile.of(parse(SHOP), StackFormat.SWARM)).doesNotContain("WARNING");
        assertThat(StackFile.of(parse(grid(8, 25)), StackFormat.SWARM)).contains("WARNING: the network mesh needs 479");
        assertThatThrownBy(() -> parse(grid(9, 25))).hasMessageContaining("225 copies");
        assertThatThrownBy(() -> parse(grid(51, 1))).hasMessageContaining("1 to 50");
        assertThatThrownBy(() -> parse(grid(1, 26))).hasMessageContaining("1 to 25");
    }

    private static String grid(int services, int nodes) {
        StringBuilder text = new StringBuilder("entry: s0\nservices:\n");
        IntStream.range(0, services).forEach(i -> text.append("  s" + i + ": {image: i, port: 1}\n"));
        text.append("nodes:\n");
        IntStream.range(0, nodes).forEach(i -> text.append("  - hostname: n" + i + "\n"));
        return text.toString();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            entry: front   | entry: frnot          | 1: entry: there is no service 'frnot'; did you mean 'front'?
            cache, mongo]  | mail]                 | 3: calls: there is no service 'mail'
            port: 8081     | port: 1, protocol: tcp | 3: protocol: the entry service must speak http
            replicas: 2    | replicas: 0           | 4: replicas: '0' is not a whole number
            image: redis   | image: my redis       | 5: image: 'my redis' is not an image name
            shared: true   | shard: true           | 6: shard: unknown key; did you mean 'shared'?
            shared: true   | environment: {a b: c} | 6: a b: 'a b' is not a variable name
            shared: true   | environment: [A=1, A] | 6: environment: 'A' is set twice
            shared: true   | environment: [a.b]    | 6: environment: 'a.b' needs a value
            image: redis   | image: redis:${TAG}   | 5: between brackets or braces, a value with ${...} needs quotes
            mongo          | my_db                 | 6: my_db: a service's name becomes a host name
            mongo          | tagbahn-registry      | 6: tagbahn-registry: names that start with 'tagbahn' are reserved
            mongo          | cache-london-1        | 6: cache-london-1: this service and 'cache' would both run as
            London.1       | Virginia.1            | 9: hostname: 'Virginia.1' repeats 'virginia-1'
            London.1       | a == b                | 9: hostname: 'a == b' is not a host name
            """)
    void errorsNameTheLineAndTheCause(String valid, String invalid, String message) {
        assertThatThrownBy(() -> parse(SHOP.replace(valid, invalid)))
                .isInstanceOf(BadTextFile.class)
                .hasMessageStartingWith("topology.yaml:" + message);
    }

    @Tag("slow")
    @Test
    void damagedFilesAreRefusedOrSurviveARoundTrip() {
        SplittableRandom random = new SplittableRandom(22);
        List<String> pieces = List.of(
                "", "$", "'", "\"", "#", ": ", "\n", "{", "]", "*a", "&a ", "é", "\\", "null", "0o17", "-", "~");
        int accepted = 0;
        for (int i = 0; i < 1_000; i++) {
            int at = random.nextInt(SHOP.length());
            String text = new StringBuilder(SHOP)
                    .replace(at, at + random.nextInt(4), pieces.get(random.nextInt(pieces.size())))
                    .toString();
            Topology topology;
            try {
                topology = parse(text);
            } catch (BadTextFile e) {
                assertThat(e).as(text).hasMessageStartingWith("topology.yaml");
                continue;
            }
            accepted++;
            assertThat(topology)
                    .as(text)
                    .satisfies(read -> assertThat(parse(read.toYaml())).isEqualTo(read));
            assertThat(tree(StackFile.of(topology, StackFormat.SWARM)).has("services"))
                    .as(text)
                    .isTrue();
        }
        assertThat(accepted).isGreaterThan(50);
    }
}
