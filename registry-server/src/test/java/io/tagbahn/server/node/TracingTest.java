// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;
import static io.tagbahn.server.node.TestingCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.opentelemetry.proto.trace.v1.Span;
import io.opentelemetry.proto.trace.v1.Status;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.thrift.CallContext;
import io.tagbahn.thrift.RegisterQuery;
import io.tagbahn.thrift.SemanticQuery;
import io.tagbahn.thrift.TagDiscoveryQuery;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Traces of calls to three nodes, as a collector sees them. */
@Tag("slow")
class TracingTest {

    private static final String CLIENT_SPAN = "00f067aa0ba902b7";

    @TempDir
    private Path folder;

    private final TestingCollector collector = new TestingCollector();
    private TestingCluster cluster = new TestingCluster(Path.of(""), 1, Map.of());

    @AfterEach
    void stop() {
        cluster.close();
        collector.close();
    }

    private void start(String endpoint, String perMillion) {
        cluster = new TestingCluster(
                folder,
                1,
                Map.of(
                        "trace.endpoint", endpoint,
                        "trace.calls-per-million", perMillion,
                        "http.listen", "127.0.0.1:0"));
        cluster.start("n1", "n2", "n3");
    }

    private static String traceId(int number) {
        return "%032x".formatted(0x4bf92f3577b34da6L + number);
    }

    private static CallContext context(int trace, String flags) {
        return new CallContext()
                .setDeadlineMillis(10_000)
                .setTraceParent("00-" + traceId(trace) + "-" + CLIENT_SPAN + "-" + flags);
    }

