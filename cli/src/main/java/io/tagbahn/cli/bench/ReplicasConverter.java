// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.bench;

import io.tagbahn.server.ring.Placement;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a number of replicas, or {@code all} as {@link Placement#ALL}. */
final class ReplicasConverter implements ITypeConverter<Integer> {

    @Override
    public Integer convert(String text) {
        try {
            return text.equalsIgnoreCase("all") ? Placement.ALL : Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new TypeConversionException("must be a number or all, got '" + text + "'");
        }
    }
}
