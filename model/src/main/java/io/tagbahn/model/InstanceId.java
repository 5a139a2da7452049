// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/**
 * Identifies an instance within its namespace. Ids are compared character by character.
 *
 * <p>An id has 1 to 512 UTF-8 bytes, no control characters or line separators, and no leading or trailing whitespace.
 * Slashes, percent signs, hashes, question marks and letters of any script are allowed and have no special meaning.
 */
public record InstanceId(String value) implements Comparable<InstanceId> {

    /** Maximum length of an id, in UTF-8 bytes. */
    public static final int BYTES_MAX = 512;

    /** @throws InvalidArgument if the id is invalid */
    public InstanceId {
        // Nodes also hold their store keys in this type. They reject such a key in a request.
        String plain = StoreKeys.hasValidPrefix(value) ? StoreKeys.plain(value) : value;
        Text.checked("id", plain, BYTES_MAX);
        if (Text.hasOuterWhitespace(plain)) {
            throw new InvalidArgument("id", "starts or ends with whitespace");
        }
    }

    /** Returns the default id, {@code serviceName/host:port}. */
    public static InstanceId of(ServiceName serviceName, Host host, int port) {
        return new InstanceId(serviceName.value() + "/" + new HostPort(host, port));
    }

    @Override
    public int compareTo(InstanceId other) {
        return value.compareTo(other.value);
    }

    // The generated methods go through method handles, which are slow until they are fully compiled.
    @Override
    public boolean equals(Object other) {
        return other instanceof InstanceId id && value.equals(id.value);
    }

    @Override
    public int hashCode() {
        return value.hashCode();
    }

    @Override
    public String toString() {
        return StoreKeys.plain(value);
    }
}
