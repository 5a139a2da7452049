// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/** The state of a member, as seen by other nodes. */
public enum MemberState {
    JOINING,
    ALIVE,
    SUSPECT,
    DEAD,
    LEFT
}
