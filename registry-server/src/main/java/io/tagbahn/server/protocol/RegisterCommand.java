// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Registrant;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Tag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A registration whose tags the coordinator has parsed, so that other nodes need not parse them again.
 *
 * @param tags distinct, in canonical spelling and in {@link Tag#SPELLING_ORDER}
 * @param usesCopyRoom whether it may use the room for copies, as a restore or a service that regains its size may
 */
public record RegisterCommand(
        Instance instance,
        List<String> tags,
        Optional<Duration> lease,
        RegisterMode mode,
        OptionalLong generation,
        Registrant registrant,
        boolean usesCopyRoom) {

    public RegisterCommand(
            Instance instance,
            List<String> tags,
            Optional<Duration> lease,
            RegisterMode mode,
            OptionalLong generation) {
        this(instance, tags, lease, mode, generation, Registrant.UNKNOWN, false);
    }

    public static RegisterCommand of(RegisterRequest request) {
        return of(Namespace.DEFAULT, request);
    }

    /** Returns a command whose id and tags are the {@link StoreKeys} of a namespace. */
    public static RegisterCommand of(Namespace namespace, RegisterRequest request) {
        List<String> all = new ArrayList<>(request.tags().size());
        for (Tag tag : request.tags()) {
            all.add(StoreKeys.key(namespace, tag.spelling()));
        }
        return new RegisterCommand(
                StoreKeys.stored(namespace, request.instance()),
                inOrder(all),
                request.lease(),
                request.mode(),
                request.generation());
    }

    /** Returns a copy with other tags, which must be in canonical spelling and may be in any order. */
    public RegisterCommand withTags(List<String> newTags) {
        return new RegisterCommand(
                instance, inOrder(new ArrayList<>(newTags)), lease, mode, generation, registrant, usesCopyRoom);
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

    /** Returns the instance's entries after a replacing registration: its service name and its tags, sorted. */
    public List<String> entries() {
        String name = StoreKeys.nameEntry(instance);
        int at = Collections.binarySearch(tags, name, Tag.SPELLING_ORDER);
        if (at >= 0) {
            return tags;
        }
        List<String> entries = new ArrayList<>(tags.size() + 1);
        entries.addAll(tags);
        entries.add(-at - 1, name);
        return entries;
    }

    /** Returns a copy with another generation. If it is empty, the primary chooses one. */
    public RegisterCommand withGeneration(OptionalLong newGeneration) {
        return new RegisterCommand(instance, tags, lease, mode, newGeneration, registrant, usesCopyRoom);
    }

    public RegisterCommand from(Registrant newRegistrant) {
        return new RegisterCommand(instance, tags, lease, mode, generation, newRegistrant, usesCopyRoom);
    }

    public RegisterCommand withCopyRoom() {
        return new RegisterCommand(instance, tags, lease, mode, generation, registrant, true);
    }
}
