// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import io.tagbahn.cli.command.DiscoverCommand.Mode;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.text.Durations;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.Collectors;
import picocli.CommandLine.TypeConversionException;

/** Parsers for option values. */
final class Converters {

    private Converters() {}

    static HostPort hostPort(String text) {
        try {
            return HostPort.parse(text.strip());
        } catch (InvalidArgument e) {
            throw new TypeConversionException("'" + text + "': " + e.getMessage());
        }
    }

    static Path path(String text) {
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            throw new TypeConversionException("'" + text + "' is not a valid path: " + e.getReason());
        }
    }

    static int integer(String text) {
        long number = longInteger(text);
        if (number != (int) number) {
            throw new TypeConversionException("'" + text + "' is out of range");
        }
        return (int) number;
    }

    static long longInteger(String text) {
        try {
            return Long.parseLong(text.strip());
        } catch (NumberFormatException e) {
            throw new TypeConversionException(
                    "'" + text + (text.matches("[+-]?[0-9]+") ? "' is out of range" : "' is not a whole number"));
        }
    }

    static Mode mode(String text) {
        return text.equalsIgnoreCase("specialize") ? Mode.SPECIALISE : constant(Mode.class, text);
    }

    /** Parses an enum constant by its name or its {@code toString()}, ignoring case. */
    static <E extends Enum<E>> E constant(Class<E> type, String text) {
        for (E constant : type.getEnumConstants()) {
            if (constant.name().equalsIgnoreCase(text) || constant.toString().equalsIgnoreCase(text)) {
                return constant;
            }
        }
        throw new TypeConversionException("must be one of "
                + Arrays.stream(type.getEnumConstants()).map(Enum::toString).collect(Collectors.joining(", "))
                + ", got '" + text + "'");
    }

    static Duration duration(String text) {
        try {
            return Durations.parse(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
