// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.access.TokenLine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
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

    /** Adds a token. The file is private to the owner of the data directory, even if root writes it. */
    public void put(Token token) throws IOException {
        Path data = folder.resolve("..").resolve("..").normalize();
        Files.createDirectories(data);
        UserPrincipal owner = Files.getOwner(data);
        makePrivate(folder.resolve("..").normalize(), owner);
        makePrivate(folder, owner);
        Path temporary = folder.resolve(token.id() + ".new");
        Files.deleteIfExists(temporary);
        if (isPosix(folder)) {
            Files.createFile(
                    temporary, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        Files.writeString(temporary, TokenLine.of(token) + "\n", StandardCharsets.UTF_8);
        setOwner(temporary, owner);
        Files.move(temporary, folder.resolve(token.id() + SUFFIX), StandardCopyOption.ATOMIC_MOVE);
    }

    static void makePrivate(Path directory, UserPrincipal owner) throws IOException {
        if (Files.notExists(directory)) {
            Files.createDirectories(directory);
            if (isPosix(directory)) {
                Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
            }
            setOwner(directory, owner);
        }
    }

    /** Changes a file's owner, so that the node can read a file that root created. */
    private static void setOwner(Path file, UserPrincipal owner) throws IOException {
        if (!Files.getOwner(file).equals(owner)) {
            Files.setOwner(file, owner);
        }
    }

    private static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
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
            log.warn("cannot list the token inbox: {}", e.toString());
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
                    Files.deleteIfExists(file);
                } catch (IOException e) {
                    log.warn("imported a token but cannot delete {}: {}", file, e.toString());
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
            log.warn("{} is not a valid token file and cannot be renamed: {}", file, e.toString());
        }
    }
}
