// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.tagbahn.importer.Entry;
import io.tagbahn.importer.Feed;
import io.tagbahn.model.Host;
import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Locality;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Tag;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Maps objects as the API server sends them. {@code tests/kubernetes/run} tests against a real one. */
final class ServiceCatalogTest {

    private static final KubernetesSerialization JSON = new KubernetesSerialization();
    private static final String PORTS = "'ports': [{'name': 'http'}, {'name': 'grpc'}]";

    private final Feed feed = new Feed(() -> 0);
    private final ServiceCatalog catalog = new ServiceCatalog(Optional.of(new Namespace("all")), feed);
    private final Map<String, Entry> copies = new TreeMap<>();
    private int changes;

    private static ServiceSettings service(String namespace, String annotations, String spec) {
        String text =
                "{'apiVersion': 'v1', 'kind': 'Service', 'metadata': {'namespace': '%s', 'name': 'cards', 'annotations': {%s}}, 'spec': {%s}}"
                        .formatted(namespace, annotations, spec);
        return ServiceSettings.of(JSON.unmarshal(text.replace('\'', '"'), Service.class));
    }

    private static Slice slice(String name, String family, String... endpoints) {
        String text = """
                {'apiVersion': 'discovery.k8s.io/v1', 'kind': 'EndpointSlice', 'addressType': '%s',
                 'metadata': {'namespace': 'shop', 'name': '%s', 'labels': {'kubernetes.io/service-name': 'cards'}},
                 'ports': [{'name': 'http', 'port': 8080}, {'name': 'grpc', 'port': 9090}], 'endpoints': [%s]}""".formatted(family, name, String.join(",", endpoints));
        return Slice.of(JSON.unmarshal(text.replace('\'', '"'), EndpointSlice.class));
    }

    private static String pod(String name, String address, String conditions) {
        return "{'addresses': ['%s'], 'conditions': {%s}, 'nodeName': 'n1', 'zone': 'z1', 'targetRef': {'kind': 'Pod', 'name': '%s'}}"
                .formatted(address, conditions, name);
    }

    private void add(ServiceSettings service, Slice... slices) {
        catalog.servicesChanged(List.of(), List.of(service));
        catalog.slicesChanged(List.of(), List.of(slices));
    }

    private Map<String, Entry> copies() {
        feed.contact();
        Map<Feed.Key, Optional<Entry>> taken = feed.take().changes();
        taken.forEach((key, entry) -> copies.compute(key.id().value(), (id, old) -> entry.orElse(null)));
        changes = taken.size();
        return copies;
    }

    private Entry only() {
        assertThat(copies()).hasSize(1);
        return copies.values().iterator().next();
    }

    @Test
    void annotationsChooseTheTagsAndTheMainPort() {
        add(
                service("shop", "'tagbahn.io/tags': 'v2, card-payment,', 'tagbahn.io/port': 'grpc'", PORTS),
                slice("a", "IPv4", pod("p", "192.0.2.1", "")));

        assertThat(feed.take().changes()).as("before the listing is complete").isEmpty();
        Instance instance = only().instance();
        assertThat(instance.id().value()).isEqualTo("cards/192.0.2.1:9090");
        assertThat(instance.namedPorts()).isEqualTo(Map.of("http", 8080));
        assertThat(instance.locality()).isEqualTo(new Locality(Optional.of("n1"), Optional.of("z1"), Optional.empty()));
        assertThat(instance.metadata()).isEqualTo(Map.of("kubernetes.pod", "p", ImportMetadata.NAMESPACE, "shop"));
        assertThat(only().tags()).extracting(Tag::spelling).containsExactly("card-payment", "v2");
    }

