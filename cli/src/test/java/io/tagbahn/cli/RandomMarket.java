// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Iri;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.SparqlSelector;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.TreeMap;

/** Payment providers that change at random in a namespace and its fallbacks, and random selections among them. */
final class RandomMarket {

    static final Path TAXONOMY = Path.of("../examples/payments/taxonomy.yaml");
    static final int HOSTS_MAX = 16;

    private static final String NS = "https://shop.example/ns#";
    private static final String PREFIX = "PREFIX : <" + NS + ">\n";
    private static final String XSD = "http://www.w3.org/2001/XMLSchema#";
    private static final List<String> CURRENCIES = List.of("EUR", "USD", "JPY");
    private static final List<String> LABELS = List.of(
            "plain", "say \"hi\" 'twice'", "a> } #", "two\r\nlines\t", "\\u0041\\", "Zürich 東京 😀", " a=b, ", "");
    private static final LocalDate FIRST_DAY = LocalDate.of(2030, 2, 26);

    private static final String OFFER = "?provider :offers [ :currency $currency ; :fee ?fee ] ";

    /** Apart from {@code ?provider}, an ordered query selects only its sort keys and values, so equal rows tie. */
    private static final List<String> QUERIES = List.of(
            "SELECT ?provider ?fee { " + OFFER + "; a :payment FILTER (?fee <= $max) } ORDER BY ?fee LIMIT 1",
            "SELECT ?provider ?d ?fee { " + OFFER + "; :settlementDays ?d FILTER (?d <= $days)"
                    + " FILTER NOT EXISTS { ?provider a :wallet-payment } } ORDER BY DESC(?d) ?fee",
            "SELECT ?provider ?rating { ?provider :refunds $refunds OPTIONAL { ?provider :rating ?rating } }"
                    + " ORDER BY DESC(?rating) LIMIT 2",
            "SELECT ?provider $label { ?provider :label $label }",
            "SELECT ?provider ?until $label { ?provider :label ?own ; :until ?until"
                    + " FILTER (?own != $label && ?until >= $day) MINUS { ?provider :refunds false } }"
                    + " ORDER BY ?until LIMIT 1",
            "SELECT ?provider (AVG(?fee) AS ?mean) { ?provider :offers/:fee ?fee ; :settlementDays $days }"
                    + " GROUP BY ?provider HAVING (COUNT(*) > 1) ORDER BY ?mean LIMIT 1",
            "SELECT ?provider ?fee { " + OFFER + "{ SELECT (MIN(?other) AS ?least)"
                    + " { ?rival a :payment ; :offers [ :currency $currency ; :fee ?other ] } }"
                    + " FILTER (?fee <= ?least + $max) } ORDER BY DESC(?fee) LIMIT 3");

    /** @param values Java's types, from which each client makes its own */
    record Question(String query, boolean withTies, Map<String, Object> values) {

        SparqlSelector unbound() {
            SparqlSelector selector = SparqlSelector.parse(query);
            return withTies ? selector.withTies() : selector;
        }

        SparqlSelector selector() {
            SparqlSelector selector = unbound();
            for (Map.Entry<String, Object> value : values.entrySet()) {
                selector = selector.with(
                        value.getKey(),
                        value.getValue() instanceof OffsetDateTime time ? time.toInstant() : value.getValue());
            }
            return selector;
        }

        Map<String, String> turtle() {
            Map<String, String> terms = new TreeMap<>();
            values.forEach((name, value) -> terms.put(name, turtleOf(value)));
            return terms;
        }
    }

    record Host(
            RegistryClient client, Registration registration, Path file, Description description, boolean takesCalls) {}

    private final Random random;
    private final Path folder;
    private final List<RegistryClient> namespaces;
    private final Map<Integer, Host> hostsBySlot = new TreeMap<>();
    private int lastPort;

    /** @param namespaces a client for each namespace, in the order of the search */
    RandomMarket(Random random, Path folder, List<RegistryClient> namespaces) {
        this.random = random;
        this.folder = folder;
        this.namespaces = namespaces;
    }

    /** Returns the hosts of each namespace that can take calls. */
    List<List<Host>> servingHosts() {
        return namespaces.stream()
                .map(client -> hostsBySlot.values().stream()
                        .filter(host -> host.client().equals(client) && host.takesCalls())
                        .toList())
                .toList();
    }

