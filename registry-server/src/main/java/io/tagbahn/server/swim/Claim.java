// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

/** A gossiped update about one member. Of two claims about the same member, the newer supersedes the older. */
sealed interface Claim extends Message {

    /** Returns the id of the member that the claim is about. */
    String subject();

    /** Returns the subject's incarnation number to which the claim applies. */
    long incarnation();

    /** The subject is alive. Only the subject originates this claim or raises its incarnation. */
    record Alive(NodeRecord node, long incarnation) implements Claim {
        @Override
        public String subject() {
            return node.id();
        }
    }

    /** The accuser could not reach the subject. */
    record Suspect(String subject, long incarnation, String accuser, Evidence evidence) implements Claim {}

    /** The accuser's suspicion timed out without a refutation. */
    record Dead(String subject, long incarnation, String accuser) implements Claim {}

    /** The subject is leaving gracefully. Only the subject originates this claim. */
    record Left(String subject, long incarnation) implements Claim {}
}
