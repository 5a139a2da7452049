// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import java.io.Closeable;
import java.io.IOException;

/** One end of a connection that carries one exchange at a time. It shares no HTTP logic with the router. */
interface Wire extends Closeable {

    Message readHead() throws IOException;

    /** Returns the whole message whose head has just been read. */
    Message readBody(Message head) throws IOException;

    void writeHead(Message message) throws IOException;

    void writeBody(Message message) throws IOException;

    default Message read() throws IOException {
        return readBody(readHead());
    }

    default void write(Message message) throws IOException {
        writeHead(message);
        writeBody(message);
    }
}
