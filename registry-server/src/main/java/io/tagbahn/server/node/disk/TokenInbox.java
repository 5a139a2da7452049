// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.access.TokenLine;
import io.tagbahn.text.Causes;
import io.tagbahn.text.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A directory through which anyone with write access to the data directory can add a token without authenticating. Each
 * file holds one token's hash. The node imports the files at start and while it runs.
 */
public final class TokenInbox {

    /** The subdirectory of the data directory for all access control files. */
    static final String FOLDER = "access";

    private static final Logger log = LoggerFactory.getLogger(TokenInbox.class);
    private static final String SUFFIX = ".token";
    private static final int FILES_MAX = 100;
    private static final long FILE_BYTES_MAX = 1 << 20;

    private final Path folder;

    private TokenInbox(Path folder) {
        this.folder = folder;
    }

    /** Returns the inbox of the node with this data directory. */
    public static TokenInbox of(Path dataDirectory) {
        return new TokenInbox(dataDirectory.resolve(FOLDER).resolve("inbox"));
    }

    /** Adds a token. Only the node's user can read the file, even if root writes it. */
    public void put(Token token) throws IOException {
        Path access = folder.resolve("..").normalize();
        DurableFiles.createDirectories(access.resolve("..").normalize());
        createPrivateDirectory(access);
        createPrivateDirectory(folder);
        Path temporary = folder.resolve(token.id() + ".new");
        try {
            Files.deleteIfExists(temporary);
            DurableFiles.createPrivate(temporary, DurableFiles.Content.of(TokenLine.of(token) + "\n"));
            handOver(temporary, "rw-rw----");
            DurableFiles.rename(temporary, folder.resolve(token.id() + SUFFIX));
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    static void createPrivateDirectory(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            DurableFiles.createPrivateDirectory(directory);
            handOver(directory, "rwxrwx---");
        }
    }

    /**
     * Makes a file that root has created usable by the node. It goes to the owner of its directory. If that is root too,
     * it goes to the group that may write there, as with the {@code fsGroup} of Kubernetes. Other users keep their
     * files.
     */
    private static void handOver(Path file, String groupPermissions) throws IOException {
        if (!isUnix(file) || !belongsToRoot(file)) {
            return;
        }
        Path directory = file.toAbsolutePath().resolveSibling(".");
        PosixFileAttributes parent = Files.readAttributes(directory, PosixFileAttributes.class);
        PosixFileAttributeView view =
                Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        if (!belongsToRoot(directory)) {
            view.setOwner(parent.owner());
        } else if (parent.permissions().contains(PosixFilePermission.GROUP_WRITE)) {
            view.setGroup(parent.group());
            view.setPermissions(PosixFilePermissions.fromString(groupPermissions));
        }
    }

    private static boolean belongsToRoot(Path file) throws IOException {
        return Files.getAttribute(file, "unix:uid").equals(0);
    }

    private static boolean isUnix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }

    /** Receives the tokens found in the inbox. */
    public interface Importer {
        /** Returns true if the tokens were stored, so that their files can be deleted. */
        boolean take(List<Token> tokens);
    }

    /** Imports the waiting tokens and deletes their files. */
    void drain(Importer importer) {
        List<Path> files;
        try (Stream<Path> all = Files.list(folder)) {
            files = all.filter(file -> file.toString().endsWith(SUFFIX))
                    .sorted()
                    .limit(FILES_MAX)
                    .toList();
        } catch (NoSuchFileException e) {
            return; // the inbox was never used
        } catch (IOException e) {
            log.warn("cannot list the token inbox: {}", Causes.reason(e));
            return;
        }
        List<Token> tokens = new ArrayList<>();
        List<Path> read = new ArrayList<>();
        for (Path file : files) {
            try {
                tokens.add(read(file));
                read.add(file);
            } catch (IOException | InvalidArgument e) {
                setAside(file, e);
            }
        }
        if (!tokens.isEmpty() && importer.take(tokens)) {
            for (Path file : read) {
                try {
                    DurableFiles.delete(file);
                } catch (IOException e) {
                    log.warn("imported a token but cannot delete {}: {}", file, Causes.reason(e));
                }
            }
        }
    }

    private static Token read(Path file) throws IOException {
        if (Files.size(file) > FILE_BYTES_MAX) {
            throw new IOException("the file is larger than " + FILE_BYTES_MAX + " bytes");
        }
        return TokenLine.read(Files.readString(file, StandardCharsets.UTF_8).strip());
    }

    private static void setAside(Path file, Exception why) {
        try {
            Files.move(file, file.resolveSibling(file.getFileName() + ".refused"), StandardCopyOption.REPLACE_EXISTING);
            log.warn("{} is not a valid token file and was renamed to *.refused: {}", file, why.getMessage());
        } catch (IOException e) {
            log.warn("{} is not a valid token file and cannot be renamed: {}", file, Causes.reason(e));
        }
    }
}
