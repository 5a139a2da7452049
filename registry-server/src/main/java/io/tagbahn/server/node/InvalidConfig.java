// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

/** An unknown or invalid node setting. The message gives the key, the value and what is allowed. */
public final class InvalidConfig extends IllegalArgumentException {

    private final String key;

    public InvalidConfig(String key, String value, String reason) {
        super(key + " = " + value + ": " + reason);
        this.key = key;
    }

    private InvalidConfig(String location, InvalidConfig error) {
        super(location + ": " + error.getMessage());
        this.key = error.key;
    }

    /** Returns the same error with the place where the setting was written, such as {@code tagbahn.conf:3}. */
    public InvalidConfig at(String location) {
        return new InvalidConfig(location, this);
    }

    /** Returns the key of the rejected setting. */
    public String key() {
        return key;
    }
}
