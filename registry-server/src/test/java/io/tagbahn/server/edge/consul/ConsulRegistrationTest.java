// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.Host;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.server.edge.http.LenientJson;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.NamedCheck;
import io.tagbahn.server.protocol.NamedChecks;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.service.gateway.MirroredInstance;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConsulRegistrationTest {

    private static final long SEED = 24;
    private static final String FULL =
            "{'Name':'web','ID':'w 1','Address':'10.0.0.2','Port':80,'Tags':['b','a%2C`'],'Meta':{'k':'v'},"
                    + "'TaggedAddresses':{'wan':{'Address':'w.example','Port':443}},'Ports':[{'Name':'http','Port':80,'Default':true}],"
                    + "'Weights':{'Passing':2},'Check':{},'Checks':[{'TTL':'1m30.5s','deregister_critical_service_after':'1s','Notes':'50% a=b'},"
                    + "{'HTTP':'https://10.0.0.2?a=%20','Interval':5000000000,'Header':{'Host':['web']},'FailuresBeforeCritical':3},"
                    + "{'GRPC':'localhost:9/shop.v1','GRPCUseTLS':true,'Interval':'2h','Timeout':'1ms'},{'TCP':':5','Interval':'1s'}]}";

    private static LenientJson json(String body) {
        return LenientJson.parse(StandardCharsets.UTF_8.encode(body.replace('\'', '"')), 1 << 20);
    }

    private static ConsulRegistration parse(String body) {
        return ConsulRegistration.ofAgent(json(body), ConsulNode.at(Host.parse("10.0.0.1")));
    }

    static ConsulInstance instance(String body) {
        RegisterCommand command = RegisterCommand.of(parse(body).request());
        List<String> tags = command.tags().stream()
                .filter(tag -> !tag.equals(command.instance().serviceName().value()))
                .toList();
        return new ConsulInstance(new MirroredInstance(
                new RegistrationView(
                        command.instance(),
                        tags,
                        1,
                        Duration.ZERO,
                        Duration.ZERO,
                        Optional.empty(),
                        Optional.empty(),
                        HealthVerdict.NONE),
                List.of()));
    }

    /** Inserts, removes or replaces a few characters. */
    static String mutated(String text, RandomGenerator random) {
        String alphabet = "\"`\\()[]{}.,:=!%/ -09ae\u00e9\ud83d\n";
        StringBuilder changed = new StringBuilder(text);
        for (int edits = 1 + random.nextInt(3); edits > 0 && !changed.isEmpty(); edits--) {
            int at = random.nextInt(changed.length());
            int letter = random.nextInt(alphabet.length());
            changed.replace(at, at + random.nextInt(3), alphabet.substring(letter, letter + random.nextInt(2)));
        }
        return changed.toString();
    }

    @Test
    void mapsEveryKindOfCheck() {
        Map<String, String> metadata = parse(FULL).request().instance().metadata();
        assertThat(IntStream.rangeClosed(1, 4)
                        .mapToObj(i -> metadata.getOrDefault("tagbahn.check." + i, "")
                                .replace(" name=Service%20'web'%20check", "")))
                .as("this form is on disk")
                .containsExactly(
                        "id=service:w%201:1 ttl=90500 status=critical deregister-after=60000 notes=50%25%20a=b",
                        "id=service:w%201:2 probe=http=/?a=%2520 host=web port=443 tls=true interval=5000 timeout=5000 up=1 down=3 exact-timeout=10000 redirects=true status=critical",
                        "id=service:w%201:3 probe=grpc=shop.v1 port=9 tls=true interval=3600000 timeout=10 up=1 down=1 exact-interval=7200000 exact-timeout=1 status=critical",
                        "id=service:w%201:4 probe=tcp port=5 interval=1000 timeout=1000 up=1 down=1 exact-timeout=10000 status=critical");
    }

    @Test
    void readsTheChecksThatEarlierReleasesStored() {
        String stored = "id=a probe=http=/ready port=80 interval=1000 timeout=1000 up=1 down=2 status=critical";
        Instance instance = parse("{'Name':'web'}").instance().withMetadata(Map.of("tagbahn.check.1", stored));
        assertThat(NamedChecks.of(instance).declaredBy(instance)).isEqualTo(instance);
    }

    @Test
    void unsetStructsOfGoClientsMeanTheDefaults() {
        assertThat(
                        parse(
                                "{'Name':'web','Weights':{'Passing':0,'Warning':0},'Check':{'TTL':'','Header':{},'Args':null}}"))
                .isEqualTo(parse("{'Name':'web'}"));
    }

    @Test
    void aHealthEntryMapsBackToTheSameInstance() {
        Object entry = new Documents("dc1").healthEntry(instance(FULL));
        ConsulRegistration imported =
                ConsulRegistration.ofHealthEntry(LenientJson.parse(Documents.json(entry), 1 << 20));
        assertThat(imported.instance()).isEqualTo(parse(FULL).instance());
        assertThat(imported.checks().all()).hasSize(4).allMatch(check -> check.kind() instanceof NamedCheck.Fixed);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'Port':70000                                                    | Port
            'Tags':'a'                                                      | Tags
            'Address':'a b'                                                 | Address
            'Meta':{'tagbahn.check.1':'x'}                                  | Meta
            'Connect':{'SidecarService':{}}                                 | Connect
            'Check':{'Args':['true'],'Interval':'1s'}                       | Check
            'Check':{'TTL':'1s','TCP':':1'}                                 | Check
            'Check':{'TTL':'-1s'}                                           | Check.TTL
            'Check':{'TTL':'1s','Status':'fine'}                            | Check.Status
            'Check':{'TCP':':1'}                                            | Check.Interval
            'Checks':[{'TCP':'10.0.0.9:1','Interval':'1s'}]                 | Checks[0].TCP
            'Check':{'HTTP':'http://10.0.0.1@other/','Interval':'1s'}       | Check.HTTP
            'Check':{'HTTP':'http://10.0.0.1/','Method':'POST'}             | Check.Method
            'Check':{'HTTP':'http://10.0.0.1/','Header':{'Key':['a']}}      | Check.Header.Key
            'Checks':[{'TTL':'1s','CheckID':'a'},{'TTL':'1s','CheckID':'a'}] | checks
            'Name':'again'                                                  | body
            """)
    void anErrorNamesTheField(String part, String field) {
        assertThatThrownBy(() -> parse("{'Name':'web'," + part + "}"))
                .isInstanceOfSatisfying(
                        InvalidArgument.class,
                        error -> assertThat(error.field()).isEqualTo(field));
    }

    @Test
    void limitsTheNumberOfChecks() {
        String checks = "{'TTL':'1s'},".repeat(NamedChecks.CHECKS_MAX);
        assertThatThrownBy(() -> parse("{'Name':'web','Checks':[" + checks + "{'TTL':'1s'}]}"))
                .hasMessageContaining("at most 16");
    }

    @Test
    @Tag("slow")
    void aMutatedBodyIsRefusedOrSurvivesStorage() {
        RandomGenerator random = new SplittableRandom(SEED);
        for (int i = 0; i < 5_000; i++) {
            String body = mutated(FULL, random);
            ConsulRegistration registration;
            Instance stored;
            try {
                registration = parse(body);
                stored = registration.request().instance();
            } catch (InvalidArgument | InvalidServiceName e) {
                continue;
            }
            assertThat(NamedChecks.of(stored)).as("seed %d: %s", SEED, body).isEqualTo(registration.checks());
            assertThat(instance(body).tags())
                    .as("seed %d: %s", SEED, body)
                    .isEqualTo(json(body).get("Tags").items().stream()
                            .map(LenientJson::text)
                            .toList());
            String declared = mutated(stored.metadata().getOrDefault("tagbahn.check.2", ""), random)
                    .replace('\ud83d', '-');
            assertThat(NamedChecks.of(stored.withMetadata(Map.of("tagbahn.check.1", declared)))
                            .all())
                    .hasSizeLessThan(2);
        }
    }
}
