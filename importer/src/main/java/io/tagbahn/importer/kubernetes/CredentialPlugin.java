// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import static io.tagbahn.importer.kubernetes.ApiServer.JSON;
import static io.tagbahn.importer.kubernetes.Kubeconfig.items;
import static io.tagbahn.importer.kubernetes.Kubeconfig.refusal;
import static io.tagbahn.importer.kubernetes.Kubeconfig.text;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.api.model.ExecConfig;
import io.fabric8.kubernetes.api.model.ExecEnvVar;
import io.fabric8.kubernetes.api.model.NamedExtension;
import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NotReady;
import io.tagbahn.text.Causes;
import io.tagbahn.text.Durations;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Runs a kubeconfig's {@code exec} command, and keeps its credentials until they expire or are rejected. */
final class CredentialPlugin implements Credentials.Source {

    private static final List<String> VERSIONS = List.of(
            "client.authentication.k8s.io/v1",
            "client.authentication.k8s.io/v1beta1",
            "client.authentication.k8s.io/v1alpha1");
    private static final String EXTENSION = "client.authentication.k8s.io/exec";

    /** A plugin that exceeds the patience is reported. It is stopped after this multiple of the patience. */
    private static final int PATIENCE_FACTOR_MAX = 6;

    private static final int OUTPUT_BYTES_MAX = 1 << 20;
    private static final int MESSAGE_BYTES_MAX = 2_000;

    private final List<String> command = new ArrayList<>();
    private final Map<String, String> variables;
    private final String installHint;
    private final Consumer<String> warnings;

    @GuardedBy("this")
    private Optional<Credentials> cached = Optional.empty();

    @GuardedBy("this")
    private Instant expiry = Instant.MAX;

    @GuardedBy("this")
    private String lastMessage = "";

    CredentialPlugin(
            ExecConfig exec,
            JsonNode cluster,
            Path kubeconfig,
            Map<String, String> inherited,
            Consumer<String> warnings) {
        String program = text(exec.getCommand()).orElseThrow(() -> refusal("exec", "needs a command"));
        String version = text(exec.getApiVersion())
                .filter(VERSIONS::contains)
                .orElseThrow(
                        () -> refusal("exec", "needs the apiVersion " + VERSIONS.get(0) + " or " + VERSIONS.get(1)));
        if (!List.of("Never", "IfAvailable")
                .contains(text(exec.getInteractiveMode()).orElse("Never"))) {
            throw refusal("interactiveMode", "must be Never or IfAvailable, because an importer has no terminal");
        }
        command.add(
                program.contains("/")
                        ? kubeconfig.toAbsolutePath().resolveSibling(program).toString()
                        : program);
        command.addAll(items(exec.getArgs()));
        variables = new HashMap<>(inherited);
        for (ExecEnvVar variable : items(exec.getEnv())) {
            variables.put(
                    text(variable.getName())
                            .filter(name -> !name.contains("="))
                            .orElseThrow(() -> refusal("env", "has a variable without a valid name")),
                    text(variable.getValue()).orElse(""));
        }
        ObjectNode info = JSON.createObjectNode().put("apiVersion", version).put("kind", "ExecCredential");
        ObjectNode spec = info.putObject("spec").put("interactive", false);
        if (Boolean.TRUE.equals(exec.getProvideClusterInfo())) {
            spec.set("cluster", cluster);
        }
        variables.put("KUBERNETES_EXEC_INFO", info.toString());
        this.installHint = text(exec.getInstallHint())
                .map(CredentialPlugin::oneLine)
                .orElse("install it, or correct the kubeconfig");
        this.warnings = warnings;
    }

    /** Returns what {@code provideClusterInfo} passes to a plugin. */
    static JsonNode clusterInfo(Cluster cluster, Optional<PemSource> authority) {
        ObjectNode info = JSON.valueToTree(cluster);
        info.retain("server", "tls-server-name", "proxy-url", "insecure-skip-tls-verify", "disable-compression");
        authority.ifPresent(pem -> info.put("certificate-authority-data", pem.bytes()));
        Kubeconfig.named(cluster.getExtensions(), NamedExtension::getName, EXTENSION)
                .map(NamedExtension::getExtension)
                .ifPresent(config -> info.set("config", JSON.valueToTree(config)));
        return info;
    }

