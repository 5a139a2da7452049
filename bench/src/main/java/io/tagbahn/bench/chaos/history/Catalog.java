// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos.history;

import io.tagbahn.bench.chaos.fixture.Fleet;
import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.history.History;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.RdfFormat;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Invents the instances of the {@code history} scenario, and the ontology for their tags. An instance shares its name
 * and tags only with its neighbours in time, so that checking a result stays cheap in a long run. Thread-safe.
 */
final class Catalog {

    private static final String BASE = "http://example.org/history/";
    private static final int INSTANCES_PER_SERVICE = 3;
    private static final int TAGS_EACH = 3;
    private static final int RETIRED_MAX = 48;

    /**
     * An instance and the entries that it may be registered with.
     *
     * @param tags each registration takes some of them
     * @param statement a tag of every registration
     * @param pattern a concept query that finds the statement only by inference
     */
    record Item(Instance instance, List<String> tags, String statement, String pattern) {

        String id() {
            return instance.id().value();
        }

        String name() {
            return instance.serviceName().value();
        }

        List<String> entries() {
            List<String> entries = new ArrayList<>(tags);
            entries.addAll(List.of(name(), statement));
            return entries;
        }
    }

    private final List<Item> active = new ArrayList<>();
    private final List<Item> retired = new ArrayList<>();
    private int created;

    /** The name in the history of each instance, by the last three bytes of its address. */
    private final List<String> names = new ArrayList<>();

    /** The number of classes in the last ontology that was acknowledged. */
    private volatile int classes;

    /** Uploads the ontology with one more class. Once that is acknowledged, new instances use the class. */
    void extendOntology(RegistryClient client) {
        int count = classes + 1;
        String turtle = IntStream.rangeClosed(1, count)
                .mapToObj(number -> iri("Class" + number) + " <http://www.w3.org/2000/01/rdf-schema#subClassOf> "
                        + iri("Product") + " .\n")
                .collect(Collectors.joining());
        client.ontologies()
                .put(new OntologyFile(new Iri(BASE), RdfFormat.TURTLE, turtle.getBytes(StandardCharsets.UTF_8)));
        classes = count;
    }

    /** Returns an instance with an id and an address of its own. */
    synchronized Instance newInstance(String namespace, String service) {
        int number = names.size();
        String id = "i" + number;
        names.add(History.inNamespace(namespace, id));
        String address = "10." + (number >> 16) + "." + ((number >> 8) & 0xFF) + "." + (number & 0xFF) + ":8080";
        return Instance.of(Fleet.service(service), HostPort.parse(address)).withId(new InstanceId(id));
    }

    /** Returns the name in the history of the instance at an IPv4 address. */
    synchronized String nameAt(int address) {
        return names.get(address & 0xFF_FFFF);
    }

    synchronized Item create() {
        int number = created++;
        int service = number / INSTANCES_PER_SERVICE;
        Instance instance = newInstance(History.DEFAULT_NAMESPACE, String.format(Locale.ROOT, "shop-%06d", service));
        List<String> tags = IntStream.range(0, TAGS_EACH)
                .mapToObj(i -> "urn:tag:" + (number + i))
                .toList();
        String sells = iri("shop" + service) + " " + iri("sells") + " ";
        Item item = new Item(instance, tags, sells + iri("Class" + classes), sells + iri("Product"));
        active.add(item);
        return item;
    }

    /** Notes that an instance gets no more writes. Readers ask for it a while longer. */
    synchronized void retire(Item item) {
        active.remove(item);
        retired.add(item);
        if (retired.size() > RETIRED_MAX) {
            retired.remove(0);
        }
    }

    /** Picks an instance to ask for. */
    synchronized Item any(RandomGenerator random) {
        List<Item> from = !retired.isEmpty() && (active.isEmpty() || random.nextInt(4) == 0) ? retired : active;
        return from.get(random.nextInt(from.size()));
    }

    private static String iri(String name) {
        return "<" + BASE + name + ">";
    }
}
