// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.text.Causes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Arg3 of the JSON endpoints. Unknown fields are ignored, as in Hyperbahn, because stock clients send some. */
final class JsonBodies {

    static final int SERVICES_MAX = 1000;

    private static final JsonFactory FACTORY = new JsonFactory();

    /** One element of {@code services} in {@code ad} and {@code unad}. */
    record Service(ServiceName name, List<Tag> tags) {}

    private JsonBodies() {}

    /**
     * Parses the request of {@code ad} or {@code unad}, and skips elements with neither a name nor tags.
     *
     * @throws InvalidArgument naming the invalid field
     */
    static List<Service> services(byte[] body) {
        try (JsonParser json = FACTORY.createParser(body)) {
            List<Service> services = null;
            expect(json.nextToken() == JsonToken.START_OBJECT, "arg3", "a JSON object");
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                json.nextToken();
                if (json.currentName().equals("services")) {
                    services = services(json);
                } else {
                    json.skipChildren();
                }
            }
            if (services == null) {
                throw new InvalidArgument("services", "is missing; send {\"services\": [{\"serviceName\": \"NAME\"}]}");
            }
            expect(json.nextToken() == null, "arg3", "a single JSON object");
            return services;
        } catch (IOException e) {
            String reason = e instanceof JacksonException syntax ? syntax.getOriginalMessage() : e.getMessage();
            throw new InvalidArgument("arg3", "is not valid JSON: " + reason);
        }
    }

    private static List<Service> services(JsonParser json) throws IOException {
        expect(json.currentToken() == JsonToken.START_ARRAY, "services", "an array");
        List<Service> services = new ArrayList<>();
        for (int index = 0; json.nextToken() != JsonToken.END_ARRAY; index++) {
            expect(index < SERVICES_MAX, "services", "at most " + SERVICES_MAX + " elements long");
            service(json, "services[" + index + "]").ifPresent(services::add);
        }
        return services;
    }

    private static Optional<Service> service(JsonParser json, String path) throws IOException {
        expect(json.currentToken() == JsonToken.START_OBJECT, path, "an object");
        String name = "";
        List<String> tags = new ArrayList<>();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            JsonToken value = json.nextToken();
            if (value != JsonToken.VALUE_NULL && json.currentName().equals("serviceName")) {
                expect(value == JsonToken.VALUE_STRING, path + ".serviceName", "a string");
                name = json.getText();
            } else if (value != JsonToken.VALUE_NULL && json.currentName().equals("serviceTags")) {
                expect(value == JsonToken.START_ARRAY, path + ".serviceTags", "an array of strings");
                while (json.nextToken() == JsonToken.VALUE_STRING) {
                    tags.add(json.getText());
                }
                expect(json.currentToken() == JsonToken.END_ARRAY, path + ".serviceTags", "an array of strings");
            } else {
                json.skipChildren();
            }
        }
        if (name.isEmpty() && tags.isEmpty()) {
            return Optional.empty();
        }
        expect(!name.equals(HyperbahnEndpoints.SERVICE), path + ".serviceName", "a name other than the router's own");
        try {
            return Optional.of(new Service(new ServiceName(name), Tag.parseAll(path + ".serviceTags", tags)));
        } catch (InvalidServiceName e) {
            throw new InvalidArgument(path + ".serviceName", Causes.reason(e));
        }
    }

    private static void expect(boolean condition, String field, String expected) {
        if (!condition) {
            throw new InvalidArgument(field, "must be " + expected);
        }
    }

    /** Returns the response of {@code ad} and {@code unad}. Hyperbahn counted its nodes here; one router suffices. */
    static Reply advertised() {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        body.writeBytes("{\"connectionCount\":1}".getBytes(StandardCharsets.UTF_8));
        return new Reply(0, body);
    }

    static Reply names(List<String> names) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try (JsonGenerator json = FACTORY.createGenerator(body)) {
            json.writeStartObject();
            json.writeFieldName("serviceNames");
            json.writeArray(names.toArray(String[]::new), 0, names.size());
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Reply(0, body);
    }
}
