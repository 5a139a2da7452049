// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.gossip.MembershipStore;
import io.tagbahn.server.swim.ClusterId;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists the node's cluster id, its SWIM incarnation, and the addresses of known members, one per line.
 *
 * <p>Failed writes are retried, and I/O errors never stop the node: other members correct a stale incarnation, and
 * seeds lead back to the cluster and its id.
 */
public final class MemberFiles implements MembershipStore {

    static final String CLUSTER_ID = "cluster-id";
    static final String INCARNATION = "incarnation";
    static final String PEERS = "peers";

    private static final Logger log = LoggerFactory.getLogger(MemberFiles.class);

    /** Further lines are ignored. */
    private static final int PEERS_MAX = 256;

    private final DiskWriter writer;
    private final StoredFile clusterId;
    private final StoredFile incarnation;
    private final StoredFile peers;

    public MemberFiles(DataDirectory directory) {
        this.writer = directory.writer();
        this.clusterId = directory.stored(CLUSTER_ID, DiskWriter.Content.MEMBERS);
        this.incarnation = directory.stored(INCARNATION, DiskWriter.Content.MEMBERS);
        this.peers = directory.stored(PEERS, DiskWriter.Content.MEMBERS);
    }

    @Override
    public Optional<ClusterId> clusterId() {
        Optional<ClusterId> id =
                ClusterId.parse(String.join("\n", read(clusterId)).strip());
        if (id.isEmpty() && Files.exists(clusterId.path())) {
            log.warn(
                    "{} does not contain a cluster id; this node takes the id of the cluster that it joins",
                    clusterId.path());
        }
        return id;
    }

    @Override
    public void saveClusterId(ClusterId id) {
        replace(clusterId, id + "\n");
    }

    @Override
    public long incarnation() {
        List<String> lines = read(incarnation);
        try {
            return lines.isEmpty() ? 0 : Math.max(0, Long.parseLong(lines.get(0).strip()));
        } catch (NumberFormatException e) {
            log.warn("{} does not contain a number; starting at incarnation 0", incarnation.path());
            return 0;
        }
    }

    @Override
    public void saveIncarnation(long kept) {
        replace(incarnation, kept + "\n");
    }

    @Override
    public List<HostPort> peers() {
        return addresses(peers);
    }

    /** Counts the members of the last run. Call before the node joins its cluster. */
    static int countPeers(DataDirectory directory) {
        return Set.copyOf(addresses(new StoredFile(directory, PEERS, DiskWriter.Content.MEMBERS)))
                .size();
    }

    private static List<HostPort> addresses(StoredFile peers) {
        List<HostPort> known = new ArrayList<>();
        for (String line : read(peers)) {
            try {
                known.add(HostPort.parse(line.strip()));
            } catch (InvalidArgument e) {
                log.warn("{}: ignoring invalid address '{}'", peers.path(), line);
            }
            if (known.size() == PEERS_MAX) {
                break;
            }
        }
        return known;
    }

    @Override
    public void savePeers(List<HostPort> kept) {
        StringBuilder text = new StringBuilder();
        kept.forEach(peer -> text.append(peer).append('\n'));
        replace(peers, text.toString());
    }

    private static List<String> read(StoredFile file) {
        try {
            return file.loadLines().orElse(List.of());
        } catch (IOException e) {
            log.warn("cannot read {}: {}", file.path(), Causes.reason(e));
            return List.of();
        }
    }

    private void replace(StoredFile file, String text) {
        writer.writeOrRetry(DiskWriter.Content.MEMBERS, file.path(), () -> file.replace(text));
    }
}
