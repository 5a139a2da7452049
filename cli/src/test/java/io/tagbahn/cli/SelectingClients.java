// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tagbahn.cli.RandomMarket.Question;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Namespace;
import io.tagbahn.server.node.Node;
import io.tagbahn.thrift.CallContext;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.SelectQuery;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TBinaryProtocol;
import org.apache.thrift.transport.TSocket;

/** Has nodes select over HTTP and Thrift, and for the libraries in a Python and a Node.js process. */
final class SelectingClients implements AutoCloseable {

    private static final Path PROGRAMS = Path.of("src/test/clients");
    private static final Path LIBRARIES = Path.of("../clients").toAbsolutePath().normalize();
    private static final Gson GSON = new Gson();
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    record Pick(Map<String, String> row, int port) {}

    record Answer(List<Pick> selected, List<Pick> backups, boolean isDegraded) {}

    private final Path folder;
    private final Namespace namespace;
    private final Process python;
    private final Process nodeJs;

    SelectingClients(Path folder, String registry, Namespace namespace) throws IOException, InterruptedException {
        this.folder = folder;
        this.namespace = namespace;
        Files.writeString(folder.resolve("package.json"), "{}");
        Process npm = start("npm", "install", "--install-links", "--prefer-offline", "--no-audit", LIBRARIES + "/node");
        assertThat(npm.waitFor()).as(this::errors).isZero();
        for (String program : List.of("selecting.py", "selecting.mjs")) {
            Files.copy(PROGRAMS.resolve(program), folder.resolve(program));
        }
        this.python = start("/usr/bin/python3", "-B", "selecting.py", registry, namespace.toString());
        this.nodeJs = start("node", "selecting.mjs", registry, namespace.toString());
    }

    private Process start(String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        folder.resolve("errors.log").toFile()));
        builder.environment().keySet().removeIf(name -> name.startsWith("TAGBAHN_"));
        builder.environment().put("PYTHONPATH", LIBRARIES + "/python");
        return builder.start();
    }

    private String errors() {
        try {
            return Files.readString(folder.resolve("errors.log"));
        } catch (IOException e) {
            return e.toString();
        }
    }

    static HttpResponse<String> post(Node node, Namespace namespace, Question question)
            throws IOException, InterruptedException {
        int port = node.httpAddress().orElseThrow().getPort();
        return HTTP.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v1/select?ns=" + namespace))
                        .version(HttpClient.Version.HTTP_1_1)
                        .timeout(PATIENCE)
                        .header("content-type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(json(question, question.turtle())))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    Answer overHttp(Node node, Question question) throws IOException, InterruptedException {
        HttpResponse<String> response = post(node, namespace, question);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return answerOf(JsonParser.parseString(response.body()), "providers");
    }

    Answer overThrift(Node node, Question question) throws TException {
        try (TSocket socket = new TSocket("127.0.0.1", node.address().getPort())) {
            socket.open();
            var result = new Discovery.Client(new TBinaryProtocol(socket))
                    .select(new SelectQuery(question.query())
                            .setValues(question.turtle())
                            .setWithTies(question.withTies())
                            .setContext(new CallContext().setNs(namespace.toString())));
            Answer answer = new Answer(new ArrayList<>(), new ArrayList<>(), result.isDegraded());
            for (var provider : result.getProviders()) {
                List<Pick> picks = provider.isBackup() ? answer.backups() : answer.selected();
                provider.getInstances().forEach(host -> picks.add(new Pick(provider.getRow(), host.getPort())));
            }
            return answer;
        }
    }

    Answer fromPython(Question question) throws IOException {
        return ask(python, question);
    }

    Answer fromNodeJs(Question question) throws IOException {
        return ask(nodeJs, question);
    }

    private Answer ask(Process process, Question question) throws IOException {
        Map<String, List<String>> typed = new TreeMap<>();
        question.values()
                .forEach((name, value) -> typed.put(
                        name,
                        List.of(
                                value.getClass().getSimpleName(),
                                value instanceof Iri iri ? iri.value() : value.toString())));
        process.outputWriter(UTF_8).append(json(question, typed)).append('\n').flush();
        String line = process.inputReader(UTF_8).readLine();
        assertThat(line).as(this::errors).isNotNull();
        return answerOf(JsonParser.parseString(line), "providers");
    }

    private static String json(Question question, Map<String, ?> values) {
        return GSON.toJson(Map.of("query", question.query(), "values", values, "withTies", question.withTies()));
    }

    /** Reads the JSON of a node or of the command. The command also lists the hosts whose weight is 0. */
    static Answer answerOf(JsonElement document, String field) {
        JsonObject fields = document.getAsJsonObject();
        Answer answer = new Answer(
                new ArrayList<>(), new ArrayList<>(), fields.get("degraded").getAsBoolean());
        for (JsonElement element : fields.getAsJsonArray(field)) {
            JsonObject provider = element.getAsJsonObject();
            Map<String, String> row = new TreeMap<>();
            provider.getAsJsonObject("row").asMap().forEach((name, text) -> row.put(name, text.getAsString()));
            boolean isBackup = provider.has("backup") && provider.get("backup").getAsBoolean();
            for (JsonElement instance : provider.getAsJsonArray("instances")) {
                JsonObject host = instance.getAsJsonObject();
                if (field.equals("providers") || host.get("weight").getAsInt() > 0) {
                    (isBackup ? answer.backups() : answer.selected())
                            .add(new Pick(row, host.get("port").getAsInt()));
                }
            }
        }
        return answer;
    }

    @Override
    public void close() {
        python.destroyForcibly();
        nodeJs.destroyForcibly();
    }
}
