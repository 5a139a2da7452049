// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import java.util.List;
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
        try {
            byte[] document = Documents.read(location, Description.BYTES_MAX, loader);
            return (provider == null
                            ? Description.read(location, document)
                            : Description.read(location, document, provider))
                    .tags();
        } catch (InvalidArgument e) {
            throw new InvalidArgument(PROPERTY, location + ": " + e.reason(), e);
        }
    }
}
