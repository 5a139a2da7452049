// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.calls.InstanceWatch;
import io.tagbahn.client.internal.calls.DeclaredSelection;
import io.tagbahn.model.InvalidArgument;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ResourceLoader;

/** The selections in {@code tagbahn.discovery.selections}, with one semantic copy for each reasoner. */
final class Selections implements AutoCloseable {

    static final String PROPERTY = "tagbahn.discovery.selections";

    private final RegistryClient registry;
    private final Map<String, DeclaredSelection> byId = new HashMap<>();
    private final Map<String, SemanticCopy> copies = new ConcurrentHashMap<>();

    /** @throws InvalidArgument if a document is unreadable or invalid, or a value does not fit its query */
    Selections(RegistryClient registry, Map<String, TagbahnProperties.Selection> config, ResourceLoader loader) {
        this.registry = registry;
        config.forEach((id, selection) -> byId.put(id, read(id, selection, loader)));
    }

    /** Spring ignores unknown keys, so a misspelt {@code reasoner} would silently select other instances. */
    static void rejectUnknownKeys(Environment environment) {
        Binder.get(environment)
                .bind(
                        PROPERTY,
                        Bindable.mapOf(String.class, TagbahnProperties.Selection.class),
                        new NoUnboundElementsBindHandler(BindHandler.DEFAULT, new UnboundElementsSourceFilter()));
    }

    private static DeclaredSelection read(String id, TagbahnProperties.Selection config, ResourceLoader loader) {
        Function<String, byte[]> documents =
                location -> Documents.read(location, DeclaredSelection.DOCUMENT_BYTES_MAX, loader);
        String reasoner = Objects.requireNonNullElse(config.reasoner(), DeclaredSelection.REASONER_DEFAULT);
        String query = config.sparql();
        try {
            return query == null
                    ? DeclaredSelection.concept(Objects.requireNonNull(config.concept()), reasoner, documents)
                    : DeclaredSelection.sparql(query, config.bind(), config.ties(), reasoner, documents);
        } catch (InvalidArgument e) {
            throw e.within(PROPERTY + "." + id);
        }
    }

    InstanceWatch watch(String id, InstanceWatch.Listener listener) {
        DeclaredSelection selection = Objects.requireNonNull(byId.get(id));
        SemanticCopy copy = copies.computeIfAbsent(
                selection.reasonerId(), reasoner -> SemanticCopy.of(registry, selection.reasoning()));
        return InstanceWatch.of(copy, selection.query(), listener);
    }

    /** Closes the copies. Close the watches first. */
    @Override
    public void close() {
        copies.values().forEach(SemanticCopy::close);
    }
}
