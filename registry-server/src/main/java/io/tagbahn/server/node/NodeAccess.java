// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.concurrent.ThreadScheduler;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.access.Access;
import io.tagbahn.server.access.AccessMode;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.access.cluster.TokenReplicator;
import io.tagbahn.server.access.cluster.TokenTable;
import io.tagbahn.server.edge.dns.DnsServer;
import io.tagbahn.server.limits.ServiceLimits;
import io.tagbahn.server.node.config.AccessSettings;
import io.tagbahn.server.node.disk.AccessFiles;
import io.tagbahn.server.node.disk.DataDirectory;
import io.tagbahn.server.security.BadKeys;
import io.tagbahn.server.security.ClusterKeys;
import io.tagbahn.server.security.ReloadingTls;
import io.tagbahn.server.security.TlsFiles;
import io.tagbahn.server.service.admin.AccessService;
import io.tagbahn.server.service.admin.BackupService;
import io.tagbahn.server.service.gateway.Audit;
import io.tagbahn.server.service.gateway.AuditEntry;
import io.tagbahn.server.service.gateway.RequestGuard;
import io.tagbahn.text.Causes;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node's access control: its tokens and the TLS certificate of its client ports. */
final class NodeAccess implements AutoCloseable {

    private static final Duration TLS_POLL = Duration.ofSeconds(1);
    private static final Logger log = LoggerFactory.getLogger(NodeAccess.class);

    private final NodeConfig config;
    private final Node.Sources sources;
    private final AccessFiles files;
    private final TokenTable tokens;
    private final Access access;
    private final Optional<ReloadingTls> tls;

    /** Has its own thread, so that a certificate is renewed even while the node is joining or its data directory fails. */
    private final ThreadScheduler tlsWatch = new ThreadScheduler("tls-watch", ThreadScheduler.OnClose.DISCARD);

    private volatile @Nullable TokenReplicator replicator;

    private NodeAccess(
            AccessMode mode,
            NodeConfig config,
            DataDirectory directory,
            Optional<ClusterKeys> keys,
            Node.Sources sources) {
        this.config = config;
        this.sources = sources;
        this.tls = config.access().tls().map(tlsFiles -> tls(tlsFiles, keys, sources.clock()));
        this.files = new AccessFiles(directory);
        this.tokens = new TokenTable(files, config.access().tokensMax(), sources.clock());
        this.access =
                new Access(mode, config.access().anonymousRule(), tokens::current, this::replicator, sources.clock());
    }

    /** @throws InvalidConfig if the certificate cannot be loaded */
    static NodeAccess open(
            AccessMode mode,
            NodeConfig config,
            DataDirectory directory,
            Optional<ClusterKeys> keys,
            Node.Sources sources) {
        NodeAccess opened = new NodeAccess(mode, config, directory, keys, sources);
        opened.tls.ifPresent(opened::pollTls);
        return opened;
    }

    private void pollTls(ReloadingTls certificates) {
        tlsWatch.after(TLS_POLL, () -> pollTls(certificates));
        certificates.refresh();
    }

    private static ReloadingTls tls(TlsFiles tlsFiles, Optional<ClusterKeys> keys, InstantSource clock) {
        try {
            return ReloadingTls.open(tlsFiles, keys, clock);
        } catch (BadKeys e) {
            throw AccessSettings.TLS_CERT.invalid(tlsFiles.certificate().toString(), String.valueOf(e.getMessage()));
        }
    }

    /** Returns the credentials of the DNS server. */
    DnsServer.Credentials admitDns() {
        Optional<List<String>> namespaces = config.access().dnsNamespaces();
        return new DnsServer.Credentials(
                namespaces.map(this::dnsSecret),
                namespaces.map(listed -> dnsSecret(List.of(Namespace.DEFAULT.name()))));
    }

    private String dnsSecret(List<String> namespaces) {
        String secret = UUID.randomUUID().toString();
        access.admitDns(secret, namespaces);
        return secret;
    }

    Access access() {
        return access;
    }

    /** Returns the TLS configuration of the client ports, or empty if they are plaintext. */
    Optional<ReloadingTls> tls() {
        return tls;
    }

    AccessService service(RequestGuard guard, ServiceLimits limits) {
        RandomGenerator random = sources.random();
        return new AccessService(guard, tokens, this::replicator, limits, sources.clock(), random);
    }

    BackupService backup(RequestGuard guard) {
        return new BackupService(guard, tokens, this::replicator);
    }

    TokenTable tokens() {
        return tokens;
    }

    /** Sets the replicator of the tokens, once the node has joined. */
    void replicatedBy(TokenReplicator tokenReplicator) {
        replicator = tokenReplicator;
    }

    private TokenReplicator replicator() {
        TokenReplicator shared = replicator;
        if (shared == null) {
            throw new NotReady("node is starting", Optional.empty());
        }
        return shared;
    }

    /** Starts polling the data directory for bootstrap tokens. */
    void start(String node, Audit audit) {
        files.start(bootstrapTokens -> addBootstrapTokens(bootstrapTokens, node, audit));
        if (access.mode() == AccessMode.OPEN) {
            log.info("access is open: anyone who can reach {} can read and change everything", config.listen());
        } else {
            replicator().whenComplete(this::adviseIfWithoutTokens);
        }
    }

    private void adviseIfWithoutTokens() {
        if (tokens.current().size() == 0) {
            log.warn(
                    "tokens are required but none exists yet; create the first with "
                            + "'tagbahn token bootstrap --data-dir {}'",
                    config.dataDirectory());
        }
    }

    private boolean addBootstrapTokens(List<Token> delivered, String node, Audit audit) {
        List<Token> bootstrapTokens =
                delivered.stream().filter(this::keepsItsRules).toList();
        // A file that has not been deleted yet is delivered again on every poll.
        List<Token> fresh =
                bootstrapTokens.stream().filter(token -> !isKnown(token)).toList();
        long deadlineNanos =
                sources.ticker().getAsLong() + config.cluster().peerTimeout().toNanos();
        replicator().replicate(bootstrapTokens, deadlineNanos).whenComplete((result, error) -> {
            if (error != null) {
                log.warn("bootstrap tokens are not yet replicated to all nodes: {}", Causes.describe(error));
            }
        });
        fresh.stream().filter(this::isKnown).forEach(token -> audit.record(bootstrapEntry(token, node)));
        return bootstrapTokens.stream().allMatch(this::isKnown);
    }

    /** A token that is bootstrapped again must not replace the permissions that it already has. */
    private boolean keepsItsRules(Token token) {
        boolean same = tokens.current()
                .token(token.id())
                .map(known -> known.info().effectiveRules().equals(token.info().effectiveRules()))
                .orElse(true);
        if (!same) {
            log.warn("token {} already exists with other rules and keeps them; bootstrap a new token", token.id());
        }
        return same;
    }

    private boolean isKnown(Token token) {
        return tokens.current().token(token.id()).isPresent();
    }

    private AuditEntry bootstrapEntry(Token token, String node) {
        return new AuditEntry(
                sources.clock().instant(),
                node,
                "bootstrapToken",
                "bootstrap",
                Optional.empty(),
                Optional.empty(),
                Map.of("token", token.id(), "scopes", token.info().scopes().toString()),
                "done",
                Optional.empty());
    }

    @Override
    public void close() {
        tlsWatch.close();
        tls.ifPresent(ReloadingTls::close);
        files.close();
    }
}