    @ParameterizedTest
    @CsvSource({
        "null, null, null, UP",
        "true, true, false, UP",
        "false, false, false, OUT_OF_SERVICE",
        "false, true, true, DRAINING",
        "false, false, true, OUT_OF_SERVICE",
        "true, false, true, UP"
    })
    void conditionsGiveTheStatus(String ready, String serving, String terminating, InstanceStatus status) {
        String conditions = "'ready': %s, 'serving': %s, 'terminating': %s".formatted(ready, serving, terminating);
        add(service("shop", "", PORTS), slice("a", "IPv4", pod("p", "192.0.2.1", conditions)));

        assertThat(only().instance().status()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            https             | http | ''                      | secure=true            | {grpc=9090}
            kubernetes.io/h2c | http | ''                      | protocol=h2            | {grpc=9090}
            https             | http | 'secure=false, team=a=b' | secure=false,team=a=b | {grpc=9090}
            https             | grpc | ''                      | ''                     | {http=8080, secure=9090}
            """)
    void protocolAndAnnotationBecomeMetadata(
            String protocol, String main, String annotation, String metadata, String namedPorts) {
        String ports = "'ports': [{'name': '%s', 'appProtocol': '%s'}]"
                .formatted(main, protocol)
                .replace("]", main.equals("http") ? ", {'name': 'grpc', 'appProtocol': '" + protocol + "'}]" : "]");
        add(
                service("shop", "'tagbahn.io/metadata': '" + annotation + "'", ports),
                slice("a", "IPv4", pod("p", "192.0.2.1", "")));

        Map<String, String> found = new TreeMap<>(only().instance().metadata());
        assertThat(found).containsEntry("kubernetes.app-protocol", protocol);
        found.keySet().removeIf(key -> key.contains("."));
        assertThat(found.toString().replace(" ", "")).isEqualTo("{" + metadata + "}");
        assertThat(new TreeMap<>(only().instance().namedPorts())).hasToString(namedPorts);
    }

    @Test
    void reusedAddressBelongsToTheLivePodAndSurvivesTheOldOne() {
        Slice old = slice("a", "IPv4", pod("before", "192.0.2.1", "'ready': false, 'terminating': true"));
        add(
                service("shop", "", PORTS),
                old,
                slice("b", "IPv4", pod("new", "192.0.2.1", ""), pod("other", "192.0.2.2", "")));
        assertThat(copies().values())
                .extracting(entry -> entry.metadata("kubernetes.pod").orElseThrow())
                .containsExactly("new", "other");

        catalog.slicesChanged(List.of(old), List.of());

        assertThat(copies()).hasSize(2);
        assertThat(changes).isZero();
    }

    @ParameterizedTest
    @CsvSource({"IPv4, IPv6, 192.0.2.1", "IPv6, IPv4, 2001:db8::1"})
    void dualStackUsesThePrimaryFamily(String first, String second, String host) {
        add(
                service("shop", "", PORTS + ", 'ipFamilies': ['%s', '%s']".formatted(first, second)),
                slice("a", "IPv4", pod("p", "192.0.2.1", "")),
                slice("b", "IPv6", pod("p", "2001:db8::1", "")));

        assertThat(only().instance().host()).isEqualTo(Host.parse(host));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'tagbahn.io/port': 'web'    | 'ports': [{'name': 'http'}] | tagbahn.io/port: must be the name of one of the ports [http]
            'tagbahn.io/tags': 'a,<b'   | 'ports': [{'name': 'http'}] | tagbahn.io/tags[1]
            'tagbahn.io/metadata': 'a'  | 'ports': [{'name': 'http'}] | tagbahn.io/metadata: must be KEY=VALUE pairs
            'tagbahn.io/metadata': 'tagbahn.import=a' | 'ports': [{'name': 'http'}] | is reserved
            'tagbahn.io/ignore': 'yes'  | 'ports': [{'name': 'http'}] | tagbahn.io/ignore: must be
            'other': ''                 | 'clusterIP': 'None'         | spec.ports: is empty
            'other': ''                 | 'ports': [{'name': 'web'}]  | lack its main port 'web'
            'tagbahn.io/ignore': 'true' | 'ports': [{'name': 'http'}] |
            'other': ''                 | 'type': 'ExternalName'      |
            """)
    void serviceIsSkippedUntilItIsFixed(String annotations, String spec, @Nullable String problem) {
        ServiceSettings skipped = service("shop", annotations, spec);
        add(skipped, slice("a", "IPv4", pod("p", "192.0.2.1", "")));
        assertThat(copies()).isEmpty();
        if (problem == null) {
            assertThat(feed.take().problems()).isEmpty();
        } else {
            assertThat(String.join("", feed.take().problems())).contains("Service shop/cards", problem);
        }

        catalog.servicesChanged(List.of(skipped), List.of(service("shop", "", PORTS)));

        assertThat(copies()).hasSize(1);
        assertThat(feed.take().problems()).isEmpty();
    }

    @Test
    void podsAreFollowedWithTheLastGoodSettingsUntilTheServiceIsDeleted() {
        ServiceSettings good = service("shop", "'tagbahn.io/tags': 'v2', 'tagbahn.io/port': 'grpc'", PORTS);
        ServiceSettings bad = service("shop", "'tagbahn.io/metadata': 'a=" + "x".repeat(100_000) + "'", PORTS);
        Slice before = slice("a", "IPv4", pod("p", "192.0.2.1", ""));
        add(good, before);
        Entry copy = only();

        catalog.servicesChanged(List.of(good), List.of(bad));
        assertThat(only()).isEqualTo(copy);
        catalog.slicesChanged(List.of(before), List.of());
        catalog.slicesChanged(List.of(), List.of(slice("b", "IPv4", pod("q", "192.0.2.2", ""))));
        assertThat(only().id().value()).isEqualTo("cards/192.0.2.2:9090");
        assertThat(only().tags()).isEqualTo(copy.tags());

        catalog.servicesChanged(List.of(bad), List.of());
        assertThat(copies()).isEmpty();
    }

    @Test
    void equalNamesOfDifferentNamespacesAreNotMerged() {
        ServiceSettings first = service("other", "", PORTS);
        add(first);
        add(service("shop", "", PORTS), slice("a", "IPv4", pod("p", "192.0.2.1", "")));
        assertThat(copies()).isEmpty();
        assertThat(String.join("", feed.take().problems()))
                .contains("skipped Service shop/cards: Service other/cards has the same name");

        catalog.servicesChanged(List.of(first), List.of());

        assertThat(copies()).hasSize(1);
    }
}
