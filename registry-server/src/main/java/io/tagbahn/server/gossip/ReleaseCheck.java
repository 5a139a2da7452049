// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.gossip;

import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.swim.NodeRecord;
import java.util.Optional;

/**
 * Keeps nodes that are more than one release apart from joining each other. A join is an exchange of member lists over a
 * stream, so a node checks the sender of each such request and reply.
 */
public final class ReleaseCheck {

    /** The key in a node's gossip metadata. */
    static final String KEY = "release";

    private ReleaseCheck() {}

    /** Returns the refusal for a stream message, or empty if its sender may share a cluster with this node or is not described. */
    public static Optional<Unauthorized> refusal(byte[] message) {
        return NodeRecord.senderOf(message).flatMap(ReleaseCheck::refusal);
    }

    private static Optional<Unauthorized> refusal(NodeRecord sender) {
        Optional<Release> theirs = Release.parse(sender.metadata().getOrDefault(KEY, ""));
        if (theirs.filter(Release.CURRENT::sharesClusterWith).isPresent()) {
            return Optional.empty();
        }
        String runs = theirs.map(release -> "release " + release).orElse("a release before 0.9");
        Release newer =
                theirs.filter(release -> release.compareTo(Release.CURRENT) > 0).orElse(Release.CURRENT);
        return Optional.of(new Unauthorized("node " + sender.id() + " runs " + runs
                + " and cannot share a cluster with a node of release " + Release.CURRENT
                + "; upgrade one release at a time, so that every node runs the release before " + newer
                + " when the first one starts with " + newer + " (see docs/guides/upgrades.md)"));
    }
}
