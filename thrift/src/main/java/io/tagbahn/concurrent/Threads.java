// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import java.util.concurrent.ThreadFactory;

/** Creates named daemon threads, which do not keep the JVM alive. */
public final class Threads {

    private Threads() {}

    /** Returns a daemon thread that has not been started. */
    public static Thread daemon(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Returns a factory of daemon threads that all have the given name. */
    public static ThreadFactory daemon(String name) {
        return task -> daemon(name, task);
    }
}
