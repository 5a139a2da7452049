// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.security;

import io.tagbahn.text.Causes;
import io.tagbahn.text.DurableFiles;
import io.tagbahn.text.TextFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The directory from which an operator distributes a cluster's keys. {@code authority} contains the CA and stays with
 * the operator, {@code every-node} is for nodes with any id, and {@code nodes/ID} is for a node with its own
 * certificate.
 *
 * <p>The wildcard certificate is the default, since all nodes share the gossip keys anyway. A single shared secret
 * instead of these files would put the CA key on every node, leave certificates unable to identify nodes, and require
 * issuing certificates at run time.
 *
 * <p>Rotation takes three steps (trust the new keys, use them, drop the old ones), so that nodes with and without the
 * latest files can always communicate. The next call repeats an interrupted step.
 */
public final class KeyFolder {

    /** The last completed step of a rotation. */
    public enum Step {
        /** No rotation is in progress. */
        AT_REST,
        /** The new gossip key and CA are trusted; the old ones are still in use. */
        ADDED,
        /** The new gossip key and CA are in use; the old ones are still trusted. */
        SWITCHED
    }

    /** The directory for nodes with any id. */
    private static final String EVERY_NODE = "every-node";

    private static final String NODES = "nodes";
    private static final String AUTHORITY = "authority";
    private static final String STORE = "authority.p12";
    private static final String WORKING_COPY = "making.p12";
    private static final String CLUSTER = "cluster";
    private static final String STEP = "step";
    private static final String NEXT_PACKET_KEY = "gossip.next";
    private static final String NOW = "authority";
    private static final String NEXT = "next";
    private static final String NODE = "node";
    private static final int PACKET_KEY_BYTES = 32;
    private static final int TEXT_BYTES_MAX = 4096;

    /** The Base64 form of {@link #PACKET_KEY_BYTES} bytes. */
    private static final Pattern PACKET_KEY = Pattern.compile("[A-Za-z0-9+/]{43}=");

    private final Path folder;
    private final RandomGenerator random;

    private KeyFolder(Path folder, RandomGenerator random) {
        this.folder = folder;
        this.random = random;
    }

    /**
     * Generates the keys of a cluster.
     *
     * @param nodes ids of the nodes that get their own certificate; if empty, one wildcard certificate is created
     * @param random must be cryptographically strong
     * @throws FileAlreadyExistsException if the directory already contains keys
     */
    public static KeyFolder create(Path folder, String cluster, List<String> nodes, RandomGenerator random)
            throws IOException {
        KeyFolder keys = new KeyFolder(folder, random);
        if (Files.exists(keys.authority(CLUSTER))) {
            throw new FileAlreadyExistsException(folder.toString());
        }
        if (Files.isRegularFile(folder)) {
            throw new NotDirectoryException(folder.toString());
        }
        DurableFiles.createPrivateDirectory(folder);
        DurableFiles.createPrivateDirectory(folder.resolve(AUTHORITY));
        Files.deleteIfExists(keys.authority(STORE)); // left by an interrupted attempt
        keys.addAuthority(NOW, cluster);
        keys.put(keys.authority(NodeKeys.PACKET_KEYS), keys.newPacketKey());
        keys.put(keys.authority(CLUSTER), cluster);
        if (nodes.isEmpty()) {
            keys.add(Optional.empty());
        }
        for (String node : nodes) {
            keys.add(Optional.of(node));
        }
        return keys;
    }

    /**
     * Opens an existing key directory.
     *
     * @throws NoSuchFileException if it contains no keys
     */
    public static KeyFolder open(Path folder, RandomGenerator random) throws IOException {
        KeyFolder keys = new KeyFolder(folder, random);
        if (!Files.exists(keys.authority(CLUSTER))) {
            throw new NoSuchFileException(folder.toString());
        }
        // Damage is reported before anything is changed.
        keys.authorities();
        keys.packetKey(NodeKeys.PACKET_KEYS);
        return keys;
    }

    /** Returns the directory to give to a node: its own if it has one, otherwise {@code every-node}. */
    public Path of(String node) {
        Path own = folder.resolve(NODES).resolve(node);
        return Files.exists(own) ? own : folder.resolve(EVERY_NODE);
    }

