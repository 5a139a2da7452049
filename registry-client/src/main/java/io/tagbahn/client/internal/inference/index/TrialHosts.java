// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.index;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.internal.description.DescriptionText;
import io.tagbahn.semantics.internal.description.NamedParts;
import io.tagbahn.semantics.internal.description.OwnedIri;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The hosts of a namespace as they would be if some descriptions were registered. The hosts of a provider take its
 * new description, and keep their other tags. A description that no host takes gets a stand-in. Immutable.
 */
public final class TrialHosts {

    /** The host of every stand-in. RFC 6761 reserves the domain. */
    public static final String UNREGISTERED = "unregistered.invalid";

    private final Map<InstanceId, ListedInstance> hosts = new LinkedHashMap<>();
    private final Map<String, List<InstanceId>> idsByName = new LinkedHashMap<>();

    /** @param descriptions by their names, which become the ids of the stand-ins */
    public TrialHosts(List<ListedInstance> registered, Map<String, Description> descriptions, Namespace namespace) {
        registered.forEach(host -> hosts.put(host.instance().id(), host));
        Set<String> replaced = new HashSet<>();
        descriptions.forEach((name, description) -> {
            Optional<String> provider = providerOf(description);
            List<String> tags = description.tags().stream().map(Tag::spelling).toList();
            // A second description of a provider is another version, which runs beside the first.
            List<InstanceId> ids =
                    provider.isPresent() && replaced.add(provider.get()) ? replace(provider.get(), tags) : List.of();
            idsByName.put(name, ids.isEmpty() ? List.of(addStandIn(name, tags, namespace)) : ids);
        });
    }

    /** Returns the original IRI of a description's provider, unless that is relative or a blank node. */
    public static Optional<String> providerOf(Description description) {
        return OwnedIri.parse(description.provider().value())
                .map(OwnedIri::originalProvider)
                .filter(provider -> !OwnedIri.isUnnamed(provider));
    }

    private List<InstanceId> replace(String provider, List<String> newTags) {
        List<InstanceId> changed = new ArrayList<>();
        hosts.replaceAll((id, host) -> {
            Set<String> old = tagsOf(provider, host.tags());
            if (old.isEmpty()) {
                return host;
            }
            Set<String> tags = new TreeSet<>(host.tags());
            tags.removeAll(old);
            tags.addAll(newTags);
            changed.add(id);
            return listed(host.instance(), tags);
        });
        return changed;
    }

    /** Returns the tags with which a host offers a provider: its description, or else plain tags about it. */
    private static Set<String> tagsOf(String provider, List<String> tags) {
        Set<String> own = new HashSet<>();
        Set<String> ofOthers = new HashSet<>();
        tags.stream()
                .flatMap(tag -> OwnedIri.subjectOf(tag).filter(OwnedIri::isProvider).stream())
                .distinct()
                .forEach(version -> (version.originalProvider().equals(provider) ? own : ofOthers)
                        .addAll(DescriptionText.tagsOf(version.description(), tags)));
        if (own.isEmpty()) {
            List<String> plain = tags.stream()
                    .filter(tag -> tag.equals(provider) || tag.startsWith("<" + provider + "> "))
                    .toList();
            // Any other host that states something about the provider is a third party.
            if (plain.stream().anyMatch(tag -> tag.equals(provider) || NamedParts.isType(tag))) {
                own.addAll(plain);
            }
        }
        own.removeAll(ofOthers);
        return own;
    }

    private InstanceId addStandIn(String name, List<String> tags, Namespace namespace) {
        // Each needs a service of its own, because that is all that tells providers without an IRI apart.
        ServiceName service = new ServiceName("description-" + (idsByName.size() + 1));
        Instance standIn = Instance.of(service, HostPort.parse(UNREGISTERED + ":1"))
                .withId(new InstanceId(name))
                .withNamespace(namespace);
        hosts.put(standIn.id(), listed(standIn, tags));
        return standIn.id();
    }

    private static ListedInstance listed(Instance instance, Collection<String> tags) {
        return new ListedInstance(
                instance,
                List.copyOf(tags),
                /* failing= */ false,
                Optional.empty(),
                0,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    public List<ListedInstance> all() {
        return List.copyOf(hosts.values());
    }

    /** Returns the hosts of a service, or else of a description. A file's directory and extension are optional. */
    public List<ListedInstance> named(String name) {
        List<ListedInstance> ofService = hosts.values().stream()
                .filter(host -> host.instance().serviceName().value().equals(name))
                .toList();
        if (!ofService.isEmpty()) {
            return ofService;
        }
        Set<InstanceId> ids = new HashSet<>(idsByName.getOrDefault(name, List.of()));
        if (ids.isEmpty()) {
            idsByName.forEach((path, ofFile) -> {
                String file = path.replaceFirst(".*[/\\\\]", "");
                if (name.equals(file) || name.equals(file.replaceFirst("\\.[^.]*$", ""))) {
                    ids.addAll(ofFile);
                }
            });
        }
        return hosts.values().stream()
                .filter(host -> ids.contains(host.instance().id()))
                .toList();
    }
}
