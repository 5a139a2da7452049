// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos.history;

import io.tagbahn.bench.chaos.fixture.NetworkLab;
import io.tagbahn.bench.process.Commands;
import io.tagbahn.bench.process.Launcher;
import io.tagbahn.bench.process.LocalCluster;
import io.tagbahn.bench.process.MemberViews;
import io.tagbahn.bench.process.NodeClients;
import io.tagbahn.bench.process.NodeProcess;
import io.tagbahn.bench.process.Ports;
import io.tagbahn.bench.process.RunFailure;
import io.tagbahn.bench.process.Waiting;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Member;
import io.tagbahn.model.MemberState;
import io.tagbahn.model.RegistryException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The hosts of the {@code history} scenario, with as many means of injecting faults as this machine provides. */
public final class Testbed implements AutoCloseable {

    private static final int PORT = 21_300;
    private static final Duration POLL = Duration.ofMillis(100);

    /** An address at which one node runs at a time, and a client that is pinned to it. */
    static final class Host {
        final int number;
        final HostPort address;
        final HostPort dns;
        final HostPort debugger;
        final RegistryClient client;

        private final List<String> within;
        private volatile @Nullable NodeProcess node;
        private volatile boolean serving;
        private volatile long servingSinceNanos;
        private volatile boolean paused;
        private volatile long resumedNanos = System.nanoTime();

        /** @param sparePort the first of two more free ports */
        private Host(int number, HostPort address, int sparePort, List<String> within) {
            this.number = number;
            this.address = address;
            this.dns = new HostPort(address.host(), sparePort);
            this.debugger = new HostPort(address.host(), sparePort + 1);
            this.within = within;
            this.client = NodeClients.of(address);
        }

        /** The node that runs here, or ran here last. */
        NodeProcess node() {
            NodeProcess current = node;
            if (current == null) {
                throw new IllegalStateException("host " + number + " has never had a node");
            }
            return current;
        }

        /** Whether a process exists, even one that is starting, stopping or paused. */
        boolean isRunning() {
            NodeProcess current = node;
            return current != null && current.isRunning();
        }

        /** Whether the node has been ready, and neither stopped nor paused, for this long. */
        boolean hasServed(Duration duration) {
            return serving && System.nanoTime() - servingSinceNanos >= duration.toNanos();
        }

        void pause() {
            pausing(true);
            node().freeze();
        }

        void resume() {
            node().thaw();
            pausing(false);
        }

        /** Notes that the scenario begins or ends holding up the node, or one of its threads. */
        void pausing(boolean now) {
            resumedNanos = System.nanoTime();
            paused = now;
            serving(!now);
        }

        boolean wasPausedSince(long nanos) {
            return paused || resumedNanos - nanos > 0;
        }

        void serving(boolean now) {
            servingSinceNanos = System.nanoTime();
            serving = now;
        }
    }

    private final List<Host> hosts = new ArrayList<>();
    private final List<Long> pids = new ArrayList<>();
    private final Set<FaultKind> faults = EnumSet.noneOf(FaultKind.class);
    private final Map<FaultKind, String> leftOut = new EnumMap<>(FaultKind.class);
    private final Optional<FakeClocks> clocks;
    private final Optional<NetworkLab> lab;
    private final Launcher launcher;
    private final LocalCluster cluster;
    private final List<String> options;

    /** @param settings for every node, as {@code key=value} */
    public Testbed(Launcher launcher, Path folder, int hostCount, Set<FaultKind> wanted, List<String> settings) {
        faults.addAll(wanted);
        clocks = wanted.contains(FaultKind.SKEW) ? FakeClocks.find(folder) : Optional.empty();
        if (clocks.isEmpty()) {
            leaveOut(FaultKind.SKEW, "needs libfaketime");
        }
        if (!Commands.isInstalled("prlimit")) {
            leaveOut(FaultKind.DISK, "needs the command prlimit");
        }
        if (ModuleLayer.boot().findModule("jdk.jdi").isEmpty()) {
            leaveOut(FaultKind.STALL, "needs a JDK, for its debugger");
        }
        this.launcher = launcher;
        List<Integer> ports = Ports.free(2 * hostCount);
        lab = wanted.contains(FaultKind.PARTITION) ? openLab(hostCount) : Optional.empty();
        cluster = new LocalCluster(launcher, folder, List.of(), List.of());
        options = new ArrayList<>();
        settings.forEach(setting -> options.addAll(List.of("--set", setting)));
        if (lab.isPresent()) {
            options.addAll(List.of("--set", "cluster.plain=true", "--set", "access.mode=open"));
        }
        for (int number = 1; number <= hostCount; number++) {
            List<String> within = new ArrayList<>();
            String address = "127.0.0.1:" + ports.get(number - 1);
            if (lab.isPresent()) {
                within.addAll(lab.get().on(number));
                address = lab.get().address(number) + ":" + PORT;
            }
            if (clocks.isPresent()) {
                within.addAll(clocks.get().on(number));
            }
            hosts.add(new Host(number, HostPort.parse(address), ports.get(hostCount + number - 1), within));
        }
    }

