// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.tagbahn.model.Instance;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads the gRPC service config from instance metadata. If instances differ, the most common config wins. */
final class ServiceConfig {

    /** The metadata key that holds the service config as JSON. */
    static final String KEY = "grpc.service-config";

    private ServiceConfig() {}

    /** Returns the most common config, or empty if no instance has one. */
    static Optional<String> text(List<Instance> instances) {
        Map<String, Integer> votes = new TreeMap<>();
        instances.forEach(instance -> {
            String text = instance.metadata().get(KEY);
            if (text != null) {
                votes.merge(text, 1, Integer::sum);
            }
        });
        return votes.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
    }

    /** Returns the parsed config, or null to use the channel's default. */
    static NameResolver.@Nullable ConfigOrError parsed(
            List<Instance> instances, NameResolver.ServiceConfigParser parser) {
        Optional<String> text = text(instances);
        return text.isEmpty() ? null : parsed(text.get(), parser);
    }

    private static NameResolver.ConfigOrError parsed(String text, NameResolver.ServiceConfigParser parser) {
        try {
            JsonElement json = JsonParser.parseString(text);
            if (json.isJsonObject()) {
                @SuppressWarnings("unchecked") // numbers, strings, lists and maps, as gRPC expects
                Map<String, ?> map = new Gson().fromJson(json, Map.class);
                return parser.parseServiceConfig(map);
            }
            return refused("must be a JSON object");
        } catch (JsonParseException e) {
            return refused(String.valueOf(e.getMessage()));
        }
    }

    private static NameResolver.ConfigOrError refused(String why) {
        return NameResolver.ConfigOrError.fromError(
                Status.UNAVAILABLE.withDescription("invalid service config in metadata key " + KEY + ": " + why));
    }
}
