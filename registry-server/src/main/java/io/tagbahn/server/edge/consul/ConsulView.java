// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.Instance;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.service.gateway.Finding;
import io.tagbahn.server.service.gateway.RegistryMirror;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The index of one namespace as one reader may see it. The routes that read have no other access to the index. */
final class ConsulView {

    private final ConsulIndex index;
    private final RegistryMirror.Viewer viewer;

    ConsulView(ConsulIndex index, RegistryMirror.Viewer viewer) {
        this.index = index;
        this.viewer = viewer;
    }

    RegistryMirror.Viewer viewer() {
        return viewer;
    }

    /** Returns the available instances that a lookup of a name finds in the first of the views that has any. */
    static Stream<Instance> available(List<ConsulView> views, RecordedQuery query) {
        if (!(query.base() instanceof RecordedQuery.ConsulName named)) {
            return Stream.empty();
        }
        Function<ConsulView, Stream<Instance>> available = view -> view.first(Topic.named(named.name()))
                .filter(each -> each.isAvailable() && ConsulRules.selects(named, each))
                .map(each -> each.registration().effective());
        return available.apply(RegistryMirror.Viewer.answering(views, available));
    }

    /** Classifies a read of topics that has selected no instance. A service hides the concept of the same name. */
    Finding nothingIn(List<Topic> topics) {
        boolean mayBeConcept = topics.stream().anyMatch(topic -> topic.kind() == Topic.Kind.CONCEPT)
                && topics.stream()
                        .noneMatch(topic -> topic.kind() == Topic.Kind.SERVICE
                                && in(topic).findAny().isPresent());
        return mayBeConcept ? Finding.NOTHING_BY_CONCEPT : Finding.NOTHING;
    }

    /** Returns the instances of the first topic in which the reader may see any. */
    Stream<ConsulInstance> first(List<Topic> topics) {
        for (Topic topic : topics) {
            if (in(topic).findAny().isPresent()) {
                return in(topic);
            }
        }
        return Stream.empty();
    }

    /** Returns the instances of a topic, sorted by instance id. */
    Stream<ConsulInstance> in(Topic topic) {
        if (viewer.limitedToken().isEmpty()) {
            return index.in(topic).stream();
        }
        return index.in(topic).stream()
                .flatMap(instance -> instance.visibleTo(viewer).stream())
                // An instance may offer a concept only through a tag that is hidden.
                .filter(instance -> topic.kind() != Topic.Kind.CONCEPT
                        || instance.concepts().stream().anyMatch(name -> topic.equals(new Topic(topic.kind(), name))));
    }

    /** Returns, for each node in which the reader may see an instance, at least the visible one with the strongest claim. */
    Stream<ConsulInstance> nodeClaimants() {
        return index.nodes().stream()
                .flatMap(strongest -> strongest
                        .visibleTo(viewer)
                        .map(Stream::of)
                        .orElseGet(() -> in(Topic.node(strongest.nodeName()))));
    }

    /** Returns the instance that a service id means to a reader at a node. The reader's own services come first. */
    Optional<ConsulInstance> named(String node, Topic id, OwnServices own) {
        Predicate<ConsulInstance> isVisible =
                instance -> instance.visibleTo(viewer).isPresent();
        return Stream.of(isVisible.and(own::contains), isVisible)
                .flatMap(isOwn -> new ConsulIds(index, isOwn).find(node, id, elsewhere -> true).stream())
                .findFirst()
                .flatMap(instance -> instance.visibleTo(viewer));
    }
}
