// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.calls;

import io.tagbahn.client.calls.HostRejected;
import io.tagbahn.model.HostPort;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Main class of one zone of the pipeline: five plain HTTP services, each on its own port. They use no Tagbahn library
 * and no Tagbahn header. Each does its work and calls the next stage at a fixed local address, which is a router's.
 *
 * <p>A path is {@code /ROUTE/STAGE/CASE/ZONE}. It names the caller's zone, so that the service can simulate the network
 * between zones by delaying the request and the response.
 */
final class PipelineZone {

    static final int STAGES = 5;
    static final String OVERLOAD = "overload";
    static final String USUAL = "usual";
    /** The case without work or delay, for warming up. */
    static final String WARM_UP = "warm-up";

    static final String FIRST_ZONE = "zone-a";
    static final String DONE = "done";

    /** In the overload case, this stage of the first zone is slower and handles one request at a time. */
    private static final int SMALL_STAGE = 3;

    private static final int SMALL_SLOWDOWN = 5;
    private static final int THREADS = 128;
    private static final int WORKERS = 4;

    private final String zone;
    private final Duration work;
    private final Duration delay;
    private final Duration timeout;
    private final HostPort nearRouter;
    private final HostPort randomRouter;
    private final HttpCalls http = new HttpCalls();
    private final Semaphore smallWorker = new Semaphore(1, true);

    private PipelineZone(String[] args) {
        zone = args[0];
        work = Duration.parse(args[1]);
        delay = Duration.parse(args[2]);
        timeout = Duration.parse(args[3]);
        nearRouter = HostPort.parse(args[4]);
        randomRouter = HostPort.parse(args[5]);
    }

    static String path(Route route, int stage, String situation, String callerZone) {
        return prefix(route, stage) + "/" + situation + "/" + callerZone;
    }

    static String prefix(Route route, int stage) {
        return "/" + route + "/" + stage;
    }

    /** @param args zone, work, delay, timeout, the router that prefers near instances, the one that picks at random */
    public static void main(String[] args) throws IOException {
        PipelineZone zone = new PipelineZone(args);
        StringBuilder ready = new StringBuilder("ready");
        for (int stage = 1; stage <= STAGES; stage++) {
            Semaphore workers = new Semaphore(WORKERS, true);
            ready.append(' ')
                    .append(HttpService.start(0, THREADS, (path, left) -> zone.answer(path, workers))
                            .port());
        }
        System.out.println(ready);
    }

    private HttpService.Answer answer(String path, Semaphore workers) throws InterruptedException {
        String[] words = path.split("/", -1);
        Route route = Route.valueOf(words[1].toUpperCase(Locale.ROOT));
        int stage = Integer.parseInt(words[2]);
        String situation = words[3];
        if (situation.equals(WARM_UP)) {
            return next(route, stage, situation);
        }
        long delayNanos = words[4].equals(zone) ? 0 : delay.toNanos();
        TimeUnit.NANOSECONDS.sleep(delayNanos);
        boolean small = situation.equals(OVERLOAD) && stage == SMALL_STAGE && zone.equals(FIRST_ZONE);
        Semaphore permits = small ? smallWorker : workers;
        if (!permits.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
            return new HttpService.Answer(HttpCalls.OVERLOADED, "timed out in the queue");
        }
        try {
            TimeUnit.NANOSECONDS.sleep(work.toNanos() * (small ? SMALL_SLOWDOWN : 1));
        } finally {
            permits.release();
        }
        HttpService.Answer answer = next(route, stage, situation);
        TimeUnit.NANOSECONDS.sleep(delayNanos);
        return answer;
    }

    private HttpService.Answer next(Route route, int stage, String situation) throws InterruptedException {
        if (stage == STAGES) {
            return HttpService.Answer.of(DONE);
        }
        HostPort router = route == Route.RANDOM ? randomRouter : nearRouter;
        try {
            return HttpService.Answer.of(http.get(router, path(route, stage + 1, situation, zone), timeout));
        } catch (IOException | HostRejected e) {
            return new HttpService.Answer(HttpCalls.BEHIND_FAILED, e.toString());
        }
    }
}
