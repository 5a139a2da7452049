// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.edge.ConsulDirectory;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.service.RegistryMirror;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Answers the DNS domain from the index. DNS carries no token, so it reads as an anonymous caller. */
record ConsulLookups(String datacenter, RegistryMirror mirror, ConsulIndex index, Supplier<HostPort> advertised)
        implements ConsulDirectory {

    /** The service under which Consul lists its own servers. */
    private static final ServiceName SERVERS = new ServiceName("consul");

    @Override
    public CompletionStage<Collection<Instance>> service(String name, Optional<String> tag, Optional<String> port) {
        List<Topic> topics = Topic.named(name);
        if (name.equalsIgnoreCase(SERVERS.value()) && index.first(topics).isEmpty()) {
            return mirror.read(CallContext.NONE)
                    .thenApply(anonymous -> tag.isEmpty() && port.isEmpty()
                            ? List.of(Instance.of(SERVERS, advertised.get()).withWeight(1))
                            : List.of());
        }
        return existing(topics).thenApply(instances -> {
            Stream<ConsulInstance> selected = instances.stream()
                    .filter(instance -> instance.status() != CheckStatus.CRITICAL
                            && tag.map(instance::hasTag).orElse(true));
            return port.isEmpty()
                    ? selected.map(ConsulInstance::forDns).toList()
                    : selected.flatMap(instance -> atPort(instance, port.get())).toList();
        });
    }

    private static Stream<Instance> atPort(ConsulInstance of, String name) {
        Instance main = of.forDns();
        return of.instance().namedPorts().entrySet().stream()
                .filter(named -> named.getKey().equalsIgnoreCase(name))
                .map(named -> Instance.of(main.serviceName(), new HostPort(main.host(), named.getValue()))
                        .withWeight(main.weight()));
    }

    @Override
    public CompletionStage<Collection<Instance>> node(String name) {
        return existing(List.of(Topic.node(name)))
                .thenApply(instances -> instances.stream().min(NodeClaim.STRONGEST_FIRST).stream()
                        .map(any -> Instance.of(
                                        any.instance().serviceName(),
                                        new HostPort(
                                                any.node().address(),
                                                any.instance().port()))
                                .withMetadata(any.nodeMeta()))
                        .toList());
    }

    private CompletionStage<Collection<ConsulInstance>> existing(List<Topic> topics) {
        return mirror.read(CallContext.NONE).thenApply(anonymous -> {
            Collection<ConsulInstance> instances = index.first(topics);
            if (instances.isEmpty()) {
                throw new NotFound("nothing is registered as " + topics.get(0).name());
            }
            return instances;
        });
    }
}
