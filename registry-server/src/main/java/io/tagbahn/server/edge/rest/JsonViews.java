// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.SerializedString;
import io.tagbahn.model.Degradable;
import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.HeartbeatResult;
import io.tagbahn.model.Instance;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.Locality;
import io.tagbahn.model.Match;
import io.tagbahn.model.Member;
import io.tagbahn.model.NodeReport;
import io.tagbahn.model.NodeStatus;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.model.TagWarning;
import io.tagbahn.semantics.internal.description.DescriptionText;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.service.lookup.SemanticDiscoverResult;
import io.tagbahn.server.store.InstanceView;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Writes model types as JSON. Each type has the same representation on every route. */
final class JsonViews {

    // The names that every instance in every lookup has, encoded once.
    private static final SerializedString ID = new SerializedString("id");
    private static final SerializedString SERVICE = new SerializedString("service");
    private static final SerializedString HOST = new SerializedString("host");
    private static final SerializedString PORT = new SerializedString("port");
    private static final SerializedString WEIGHT = new SerializedString("weight");
    private static final SerializedString STATUS = new SerializedString("status");

    private JsonViews() {}

    /** Writes one value of a type. */
    @FunctionalInterface
    interface Shape<T> {
        void write(JsonGenerator json, T thing) throws IOException;
    }

    static <T> void list(JsonGenerator json, String name, Collection<T> things, Shape<T> shape) throws IOException {
        json.writeArrayFieldStart(name);
        for (T thing : things) {
            shape.write(json, thing);
        }
        json.writeEndArray();
    }

    static void texts(JsonGenerator json, String name, Collection<String> texts) throws IOException {
        list(json, name, texts, JsonGenerator::writeString);
    }

    static void optional(JsonGenerator json, String name, Optional<String> text) throws IOException {
        if (text.isPresent()) {
            json.writeStringField(name, text.get());
        }
    }

    static void peers(JsonGenerator json, String name, Collection<InstanceView> peers) throws IOException {
        json.writeArrayFieldStart(name);
        for (InstanceView peer : peers) {
            instance(json, peer.instance());
        }
        json.writeEndArray();
    }

    static void instance(JsonGenerator json, Instance instance) throws IOException {
        json.writeStartObject();
        fields(json, instance);
        json.writeFieldName(STATUS);
        json.writeString(instance.status().name());
        json.writeEndObject();
    }

    static void fields(JsonGenerator json, Instance instance) throws IOException {
        json.writeFieldName(ID);
        json.writeString(instance.id().value());
        json.writeFieldName(SERVICE);
        json.writeString(instance.serviceName().value());
        if (!instance.namespace().isDefault()) {
            json.writeStringField("namespace", instance.namespace().name());
        }
        json.writeFieldName(HOST);
        json.writeString(instance.host().toString());
        json.writeFieldName(PORT);
        json.writeNumber(instance.port());
        if (!instance.namedPorts().isEmpty()) {
            json.writeObjectFieldStart("namedPorts");
            for (Map.Entry<String, Integer> port : new TreeMap<>(instance.namedPorts()).entrySet()) {
                json.writeNumberField(port.getKey(), port.getValue());
            }
            json.writeEndObject();
        }
        locality(json, instance.locality());
        json.writeFieldName(WEIGHT);
        json.writeNumber(instance.weight());
        if (instance.check().isPresent()) {
            check(json, instance.check().get());
        }
        if (!instance.metadata().isEmpty()) {
            json.writeObjectFieldStart("metadata");
            for (Map.Entry<String, String> entry : new TreeMap<>(instance.metadata()).entrySet()) {
                json.writeStringField(entry.getKey(), entry.getValue());
            }
            json.writeEndObject();
        }
    }

    private static void check(JsonGenerator json, HealthCheck check) throws IOException {
        json.writeObjectFieldStart("check");
        HealthProbe probe = check.probe();
        if (probe instanceof HealthProbe.Http http) {
            json.writeStringField("kind", "HTTP");
            json.writeStringField("path", http.path());
            optional(json, "hostHeader", Optional.of(http.host()).filter(host -> !host.isEmpty()));
        } else if (probe instanceof HealthProbe.Grpc grpc) {
            json.writeStringField("kind", "GRPC");
            optional(json, "grpcService", Optional.of(grpc.service()).filter(name -> !name.isEmpty()));
        } else {
            json.writeStringField("kind", "TCP");
        }
        optional(json, "portName", Optional.of(check.portName()).filter(name -> !name.isEmpty()));
        json.writeBooleanField("tls", check.tls());
        json.writeNumberField("intervalMillis", check.interval().toMillis());
        json.writeNumberField("timeoutMillis", check.timeout().toMillis());
        json.writeNumberField("up", check.up());
        json.writeNumberField("down", check.down());
        if (check.hiddenUntilPass()) {
            json.writeBooleanField("hiddenUntilPass", true);
        }
        json.writeEndObject();
    }

