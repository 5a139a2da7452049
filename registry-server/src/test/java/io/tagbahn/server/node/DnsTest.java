// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.server.node.TestingDns.Answer;
import io.tagbahn.thrift.InstanceStatus;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Queries a node's DNS port over real sockets, with an independent DNS library. */
class DnsTest {

    private static final String OBRA = "http://example.org/obras#Obra";

    @RegisterExtension
    private final TestingDnsNode at = new TestingDnsNode(Map.of(
            "dns.ttl", "7s",
            "dns.negative-ttl", "2s",
            "dns.connections", "5",
            "dns.idle-timeout", "1s",
            "dns.concepts", "works=" + OBRA + ", Horror=http://example.org/obras#Terror"));

    private static Set<String> data(Answer answer) {
        return answer.answers().stream().map(Record::rdataToString).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Waits until the index of names has every earlier registration. Only the index knows a name's parent. */
    private void awaitNames() {
        at.caller().register(instance("marker", "marker.indexed", "10.0.0.99", 80));
        await().until(() -> at.dns().udp("indexed.service.tagbahn.", Type.A).code() == Rcode.NOERROR);
    }

    // ------------------------------------------------------------ name resolution

    @Test
    void theCallerOfANamedPortDependsOnTheInstancesThatHaveIt() {
        at.caller().register(instance("i1", "books", "10.0.0.1", 8_080).setNamedPorts(Map.of("grpc", 9_090)));
        at.caller().register(instance("i2", "books", "10.0.0.2", 8_080));
        assertThat(data(at.dns().udp("_grpc._tcp.books.service.tagbahn.", Type.SRV)))
                .hasSize(1);

        TestingWeb web = new TestingWeb(at.node().httpAddress().orElseThrow());
        assertThat(web.get("/v1/callers?without=i1").json().findValuesAsString("query"))
                .containsExactly("books");
        assertThat(web.get("/v1/callers?without=i2").json().get("callers")).isEmpty();
    }

    @Test
    void aCallerThatAsksForOneFamilyDependsOnTheAddressesOfThatFamily() {
        at.caller().register(instance("i4", "atlases", "10.0.0.1", 8_080));
        at.caller().register(instance("i6", "atlases", "2001:db8::1", 8_080));
        TestingWeb web = new TestingWeb(at.node().httpAddress().orElseThrow());
        Function<String, List<String>> stranded =
                id -> web.delete("/v1/instances/" + id + "?dryRun").json().findValuesAsString("query");

        assertThat(data(at.dns().udp("atlases.service.tagbahn.", Type.A))).hasSize(1);
        assertThat(stranded.apply("i4")).containsExactly("atlases");
        assertThat(stranded.apply("i6")).isEmpty();

        assertThat(data(at.dns().udp("atlases.service.tagbahn.", Type.AAAA))).hasSize(1);
        assertThat(stranded.apply("i4")).isEmpty();
    }

    @Test
    void serviceHasTheAddressesOfItsInstancesAndTheirPorts() {
        at.caller().register(instance("i1", "books", "10.0.0.1", 8_080));
        at.caller().register(instance("i2", "books", "10.0.0.1", 8_081).setWeight(7));
        at.caller().register(instance("i3", "books", "2001:db8::1", 8_082));
        at.caller().register(instance("i4", "books", "books.example.org", 8_083));

        assertThat(data(at.dns().udp("books.service.tagbahn.", Type.A))).containsExactly("10.0.0.1");
        assertThat(data(at.dns().udp("books.service.tagbahn.", Type.AAAA))).containsExactly("2001:db8:0:0:0:0:0:1");
        for (String name : List.of("books.service.tagbahn.", "_books._tcp.service.tagbahn.")) {
            Answer answer = at.dns().udp(at.dns().query(name, Type.SRV, 1_232));
            assertThat(data(answer))
                    .containsExactly(
                            "0 100 8080 0a000001.addr.tagbahn.",
                            "0 100 8082 20010db8000000000000000000000001.addr.tagbahn.",
                            "0 100 8083 books.example.org.",
                            "0 7 8081 0a000001.addr.tagbahn.");
            assertThat(answer.additional()).hasSize(2);
            assertThat(answer.answers())
                    .allSatisfy(record -> assertThat(record.getTTL()).isEqualTo(7));
        }
    }

    @Test
    void serviceWithOnlyHostNamesIsAnAliasOfOneOfThem() {
        at.caller().register(instance("i1", "books", "a.example.org", 80), OBRA);
        at.caller().register(instance("i2", "books", "b.example.org", 81), OBRA);
        at.caller().register(instance("i3", "books", "idle.example.org", 82).setWeight(0));
        at.caller().register(instance("i4", "books", "10.0.0.1", 83).setWeight(0));

        Set<String> targets = new TreeSet<>();
        for (int round = 0; round < 4; round++) {
            for (String name : List.of("books.service.tagbahn.", "works.concept.tagbahn.")) {
                for (int type : List.of(Type.A, Type.AAAA, Type.CNAME, Type.TXT, Type.ANY)) {
                    Answer answer = at.dns().udp(name, type);
                    assertThat(answer.answers()).extracting(Record::getType).containsExactly(Type.CNAME);
                    targets.addAll(data(answer));
                }
            }
        }
        assertThat(targets).containsExactly("a.example.org.", "b.example.org.");
        assertThat(at.dns().udp("books.service.tagbahn.", Type.SRV).answers()).hasSize(2);
        assertThat(at.dns().udp("_books._tcp.service.tagbahn.", Type.A).answers())
                .isEmpty();
    }

    @Test
    void nameIsNoAliasIfItHasAnAddressOrWouldPointToItself() {
        at.caller().register(instance("i1", "books", "a.example.org", 80));
        at.caller().register(instance("i2", "books", "10.0.0.1", 80));
        at.caller().register(instance("i3", "loop", "loop.service.tagbahn", 80));

        for (Answer answer : List.of(
                at.dns().udp("books.service.tagbahn.", Type.AAAA),
                at.dns().udp("books.service.tagbahn.", Type.CNAME),
                at.dns().udp("Loop.service.tagbahn.", Type.A))) {
            assertThat(answer.code()).isEqualTo(Rcode.NOERROR);
            assertThat(answer.answers()).isEmpty();
        }
    }

    @Test
    void allFormsOfANameAgree() {
        awaitNames();
        for (String service : List.of("pay", "Eu.Cards", "a.b.c", "tcp", "_x.y")) {
            List<String> forms = Stream.of("%s", "_%s._tcp", "_grpc._tcp.%s", "_tcp._tcp.%s")
                    .map(form -> form.replace("%s", service) + ".service.tagbahn.")
                    .flatMap(name -> Stream.of(name, name.toLowerCase(Locale.ROOT), name.toUpperCase(Locale.ROOT)))
                    .toList();
            awaitSrv(forms, Rcode.NXDOMAIN);

            at.caller()
                    .register(instance(service, service, "10.0.0.1", 80).setNamedPorts(Map.of("grpc", 80, "tcp", 80)));
            awaitSrv(forms, Rcode.NOERROR, "0 100 80 0a000001.addr.tagbahn.");

            at.caller().setStatus(service, InstanceStatus.DRAINING, "upgrade");
            awaitSrv(forms, Rcode.NOERROR);
        }
        awaitSrv(
                List.of("cards._tcp.service.tagbahn.", "b.c._tcp.service.tagbahn.", "c._tcp.service.tagbahn."),
                Rcode.NOERROR);
        awaitSrv(List.of("_cards._tcp.service.tagbahn.", "pay._tcp.service.tagbahn."), Rcode.NXDOMAIN);
    }

    /** Waits, because the index of names follows a registration with a short delay. */
    private void awaitSrv(List<String> names, int code, String... records) {
        await().untilAsserted(() -> {
            for (String name : names) {
                Answer answer = at.dns().udp(name, Type.SRV);
                assertThat(answer.code()).as(name).isEqualTo(code);
                assertThat(data(answer)).as(name).containsExactly(records);
            }
        });
    }

    @Test
    void srvTargetsResolveToTheAddressesTheyEncode() {
        assertThat(data(at.dns().udp("0A000001.addr.tagbahn.", Type.A))).containsExactly("10.0.0.1");
        assertThat(data(at.dns().udp("20010db8000000000000000000000001.addr.tagbahn.", Type.AAAA)))
                .containsExactly("2001:db8:0:0:0:0:0:1");
        assertThat(at.dns().udp("0a000001.addr.tagbahn.", Type.AAAA).code()).isEqualTo(Rcode.NOERROR);
        for (String none : List.of("0a00000", "0a00000g", "00000000000000000000ffff0a000001", "x.0a000001")) {
            assertThat(at.dns().udp(none + ".addr.tagbahn.", Type.A).code()).isEqualTo(Rcode.NXDOMAIN);
        }
    }

    @Test
    void namedPortIsQueriedAsAService() {
        at.caller()
                .register(instance("i1", "eu.books", "10.0.0.1", 8_080).setNamedPorts(Map.of("gRPC", 9_090, "x", 1)));
        at.caller().register(instance("i2", "eu.books", "10.0.0.2", 8_080));

        assertThat(data(at.dns().udp("_grpc._tcp.eu.books.service.tagbahn.", Type.SRV)))
                .containsExactly("0 100 9090 0a000001.addr.tagbahn.");
        assertThat(at.dns().udp("_grpc._tcp.eu.books.service.tagbahn.", Type.A).code())
                .isEqualTo(Rcode.NOERROR);
        assertThat(at.dns()
                        .udp("_none._tcp.eu.books.service.tagbahn.", Type.SRV)
                        .code())
                .isEqualTo(Rcode.NXDOMAIN);
    }

    @Test
    void conceptIsAnsweredByInference() {
        at.caller()
                .putOntology(
                        "urn:works",
                        "<http://example.org/obras#Livro> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <" + OBRA
                                + "> .");
        at.caller()
                .register(
                        instance("i1", "livros", "10.0.0.1", 80).setNamedPorts(Map.of("grpc", 90)),
                        "http://example.org/obras#Livro");
        at.caller().register(instance("i2", "jogos", "10.0.0.2", 80), "http://example.org/obras#Jogo");

        assertThat(data(at.dns().udp("Works.concept.tagbahn.", Type.A))).containsExactly("10.0.0.1");
        assertThat(data(at.dns().tcp("_works._tcp.concept.tagbahn.", Type.SRV)))
                .containsExactly("0 100 80 0a000001.addr.tagbahn.");
        assertThat(data(at.dns().udp("_grpc._tcp.works.concept.tagbahn.", Type.SRV)))
                .containsExactly("0 100 90 0a000001.addr.tagbahn.");
        assertThat(at.dns().udp("horror.concept.tagbahn.", Type.A).code()).isEqualTo(Rcode.NOERROR);
        assertThat(at.dns().udp("unheard-of.concept.tagbahn.", Type.A).code()).isEqualTo(Rcode.NXDOMAIN);
    }

    @Tag("extended")
    @Test
    void instancesThatAreNotUpAreOmittedButTheirNameExists() {
        at.caller().register(instance("i1", "books", "10.0.0.1", 80));
        awaitNames();
        assertThat(at.dns().udp("books.service.tagbahn.", Type.A).answers()).hasSize(1);

        at.caller().setStatus("i1", InstanceStatus.DRAINING, "upgrade");

        Answer drained = at.dns().udp("books.service.tagbahn.", Type.A);
        assertThat(drained.code()).isEqualTo(Rcode.NOERROR);
        assertThat(drained.answers()).isEmpty();
        assertThat(drained.authority()).hasSize(1);
    }

    @Tag("extended")
    @Test
    void emptyNonTerminalsExistWithoutRecords() {
        at.caller().register(instance("i1", "eu.pay", "10.0.0.1", 80));
        awaitNames();

        for (String name :
                List.of("service", "concept", "addr", "pay.service", "_tcp.service", "_tcp.eu.pay.service")) {
            Answer answer = at.dns().udp(name + ".tagbahn.", Type.A);
            assertThat(answer.code()).as(name).isEqualTo(Rcode.NOERROR);
            assertThat(answer.answers()).as(name).isEmpty();
        }
        assertThat(at.dns().udp("ay.service.tagbahn.", Type.A).code()).isEqualTo(Rcode.NXDOMAIN);
        assertThat(at.dns().udp("eu\\.pay.service.tagbahn.", Type.A).code()).isEqualTo(Rcode.NXDOMAIN);
        assertThat(at.dns().udp("http://example.org.service.tagbahn.", Type.A).code())
                .isEqualTo(Rcode.NXDOMAIN);
    }

    @Test
    void domainHasAuthorityRecords() {
        assertThat(data(at.dns().udp("Tagbahn.", Type.NS))).containsExactly("ns.tagbahn.");
        assertThat(data(at.dns().udp("ns.tagbahn.", Type.A))).containsExactly("127.0.0.1");
        assertThat(at.dns().udp("tagbahn.", Type.SOA).answers()).hasSize(1);
        assertThat(at.dns().udp("tagbahn.", Type.A).authority()).hasSize(1);
        assertThat(at.dns().udp("tagbahn.", Type.A).message().getHeader().getFlag(Flags.AA))
                .isTrue();
    }

    @Test
    void anyQueryGetsAMinimalResponse() {
        at.caller().register(instance("i1", "books", "10.0.0.1", 80));

        Answer answer = at.dns().udp("books.service.tagbahn.", Type.ANY);

        assertThat(answer.answers()).hasSize(1);
        assertThat(answer.answers().get(0).getType()).isEqualTo(Type.HINFO);
        assertThat(answer.length()).isLessThan(100);
    }

    // ------------------------------------------------------------ order

    @Test
    void serviceWithOnlyWeightZeroExistsButHasNoRecords() {
        at.caller().register(instance("i1", "books", "10.0.0.1", 80).setWeight(0), OBRA);
        at.caller().register(instance("i2", "books", "idle.example.org", 80).setWeight(0), OBRA);

        for (String name : List.of("books.service.tagbahn.", "works.concept.tagbahn.")) {
            for (int type : List.of(Type.A, Type.SRV)) {
                Answer answer = at.dns().udp(name, type);
                assertThat(answer.code()).isEqualTo(Rcode.NOERROR);
                assertThat(answer.answers()).isEmpty();
            }
        }
    }

    @Test
    void heavierInstancesComeFirstInProportion() {
        at.caller().register(instance("i1", "books", "10.0.0.1", 80).setWeight(300));
        at.caller().register(instance("i2", "books", "10.0.0.2", 80).setWeight(100));
        at.caller().register(instance("i3", "books", "10.0.0.3", 80).setWeight(0));

        int first = 0;
        for (int i = 0; i < 400; i++) {
            List<Record> answers =
                    at.dns().udp("books.service.tagbahn.", Type.SRV).answers();
            first += ((SRVRecord) answers.get(0)).getWeight() == 300 ? 1 : 0;
            assertThat(answers).hasSize(2);
        }

        // 300 are expected, with a standard deviation of 9.
        assertThat(first).isBetween(240, 360);
        assertThat(data(at.dns().udp("books.service.tagbahn.", Type.A))).containsExactly("10.0.0.1", "10.0.0.2");
    }

    // ------------------------------------------------------------ invalid queries

    @Test
    void unsupportedQueryGetsTheMatchingErrorCode() throws IOException {
        assertThat(at.dns().udp("example.org.", Type.A).code()).isEqualTo(Rcode.REFUSED);
        assertThat(at.dns().udp("xtagbahn.", Type.A).code()).isEqualTo(Rcode.REFUSED);
        assertThat(at.dns().udp("tagbahn.", Type.AXFR).code()).isEqualTo(Rcode.REFUSED);
        Message chaos = Message.newQuery(Record.newRecord(new Name("version.bind."), Type.TXT, DClass.CHAOS));
        assertThat(at.dns().udp(chaos).code()).isEqualTo(Rcode.REFUSED);

        Message notify = at.dns().query("tagbahn.", Type.SOA);
        notify.getHeader().setOpcode(Opcode.NOTIFY);
        assertThat(at.dns().udp(notify).code()).isEqualTo(Rcode.NOTIMP);

        Message two = at.dns().query("tagbahn.", Type.SOA);
        two.addRecord(Record.newRecord(new Name("tagbahn."), Type.NS, DClass.IN), Section.QUESTION);
        assertThat(at.dns().udp(two).code()).isEqualTo(Rcode.FORMERR);

        byte[] cut = at.dns().query("books.service.tagbahn.", Type.A).toWire();
        at.dns().send(Arrays.copyOf(cut, cut.length - 3));
        Answer unreadable = at.dns().receive().orElseThrow();
        assertThat(unreadable.code()).isEqualTo(Rcode.FORMERR);
        assertThat(unreadable.message().getHeader().getID())
                .isEqualTo(ByteBuffer.wrap(cut).getShort() & 0xFFFF);
    }

    @Test
    void ednsIsAnsweredInTheSupportedVersion() {
        Message newer = at.dns().query("tagbahn.", Type.SOA);
        newer.addRecord(new OPTRecord(1_232, 0, 1), Section.ADDITIONAL);
        Answer refused = at.dns().udp(newer);
        Answer plain = at.dns().udp("tagbahn.", Type.SOA);
        Answer answered = at.dns().udp(at.dns().query("tagbahn.", Type.SOA, 4_096));

        assertThat(refused.code()).isEqualTo(Rcode.BADVERS);
        assertThat(refused.message().getOPT().getVersion()).isZero();
        assertThat(plain.message().getOPT()).isNull();
        assertThat(answered.message().getOPT().getPayloadSize()).isEqualTo(1_232);
    }

    /** Two servers that respond to each other's responses would loop forever. */
    @Test
    void responsesAreIgnored() {
        Message answer = at.dns().query("tagbahn.", Type.SOA);
        answer.getHeader().setFlag(Flags.QR);
        at.dns().send(answer.toWire());
        at.dns().send(new byte[0]);
        at.dns().send(new byte[11]);
        Message query = at.dns().query("tagbahn.", Type.SOA);

        Answer next = at.dns().udp(query);

        assertThat(next.message().getHeader().getID())
                .isEqualTo(query.getHeader().getID());
    }

    @Tag("extended")
    @Test
    void malformedDatagramsDoNotAffectTheServer() {
        long seed = 600;
        SplittableRandom random = new SplittableRandom(seed);
        at.caller().register(instance("i1", "books", "10.0.0.1", 80));
        byte[] whole = at.dns().query("books.service.tagbahn.", Type.SRV, 1_232).toWire();
        for (int i = 0; i < 2_000; i++) {
            byte[] hostile = hostile(whole, random);
            at.dns().send(hostile);
            if (i % 100 == 99) {
                Answer answer = at.dns().udp("books.service.tagbahn.", Type.A);
                assertThat(data(answer)).as("seed %d", seed).containsExactly("10.0.0.1");
            }
        }
    }

    private static byte[] hostile(byte[] whole, SplittableRandom random) {
        byte[] bytes = Arrays.copyOf(whole, random.nextInt(4) == 0 ? random.nextInt(600) : whole.length);
        int changes = 1 + random.nextInt(6);
        for (int i = 0; i < changes && bytes.length > 0; i++) {
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
        }
        if (bytes.length > 0) {
            bytes[0] |= (byte) 0x80; // an id that no valid query uses, so its response is not mistaken for another
        }
        return bytes;
    }

    // ------------------------------------------------------------ connections

    @Test
    void manyQueriesOnOneConnectionAreAllAnswered() throws IOException {
        at.caller().register(instance("i1", "books", "10.0.0.1", 80));
        Map<Integer, Message> unanswered = new HashMap<>();
        for (int i = 0; i < 500; i++) {
            Message query = at.dns().query("books.service.tagbahn.", Type.SRV);
            unanswered.put(query.getHeader().getID(), query);
        }
        try (Socket socket = at.dns().connect()) {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            // Resend the queries that a slow machine shed. Each query gets one response per round.
            for (int round = 0; round < 100 && !unanswered.isEmpty(); round++) {
                Map<Integer, Message> asked = new HashMap<>(unanswered);
                ByteBuffer all = ByteBuffer.allocate(1 << 20);
                asked.values().forEach(query -> all.put(TestingDns.framed(query.toWire())));
                socket.getOutputStream().write(all.array(), 0, all.position());
                while (!asked.isEmpty()) {
                    Answer answer = TestingDns.read(in);
                    int id = answer.message().getHeader().getID();
                    assertThat(asked.remove(id)).as("query of answer %d", id).isNotNull();
                    if (!answer.isForLater()) {
                        assertThat(answer.answers()).hasSize(1);
                        unanswered.remove(id);
                    }
                }
            }
        }
        assertThat(unanswered).isEmpty();
    }

    @Tag("extended")
    @Test
    void connectionWithAnIncompleteQueryIsClosed() throws IOException {
        byte[] query = TestingDns.framed(at.dns().query("tagbahn.", Type.SOA).toWire());
        try (Socket silent = at.dns().connect();
                Socket half = at.dns().connect()) {
            half.getOutputStream().write(query, 0, query.length - 1);

            assertThat(silent.getInputStream().read()).isEqualTo(-1);
            assertThat(half.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Tag("slow")
    @Test
    void connectionThatReadsNoResponsesIsClosed() throws IOException {
        for (int i = 0; i < 300; i++) {
            at.caller().register(instance("i" + i, "books", "10.0.1." + i % 250, 1_000 + i));
        }
        byte[] query = TestingDns.framed(
                at.dns().query("books.service.tagbahn.", Type.SRV).toWire());
        try (Socket socket = at.dns().connect()) {
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 1_000_000; i++) {
                            socket.getOutputStream().write(query);
                        }
                    })
                    .isInstanceOf(IOException.class);
        }
        assertThat(at.dns().udp("tagbahn.", Type.SOA).answers()).hasSize(1);
    }

    @Test
    void connectionsAboveTheLimitAreClosedOnAccept() throws IOException {
        try (Socket one = at.dns().connect();
                Socket two = at.dns().connect();
                Socket three = at.dns().connect();
                Socket four = at.dns().connect();
                Socket five = at.dns().connect();
                Socket six = at.dns().connect()) {
            assertThat(six.getInputStream().read()).isEqualTo(-1);
            for (Socket open : List.of(one, two, three, four, five)) {
                open.getOutputStream()
                        .write(TestingDns.framed(
                                at.dns().query("tagbahn.", Type.SOA).toWire()));
                assertThat(TestingDns.read(new DataInputStream(open.getInputStream()))
                                .answers())
                        .hasSize(1);
            }
        }
    }

    @Test
    void invalidQueryClosesItsConnection() throws IOException {
        for (byte[] bytes : List.of(new byte[] {0, 0}, new byte[] {0, 1, 7}, new byte[] {-1, -1, 0})) {
            try (Socket socket = at.dns().connect()) {
                socket.getOutputStream().write(bytes);
                assertThat(socket.getInputStream().read()).isEqualTo(-1);
            }
        }
    }

    // ------------------------------------------------------------ several nodes

    @Tag("extended")
    @Test
    void everyNodeAnswersForTheWholeCluster(@TempDir Path folder) {
        Map<String, String> settings = Map.of("dns.listen", "127.0.0.1:0", "dns.concepts", "works=" + OBRA);
        try (TestingCluster cluster = new TestingCluster(folder, 1, settings)) {
            cluster.start("n1", "n2", "n3");
            cluster.at("n1").register(instance("i1", "Books", "10.0.0.1", 80), OBRA);
            for (String id : cluster.ids()) {
                try (TestingDns each =
                        new TestingDns(cluster.node(id).dnsAddress().orElseThrow())) {
                    await().untilAsserted(() -> assertThat(data(each.udp("books.service.tagbahn.", Type.A)))
                            .containsExactly("10.0.0.1"));
                    // An overloaded node returns temporary failures for a while.
                    await().untilAsserted(() -> assertThat(data(each.udp("works.concept.tagbahn.", Type.A)))
                            .containsExactly("10.0.0.1"));
                }
            }
        }
    }
}
