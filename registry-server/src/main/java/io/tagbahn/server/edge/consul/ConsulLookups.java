// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.Host;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.NotFound;
import io.tagbahn.server.edge.ConsulDirectory;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.service.RegistryMirror;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Answers the DNS domain from the index. DNS carries no token, so it reads as an anonymous caller. */
record ConsulLookups(String datacenter, RegistryMirror mirror, ConsulIndex index) implements ConsulDirectory {

    @Override
    public CompletionStage<Collection<Instance>> service(String name, Optional<String> tag) {
        return existing(Topic.named(name))
                .thenApply(instances -> instances.stream()
                        .filter(instance -> instance.status() != CheckStatus.CRITICAL
                                && tag.map(instance::hasTag).orElse(true))
                        .map(ConsulInstance::forDns)
                        .toList());
    }

    @Override
    public CompletionStage<Collection<Instance>> node(String name) {
        return existing(List.of(Topic.node(name)))
                .thenApply(instances -> instances.stream()
                        .limit(1)
                        .map(any -> Instance.of(
                                any.instance().serviceName(),
                                new HostPort(
                                        Host.parse(any.nodeAddress()),
                                        any.instance().port())))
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
