// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.springframework.core.io.FileSystemResource;
import org.springframework.core.io.Resource;
import org.springframework.core.io.ResourceLoader;

/** Reads the document that {@code tagbahn.registration.description} names. */
final class DescriptionResource {

    private static final String PROPERTY = "tagbahn.registration.description";

    private DescriptionResource() {}

    /**
     * Returns the tags of the document's current content, or none if the property is not set.
     *
     * @throws InvalidArgument if the document is unreadable or invalid
     */
    static List<Tag> tags(TagbahnProperties.Registered config, ResourceLoader loader) {
        String location = config.description();
        if (location == null) {
            return List.of();
        }
        String provider = config.provider();
        try (InputStream in = resource(location, loader).getInputStream()) {
            // The extra byte makes the reader refuse a document that is too long.
            byte[] document = in.readNBytes(Description.BYTES_MAX + 1);
            return (provider == null
                            ? Description.read(location, document)
                            : Description.read(location, document, provider))
                    .tags();
        } catch (IOException e) {
            throw new InvalidArgument(
                    PROPERTY,
                    "cannot read " + location + " (" + Causes.reason(e) + "); use classpath:NAME or the path of a file",
                    e);
        } catch (InvalidArgument e) {
            throw new InvalidArgument(PROPERTY, location + ": " + e.reason(), e);
        }
    }

    /** A web application's loader would look for a plain path in the servlet context. */
    private static Resource resource(String location, ResourceLoader loader) {
        return location.startsWith("classpath:") || location.startsWith("file:")
                ? loader.getResource(location)
                : new FileSystemResource(location);
    }
}
