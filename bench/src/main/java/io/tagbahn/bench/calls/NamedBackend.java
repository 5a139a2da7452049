// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.calls;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Main class of a plain HTTP service that works for a moment and returns its name. SIGTERM drains it. */
public final class NamedBackend {

    /** Long enough that a backend under load usually has requests in flight when it is killed. */
    private static final long WORK_MILLIS = 50;

    private static final int THREADS = 64;

    private NamedBackend() {}

    /** @param args the name */
    public static void main(String[] args) throws IOException {
        HttpService service = HttpService.start(0, THREADS, (path, left) -> {
            TimeUnit.MILLISECONDS.sleep(WORK_MILLIS);
            return HttpService.Answer.of(args[0]);
        });
        Runtime.getRuntime().addShutdownHook(new Thread(service::drain, "drain"));
        System.out.println("ready " + service.port());
    }
}