    /** Adds, replaces, drains or removes a host, or takes its weight away. Most are in the first namespace. */
    void change() throws IOException {
        int slot = random.nextInt(HOSTS_MAX);
        RegistryClient client = namespaces.get(slot % 2 == 0 ? 0 : slot / 2 % namespaces.size());
        Host old = hostsBySlot.remove(slot);
        if (old == null) {
            hostsBySlot.put(slot, deploy(client));
            return;
        }
        Registration registration = old.registration();
        Host idle = new Host(client, registration, old.file(), old.description(), false);
        switch (random.nextInt(8)) {
            case 0 -> {
                client.setStatus(registration.id(), InstanceStatus.DRAINING);
                hostsBySlot.put(slot, idle);
            }
            case 1 -> {
                client.setWeight(registration.id(), OptionalInt.of(0), Optional.empty());
                hostsBySlot.put(slot, idle);
            }
            case 2 -> registration.deregister();
            case 3 -> {
                Path file = newDescription();
                Description description = Description.read(file);
                registration.updateTags(description.tags());
                hostsBySlot.put(slot, new Host(client, registration, file, description, old.takesCalls()));
            }
            default -> {
                registration.deregister();
                hostsBySlot.put(slot, deploy(client));
            }
        }
    }

    /** Every fourth host is a replica of another one, perhaps from another namespace. */
    private Host deploy(RegistryClient client) throws IOException {
        Path file = !hostsBySlot.isEmpty() && random.nextInt(4) == 0
                ? oneOf(new ArrayList<>(hostsBySlot.values())).file()
                : newDescription();
        Description description = Description.read(file);
        lastPort++;
        Instance instance = Instance.of(new ServiceName("s" + lastPort), HostPort.parse("127.0.0.1:" + lastPort));
        return new Host(client, client.register(instance, description.tags()), file, description, true);
    }

    /**
     * There are few providers, so many descriptions are versions of one. Fees often tie, and have several spellings.
     * Some offers are named parts that others describe too.
     */
    private Path newDescription() throws IOException {
        String provider = ":p" + random.nextInt(5);
        StringBuilder turtle =
                new StringBuilder("%s a %s ; :settlementDays %d ; :refunds %b ; :label %s ; :until %s %s .\n"
                        .formatted(
                                provider,
                                oneOf(List.of(":card-payment", ":card-payment", ":wallet-payment", ":shipping")),
                                1 + random.nextInt(3),
                                random.nextInt(3) > 0,
                                turtleOf(oneOf(LABELS)),
                                turtleOf(FIRST_DAY.plusDays(random.nextInt(5))),
                                random.nextBoolean() ? "; :rating " + random.nextInt(3) : ""));
        for (String currency : CURRENCIES) {
            if (random.nextInt(3) > 0) {
                String offer = random.nextBoolean() ? "_:" + currency : ":" + currency + "-offer";
                String fee = oneOf(List.of("0.%d", "0.%d0", "%de-1"));
                turtle.append("%1$s :offers %2$s . %2$s :currency :%3$s ; :fee %4$s .\n"
                        .formatted(provider, offer, currency, fee.replace("%d", "" + (1 + random.nextInt(4)))));
            }
        }
        return Files.writeString(Files.createTempFile(folder, "provider", ".ttl"), PREFIX + turtle);
    }

    Question question() {
        String query = oneOf(QUERIES);
        LocalDate day = FIRST_DAY.plusDays(random.nextInt(5));
        OffsetDateTime time = day.atTime(random.nextInt(24), 30).atOffset(ZoneOffset.ofHours(random.nextInt(-9, 10)));
        BigDecimal max = BigDecimal.valueOf(5L * random.nextInt(10), 2);
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("currency", new Iri(NS + oneOf(CURRENCIES)));
        values.put("max", oneOf(List.<Object>of(max, max.doubleValue(), 1e-7)));
        values.put("days", random.nextInt(4));
        values.put("refunds", random.nextBoolean());
        values.put("label", oneOf(LABELS));
        values.put("day", random.nextBoolean() ? day : time);
        values.keySet().removeIf(name -> !query.matches(".*\\$" + name + "\\b.*"));
        return new Question(PREFIX + query, query.contains("LIMIT") && random.nextInt(3) == 0, values);
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static String turtleOf(Object value) {
        return switch (value) {
            case Iri iri -> "<" + iri.value() + ">";
            case String text -> "\"\"\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\"\"\"";
            case LocalDate day -> "\"" + day + "\"^^<" + XSD + "date>";
            case OffsetDateTime time -> "\"" + time.toInstant() + "\"^^<" + XSD + "dateTime>";
            default -> value.toString();
        };
    }
}
