// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.net.BadPem;
import io.tagbahn.net.Pem;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Certificates or a key, in a file or embedded in a document.
 *
 * @param name the file, or the field that has the content
 */
record PemSource(Path name, Optional<ByteBuffer> content) {

    static PemSource file(Path file) {
        return new PemSource(file, Optional.empty());
    }

    static PemSource embedded(String field, byte[] content) {
        return new PemSource(Path.of(field), Optional.of(ByteBuffer.wrap(content)));
    }

    boolean isFile() {
        return content.isEmpty();
    }

    @SuppressWarnings("ByteBufferBackingArray") // each buffer wraps a whole array
    byte[] bytes() {
        try {
            return content.isPresent() ? content.get().array() : Pem.bytes(name, "correct its path in the kubeconfig");
        } catch (BadPem e) {
            throw new InvalidArgument("--kubeconfig", String.valueOf(e.getMessage()));
        }
    }
}
