// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

/** Whether a listing is marked because nodes are cut off. That can last, so a reader that stops at a mark may prefer what this side knows. */
public enum IsolationMarking {
    MARKED,
    IGNORED
}