    /**
     * Issues a certificate for a node, or a wildcard certificate if {@code node} is empty, and returns its directory.
     */
    public Path add(Optional<String> node) throws IOException {
        Path target = node.map(id -> folder.resolve(NODES).resolve(id)).orElse(folder.resolve(EVERY_NODE));
        if (node.isPresent()) {
            DurableFiles.createPrivateDirectory(folder.resolve(NODES));
        }
        DurableFiles.createPrivateDirectory(target);
        certify(target, node);
        publish(target, step());
        return target;
    }

    /** Returns the directories to distribute. */
    public List<Path> nodeFolders() throws IOException {
        List<Path> all = new ArrayList<>();
        if (Files.exists(folder.resolve(EVERY_NODE))) {
            all.add(folder.resolve(EVERY_NODE));
        }
        if (Files.exists(folder.resolve(NODES))) {
            try (Stream<Path> nodes = Files.list(folder.resolve(NODES))) {
                nodes.filter(Files::isDirectory).sorted().forEach(all::add);
            }
        }
        return all;
    }

    /**
     * Performs and returns the next rotation step. Distribute all directories to their nodes before calling it again.
     */
    public Step rotate() throws IOException {
        Step done = switch (step()) {
            case AT_REST -> addNext();
            case ADDED -> Step.SWITCHED;
            case SWITCHED -> dropOld();
        };
        for (Path target : nodeFolders()) {
            if (done == Step.SWITCHED) {
                boolean every = target.equals(folder.resolve(EVERY_NODE));
                certify(target, NEXT, every ? Optional.empty() : Optional.of(String.valueOf(target.getFileName())));
            }
            publish(target, done);
        }
        put(authority(STEP), done.name());
        if (done == Step.AT_REST) {
            DurableFiles.delete(authority(NEXT_PACKET_KEY));
        }
        return done;
    }

    private Step addNext() throws IOException {
        if (authorities().size() == 1) {
            addAuthority(NEXT, text(authority(CLUSTER)));
        }
        // A next key equal to the current one is left over from a rotation that was interrupted at its very end.
        if (!Files.exists(authority(NEXT_PACKET_KEY))
                || text(authority(NEXT_PACKET_KEY)).equals(text(authority(NodeKeys.PACKET_KEYS)))) {
            put(authority(NEXT_PACKET_KEY), newPacketKey());
        }
        return Step.ADDED;
    }

    /** Works on a copy of the key store, because keytool writes in place and a crash would destroy the current CA. */
    private void addAuthority(String alias, String cluster) throws IOException {
        Path copy = authority(WORKING_COPY);
        try {
            Files.deleteIfExists(copy);
            if (Files.exists(authority(STORE))) {
                Files.copy(authority(STORE), copy);
            }
            Keytool.authority(copy, alias, cluster);
            DurableFiles.replacePrivate(authority(STORE), DurableFiles.Content.of(Files.readAllBytes(copy)));
        } finally {
            Files.deleteIfExists(copy);
        }
    }

    private Step dropOld() throws IOException {
        put(authority(NodeKeys.PACKET_KEYS), packetKey(NEXT_PACKET_KEY));
        try {
            KeyStore store = load(authority(STORE));
            if (store.containsAlias(NEXT)) {
                store.setKeyEntry(NOW, store.getKey(NEXT, password()), password(), store.getCertificateChain(NEXT));
                store.deleteEntry(NEXT);
                ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                store.store(bytes, password());
                DurableFiles.replacePrivate(authority(STORE), DurableFiles.Content.of(bytes.toByteArray()));
            }
        } catch (GeneralSecurityException e) {
            throw new IOException(authority(STORE) + ": " + Causes.reason(e), e);
        }
        // The caller saves the step afterwards, so an interrupted run still finds the next key and repeats this.
        return Step.AT_REST;
    }

