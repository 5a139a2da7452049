// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.calls.CallEvent;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.SpreadConfig;
import io.tagbahn.client.internal.hosts.InstanceChanges;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Locality;
import io.tagbahn.model.ServiceName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Applying a few changes has the same effect as going through the whole list. */
class HostRosterTest {

    private final long seed = Long.getLong("roster.seed", 1);
    private final Random random = new Random(seed);
    private final SteppedTime time = new SteppedTime(0);
    private final List<Instance> instances = new ArrayList<>();
    private int ports;

    private static Locality zone(int number) {
        return new Locality(Optional.empty(), Optional.of("zone-" + number), Optional.empty());
    }

    private Instance newInstance() {
        return Instance.of(new ServiceName("books"), HostPort.parse("10.0.0.1:" + ++ports))
                .withLocality(zone(random.nextInt(2)));
    }

    private HostRoster roster(List<CallEvent> events) {
        CallerConfig config =
                CallerConfig.defaults().withSpread(SpreadConfig.defaults().near(zone(0)));
        CallerCounters counters = new CallerCounters(events::add, Runnable::run);
        return new HostRoster(config, time, counters, new HostPool(config, time, () -> 0, counters));
    }

    private void change(List<Instance> removed) {
        int position = random.nextInt(instances.size());
        Instance instance = instances.get(position);
        switch (random.nextInt(7)) {
            case 0 -> instances.add(position, newInstance());
            case 1 -> instances.add(position, removed.isEmpty() ? newInstance() : removed.remove(removed.size() - 1));
            case 2 -> removed.add(instances.remove(position));
            case 3 -> instances.set(position, instance.withWeight(random.nextInt(2)));
            case 4 -> instances.set(position, instance.withLocality(zone(random.nextInt(2))));
            case 5 -> instances.set(position, newInstance().withId(instance.id()));
            default -> instances.add(random.nextInt(instances.size()), instances.remove(position));
        }
    }

    private static List<Set<Instance>> groups(HostRoster roster) {
        HostSet hosts = roster.hosts();
        return Stream.concat(hosts.tiers().stream(), Stream.of(hosts.all(), hosts.ejected()))
                .map(tier -> {
                    Set<Instance> members = IntStream.range(0, tier.size())
                            .mapToObj(place -> tier.host(place).instance())
                            .collect(Collectors.toSet());
                    assertThat(members.size()).isEqualTo(tier.size());
                    return members;
                })
                .toList();
    }

    @Test
    void repeatedObjectsAndCopiesGiveTheSameHostsAndEvents() {
        List<CallEvent> events = new ArrayList<>();
        List<CallEvent> expectedEvents = new ArrayList<>();
        HostRoster roster = roster(events);
        HostRoster expected = roster(expectedEvents);
        Stream.generate(this::newInstance).limit(200).forEach(instances::add);
        List<Instance> removed = new ArrayList<>();
        int smallChanges = 0;
        for (int step = 0; step < 300; step++) {
            List<Instance> before = List.copyOf(instances);
            IntStream.range(0, random.nextInt(4)).forEach(i -> change(removed));
            smallChanges += InstanceChanges.between(before, instances).isPresent() ? 1 : 0;
            roster.listed(HostList.of(instances, Ranking.NONE));
            expected.listed(HostList.of(
                    instances.stream()
                            .map(each -> each.withWeight(each.weight()))
                            .toList(),
                    Ranking.NONE));
            assertThat(groups(roster)).as("seed %d, step %d", seed, step).isEqualTo(groups(expected));
            time.pass(Duration.ofMillis(500));
        }
        assertThat(events).isNotEmpty().isEqualTo(expectedEvents);
        assertThat(smallChanges).isGreaterThan(200);
    }

    @Test
    void tooManyChangesAreNotListed() {
        Stream.generate(this::newInstance).limit(5_000).forEach(instances::add);
        int most = InstanceChanges.CHANGES_MAX;
        assertThat(InstanceChanges.between(instances, instances.subList(most - 1, 5_000)))
                .hasValue(new InstanceChanges(instances.subList(0, most - 1), List.of()));
        assertThat(InstanceChanges.between(instances, instances.subList(most, 5_000)))
                .isEmpty();
    }
}
