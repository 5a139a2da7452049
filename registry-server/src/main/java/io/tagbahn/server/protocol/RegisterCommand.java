// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.Instance;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Tag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A registration as nodes carry it out: its tags are read once, by the node that took the call.
 *
 * @param tags in their canonical spellings and in the order of {@link Tag#SPELLING_ORDER}, each once
 */
public record RegisterCommand(
        Instance instance, List<String> tags, Optional<Duration> lease, RegisterMode mode, OptionalLong generation) {

    public static RegisterCommand of(RegisterRequest request) {
        List<String> all = new ArrayList<>(request.tags().size());
        for (Tag tag : request.tags()) {
            all.add(tag.spelling());
        }
        return new RegisterCommand(
                request.instance(), inOrder(all), request.lease(), request.mode(), request.generation());
    }

    /** The same with other tags, which are in their canonical spellings, in any order. */
    public RegisterCommand withTags(List<String> newTags) {
        return new RegisterCommand(instance, inOrder(new ArrayList<>(newTags)), lease, mode, generation);
    }

    private static List<String> inOrder(List<String> all) {
        all.sort(Tag.SPELLING_ORDER);
        List<String> tags = new ArrayList<>(all.size());
        for (String tag : all) {
            if (tags.isEmpty() || !tags.get(tags.size() - 1).equals(tag)) {
                tags.add(tag);
            }
        }
        return tags;
    }

    /** What an instance is found under once this has replaced whatever there was: its name and the tags, in their order. */
    public List<String> entries() {
        String name = instance.serviceName().value();
        int at = Collections.binarySearch(tags, name, Tag.SPELLING_ORDER);
        if (at >= 0) {
            return tags;
        }
        List<String> entries = new ArrayList<>(tags.size() + 1);
        entries.addAll(tags);
        entries.add(-at - 1, name);
        return entries;
    }

    /** The same of another generation; the home chooses one where it is absent. */
    public RegisterCommand withGeneration(OptionalLong newGeneration) {
        return new RegisterCommand(instance, tags, lease, mode, newGeneration);
    }
}