    private static List<String> tags() {
        List<String> tags = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            tags.add("http://example.org/t#" + i);
        }
        return tags;
    }

    private List<Span> spans(int trace) {
        return collector.spans().stream()
                .filter(span -> hex(span.getTraceId()).equals(traceId(trace)))
                .toList();
    }

    private static String hex(ByteString bytes) {
        return HexFormat.of().formatHex(bytes.toByteArray());
    }

    private static String node(Span span) {
        return span.getAttributesList().stream()
                .filter(attribute -> attribute.getKey().equals("tagbahn.node"))
                .map(attribute -> attribute.getValue().getStringValue())
                .findFirst()
                .orElseThrow();
    }

    /** Waits until exactly these nodes have served peer calls in a trace, then checks the span tree. */
    private void assertTrace(int trace, String first, String asked, Set<String> others) {
        eventually(() -> spans(trace).stream()
                        .filter(span -> span.getName().equals("peer " + asked))
                        .map(TracingTest::node)
                        .collect(Collectors.toSet())
                        .containsAll(others)
                && spans(trace).stream().anyMatch(span -> span.getName().equals(first)));
        List<Span> all = spans(trace);
        Span root = all.stream()
                .filter(span -> span.getName().equals(first))
                .findFirst()
                .orElseThrow();
        assertThat(hex(root.getParentSpanId())).isEqualTo(CLIENT_SPAN);
        assertThat(node(root)).isEqualTo("n1");
        assertThat(root.getKind()).isEqualTo(Span.SpanKind.SPAN_KIND_SERVER);
        for (Span span : all) {
            if (span.getName().equals("peer " + asked)) {
                eventually(() ->
                        spans(trace).stream().anyMatch(each -> each.getSpanId().equals(span.getParentSpanId())));
                Span asking = spans(trace).stream()
                        .filter(each -> each.getSpanId().equals(span.getParentSpanId()))
                        .findFirst()
                        .orElseThrow();
                assertThat(asking.getName()).isEqualTo(asked);
                assertThat(asking.getKind()).isEqualTo(Span.SpanKind.SPAN_KIND_CLIENT);
                assertThat(asking.getParentSpanId()).isEqualTo(root.getSpanId());
                assertThat(node(asking)).isEqualTo("n1");
                assertThat(node(span)).isNotEqualTo("n1");
            }
        }
    }

    @Test
    void aTraceGoesFromTheClientThroughTheCoordinatorToTheOwners() {
        start(collector.endpoint(), "0");
        cluster.at("n1")
                .register(new RegisterQuery(instance("a", "service", "10.0.0.1", 80), tags())
                        .setContext(context(1, "01")));
        assertTrace(1, "register", "apply", Set.of("n2", "n3"));

        cluster.at("n1").tagDiscoverResult(new TagDiscoveryQuery(tags()).setContext(context(2, "01")));
        assertTrace(2, "tagDiscover", "lookup", Set.of("n2", "n3"));

        cluster.at("n1").semanticDiscover(new SemanticQuery("http://example.org/t#1").setContext(context(3, "01")));
        assertTrace(3, "semanticDiscover", "match", Set.of("n2", "n3"));

        // On a busy machine a node may respond late and make the result incomplete, so retry.
        AtomicInteger trace = new AtomicInteger(3);
        eventually(() -> {
            HttpResponse<String> listed = get("/v1/services", trace.incrementAndGet());
            return listed.statusCode() == 200 && !listed.body().contains("\"degraded\":true");
        });
        assertTrace(trace.get(), "GET /v1/services", "entries", Set.of("n2", "n3"));
    }

    @Test
    void aQueryInSparqlIsPartOfItsTrace() {
        start(collector.endpoint(), "0");
        get("/v1/sparql?query=ASK%7B%7D", 1);
        assertTrace(1, "GET /v1/sparql", "none", Set.of());
    }

    @Test
    void aFailedRequestReportsItsCause() {
        cluster = new TestingCluster(
                folder, 1, Map.of("trace.endpoint", collector.endpoint(), "http.listen", "127.0.0.1:0"));
        cluster.start("n1");

        assertThat(get("/v1/instances/nobody", 1).statusCode()).isEqualTo(404);

        eventually(() -> !spans(1).isEmpty());
        Span span = spans(1).get(0);
        assertThat(span.getAttributesList())
                .filteredOn(attribute -> attribute.getKey().equals("error.type"))
                .map(attribute -> attribute.getValue().getStringValue())
                .containsExactly("NotFound");
        assertThat(span.getStatus().getMessage()).doesNotContain("io.tagbahn");
    }

    private HttpResponse<String> get(String path, int trace) {
        int port = cluster.node("n1").httpAddress().orElseThrow().getPort();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .header("traceparent", "00-" + traceId(trace) + "-" + CLIENT_SPAN + "-01")
                .build();
        return HttpClient.newHttpClient()
                .sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .join();
    }

    @Test
    void unsampledTraceIsNotRecorded() {
        start(collector.endpoint(), "0");
        cluster.at("n1")
                .register(new RegisterQuery(instance("a", "service", "10.0.0.1", 80), tags())
                        .setContext(context(1, "00")));
        cluster.at("n1").tagDiscoverResult(new TagDiscoveryQuery(tags()));
        cluster.at("n1")
                .tagDiscoverResult(new TagDiscoveryQuery(tags()).setContext(new CallContext().setTraceParent("x")));
        cluster.at("n1").tagDiscoverResult(new TagDiscoveryQuery(tags()).setContext(context(2, "01")));
        assertTrace(2, "tagDiscover", "lookup", Set.of("n2", "n3"));
        assertThat(collector.spans()).allMatch(span -> hex(span.getTraceId()).equals(traceId(2)));
    }

    @Test
    void sampleOfUntracedCallsStartsATrace() {
        start(collector.endpoint(), "1000000");
        cluster.at("n1").register(instance("a", "service", "10.0.0.1", 80), "http://example.org/t#1");
        assertThatThrownBy(() -> cluster.at("n1").discover("nobody")).isInstanceOf(NoPeersAvailable.class);
        eventually(() -> collector.spans().stream()
                .anyMatch(span -> span.getName().equals("discover")
                        && span.getParentSpanId().isEmpty()
                        && span.getStatus().getCode() == Status.StatusCode.STATUS_CODE_ERROR));
        // Background work belongs to no trace.
        assertThat(collector.spans())
                .noneMatch(span -> span.getName().startsWith("peer ")
                        && span.getParentSpanId().isEmpty());
    }

    @Test
    void unavailableCollectorOnlyLosesSpans() {
        start("http://127.0.0.1:9/v1/traces", "1000000");
        cluster.at("n1").register(instance("a", "service", "10.0.0.1", 80), tags().toArray(String[]::new));
        for (int i = 0; i < 500; i++) {
            assertThat(cluster.at("n2").discover("service")).hasSize(1);
        }
    }

    @Test
    void zipkinReceivesSpansInItsFormat() {
        String endpoint = collector.endpoint().replace("/v1/traces", "/api/v2/spans");
        cluster = new TestingCluster(folder, 1, Map.of("trace.endpoint", endpoint));
        cluster.start("n1");

        assertThatThrownBy(
                        () -> cluster.at("n1").semanticDiscover(new SemanticQuery("<no").setContext(context(1, "01"))))
                .isInstanceOf(InvalidArgument.class);

        eventually(() -> !collector.zipkinSpans().isEmpty());
        assertThat(collector.zipkinSpans()).singleElement().satisfies(span -> {
            assertThat(span.traceId()).isEqualTo(zipkin2.Span.normalizeTraceId(traceId(1)));
            assertThat(span.parentId()).isEqualTo(CLIENT_SPAN);
            assertThat(span.name()).isEqualTo("semanticdiscover");
            assertThat(span.localServiceName()).isEqualTo("tagbahn");
            assertThat(span.kind()).isEqualTo(zipkin2.Span.Kind.SERVER);
            assertThat(span.tags()).containsEntry("tagbahn.node", "n1").containsKey("error");
        });
    }
}
