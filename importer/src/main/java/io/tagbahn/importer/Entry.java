// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer;

import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Tag;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** An instance with its tags, in a form that is equal at the source and in a listing of its copy. */
public record Entry(Instance instance, List<Tag> tags) {

    public Entry {
        instance = instance.withNamespace(Namespace.DEFAULT);
        Map<String, Tag> sorted = new TreeMap<>(Tag.SPELLING_ORDER);
        tags.forEach(tag -> sorted.put(tag.spelling(), tag));
        sorted.remove(instance.serviceName().value());
        tags = List.copyOf(sorted.values());
    }

    public static Entry of(RegisterRequest request) {
        return new Entry(request.instance(), request.tags());
    }

    public static Entry of(ListedInstance listed) {
        return new Entry(listed.instance(), Tag.parseAll("tags", listed.tags()))
                .without(ImportMetadata.CONTACT)
                .without(ImportMetadata.UNCONFIRMED);
    }

    public InstanceId id() {
        return instance.id();
    }

    public Optional<String> metadata(String key) {
        return Optional.ofNullable(instance.metadata().get(key));
    }

    /** @throws InvalidArgument if the metadata becomes too large */
    public Entry with(String key, String value) {
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        metadata.put(key, value);
        return new Entry(instance.withMetadata(metadata), tags);
    }

    public Entry without(String key) {
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        return metadata.remove(key) == null ? this : new Entry(instance.withMetadata(metadata), tags);
    }
}
