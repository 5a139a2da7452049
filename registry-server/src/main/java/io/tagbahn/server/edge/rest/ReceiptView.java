// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.tagbahn.model.OntologyEffect;
import io.tagbahn.model.OntologyImpact;
import io.tagbahn.model.OntologyReceipt;
import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.Problems;
import io.tagbahn.server.service.ontology.ChangeResult;
import java.io.IOException;

/** The response to an upload or removal of an ontology. */
final class ReceiptView {

    private ReceiptView() {}

    static HttpReply reply(ChangeResult result) {
        OntologyReceipt receipt = result.receipt();
        if (receipt.refused()) {
            String detail = result.harmRefusal()
                    .orElseGet(() -> receipt.impact().orElseThrow().refusalReason() + "; nothing was changed");
            return HttpReply.of(() -> Problems.unsafeChange(detail, json -> fields(json, receipt)));
        }
        return HttpReply.json(json -> {
            json.writeStartObject();
            fields(json, receipt);
            json.writeEndObject();
        });
    }

    private static void fields(JsonGenerator json, OntologyReceipt receipt) throws IOException {
        json.writeFieldName("info");
        JsonViews.ontology(json, receipt.info());
        JsonViews.texts(json, "warnings", receipt.warnings());
        if (receipt.effect().isPresent()) {
            OntologyEffect effect = receipt.effect().get();
            json.writeObjectFieldStart("effect");
            json.writeNumberField("tagsGaining", effect.tagsGaining());
            json.writeNumberField("tagsLosing", effect.tagsLosing());
            JsonViews.texts(json, "examples", effect.examples());
            json.writeEndObject();
        }
        if (receipt.impact().isPresent()) {
            OntologyImpact impact = receipt.impact().get();
            json.writeObjectFieldStart("impact");
            json.writeBooleanField("breaking", impact.breaking());
            JsonViews.list(json, "changes", impact.changes(), ReceiptView::change);
            json.writeNumberField("omitted", impact.omitted());
            json.writeNumberField("hidden", impact.hidden());
            JsonViews.texts(json, "incomplete", impact.incomplete());
            json.writeEndObject();
        }
    }

    private static void change(JsonGenerator json, OntologyImpact.Change change) throws IOException {
        json.writeStartObject();
        json.writeStringField("kind", change.kind());
        json.writeBooleanField("breaking", change.breaking());
        JsonViews.optional(json, "namespace", change.namespace());
        JsonViews.optional(json, "concept", change.concept());
        JsonViews.optional(json, "query", change.query());
        JsonViews.texts(json, "services", change.affected().services());
        JsonViews.texts(json, "tokens", change.affected().tokens());
        JsonViews.texts(json, "watches", change.affected().watches());
        JsonViews.texts(json, "callers", change.affected().callers());
        json.writeNumberField("omitted", change.affected().omitted());
        json.writeStringField("summary", change.summary());
        JsonViews.optional(json, "remedy", change.remedy());
        JsonViews.optional(json, "renamedTo", change.renamedTo());
        json.writeEndObject();
    }
}
