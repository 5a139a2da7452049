// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.NoPeersAvailable;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node's Prometheus metrics, scraped over HTTP. */
class MetricsTest {

    private static final Path DOCS = Path.of("..", "docs");

    /** The suffixes of summary and histogram series. */
    private static final Pattern PART = Pattern.compile("_(bucket|sum|count|max)$");

    @TempDir
    private Path folder;

    private final HttpClient http = HttpClient.newHttpClient();
    private Node node;
    private TestingCaller caller;

    @BeforeEach
    void start() {
        start(Map.of());
    }

    private void start(Map<String, String> more) {
        node = TestNodes.start(folder, more);
        caller = new TestingCaller(node.address());
    }

    @AfterEach
    void stop() {
        caller.close();
        node.close();
    }

    private HttpResponse<String> ask(String method, String path, String... headers) {
        URI address = URI.create(
                "http://127.0.0.1:" + node.httpAddress().orElseThrow().getPort() + path);
        HttpRequest.Builder request =
                HttpRequest.newBuilder(address).method(method, HttpRequest.BodyPublishers.noBody());
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new AssertionError(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    private String scrape() {
        return ask("GET", "/metrics").body();
    }

    private static Set<String> names(String scraped) {
        return scraped.lines()
                .filter(line -> line.startsWith("# TYPE "))
                .map(line -> line.split(" ", -1)[2])
                .collect(Collectors.toSet());
    }

    private static double value(String scraped, String series) {
        return scraped.lines()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length() + 1)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + series));
    }

    @Test
    void formatFollowsTheAcceptHeader() {
        HttpResponse<String> text = ask("GET", "/metrics");
        HttpResponse<String> open =
                ask("GET", "/metrics", "Accept", "application/openmetrics-text;version=1.0.0,text/plain;q=0.5");
        HttpResponse<String> notOpen = ask("GET", "/metrics", "Accept", "application/openmetrics-text;q=0, text/plain");

        assertThat(text.statusCode()).isEqualTo(200);
        assertThat(text.headers().firstValue("content-type")).contains("text/plain; version=0.0.4; charset=utf-8");
        assertThat(open.headers().firstValue("content-type"))
                .contains("application/openmetrics-text; version=1.0.0; charset=utf-8");
        assertThat(open.body()).endsWith("# EOF\n");
        assertThat(notOpen.headers().firstValue("content-type"))
                .hasValueSatisfying(type -> assertThat(type).startsWith("text/plain"));
    }

    @Test
    void processMetricsExistAtStartup() {
        assertThat(names(scrape()))
                .contains(
                        "jvm_memory_used_bytes",
                        "jvm_memory_committed_bytes",
                        "jvm_memory_max_bytes",
                        "jvm_gc_memory_allocated_bytes_total",
                        "jvm_gc_memory_promoted_bytes_total",
                        "jvm_gc_live_data_size_bytes",
                        "jvm_threads_live_threads",
                        "jvm_threads_states_threads",
                        "jvm_buffer_memory_used_bytes",
                        "jvm_classes_loaded_classes",
                        "jvm_info",
                        "process_cpu_usage",
                        "process_files_open_files",
                        "process_files_max_files",
                        "process_uptime_seconds",
                        "process_start_time_seconds",
                        "system_cpu_usage",
                        "system_cpu_count",
                        "system_load_average_1m");
    }

    @Test
    void dashboardAndAlertsQueryOnlyExistingSeries() throws IOException {
        Path alerts = DOCS.resolve("../deploy/helm/tagbahn/files/alerts.yaml");
        String queries = Files.readString(DOCS.resolve("grafana").resolve("tagbahn.json")) + Files.readString(alerts);
        Set<String> asked = Pattern.compile("\\b(tagbahn|jvm|process|system)_[a-z0-9_]+")
                .matcher(queries)
                .results()
                .map(found -> found.group())
                .collect(Collectors.toSet());
        Set<String> there =
                new HashSet<>(names(scrape() + ask("GET", "/metrics/services").body()));
        // ReleasedFilesTest checks that a router has these.
        Files.readAllLines(DOCS.resolve("../cli/src/test/resources/io/tagbahn/cli/released/router-metrics.txt"))
                .forEach(series -> there.add(series.replaceFirst("\\{.*", "")));

        assertThat(asked).hasSizeGreaterThan(25);
        assertThat(asked)
                .allSatisfy(name ->
                        assertThat(there).containsAnyOf(name, PART.matcher(name).replaceFirst("")));
    }

    @Test
    void theConsolesFilesShareOneLabelValue() {
        ask("GET", "/ui/main.js");
        ask("GET", "/ui/console.css");

        String series = "tagbahn_call_seconds_count{operation=\"GET /ui/\",protocol=\"http\"}";
        await().untilAsserted(() -> assertThat(value(scrape(), series)).isEqualTo(2));
        assertThat(scrape()).doesNotContain("main.js");
    }

    @Test
    void callsAreCountedByOperationAndOutcome() {
        caller.register(instance("i1", "books", "10.0.0.1", 80), "urn:a", "urn:b");
        caller.discover("books");
        caller.discover("books");
        assertThatThrownBy(() -> caller.discover("none")).isInstanceOf(NoPeersAvailable.class);
        assertThatThrownBy(() -> caller.discover("<")).isInstanceOf(InvalidServiceName.class);
        ask("GET", "/v1/nowhere");

        String scraped = scrape();

        String of = "tagbahn_calls_total{operation=\"discover\",outcome=\"%s\",protocol=\"thrift\"}";
        assertThat(value(scraped, of.formatted("ok"))).isEqualTo(2);
        assertThat(value(scraped, of.formatted("not_found"))).isEqualTo(1);
        assertThat(value(scraped, of.formatted("invalid"))).isEqualTo(1);
        assertThat(value(scraped, of.formatted("failed"))).isZero();
        assertThat(value(scraped, "tagbahn_call_seconds_count{operation=\"discover\",protocol=\"thrift\"}"))
                .isEqualTo(4);
        assertThat(value(scraped, "tagbahn_call_seconds_sum{operation=\"discover\",protocol=\"thrift\"}"))
                .isPositive();
        assertThat(value(scraped, "tagbahn_entries")).isEqualTo(3);
        assertThat(value(scraped, "tagbahn_instances")).isEqualTo(1);
        assertThat(value(scraped, "tagbahn_ring_share")).isEqualTo(1);
        assertThat(value(scraped, "tagbahn_members{state=\"alive\"}")).isEqualTo(1);
        assertThat(value(scraped, "tagbahn_ready")).isEqualTo(1);
        assertThat(value(scraped, "tagbahn_admission_total{criticality=\"critical\",decision=\"admitted\"}"))
                .isEqualTo(1);
        await().untilAsserted(
                        () -> assertThat(value(scrape(), "tagbahn_leases")).isEqualTo(1));
    }

    /** Otherwise any client could exhaust the memory of the node and of Prometheus. */
    @Test
    void callerInputCreatesNoSeries() {
        ask("GET", "/metrics"); // the scrape's own series appears with its first request
        Set<String> before = series(scrape());

        ask("NONSENSE", "/metrics");
        ask("MADEUP", "/v1/services");
        ask("GET", "/v1/made-up");
        ask("GET", "/metrics/made-up");
        ask("GET", "/v1/services/made-up");

        Set<String> after = new HashSet<>(series(scrape()));
        after.removeAll(before);
        assertThat(after).isEmpty();
    }

    /** Process series appear as JVM events occur. */
    private static Set<String> series(String scraped) {
        return scraped.lines()
                .filter(line -> line.startsWith("tagbahn_"))
                .map(line -> line.substring(0, line.lastIndexOf(' ')))
                .collect(Collectors.toSet());
    }

    @Test
    void otherMethodsAndPathsAreNotAnswered() {
        assertThat(ask("POST", "/metrics").statusCode()).isEqualTo(405);
        assertThat(ask("GET", "/metrics/more").statusCode()).isEqualTo(404);
    }

    @Test
    void metricsRequireReadPermissionIfTokensAreRequired() {
        stop();
        start(Map.of("access.mode", "tokens"));

        HttpResponse<String> refused = ask("GET", "/metrics");

        assertThat(refused.statusCode()).isEqualTo(401);
        assertThat(refused.body()).doesNotContain("tagbahn_entries");
    }
}
