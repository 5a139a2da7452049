// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import java.util.concurrent.ThreadFactory;

/** Creates named daemon threads, which do not keep the JVM alive. */
public final class Threads {

    private Threads() {}

    /** Returns a daemon thread that has not been started. */
    public static Thread daemon(String name, Runnable task) {
        return daemon(name, 0, task);
    }

    /** Like {@link #daemon(String, Runnable)}, with a stack of this size, or of the default size for 0. */
    public static Thread daemon(String name, long stackBytes, Runnable task) {
        Thread thread = new Thread(null, task, name, stackBytes);
        thread.setDaemon(true);
        return thread;
    }

    /** Returns a factory of daemon threads that all have the given name. */
    public static ThreadFactory daemon(String name) {
        return task -> daemon(name, task);
    }
}
