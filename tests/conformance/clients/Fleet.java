// SPDX-License-Identifier: Apache-2.0

import io.tagbahn.client.LeaseConfig;
import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistrationListener;
import io.tagbahn.client.RegistrationState;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.TlsConfig;
import io.tagbahn.client.TokenSource;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.InstanceWatch;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;

/** The Java clients of bench/overload. For each line of input, it prints how many of them have a confirmed lease. */
public final class Fleet {

    private Fleet() {}

    public static void main(String[] args) {
        int clients = Integer.parseInt(args[0]);
        RegistryClientConfig config = RegistryClientConfig.defaults()
                .withRegistries(System.getenv("TAGBAHN_REGISTRY"))
                .withTls(TlsConfig.trusting(Path.of(System.getenv("TAGBAHN_TLS_CA"))))
                .withToken(TokenSource.file(Path.of(System.getenv("TAGBAHN_TOKEN_FILE"))))
                .withLease(LeaseConfig.defaults().withDuration(Duration.ofSeconds(Long.parseLong(args[1]))));
        List<Registration> registrations = new ArrayList<>();
        for (int number = 0; number < clients; number++) {
            RegistryClient registry = RegistryClient.connect(config);
            Instance instance = Instance.of(new ServiceName("service-" + number), HostPort.parse("127.0.0.1:9001"));
            registrations.add(registry.keepRegistered(instance, List.of(), RegistrationListener.NONE));
            InstanceWatch.of(registry, CallTarget.named("service-" + (number + 1) % clients), found -> {});
        }
        for (Scanner input = new Scanner(System.in); input.hasNextLine(); input.nextLine()) {
            System.out.println(registrations.stream()
                    .filter(registration -> registration.state() == RegistrationState.REGISTERED)
                    .count());
        }
    }
}
