// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.security;

import io.tagbahn.net.BadPem;
import io.tagbahn.net.Pem;
import io.tagbahn.net.TlsContext;
import io.tagbahn.net.TlsIdentity;
import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.Line;
import io.tagbahn.text.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;

/**
 * A validated snapshot of a node's key directory.
 *
 * @param packets the gossip keys, primary key first
 * @param name the identity in the node's certificate
 * @param identity the node's key and certificates
 * @param trust verifies the certificates of other nodes
 * @param accepting the TLS context of the member port
 * @param connecting the TLS context for the member ports of other nodes
 * @param seeking the TLS context for a seed's public port
 */
record NodeKeys(
        List<SecretKey> packets,
        CertifiedName name,
        TlsIdentity identity,
        X509TrustManager trust,
        TlsContext accepting,
        TlsContext connecting,
        SSLContext seeking) {

    static final String PACKET_KEYS = "gossip.keys";
    static final String AUTHORITIES = "ca.pem";
    static final String CERTIFICATE = "node.pem";
    static final String PRIVATE_KEY = "node.key";
    static final List<String> FILES = List.of(PACKET_KEYS, AUTHORITIES, CERTIFICATE, PRIVATE_KEY);

    /** Most keys in a key ring; a rotation needs two. */
    static final int PACKET_KEYS_MAX = 4;

    private static final int PACKET_KEY_BYTES = 32;
    private static final String REMEDY = "run 'tagbahn keys init' to create the key files";

    NodeKeys {
        packets = List.copyOf(packets);
    }

    X509Certificate certificate() {
        return identity.leaf();
    }

    /**
     * Loads a key directory.
     *
     * @param cluster the cluster that the certificate must name
     * @param node id of the node
     * @throws BadKeys if a file is missing or corrupt, or the certificate is not for this node
     */
    static NodeKeys read(Path directory, String cluster, String node) throws BadKeys {
        return read(directory, cluster, node, Optional.empty());
    }

    /** Loads a key directory whose certificate must be fit to replace that of the current keys. */
    static NodeKeys read(Path directory, String cluster, String node, Optional<NodeKeys> current) throws BadKeys {
        try {
            return readAll(directory, cluster, node, current);
        } catch (BadPem e) {
            throw new BadKeys(e);
        }
    }

    /** Releases BoringSSL on both sides, and returns whether it was in use. */
    boolean releaseBoringSsl() {
        boolean wasAccepting = accepting.releaseBoringSsl();
        return connecting.releaseBoringSsl() || wasAccepting;
    }

    private static NodeKeys readAll(Path directory, String cluster, String node, Optional<NodeKeys> current)
            throws BadKeys, BadPem {
        Path file = directory.resolve(CERTIFICATE);
        TlsIdentity own = TlsIdentity.readValid(file, directory.resolve(PRIVATE_KEY), Instant.now(), REMEDY)
                .replacing(current.map(NodeKeys::identity));
        CertifiedName name = CertifiedName.in(own.leaf())
                .orElseThrow(() -> new BadKeys(
                        file, "the certificate does not identify a node: it has no URI tagbahn:CLUSTER/NODE"));
        if (!name.cluster().equals(cluster)) {
            throw new BadKeys(file, "is for cluster '" + name.cluster() + "', but cluster.name is '" + cluster + "'");
        }
        if (!name.matches(node)) {
            throw new BadKeys(file, "is for node " + name.node().orElse("") + ", but this node is " + node);
        }
        List<SecretKey> packets = packetKeys(directory.resolve(PACKET_KEYS));
        try {
            X509TrustManager trust =
                    (X509TrustManager) Pem.trustManagers(Pem.certificates(directory.resolve(AUTHORITIES), REMEDY))[0];
            SSLContext seeking = SeedTls.context(own.keyManagers());
            return new NodeKeys(
                    packets,
                    name,
                    own,
                    trust,
                    TlsContext.acceptingMembers(own, trust),
                    TlsContext.connectingToMembers(own, trust),
                    seeking);
        } catch (GeneralSecurityException | IOException e) {
            throw new BadKeys(directory, e);
        }
    }

    private static List<SecretKey> packetKeys(Path file) throws BadKeys, BadPem {
        List<SecretKey> keys = new ArrayList<>();
        try {
            for (Line line :
                    TextFile.decode(file.toString(), Pem.bytes(file, REMEDY)).lines()) {
                if (!line.isBlankOrComment()) {
                    keys.add(packetKey(line));
                }
            }
        } catch (BadTextFile e) {
            throw new BadKeys(e);
        }
        if (keys.isEmpty() || keys.size() > PACKET_KEYS_MAX) {
            throw new BadKeys(
                    file, "must contain between 1 and " + PACKET_KEYS_MAX + " keys, one per line, got " + keys.size());
        }
        return keys;
    }

    /** Parses one key. The text is secret and must not appear in messages. */
    private static SecretKey packetKey(Line line) throws BadTextFile {
        byte[] key;
        try {
            key = Base64.getDecoder().decode(line.value());
        } catch (IllegalArgumentException e) {
            throw line.error("the key is not valid Base64");
        }
        if (key.length != PACKET_KEY_BYTES) {
            throw line.error("a key must be " + PACKET_KEY_BYTES + " bytes, got " + key.length);
        }
        return new SecretKeySpec(key, "AES");
    }
}
