// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/** A value is invalid. Nothing was changed, and retrying will not help. */
public final class InvalidArgument extends RegistryException {

    private final String field;
    private final String reason;

    /**
     * @param field path of the invalid field, such as {@code serviceTags[3]}
     * @param reason what is wrong with the value, including the valid range if there is one
     */
    public InvalidArgument(String field, String reason) {
        super(field + ": " + reason);
        this.field = Secrets.redact(String.valueOf(field));
        this.reason = Secrets.redact(String.valueOf(reason));
    }

    /** Creates an error with a cause, which {@link #at} and {@link #within} keep. */
    public InvalidArgument(String field, String reason, Throwable cause) {
        super(field + ": " + reason, cause);
        this.field = Secrets.redact(String.valueOf(field));
        this.reason = Secrets.redact(String.valueOf(reason));
    }

    public String field() {
        return field;
    }

    public String reason() {
        return reason;
    }

    /** Returns the same error for another field path, for example {@code serviceTags[3]} instead of {@code tag}. */
    public InvalidArgument at(String path) {
        Throwable cause = getCause();
        InvalidArgument moved =
                cause == null ? new InvalidArgument(path, reason) : new InvalidArgument(path, reason, cause);
        return (InvalidArgument) moved.withCausesOf(this);
    }

    /** Returns the same error with {@code parent} prepended to the field path. */
    public InvalidArgument within(String parent) {
        return at(parent + "." + field);
    }
}
