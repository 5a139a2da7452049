// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.measure;

import io.tagbahn.model.HostPort;
import io.tagbahn.thrift.CallContext;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.SelectQuery;
import io.tagbahn.thrift.SelectResult;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TBinaryProtocol;
import org.apache.thrift.transport.TSocket;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Asks the node of {@link InferenceBench} to select, one request at a time, over connections that stay open. */
final class NodeSelections implements AutoCloseable {

    private static final JsonFactory JSON = new JsonFactory();

    private final ProcessHandle process;
    private final HostPort address;
    private final int httpPort;
    private @Nullable TSocket socket;

    NodeSelections(ProcessHandle process, HostPort address, int httpPort) {
        this.process = process;
        this.address = address;
        this.httpPort = httpPort;
    }

    /** Returns the CPU time of the whole process, with the kernel, the compilers and the collector. */
    double cpuMillis() {
        return InferenceBench.cpuMillis(process);
    }

    double cpuMillisPerRun(int count, IntConsumer request) {
        double before = cpuMillis();
        IntStream.range(0, count).forEach(request);
        return (cpuMillis() - before) / count;
    }

    static JsonGenerator generator(OutputStream out) {
        return JSON.createGenerator(ObjectWriteContext.empty(), out);
    }

    String overHttp(String namespace, String query, Map<String, String> values) {
        try {
            URLConnection connection = URI.create("http://127.0.0.1:" + httpPort + "/v1/select?ns=" + namespace)
                    .toURL()
                    .openConnection();
            connection.setRequestProperty("content-type", "application/json");
            connection.setDoOutput(true);
            try (JsonGenerator json = generator(connection.getOutputStream())) {
                json.writeStartObject().writeStringProperty("query", query).writeObjectPropertyStart("values");
                values.forEach(json::writeStringProperty);
                json.writeEndObject().writeEndObject();
            }
            try (InputStream body = connection.getInputStream()) {
                return new String(body.readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    SelectResult overThrift(String namespace, String query, Map<String, String> values) {
        try {
            if (socket == null) {
                socket = new TSocket("127.0.0.1", address.port());
                socket.open();
            }
            return new Discovery.Client(new TBinaryProtocol(socket))
                    .select(new SelectQuery(query).setValues(values).setContext(new CallContext().setNs(namespace)));
        } catch (TException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        if (socket != null) {
            socket.close();
        }
    }
}
