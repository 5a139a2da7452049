// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos;

import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Iri;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.RdfFormat;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Writes through each node of a mixed-version cluster and reads through all of them. */
final class MixedBuilds implements AutoCloseable {

    private static final Duration LEASE = Duration.ofMinutes(5);
    private static final Duration GONE_MAX = Duration.ofSeconds(5);
    private static final String WORK = "http://example.org/Work";
    private static final String FILM = "http://example.org/Film";
    private static final OntologyFile WORKS = new OntologyFile(
            new Iri("http://example.org/"),
            RdfFormat.TURTLE,
            ("<" + FILM + "> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <" + WORK + "> .")
                    .getBytes(StandardCharsets.UTF_8));

    /** Tag of an instance that is set to DRAINING at the start. The override must survive every upgrade. */
    private static final String DRAINED = "urn:mixed:drained";

    private final Map<ProcessNode, RegistryClient> clients = new LinkedHashMap<>();
    private final Map<String, Integer> reasons = new TreeMap<>();
    private int written;
    private int answers;
    private int wrong;
    private int failed;
    private int foundAfterwards;
    private int handedOutAgain;

    /** Uploads an ontology and overrides one instance's status. */
    MixedBuilds(ProcessCluster cluster, RegistryClient services) {
        cluster.nodes().forEach(node -> clients.put(node, node.client()));
        services.ontologies().put(WORKS);
        Instance drained = Instance.of(Fleet.service("drained"), Fleet.address(9_999));
        services.advertise(Requests.replace(drained, List.of(Tag.parse(DRAINED)), LEASE.multipliedBy(12)));
        services.setStatus(drained.id(), InstanceStatus.DRAINING, Optional.of("disk"));
    }

    /**
     * For each node: registers through it, reads through all nodes, then renews and deregisters through the next node.
     */
    void writeAndVerify() {
        List<RegistryClient> all = List.copyOf(clients.values());
        for (int i = 0; i < all.size(); i++) {
            written++;
            Instance instance = Instance.of(Fleet.service("mixed"), Fleet.address(1_000 + written));
            List<String> tags = List.of("urn:mixed:" + written, "urn:mixed:too:" + written, FILM);
            try {
                LeaseGrant grant = all.get(i)
                        .advertise(Requests.replace(
                                instance, tags.stream().map(Tag::parse).toList(), LEASE));
                clients.forEach((node, client) -> read(node, client, instance, tags));
                LeaseRef lease = new LeaseRef(grant.instanceId(), grant.generation());
                RegistryClient next = all.get((i + 1) % all.size());
                if (!next.heartbeat(List.of(lease)).unknown().isEmpty()) {
                    wrong++;
                    note("heartbeat reported an unknown lease", "the node after node " + i);
                }
                next.deregister(lease);
                clients.forEach((node, client) -> gone(node, client, tags.get(0)));
            } catch (RegistryException e) {
                failed++;
                note(e.toString(), "node " + i);
            }
        }
    }

    private void read(ProcessNode node, RegistryClient client, Instance instance, List<String> tags) {
        answers++;
        try {
            Map<String, List<Instance>> found = client.tagDiscover(tags).instances();
            SemanticAnswer works = client.semanticDiscover(WORK);
            boolean byTag =
                    tags.stream().allMatch(tag -> containsInstance(found.getOrDefault(tag, List.of()), instance));
            boolean byConcept =
                    works.matches().stream().anyMatch(match -> containsInstance(match.instances(), instance));
            if (!byTag || !byConcept) {
                wrong++;
                note("not found by " + (byTag ? "concept" : "tag"), node.id());
            }
        } catch (NoPeersAvailable e) {
            wrong++;
            note(e.toString(), node.id());
        } catch (RegistryException e) {
            failed++;
            note(e.toString(), node.id());
        }
        if (isFound(client, DRAINED)) {
            handedOutAgain++;
            note("drained instance returned", node.id());
        }
    }

    private static boolean containsInstance(List<Instance> found, Instance instance) {
        return found.stream().anyMatch(each -> each.id().equals(instance.id()));
    }

    private void gone(ProcessNode node, RegistryClient client, String tag) {
        if (!Waiting.until(() -> !isFound(client, tag), GONE_MAX)) {
            foundAfterwards++;
            note("found after it was deregistered", node.id());
        }
    }

    private static boolean isFound(RegistryClient client, String tag) {
        try {
            return !client.tagDiscover(tag)
                    .instances()
                    .getOrDefault(tag, List.of())
                    .isEmpty();
        } catch (RegistryException e) {
            return false;
        }
    }

    private void note(String what, String where) {
        reasons.merge(what + " at " + where, 1, Integer::sum);
    }

    List<String> reasons() {
        List<String> all = new ArrayList<>();
        reasons.forEach((reason, count) -> all.add(count + " times " + reason));
        return all;
    }

    Finding finding(String scenario) {
        return Finding.of(
                scenario,
                new Figures()
                        .with("what", "written through one node, read through every other")
                        .with("registrations", written)
                        .with("answers", answers)
                        .with("emptyOrWrong", wrong)
                        .with("failed", failed)
                        .with("foundAfterwards", foundAfterwards)
                        .with("drainedHandedOut", handedOutAgain),
                "in every mix of versions, all nodes return an instance once it is "
                        + "registered and drop it soon after it is deregistered",
                wrong == 0 && failed == 0 && foundAfterwards == 0 && handedOutAgain == 0);
    }

    @Override
    public void close() {
        clients.values().forEach(RegistryClient::close);
    }
}
