// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text;

import io.tagbahn.annotation.Internal;
import java.io.EOFException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Words an exception for users and operators, without the names of Java classes.
 *
 * @hidden
 */
@Internal
public final class Causes {

    /** Bounds the walk along a chain of causes, which may be a cycle. */
    private static final int DEPTH_MAX = 16;

    /** What {@link Throwable#toString()} puts before a message, and Netty's "bind(..) failed with error(-98): ". */
    private static final Pattern NOISE =
            Pattern.compile("\\b(?:[a-z]\\w*\\.){1,12}[A-Z][\\w$]*(?:Exception|Error)\\b(?:: |$)"
                    + "|\\b\\w+\\(\\.\\.\\) failed(?: with error\\(-?\\d+\\))?: ");

    private Causes() {}

    /** Returns what went wrong and, if the exception names one, the file: {@code /data/id: permission denied}. */
    public static String describe(Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof FileSystemException e && e.getFile() != null) {
            return e.getFile() + ": " + reason(e);
        }
        return cause instanceof BadTextFile e ? e.location() + ": " + e.reason() : reason(cause);
    }

    /** Returns what went wrong, for a message that already names the file: {@code permission denied}. */
    public static String reason(Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof BadTextFile e) {
            return e.reason();
        } else if (cause instanceof FileSystemException e) {
            return fileReason(e);
        } else if (cause instanceof CharacterCodingException) {
            return "not valid UTF-8";
        } else if (cause instanceof UnresolvedAddressException) {
            return "unknown host";
        }
        String message = cause.getMessage() == null
                ? ""
                : NOISE.matcher(cause.getMessage()).replaceAll("").strip();
        if (message.isEmpty()) {
            return withoutMessage(cause);
        }
        if (cause instanceof SocketException) {
            return message; // the operating system's words, which people search for
        }
        // The JDK's message is either "HOST" or "HOST: the resolver's reason".
        return cause instanceof UnknownHostException && !message.contains(" ")
                ? "unknown host " + message
                : uncapitalize(message);
    }

    /** Returns whether an exception or one of its causes has a type. */
    public static boolean include(Throwable failure, Class<? extends Throwable> type) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(DEPTH_MAX)
                .anyMatch(type::isInstance);
    }

    /** Skips exceptions that only carry another one. */
    private static Throwable unwrap(Throwable failure) {
        Throwable current = failure;
        for (int depth = 0; depth < DEPTH_MAX; depth++) {
            Throwable cause = current.getCause();
            String message = current.getMessage();
            if (cause == null
                    || !(message == null
                            || message.equals(cause.toString())
                            || current instanceof CompletionException
                            || current instanceof ExecutionException)) {
                break;
            }
            current = cause;
        }
        return current;
    }

    private static String fileReason(FileSystemException e) {
        if (e.getReason() != null) {
            return uncapitalize(e.getReason());
        } else if (e instanceof NoSuchFileException) {
            return "no such file or directory";
        } else if (e instanceof AccessDeniedException) {
            return "permission denied";
        } else if (e instanceof FileAlreadyExistsException) {
            return "a file of that name already exists";
        } else if (e instanceof NotDirectoryException) {
            return "not a directory";
        } else if (e instanceof DirectoryNotEmptyException) {
            return "directory not empty";
        }
        return "file system error";
    }

    private static String withoutMessage(Throwable cause) {
        return switch (cause) {
            case ClosedChannelException _ -> "connection closed";
            case EOFException _ -> "unexpected end of input";
            case TimeoutException _ -> "timed out";
            case InterruptedException _ -> "interrupted";
            case CancellationException _ -> "cancelled";
            default ->
                cause.getClass()
                        .getSimpleName()
                        .replaceFirst("(Exception|Error)?$", "Error")
                        .replaceAll("(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])", " ")
                        .toLowerCase(Locale.ROOT);
        };
        // ConnectTimeoutException becomes "connect timeout error".

    }

    /** Turns "Permission denied" into "permission denied", but leaves "TLS handshake failed". */
    private static String uncapitalize(String text) {
        return text.matches("(?s)[A-Z][a-z]+[ /-].*")
                ? Character.toLowerCase(text.charAt(0)) + text.substring(1)
                : text;
    }
}
