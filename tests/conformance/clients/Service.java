// SPDX-License-Identifier: Apache-2.0

import static java.util.stream.Collectors.joining;

import io.tagbahn.client.LeaseConfig;
import io.tagbahn.client.NodesConfig;
import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistrationListener;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.InstanceWatch;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Locality;
import io.tagbahn.model.ServiceName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Scanner;

/** The conformance scenario's service on the Java client. */
public final class Service {

    private Service() {}

    public static void main(String[] args) {
        Locality here = new Locality(Optional.empty(), Optional.ofNullable(System.getenv("ZONE")), Optional.empty());
        RegistryClientConfig config = RegistryClientConfig.fromEnvironment()
                .withNodes(NodesConfig.defaults().withHere(here))
                .withLease(LeaseConfig.defaults()
                        .withDuration(Duration.ofSeconds(Long.parseLong(args[1])))
                        .withStandby(true));
        Instance instance = Instance.of(new ServiceName(args[0]), HostPort.parse("127.0.0.1:9001"))
                .withId(new InstanceId(args[0]));
        try (RegistryClient registry = RegistryClient.connect(config);
                InstanceWatch watch =
                        InstanceWatch.of(registry, CallTarget.concept("payment"), found -> report("watch", found))) {
            Registration registration = registry.keepRegistered(instance, List.of(), RegistrationListener.NONE);
            registry.ontologies().addConcepts(registration, List.of("card-payment"));
            for (Scanner input = new Scanner(System.in); input.hasNextLine(); input.nextLine()) {
                report("lookup", registry.semanticDiscover("payment").instances());
            }
        }
    }

    private static void report(String kind, List<Instance> instances) {
        System.out.println(instances.stream().map(each -> each.id().value()).collect(joining(" ", kind + " ", "")));
    }
}
