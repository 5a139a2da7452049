// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.edge.eureka.ResponseCache.Representation;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.service.gateway.MirroredInstance;
import io.tagbahn.server.sim.Seeds;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The log of changes, the warm-up and the cache, in virtual time. */
final class EurekaIndexTest {

    private static final HostPort ADDRESS = HostPort.parse("10.0.0.1:80");

    private final AtomicLong nanos = new AtomicLong();
    private final EurekaIndex index = new EurekaIndex(nanos::get, () -> 0);

    static MirroredInstance mirrored(Instance instance, List<String> tags) {
        Duration lease = Duration.ofSeconds(90);
        return new MirroredInstance(
                new RegistrationView(
                        instance, tags, 1_000, lease, lease, Optional.empty(), Optional.empty(), HealthVerdict.NONE),
                List.of());
    }

    private static MirroredInstance instance(String service, String id) {
        return mirrored(Instance.of(new ServiceName(service), ADDRESS).withId(new InstanceId(id)), List.of());
    }

    private void put(String service, String id) {
        index.apply(List.of(instance(service, id)), List.of());
    }

    private List<String> delta() {
        return index.snapshot().changes().orElseThrow().stream()
                .map(change -> change.action() + " " + change.instance().app() + " "
                        + change.instance().id())
                .toList();
    }

    @Test
    void theLogHasTheLatestChangeOfEachInstanceForThreeMinutes() {
        put("web", "old");
        put("web", "moved");
        nanos.addAndGet(EurekaIndex.WINDOW.toNanos());
        put("web", "old");
        put("api", "moved");
        assertThat(delta()).containsExactly("ADDED WEB old", "DELETED WEB moved", "ADDED API moved");

        long version = index.version();
        long deltaVersion = index.deltaVersion();
        nanos.incrementAndGet();
        assertThat(index.deltaVersion()).isGreaterThan(deltaVersion);
        assertThat(index.version()).isEqualTo(version);
        assertThat(delta()).containsExactly("DELETED WEB moved", "ADDED API moved");
    }

    @Seeds(count = 4)
    void indexThatFollowsChangesEqualsOneThatIsBuiltAtOnce(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Map<InstanceId, MirroredInstance> all = new HashMap<>();
        for (int step = 0; step < 500; step++) {
            List<MirroredInstance> updated = new ArrayList<>();
            List<InstanceId> removed = new ArrayList<>();
            for (int number : random.ints(3, 0, 10).distinct().toArray()) {
                InstanceId id = new InstanceId("i" + number);
                if (random.nextInt(3) == 0) {
                    removed.add(id);
                    all.remove(id);
                } else {
                    MirroredInstance next =
                            all.containsKey(id) && random.nextBoolean() ? all.get(id) : randomInstance(id, random);
                    updated.add(next);
                    all.put(id, next);
                }
            }
            index.apply(updated, removed);

            EurekaIndex fresh = new EurekaIndex(nanos::get, () -> 0);
            fresh.apply(List.copyOf(all.values()), List.of());
            List<EurekaInstance> expected = fresh.snapshot().instances();
            assertThat(index.snapshot().instances())
                    .as("seed %d, step %d", seed, step)
                    .containsExactlyInAnyOrderElementsOf(expected);
            assertThat(index.instancesOf("N0"))
                    .as("seed %d, step %d", seed, step)
                    .containsExactlyInAnyOrderElementsOf(expected.stream()
                            .filter(each -> each.app().equals("N0"))
                            .toList());
        }
    }

    /** Services and concepts have the same names, and a few instances have a weight. */
    private static MirroredInstance randomInstance(InstanceId id, SplittableRandom random) {
        Instance instance = Instance.of(new ServiceName("n" + random.nextInt(12)), ADDRESS)
                .withId(id)
                .withWeight(random.nextInt(8) == 0 ? 5 : Instance.WEIGHT_DEFAULT);
        List<String> concepts = random.ints(random.nextInt(3), 0, 12)
                .distinct()
                .mapToObj(i -> "n" + i)
                .toList();
        return new MirroredInstance(mirrored(instance, List.of()).registration(), concepts);
    }

    @Test
    void aLogThatOverflowsServesNoDeltaForAWholeWindow() {
        index.apply(
                IntStream.rangeClosed(0, EurekaIndex.CHANGES_MAX)
                        .mapToObj(i -> instance("web", "i" + i))
                        .toList(),
                List.of());
        nanos.addAndGet(EurekaIndex.WINDOW.toNanos() - 1);
        put("web", "late");
        assertThat(index.snapshot().changes()).isEmpty();
        nanos.incrementAndGet();
        assertThat(delta()).containsExactly("ADDED WEB late");
    }

    /** Starts a node that finds one lease, registered at 1,000 ms. */
    private WarmUp restart(long stoppedMillis, long startedMillis) {
        WarmUp warmUp = new WarmUp(
                Duration.ofSeconds(35),
                Optional.of(Instant.ofEpochMilli(stoppedMillis)),
                Instant.ofEpochMilli(startedMillis),
                nanos::get);
        warmUp.loaded(List.of(instance("web", "a")));
        return warmUp;
    }

    @Test
    void aRestartedNodeWaitsUnlessItsClusterHasKeptItsLeases() {
        restart(1_001, 2_000).check();
        restart(0, 36_001).check();

        WarmUp afterTheOthersRestartedToo = restart(999, 2_000);
        assertThatThrownBy(afterTheOthersRestartedToo::check).isInstanceOf(NotReady.class);
        nanos.addAndGet(Duration.ofSeconds(35).toNanos());
        afterTheOthersRestartedToo.check();
    }

    @Test
    void requestsThatQueueShareOneRenderingHoweverFastTheRegistryChanges() {
        List<Runnable> queue = new ArrayList<>();
        ResponseCache cache = new ResponseCache(queue::add);
        ResponseCache.Key key = new ResponseCache.Key(
                List.of(index), List.of("apps"), new Representation(true, true), Optional.empty());
        AtomicInteger renderings = new AtomicInteger();
        Runnable fetch = () -> cache.get(
                key, index::version, form -> form.render(new Element().put("count", renderings.incrementAndGet())));
        for (int round = 1; round <= 2; round++) {
            for (int i = 0; i < 10; i++) {
                put("web", round + "-" + i);
                fetch.run();
            }
            queue.forEach(Runnable::run);
            queue.clear();
            fetch.run();
            assertThat(queue).isEmpty();
            assertThat(renderings).hasValue(round);
        }
    }
}