    @Override
    public synchronized Credentials current(Duration patience) throws InterruptedException {
        if (cached.isEmpty() || Instant.now().isAfter(expiry)) {
            cached = Optional.empty();
            cached = Optional.of(parse(run(patience)));
        }
        return cached.get();
    }

    @Override
    public synchronized boolean rejected(Credentials credentials) {
        cached = cached.filter(current -> !current.equals(credentials));
        return true;
    }

    @GuardedBy("this")
    private byte[] run(Duration patience) throws InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(variables);
        Process process;
        try {
            process = builder.start();
            process.getOutputStream().close();
        } catch (IOException e) {
            throw new InvalidArgument(
                    "--kubeconfig", "the credential plugin does not start (" + Causes.reason(e) + "); " + installHint);
        }
        try {
            Output output = new Output(process.getInputStream(), OUTPUT_BYTES_MAX);
            Output errors = new Output(process.getErrorStream(), MESSAGE_BYTES_MAX);
            Duration limit = patience.multipliedBy(PATIENCE_FACTOR_MAX);
            if (!process.waitFor(patience.toNanos(), TimeUnit.NANOSECONDS)) {
                warnings.accept(describe("is still running after " + Durations.format(patience), errors.line(false)));
            }
            boolean exited = process.waitFor(limit.minus(patience).toNanos(), TimeUnit.NANOSECONDS);
            String message = errors.line(exited);
            if (!exited) {
                throw failure("did not finish within " + Durations.format(limit), message);
            }
            if (process.exitValue() != 0) {
                throw failure("exited with code " + process.exitValue(), message);
            }
            if (!message.isEmpty() && !message.equals(lastMessage)) {
                warnings.accept(command.get(0) + ": " + message);
            }
            lastMessage = message;
            return output.bytes(true);
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    /** Keeps the beginning of a stream, and drains the rest so that the plugin never blocks. */
    private static final class Output {
        /** A child of the plugin may hold the stream open after the plugin has exited. */
        private static final Duration END_WAIT = Duration.ofSeconds(5);

        private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
        private final Thread reader;

        Output(InputStream stream, int bytesMax) {
            reader = Threads.daemon("import-plugin", () -> {
                try (stream) {
                    for (int next; kept.size() < bytesMax && (next = stream.read()) >= 0; ) {
                        kept.write(next);
                    }
                    stream.transferTo(OutputStream.nullOutputStream());
                } catch (IOException e) {
                    // The plugin was stopped.
                }
            });
            reader.start();
        }

        byte[] bytes(boolean hasExited) throws InterruptedException {
            if (hasExited) {
                reader.join(END_WAIT.toMillis());
            }
            return kept.toByteArray();
        }

        String line(boolean hasExited) throws InterruptedException {
            return oneLine(new String(bytes(hasExited), StandardCharsets.UTF_8));
        }
    }

    private static String oneLine(String text) {
        return text.replaceAll("[\\s\\p{Cc}]+", " ").strip();
    }

    @GuardedBy("this")
    private Credentials parse(byte[] output) {
        JsonNode status;
        try {
            status = JSON.readTree(output).path("status");
            String expires = status.path("expirationTimestamp").asString("");
            expiry = expires.isEmpty()
                    ? Instant.MAX
                    : OffsetDateTime.parse(expires).toInstant();
        } catch (JacksonException | DateTimeParseException e) {
            throw failure("did not print a valid ExecCredential", ""); // the parser's message may quote a secret
        }
        Optional<Credentials.KeyPair> pair = pem(status, "clientCertificateData")
                .flatMap(certificate ->
                        pem(status, "clientKeyData").map(key -> new Credentials.KeyPair(certificate, key)));
        String token = status.path("token").asString("");
        if (token.isEmpty() && pair.isEmpty()) {
            throw failure("printed neither a token nor a certificate with its key", "");
        }
        return token.isEmpty() ? new Credentials(Optional.empty(), pair) : Credentials.bearer(token, pair);
    }

    private static Optional<PemSource> pem(JsonNode status, String field) {
        return Optional.of(status.path(field).asString(""))
                .filter(text -> !text.isEmpty())
                .map(text -> PemSource.embedded(field, text.getBytes(StandardCharsets.UTF_8)));
    }

    private NotReady failure(String what, String message) {
        return new NotReady(describe(what, message), Optional.empty());
    }

    private String describe(String what, String message) {
        return "the credential plugin " + command.get(0) + " " + what + (message.isEmpty() ? "" : ": " + message)
                + "; check that kubectl works with this kubeconfig";
    }
}
