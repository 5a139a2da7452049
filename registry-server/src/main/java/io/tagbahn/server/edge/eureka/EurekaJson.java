// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import com.fasterxml.jackson.core.JsonGenerator;
import io.tagbahn.server.edge.http.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Iterator;
import java.util.Map;

/** Writes Eureka's JSON. */
final class EurekaJson {

    private EurekaJson() {}

    static void write(Element document, OutputStream out) throws IOException {
        try (JsonGenerator json = Json.FACTORY.createGenerator(out)) {
            write(document, json);
        }
    }

    private static void write(Object value, JsonGenerator json) throws IOException {
        if (value instanceof Element element) {
            writeObject(element.fields(), json);
        } else if (value instanceof Element.Entries entries) {
            writeObject(entries.byKey(), json);
        } else if (value instanceof Element.Repeated repeated) {
            json.writeStartArray();
            for (Iterator<Element> each = repeated.elements().iterator(); each.hasNext(); ) {
                write(each.next(), json);
            }
            json.writeEndArray();
        } else if (value instanceof Number number) {
            json.writeNumber(number.longValue());
        } else {
            json.writeString(value.toString());
        }
    }

    private static void writeObject(Map<String, ?> fields, JsonGenerator json) throws IOException {
        json.writeStartObject();
        for (Map.Entry<String, ?> field : fields.entrySet()) {
            json.writeFieldName(field.getKey());
            write(field.getValue(), json);
        }
        json.writeEndObject();
    }
}