    /** Writes the files that all nodes share into a directory. */
    private void publish(Path target, Step step) throws IOException {
        String now = packetKey(NodeKeys.PACKET_KEYS);
        String ring = now;
        if (step != Step.AT_REST) {
            String next = packetKey(NEXT_PACKET_KEY);
            ring = step == Step.ADDED ? now + "\n" + next : next + "\n" + now;
        }
        StringBuilder trusted = new StringBuilder();
        for (Certificate authority : authorities()) {
            trusted.append(pem("CERTIFICATE", encoded(authority)));
        }
        put(target.resolve(NodeKeys.AUTHORITIES), trusted.toString());
        put(target.resolve(NodeKeys.PACKET_KEYS), ring);
    }

    private void certify(Path target, Optional<String> node) throws IOException {
        certify(target, step() == Step.SWITCHED ? NEXT : NOW, node);
    }

    /**
     * Issues a certificate in a temporary copy of the CA's key store, because keytool adds the node's key to the store.
     */
    private void certify(Path target, String signer, Optional<String> node) throws IOException {
        Path copy = authority(WORKING_COPY);
        Files.copy(authority(STORE), copy, StandardCopyOption.REPLACE_EXISTING);
        try {
            Keytool.certified(copy, NODE, signer, new CertifiedName(text(authority(CLUSTER)), node));
            KeyStore store = load(copy);
            Key key = store.getKey(NODE, password());
            put(target.resolve(NodeKeys.PRIVATE_KEY), pem("PRIVATE KEY", key.getEncoded()));
            put(target.resolve(NodeKeys.CERTIFICATE), pem("CERTIFICATE", encoded(store.getCertificate(NODE))));
        } catch (GeneralSecurityException e) {
            throw new IOException(copy + ": " + Causes.reason(e), e);
        } finally {
            Files.deleteIfExists(copy);
        }
    }

    /** Returns the certificates of the current CA and, during a rotation, the next one. */
    private List<Certificate> authorities() throws IOException {
        try {
            KeyStore store = load(authority(STORE));
            List<Certificate> found = new ArrayList<>();
            for (String alias : List.of(NOW, NEXT)) {
                if (store.containsAlias(alias)) {
                    found.add(store.getCertificate(alias));
                }
            }
            return found;
        } catch (GeneralSecurityException e) {
            throw new IOException(authority(STORE) + ": " + Causes.reason(e), e);
        }
    }

    private static KeyStore load(Path file) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(file)) {
            try {
                store.load(in, password());
            } catch (IOException e) {
                throw new IOException(file + " is damaged; restore it from a backup", e);
            }
        }
        return store;
    }

    private static char[] password() {
        return Keytool.PASSWORD.toCharArray();
    }

    private static byte[] encoded(Certificate certificate) throws IOException {
        try {
            return certificate.getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    private Step step() throws IOException {
        Path file = authority(STEP);
        if (!Files.exists(file)) {
            return Step.AT_REST;
        }
        try {
            return Step.valueOf(text(file));
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " is corrupt: it does not name a rotation step", e);
        }
    }

    /** Checks the key, so that a damaged one never replaces the intact copies in the nodes' directories. */
    private String packetKey(String name) throws IOException {
        String key = text(authority(name));
        if (!PACKET_KEY.matcher(key).matches()) {
            throw new IOException(authority(name) + " is damaged: it does not hold a gossip key; restore it from a"
                    + " backup, or copy the key from " + NodeKeys.PACKET_KEYS + " in a node's directory");
        }
        return key;
    }

    private String newPacketKey() {
        byte[] key = new byte[PACKET_KEY_BYTES];
        random.nextBytes(key);
        return Base64.getEncoder().encodeToString(key);
    }

    private Path authority(String name) {
        return folder.resolve(AUTHORITY).resolve(name);
    }

    private static String pem(String what, byte[] encoded) {
        return "-----BEGIN " + what + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(encoded)
                + "\n-----END " + what + "-----\n";
    }

    private static String text(Path file) throws IOException {
        return TextFile.read(file, TEXT_BYTES_MAX).text().strip();
    }

    /** Writes a file atomically, so that a node never reads a partial one, and readable only by its owner. */
    private void put(Path file, String text) throws IOException {
        DurableFiles.replacePrivate(file, DurableFiles.Content.of(text.endsWith("\n") ? text : text + "\n"));
    }
}
