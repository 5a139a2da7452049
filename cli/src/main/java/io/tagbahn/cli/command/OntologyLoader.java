// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.UsageError;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyLimits;
import io.tagbahn.semantics.OntologyParser;
import io.tagbahn.semantics.RdfFormat;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Collectors;

/** Reads ontologies from files. */
final class OntologyLoader {

    private static final int BYTES_MAX = OntologyLimits.DEFAULT.bytesMax();

    private OntologyLoader() {}

    /**
     * Parses each distinct file.
     *
     * @throws InvalidArgument with the file name and, for a syntax error, the line and column
     */
    static List<Ontology> read(List<Path> files) {
        return new LinkedHashSet<>(files.stream()
                        .map(file -> file.toAbsolutePath().normalize())
                        .toList())
                .stream().map(OntologyLoader::read).toList();
    }

    private static Ontology read(Path file) {
        format(file); // report an unknown extension before a missing file
        return parse(file, bytes(file));
    }

    private static Ontology parse(Path file, byte[] document) {
        try {
            return new OntologyParser().parse(new Iri(file.toUri().toString()), format(file), document);
        } catch (InvalidArgument e) {
            throw e.at(file.toString());
        }
    }

    /** Reads a file, up to the registry's default size limit. */
    static byte[] bytes(Path file) {
        try (InputStream document = Files.newInputStream(file)) {
            byte[] bytes = document.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw new InvalidArgument(file.toString(), "larger than " + BYTES_MAX + " bytes");
            }
            return bytes;
        } catch (NoSuchFileException e) {
            throw new InvalidArgument("FILE", "no such file: " + file);
        } catch (IOException e) {
            throw new InvalidArgument("FILE", "cannot read " + file + ": " + e.getMessage());
        }
    }

    static RdfFormat format(Path file) {
        return RdfFormat.ofFileName(file.toString())
                .orElseThrow(() -> new InvalidArgument(
                        "FILE", "unknown file extension of " + file + "; use one of " + extensions()));
    }

    /** Returns the IRI of the single ontology that a document declares. */
    static Iri nameOf(Path file, byte[] document) {
        List<String> names = parse(file, document).names();
        if (names.size() != 1) {
            throw new UsageError(file + " declares " + (names.isEmpty() ? "no ontology" : names.size() + " ontologies")
                    + "; choose an IRI with --iri");
        }
        return new Iri(names.get(0));
    }

    private static String extensions() {
        return Arrays.stream(RdfFormat.values())
                .flatMap(format -> format.extensions().stream())
                .map(ending -> "." + ending)
                .collect(Collectors.joining(" "));
    }
}
