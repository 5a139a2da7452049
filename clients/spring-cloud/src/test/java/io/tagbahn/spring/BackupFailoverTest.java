// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.client.internal.hosts.RefusedHosts;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.DefaultRequest;
import org.springframework.cloud.client.loadbalancer.DefaultResponse;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.util.ClassUtils;
import org.springframework.web.servlet.function.ServerResponse;

/** The probes of Spring's load balancer, in virtual time. */
@Tag("extended")
class BackupFailoverTest {

    private static final int BACKUP = 9;

    private final AtomicLong nanos = new AtomicLong();
    private final List<ServiceInstance> best = IntStream.rangeClosed(1, 3)
            .<ServiceInstance>mapToObj(port -> TagbahnServiceInstance.of("pay", host("acme", port)))
            .toList();
    private final Ranking ranking = new Ranking(1, Map.of(), List.of(List.of(host("giro", BACKUP))));
    private final BackupFailover failover = new BackupFailover("pay", () -> ranking, RefusedHosts.NONE, nanos::get);

    private static Instance host(String service, int port) {
        return Instance.of(new ServiceName(service), HostPort.parse("127.0.0.1:" + port));
    }

    /** Returns the ports that have got the requests, except for the backup's. */
    private List<Integer> send(int count, Duration interval, boolean bestFails) {
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            nanos.addAndGet(interval.toNanos());
            List<ServiceInstance> candidates = failover.candidates(best, Set.of());
            DefaultResponse choice = new DefaultResponse(candidates.get(i % candidates.size()));
            int port = choice.getServer().getPort();
            Request<Object> request = new DefaultRequest<>();
            failover.onStartRequest(request, choice);
            failover.onComplete(
                    bestFails && port != BACKUP
                            ? new CompletionContext<>(
                                    CompletionContext.Status.FAILED, new IOException("reset"), request, choice)
                            : new CompletionContext<>(CompletionContext.Status.SUCCESS, request, choice, "paid"));
            if (port != BACKUP) {
                ports.add(port);
            }
        }
        return ports;
    }

    @Test
    void worksWithoutSpringMvc() throws IOException, ClassNotFoundException {
        List<URL> classPath = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!entry.contains("spring-webmvc")) {
                classPath.add(Path.of(entry).toUri().toURL());
            }
        }
        try (URLClassLoader loader =
                new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            assertThat(ClassUtils.isPresent(ServerResponse.class.getName(), loader))
                    .isFalse();
            Class<?> copy = loader.loadClass(getClass().getName());
            ReflectionSupport.invokeMethod(
                    ReflectionSupport.findMethod(copy, "rareRequestsProbeTheHostsInTurnAndReturnAfterASuccess")
                            .orElseThrow(),
                    ReflectionSupport.newInstance(copy));
        }
    }

    @Test
    void requestsThatNeverEndOpenTheBreakersAfterThirtySeconds() {
        for (int i = 0; i < 15; i++) {
            failover.onStartRequest(
                    new DefaultRequest<>(),
                    new DefaultResponse(failover.candidates(best, Set.of()).get(i % 3)));
        }

        nanos.set(Duration.ofSeconds(29).toNanos());
        assertThat(failover.candidates(best, Set.of())).isEqualTo(best);
        nanos.set(Duration.ofSeconds(30).toNanos());
        assertThat(failover.candidates(best, Set.of()))
                .extracting(ServiceInstance::getPort)
                .containsExactly(BACKUP);
    }

    @Test
    void rareRequestsProbeTheHostsInTurnAndReturnAfterASuccess() {
        Duration second = Duration.ofSeconds(1);
        assertThat(send(20, Duration.ZERO, true)).hasSize(15);

        assertThat(send(200, second, true)).containsExactly(1, 2, 3, 1);

        send(160, second, false);
        assertThat(send(30, second, false)).hasSize(30).containsOnly(1, 2, 3);
    }
}
