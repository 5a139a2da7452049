// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

/** An unknown or invalid node setting. The message gives the key, the value and what is allowed. */
public final class InvalidConfig extends IllegalArgumentException {

    private final String key;

    public InvalidConfig(String key, String value, String reason) {
        super(key + " = " + value + ": " + reason);
        this.key = key;
    }

    /** Returns the key of the rejected setting. */
    public String key() {
        return key;
    }
}
