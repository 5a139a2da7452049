// SPDX-License-Identifier: Apache-2.0
import io.tagbahn.semantics.OntologyReader;
import java.nio.file.Path;

/** Reads a file without a library that it needs. Arguments: the file, and text that the error must contain. */
public final class Unsupported {

    public static void main(String[] arguments) {
        try {
            new OntologyReader().read(Path.of(arguments[0]));
            throw new AssertionError("expected an error that names " + arguments[1]);
        } catch (IllegalStateException e) {
            if (!e.getMessage().contains(arguments[1])) {
                throw e;
            }
            System.out.println("The error names the remedy: " + e.getMessage());
        }
    }
}