    /** Omits unknown parts, and the whole field if all are unknown. */
    private static void locality(JsonGenerator json, Locality locality) throws IOException {
        if (locality.node().isEmpty()
                && locality.zone().isEmpty()
                && locality.region().isEmpty()) {
            return;
        }
        json.writeObjectFieldStart("locality");
        optional(json, "node", locality.node());
        optional(json, "zone", locality.zone());
        optional(json, "region", locality.region());
        json.writeEndObject();
    }

    static void registered(JsonGenerator json, RegistrationView registered, Optional<List<String>> actions)
            throws IOException {
        json.writeStartObject();
        registrationFields(json, registered, actions);
        json.writeEndObject();
    }

    /** Also writes the description, which would double the size of a listing. */
    static void registeredInFull(JsonGenerator json, RegistrationView registered, Optional<List<String>> actions)
            throws IOException {
        json.writeStartObject();
        registrationFields(json, registered, actions);
        Optional<String> description = DescriptionText.turtle(registered.tags(), Map.of());
        if (description.isPresent()) {
            json.writeStringField("description", description.get());
            texts(json, "otherTags", DescriptionText.otherTags(registered.tags()));
        }
        json.writeEndObject();
    }

    private static void registrationFields(
            JsonGenerator json, RegistrationView registered, Optional<List<String>> actions) throws IOException {
        fields(json, registered.effective());
        json.writeStringField("status", registered.status().name());
        json.writeStringField("ownStatus", registered.instance().status().name());
        if (registered.operatorStatus().isPresent()) {
            json.writeStringField(
                    "operatorStatus", registered.operatorStatus().get().name());
        }
        optional(json, "operatorReason", registered.operatorReason());
        optional(json, "operatorChangedBy", registered.overriddenBy());
        optionalMillis(json, "operatorChangedAtMillis", registered.overriddenAt());
        if (registered.weightInfo().isPresent()) {
            weightOverride(json, registered.weightInfo().get());
        }
        optionalMillis(json, "failingSinceMillis", registered.failingSince());
        if (registered.isChecked()) {
            HealthVerdict health = registered.health();
            // Generated clients reject a new constant, so a check without a result has only a reason.
            if (health.result() != HealthVerdict.Result.NOT_CHECKED) {
                json.writeStringField("health", health.result().name());
            }
            optional(json, "healthReason", Optional.of(health.reason()).filter(reason -> !reason.isEmpty()));
        }
        texts(json, "tags", registered.tags());
        json.writeNumberField("generation", registered.generation());
        json.writeNumberField("leaseMillis", registered.lease().toMillis());
        json.writeNumberField("leaseLeftMillis", registered.remaining().toMillis());
        json.writeBooleanField("persistent", registered.persistent());
        if (actions.isPresent()) {
            texts(json, "actions", actions.get());
        }
    }

    private static void weightOverride(JsonGenerator json, ListedInstance.WeightInfo override) throws IOException {
        json.writeObjectFieldStart("weightOverride");
        json.writeNumberField("ownWeight", override.ownWeight());
        optional(json, "reason", override.reason());
        optional(json, "changedBy", override.changedBy());
        optionalMillis(json, "changedAtMillis", override.changedAt());
        json.writeEndObject();
    }

    static void grant(JsonGenerator json, LeaseGrant grant) throws IOException {
        json.writeStartObject();
        json.writeStringField("instanceId", grant.instanceId().value());
        json.writeNumberField("generation", grant.generation());
        json.writeNumberField("leaseMillis", grant.lease().toMillis());
        json.writeNumberField("heartbeatMillis", grant.heartbeat().toMillis());
        json.writeBooleanField("persistent", grant.persistent());
        json.writeNumberField("copiesMade", grant.copiesMade());
        json.writeNumberField("copiesWanted", grant.copiesWanted());
        list(json, "warnings", grant.warnings(), JsonViews::warning);
        json.writeEndObject();
    }

    private static void warning(JsonGenerator json, TagWarning warning) throws IOException {
        json.writeStartObject();
        json.writeStringField("tag", warning.tag());
        json.writeStringField("message", warning.message());
        json.writeEndObject();
    }

