// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text;

import io.tagbahn.annotation.Internal;
import java.io.IOException;

/**
 * A text file cannot be read or understood. The message is {@code FILE: reason} or {@code FILE:LINE: reason}.
 *
 * @hidden
 */
@Internal
public final class BadTextFile extends IOException {

    private final String location;
    private final String reason;

    BadTextFile(String location, String reason) {
        super(location + ": " + reason);
        this.location = location;
        this.reason = reason;
    }

    BadTextFile(String location, IOException cause) {
        this(location, Causes.reason(cause));
        initCause(cause);
    }

    /** Returns {@code FILE} or {@code FILE:LINE}. */
    public String location() {
        return location;
    }

    /** Returns the message without the location. */
    public String reason() {
        return reason;
    }
}
