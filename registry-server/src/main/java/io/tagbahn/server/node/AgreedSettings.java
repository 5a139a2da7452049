// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.server.access.AccessMode;
import io.tagbahn.server.cluster.view.MemberSettings;
import io.tagbahn.server.edge.dns.DnsTerms;
import io.tagbahn.server.node.config.AccessSettings;
import io.tagbahn.server.node.config.AdmissionSettings;
import io.tagbahn.server.node.config.CallerSettings;
import io.tagbahn.server.node.config.ClusterSettings;
import io.tagbahn.server.node.config.CompatSettings;
import io.tagbahn.server.node.config.DnsSettings;
import io.tagbahn.server.node.config.HealthSettings;
import io.tagbahn.server.node.config.LeaseSettings;
import io.tagbahn.server.node.config.LimitSettings;
import io.tagbahn.server.node.config.OntologySettings;
import io.tagbahn.server.node.config.RpcSettings;
import io.tagbahn.server.node.config.Setting;
import io.tagbahn.server.store.ContentHash;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The settings on which the nodes of a cluster must agree. A gossip record is small, so a node announces its number of
 * replicas, and only a short hash of each other setting.
 *
 * @param others in the order of their hashes
 */
record AgreedSettings(int replicas, List<Value> others) {

    private static final int DIGEST_CHARS = 3;
    private static final int DIGESTS = 36 * 36 * 36;
    private static final String UNUSED = "-".repeat(DIGEST_CHARS);

    /** @param value its text must be the same in every release; empty if the feature is off on this node */
    record Value(Setting<?> setting, Optional<?> value) {

        private String digest() {
            // The leading digit pads the number with zeros.
            return value.map(used -> Math.floorMod(ContentHash.of(used.toString()), DIGESTS))
                    .map(hash -> Integer.toString(DIGESTS + hash, Character.MAX_RADIX)
                            .substring(1))
                    .orElse(UNUSED);
        }
    }

    /** Add a setting only at the end of the list, because nodes of different releases compare the hashes by position. */
    static AgreedSettings of(NodeConfig config, AccessMode mode) {
        AccessConfig access = config.access();
        return new AgreedSettings(
                config.cluster().replicas(),
                List.of(
                        always(AccessSettings.MODE, mode.name()),
                        always(AccessSettings.ANONYMOUS, access.anonymousReads()),
                        always(AccessSettings.ANONYMOUS_NAMESPACES, new TreeSet<>(access.anonymousNamespaces())),
                        always(
                                OntologySettings.SCOPE,
                                config.ontologies().scope().name()),
                        always(
                                OntologySettings.DOCUMENT_BYTES,
                                config.ontologies().document().bytesMax()),
                        always(
                                OntologySettings.DOCUMENT_TRIPLES,
                                config.ontologies().document().triplesMax()),
                        always(
                                LeaseSettings.DEFAULT,
                                config.lease().leaseDefault().toMillis()),
                        always(LeaseSettings.MIN, config.lease().leaseMin().toMillis()),
                        always(LeaseSettings.MAX, config.lease().leaseMax().toMillis()),
                        always(
                                LeaseSettings.OPERATOR_STATUS,
                                config.lease().operatorStatus().toMillis()),
                        always(HealthSettings.CHECKS, config.health().on()),
                        always(ClusterSettings.SETTLE, config.cluster().settle().toMillis()),
                        always(
                                ClusterSettings.PEER_TIMEOUT,
                                config.cluster().peerTimeout().toMillis()),
                        always(RpcSettings.FRAME_BYTES, config.rpc().limits().frameBytesMax()),
                        always(
                                LimitSettings.TAGS_PER_REGISTRATION,
                                config.limits().store().tagsPerRegistrationMax()),
                        always(AdmissionSettings.QUOTA_RATE, config.quotas().perSecond()),
                        always(AdmissionSettings.QUOTA_BURST, config.quotas().burst()),
                        new Value(DnsSettings.DOMAIN, config.dns().map(DnsTerms::domain)),
                        new Value(DnsSettings.CONCEPTS, config.dns().map(dns -> new TreeMap<>(dns.concepts()))),
                        new Value(
                                CompatSettings.CONSUL_DATACENTER,
                                Optional.of(config.compat())
                                        .filter(CompatConfig::consul)
                                        .map(CompatConfig::consulDatacenter)),
                        always(CallerSettings.MONITORS, new TreeSet<>(config.monitors()))));
    }

    private static Value always(Setting<?> setting, Object value) {
        return new Value(setting, Optional.of(value));
    }

    MemberSettings announced() {
        return MemberSettings.starting(
                replicas, others.stream().map(Value::digest).collect(Collectors.joining()));
    }

    /** Returns the keys of the other settings in which a member is known to differ. */
    List<String> differences(MemberSettings member) {
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < Math.min(others.size(), member.digests().length() / DIGEST_CHARS); i++) {
            String own = others.get(i).digest();
            String theirs = member.digests().substring(i * DIGEST_CHARS, (i + 1) * DIGEST_CHARS);
            if (!own.equals(theirs) && !own.equals(UNUSED) && !theirs.equals(UNUSED)) {
                keys.add(others.get(i).setting().key());
            }
        }
        return keys;
    }
}