    private Optional<NetworkLab> openLab(int hostCount) {
        Optional<String> obstacle = NetworkLab.obstacle();
        if (obstacle.isEmpty()) {
            try {
                return Optional.of(NetworkLab.open(hostCount));
            } catch (RunFailure | IllegalArgumentException e) {
                obstacle = Optional.of("cannot create the network: " + e.getMessage());
            }
        }
        leaveOut(FaultKind.PARTITION, obstacle.get());
        return Optional.empty();
    }

    private void leaveOut(FaultKind kind, String reason) {
        if (faults.remove(kind)) {
            leftOut.put(kind, reason);
        }
    }

    /** The wanted faults that this machine provides. */
    public Set<FaultKind> faults() {
        return faults;
    }

    /** The other wanted faults, each with the reason. */
    public Map<FaultKind, String> leftOut() {
        return leftOut;
    }

    public List<Host> hosts() {
        return hosts;
    }

    Host host(int number) {
        return hosts.get(number - 1);
    }

    List<Host> serving() {
        return hosts.stream().filter(host -> host.hasServed(Duration.ZERO)).toList();
    }

    NetworkLab lab() {
        return lab.orElseThrow();
    }

    FakeClocks clocks() {
        return clocks.orElseThrow();
    }

    /** Starts a cluster on the first hosts. */
    public void startCluster(int nodes) {
        List<Host> first = hosts.subList(0, nodes);
        for (Host host : first) {
            install(host);
            start(host, host.number == 1 ? List.of() : List.of(host(1)));
        }
        first.forEach(this::awaitReady);
        awaitAgreement();
    }

    /** Puts a node with a new id and no data on a host. */
    void install(Host host) {
        clocks.ifPresent(each -> each.set(host.number, Duration.ZERO));
        host.node = cluster.add(host.address, host.within);
        if (faults.contains(FaultKind.STALL)) {
            List<String> jvm = new ArrayList<>(launcher.jvm());
            jvm.add("-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,quiet=y,address=" + host.debugger);
            host.node().build(launcher.withJvm(jvm));
        }
    }

    public void start(Host host, List<Host> seeds) {
        List<String> all = new ArrayList<>(options);
        all.addAll(List.of("--set", "dns.listen=" + host.dns));
        seeds.forEach(seed -> all.addAll(List.of("--seed", seed.address.toString())));
        host.node().options(all);
        host.node().start();
        pids.add(host.node().pid());
    }

    void awaitReady(Host host) {
        host.node().awaitReady();
        host.serving(true);
    }

    void wipe(Host host) {
        cluster.forget(host.node());
    }

    /** Waits until every serving node is ready and lists exactly the serving nodes as members. */
    void awaitAgreement() {
        List<Host> members = serving();
        Set<String> ids = members.stream().map(host -> host.node().id()).collect(Collectors.toSet());
        Waiting.orFail(
                "membership to converge on " + ids,
                () -> {
                    Waiting.pause(POLL);
                    return members.stream().allMatch(host -> agrees(host, ids));
                },
                MemberViews.AGREEMENT_MAX);
    }

    private static boolean agrees(Host host, Set<String> ids) {
        if (!host.isRunning()) {
            throw new RunFailure(host.node().id() + " exited unexpectedly");
        }
        try {
            List<Member> members = host.client.members().stream()
                    .filter(member -> member.state() != MemberState.DEAD && member.state() != MemberState.LEFT)
                    .toList();
            return members.size() == ids.size()
                    && members.stream()
                            .allMatch(member -> member.state() == MemberState.ALIVE && ids.contains(member.id()))
                    && host.client.status().ready();
        } catch (RegistryException e) {
            return false;
        }
    }

    @Override
    public void close() {
        try {
            cluster.close();
            hosts.forEach(host -> host.client.close());
            clocks.ifPresent(each -> pids.forEach(each::cleanUpAfter));
        } finally {
            lab.ifPresent(NetworkLab::close);
        }
    }
}
