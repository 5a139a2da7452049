// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.gossip;

import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.LinkReport;
import io.tagbahn.server.cluster.view.MemberSettings;
import io.tagbahn.server.cluster.view.NodeStage;
import io.tagbahn.server.cluster.view.ReplicaPlan;
import io.tagbahn.server.swim.MemberView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The latest member list and this node's own stage and settings. Thread-safe. */
public final class Roster {

    private static final String STAGE = "stage";
    private static final String COMMIT = "commit";
    private static final String REPLICAS = "replicas";
    private static final String SETTINGS = "settings";
    private static final String PLAN = "plan";
    private static final Map<String, NodeStage> STAGES = Arrays.stream(NodeStage.values())
            .collect(Collectors.toUnmodifiableMap(Roster::encode, Function.identity()));

    private final ClusterMember self;
    private List<ClusterMember> members;
    private NodeStage stage;
    private MemberSettings settings;
    private LinkReport links = LinkReport.HEALTHY;

    public Roster(ClusterMember self) {
        this.self = self;
        this.stage = self.stage();
        this.settings = self.settings();
        this.members = List.of(self);
    }

    private static String encode(NodeStage stage) {
        return stage.name().toLowerCase(Locale.ROOT);
    }

    /** Returns this node's gossip metadata: its stage, its release and commit, its settings and the state of its connections. */
    public synchronized Map<String, String> ownMetadata() {
        Map<String, String> metadata = new HashMap<>(Map.of(STAGE, encode(stage), SETTINGS, settings.digests()));
        metadata.put(ReleaseCheck.KEY, Release.CURRENT.toString());
        metadata.putAll(links.format());
        self.commit().ifPresent(commit -> metadata.put(COMMIT, commit));
        settings.replicas().ifPresent(replicas -> metadata.put(REPLICAS, ReplicaPlan.formatNumber(replicas)));
        settings.plan().ifPresent(plan -> metadata.put(PLAN, plan.format()));
        return metadata;
    }

    public synchronized List<ClusterMember> members() {
        return members;
    }

    public synchronized void announce(NodeStage newStage) {
        stage = newStage;
        members = members.stream()
                .map(member -> member.id().equals(self.id()) ? member.withStage(newStage) : member)
                .toList();
    }

    public synchronized void announce(ReplicaPlan plan) {
        settings = settings.withPlan(plan);
        members = members.stream()
                .map(member -> member.id().equals(self.id()) ? member.withSettings(settings) : member)
                .toList();
    }

    public synchronized void announce(LinkReport report) {
        links = report;
    }

    public synchronized void update(List<MemberView> views) {
        List<ClusterMember> seen = new ArrayList<>(views.size());
        for (MemberView view : views) {
            boolean me = view.id().equals(self.id());
            seen.add(new ClusterMember(
                    view.id(),
                    view.record().api(),
                    view.record().gossip(),
                    view.record().locality(),
                    view.record().weight(),
                    me ? stage : stage(view.record().metadata()),
                    view.state(),
                    view.incarnation(),
                    Optional.ofNullable(view.record().metadata().get(COMMIT)),
                    me ? settings : settings(view.record().metadata()),
                    LinkReport.parse(view.record().metadata())));
        }
        members = List.copyOf(seen);
    }

    private static MemberSettings settings(Map<String, String> metadata) {
        return new MemberSettings(
                ReplicaPlan.parseNumber(metadata.getOrDefault(REPLICAS, "")),
                ReplicaPlan.parse(metadata.getOrDefault(PLAN, "")),
                metadata.getOrDefault(SETTINGS, ""));
    }

    /** A member with a missing or unknown stage counts as joining, so it is not asked for data. */
    private static NodeStage stage(Map<String, String> metadata) {
        return STAGES.getOrDefault(metadata.getOrDefault(STAGE, ""), NodeStage.JOINING);
    }
}
