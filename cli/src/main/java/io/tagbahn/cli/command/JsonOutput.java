// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.tagbahn.model.Instance;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.Member;
import io.tagbahn.model.NodeStatus;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.util.Collection;
import java.util.Optional;
import java.util.TreeMap;

/** The JSON output of the commands. Field names and constants follow the IDL; absent values are null. */
final class JsonOutput {

    /** Ring shares are rounded because the digits printed for a double depend on the JDK. */
    private static final int SHARE_DECIMALS = 6;

    private JsonOutput() {}

    static JsonObject of(NodeStatus status) {
        JsonObject document = new JsonObject();
        document.addProperty("id", status.id());
        document.addProperty("version", status.version());
        document.addProperty("ready", status.ready());
        status.hasMajority().ifPresent(has -> document.addProperty("hasMajority", has));
        document.addProperty("replicas", status.replicas());
        document.addProperty("tags", status.tags());
        document.addProperty("instances", status.instances());
        document.addProperty("ontologyVersion", status.ontologyVersion());
        document.addProperty("uptimeMillis", status.uptime().toMillis());
        status.clusterId().ifPresent(id -> document.addProperty("clusterId", id));
        return document;
    }

    static JsonObject of(Member member) {
        JsonObject document = new JsonObject();
        document.addProperty("id", member.id());
        document.addProperty("address", member.address().toString());
        document.addProperty("state", member.state().name());
        document.addProperty("incarnation", member.incarnation());
        document.add("zone", text(member.locality().zone()));
        document.add(
                "ringShare",
                member.ringShare().isPresent()
                        ? new JsonPrimitive(
                                BigDecimal.valueOf(member.ringShare().getAsDouble())
                                        .setScale(SHARE_DECIMALS, RoundingMode.HALF_EVEN)
                                        .stripTrailingZeros())
                        : JsonNull.INSTANCE);
        document.add("commit", text(member.commit()));
        document.add("replicas", text(member.replicas()));
        document.add("requestedReplicas", text(member.requestedReplicas()));
        return document;
    }

    /** @param tags the number of tags, excluding the service name */
    static JsonObject of(LeaseGrant grant, int tags, long millis) {
        JsonObject document = new JsonObject();
        document.addProperty("instanceId", grant.instanceId().value());
        document.addProperty("generation", grant.generation());
        document.addProperty("leaseMillis", grant.lease().toMillis());
        if (grant.persistent()) {
            document.addProperty("persistent", true);
        }
        document.addProperty("copiesMade", grant.copiesMade());
        document.addProperty("copiesWanted", grant.copiesWanted());
        document.addProperty("tags", tags);
        document.addProperty("millis", millis);
        return document;
    }

    static JsonObject of(Instance instance) {
        JsonObject document = new JsonObject();
        document.addProperty("id", instance.id().value());
        if (!instance.namespace().isDefault()) {
            document.addProperty("namespace", instance.namespace().name());
        }
        document.addProperty("service", instance.serviceName().value());
        document.addProperty("host", instance.host().toString());
        document.addProperty("port", instance.port());
        document.add("zone", text(instance.locality().zone()));
        document.addProperty("weight", instance.weight());
        document.addProperty("status", instance.status().name());
        document.add("node", text(instance.locality().node()));
        document.add("region", text(instance.locality().region()));
        JsonObject ports = new JsonObject();
        new TreeMap<>(instance.namedPorts()).forEach(ports::addProperty);
        document.add("namedPorts", ports);
        JsonObject metadata = new JsonObject();
        new TreeMap<>(instance.metadata()).forEach(metadata::addProperty);
        document.add("metadata", metadata);
        return document;
    }

    static JsonObject of(ListedInstance listed) {
        JsonObject document = of(listed.instance());
        document.addProperty("failing", listed.failing());
        document.add("reason", text(listed.reason()));
        document.add("tags", strings(listed.tags()));
        document.add(
                "statusOverride",
                listed.statusOverride().<JsonElement>map(JsonOutput::of).orElse(JsonNull.INSTANCE));
        document.add(
                "weightOverride",
                listed.weightOverride().<JsonElement>map(JsonOutput::of).orElse(JsonNull.INSTANCE));
        document.addProperty(
                "failingSinceMillis",
                listed.failingSince().map(Instant::toEpochMilli).orElse(null));
        return document;
    }

    private static JsonObject of(ListedInstance.OverrideInfo override) {
        JsonObject document = new JsonObject();
        document.addProperty("status", override.status().name());
        document.add("reason", text(override.reason()));
        document.add("changedBy", text(override.changedBy()));
        document.addProperty(
                "changedAtMillis",
                override.changedAt().map(Instant::toEpochMilli).orElse(null));
        return document;
    }

    private static JsonObject of(ListedInstance.WeightInfo override) {
        JsonObject document = new JsonObject();
        document.addProperty("ownWeight", override.ownWeight());
        document.add("reason", text(override.reason()));
        document.add("changedBy", text(override.changedBy()));
        document.addProperty(
                "changedAtMillis",
                override.changedAt().map(Instant::toEpochMilli).orElse(null));
        return document;
    }

    static JsonArray strings(Collection<String> values) {
        JsonArray array = new JsonArray(values.size());
        values.forEach(array::add);
        return array;
    }

    private static JsonElement text(Optional<String> value) {
        return value.<JsonElement>map(JsonPrimitive::new).orElse(JsonNull.INSTANCE);
    }
}