    static void heartbeat(JsonGenerator json, HeartbeatResult result) throws IOException {
        json.writeStartObject();
        list(json, "unknown", result.unknown(), JsonViews::lease);
        list(json, "superseded", result.superseded(), JsonViews::lease);
        json.writeEndObject();
    }

    static void lease(JsonGenerator json, LeaseRef lease) throws IOException {
        json.writeStartObject();
        json.writeStringField("instanceId", lease.instanceId().value());
        json.writeNumberField("generation", lease.generation());
        json.writeEndObject();
    }

    static void byTag(JsonGenerator json, Map<String, List<InstanceView>> peers) throws IOException {
        json.writeArrayFieldStart("tags");
        for (Map.Entry<String, List<InstanceView>> each : peers.entrySet()) {
            json.writeStartObject();
            json.writeStringField("tag", each.getKey());
            peers(json, "instances", each.getValue());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    /** Writes the fields of a semantic result into the current object. */
    static void matches(JsonGenerator json, SemanticDiscoverResult found, boolean explained) throws IOException {
        json.writeArrayFieldStart("matches");
        for (SemanticDiscoverResult.Found each : found.found()) {
            Match match = each.match();
            json.writeStartObject();
            json.writeStringField("tag", match.tag());
            json.writeStringField("degree", match.degree().name());
            json.writeNumberField("distance", match.distance());
            if (explained) {
                texts(json, "explanation", match.explanation());
            }
            peers(json, "instances", each.peers());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeStringField("ontologyVersion", found.ontologyVersion());
        degraded(json, found);
        texts(json, "diagnostics", found.diagnostics());
    }

    static void degraded(JsonGenerator json, Degradable result) throws IOException {
        json.writeBooleanField("degraded", result.degraded());
        if (result.degraded()) {
            json.writeStringField("degradedReason", result.degradedReason().name());
        }
    }

    static void ontology(JsonGenerator json, OntologyInfo info) throws IOException {
        json.writeStartObject();
        json.writeStringField("iri", info.iri().value());
        json.writeStringField("contentHash", info.contentHash());
        json.writeNumberField("version", info.version());
        json.writeNumberField("triples", info.triples());
        json.writeNumberField("concepts", info.concepts());
        json.writeNumberField("properties", info.properties());
        optional(json, "changedBy", info.changedBy());
        optionalMillis(json, "changedAtMillis", info.changedAt());
        json.writeEndObject();
    }

    private static void optionalMillis(JsonGenerator json, String name, Optional<Instant> time) throws IOException {
        if (time.isPresent()) {
            json.writeNumberField(name, time.get().toEpochMilli());
        }
    }

    static void member(JsonGenerator json, Member member) throws IOException {
        json.writeStartObject();
        json.writeStringField("id", member.id());
        json.writeStringField("address", member.address().toString());
        json.writeStringField("state", member.state().name());
        json.writeNumberField("incarnation", member.incarnation());
        locality(json, member.locality());
        if (member.ringShare().isPresent()) {
            json.writeNumberField("ringShare", member.ringShare().getAsDouble());
        }
        if (member.commit().isPresent()) {
            json.writeStringField("commit", member.commit().get());
        }
        if (member.replicas().isPresent()) {
            json.writeStringField("replicas", member.replicas().get());
        }
        if (member.requestedReplicas().isPresent()) {
            json.writeStringField(
                    "requestedReplicas", member.requestedReplicas().get());
        }
        json.writeEndObject();
    }

    static void status(JsonGenerator json, NodeReport report, List<String> scopes) throws IOException {
        NodeStatus status = report.status();
        json.writeStartObject();
        json.writeStringField("id", status.id());
        json.writeStringField("version", status.version());
        json.writeBooleanField("ready", status.ready());
        if (status.hasMajority().isPresent()) {
            json.writeBooleanField("hasMajority", status.hasMajority().get());
        }
        json.writeNumberField("replicas", status.replicas());
        json.writeNumberField("tags", status.tags());
        json.writeNumberField("instances", status.instances());
        if (report.memory().isPresent()) {
            json.writeNumberField("bytes", report.memory().get().bytes());
            json.writeNumberField("bytesMax", report.memory().get().bytesMax());
        }
        json.writeStringField("ontologyVersion", status.ontologyVersion());
        json.writeNumberField("uptimeMillis", status.uptime().toMillis());
        texts(json, "scopes", scopes);
        if (status.clusterId().isPresent()) {
            json.writeStringField("clusterId", status.clusterId().get());
        }
        json.writeEndObject();
    }
}
