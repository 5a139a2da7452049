// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.io.InputStream;
import org.springframework.core.io.FileSystemResource;
import org.springframework.core.io.Resource;
import org.springframework.core.io.ResourceLoader;

/** Reads the documents that properties name. */
final class Documents {

    private Documents() {}

    /**
     * Reads at most one byte more than the limit, which makes the parser refuse a document that is too long.
     *
     * @throws InvalidArgument if the document is unreadable
     */
    static byte[] read(String location, int bytesMax, ResourceLoader loader) {
        // A web application's loader would look for a plain path in the servlet context.
        Resource resource = location.startsWith("classpath:") || location.startsWith("file:")
                ? loader.getResource(location)
                : new FileSystemResource(location);
        try (InputStream in = resource.getInputStream()) {
            return in.readNBytes(bytesMax + 1);
        } catch (IOException e) {
            throw new InvalidArgument(
                    location, "cannot read it (" + Causes.reason(e) + "); use classpath:NAME or the path of a file", e);
        }
    }
}
