// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos;

import io.tagbahn.bench.chaos.fixture.CheckedService;
import io.tagbahn.bench.chaos.fixture.Finding;
import io.tagbahn.bench.chaos.fixture.Fleet;
import io.tagbahn.bench.chaos.fixture.MixedBuilds;
import io.tagbahn.bench.process.Launcher;
import io.tagbahn.bench.process.LocalCluster;
import io.tagbahn.bench.process.MemberViews;
import io.tagbahn.bench.process.NodeProcess;
import io.tagbahn.bench.process.Waiting;
import io.tagbahn.client.RegistryClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Performs a rolling upgrade from an earlier build under load, then rolls one node back and forward again. */
final class UpgradeScenario implements Scenario {

    /** More nodes than an instance has homes, so that each leave and join moves records. */
    private static final int NODES = 4;

    /** Fewer replicas than nodes, so that the two versions must query each other. */
    private static final int REPLICAS = 2;

    private static final int INSTANCES = 50;
    private static final int TAGS_EACH = 20;

    /** How long each mix of versions runs, so that anti-entropy takes place between them. */
    private static final Duration TOGETHER = Duration.ofSeconds(20);

    private static final Duration QUICK_TOGETHER = Duration.ofSeconds(2);
    private static final Duration AROUND = Duration.ofSeconds(2);

    @Override
    public String name() {
        return "upgrade";
    }

    @Override
    public boolean isShort() {
        return false;
    }

    @Override
    public List<Finding> run(ChaosRun run) {
        Optional<Launcher> earlier = run.earlier();
        if (earlier.isEmpty()) {
            return List.of(Finding.skipped(name(), "needs an earlier distribution; pass --from"));
        }
        try (LocalCluster cluster = run.cluster(earlier.get(), name(), run.nodesOr(NODES), REPLICAS);
                RegistryClient services = cluster.client();
                MixedBuilds mixed = new MixedBuilds(cluster, services);
                CheckedService checked = new CheckedService(services)) {
            Fleet fleet = Fleet.register(List.of(services), INSTANCES, TAGS_EACH);
            Duration together = run.quick() ? QUICK_TOGETHER : TOGETHER;
            LookupsMeanwhile meanwhile = new LookupsMeanwhile(name(), run, cluster, AROUND);
            List<Finding> findings = new ArrayList<>();
            mixed.writeAndVerify();
            findings.add(meanwhile.measure(fleet, REPLICAS, "all are upgraded, one after the other", (each, views) -> {
                // The first node is replaced twice, so that the new build also leaves nodes of the earlier one.
                replace(each.node(0), run.launcher(), views, mixed, together);
                for (NodeProcess node : each.nodes()) {
                    replace(node, run.launcher(), views, mixed, together);
                }
                return each.size() + 1;
            }));
            checked.register();
            findings.add(meanwhile.measure(fleet, REPLICAS, "one goes back, and forward again", (each, views) -> {
                NodeProcess node = each.node(0);
                replace(node, earlier.get(), views, mixed, together);
                replace(node, run.launcher(), views, mixed, together);
                return 2;
            }));
            mixed.reasons().forEach(run::report);
            findings.add(mixed.finding(name()));
            findings.add(checked.finding(name()));
            return Collections.unmodifiableList(findings);
        }
    }

    private static void replace(
            NodeProcess node, Launcher build, MemberViews views, MixedBuilds mixed, Duration together) {
        node.stop();
        node.build(build);
        node.start();
        node.awaitReady();
        views.awaitAgreement(MemberViews.AGREEMENT_MAX);
        mixed.writeAndVerify();
        Waiting.pause(together);
    }
}
