// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoRegistration;
import io.tagbahn.concurrent.Progress;

/** Wraps an event loop's I/O handler and records each round in {@link LoopTimes} and as {@link Progress}. */
final class TimedIo implements IoHandler {

    private final IoHandler io;
    private final LoopTimes times;
    private final Progress progress;
    private final Timed timed = new Timed();

    TimedIo(IoHandler io, LoopTimes times, Progress progress) {
        this.io = io;
        this.times = times;
        this.progress = progress;
    }

    @Override
    public void initialize() {
        io.initialize();
    }

    @Override
    public int run(IoHandlerContext context) {
        progress.advance();
        timed.context = context;
        timed.activeNanos = 0;
        times.roundBegins();
        timed.maySleep = times.maySleep();
        try {
            return io.run(timed);
        } finally {
            times.roundEnded(timed.activeNanos);
        }
    }

    @Override
    public void prepareToDestroy() {
        io.prepareToDestroy();
    }

    @Override
    public void destroy() {
        io.destroy();
    }

    @Override
    public IoRegistration register(IoHandle handle) throws Exception {
        return io.register(handle);
    }

    @Override
    public void wakeup() {
        io.wakeup();
    }

    @Override
    public boolean isCompatible(Class<? extends IoHandle> handleType) {
        return io.isCompatible(handleType);
    }

    /** The context passed to the wrapped handler. Collects the time spent on I/O. */
    private static final class Timed implements IoHandlerContext {

        private static final long ROUNDING_NANOS = 500_000;

        private IoHandlerContext context = new Never();
        private long activeNanos;
        private boolean maySleep;

        @Override
        public boolean canBlock() {
            return maySleep && context.canBlock();
        }

        /**
         * Rounds the delay up. Netty rounds to the nearest millisecond and would spin for the last half before each
         * timer.
         */
        @Override
        public long delayNanos(long currentTimeNanos) {
            long nanos = context.delayNanos(currentTimeNanos);
            return nanos <= 0 ? nanos : Math.max(nanos, nanos + ROUNDING_NANOS); // avoids overflow for "never"
        }

        @Override
        public long deadlineNanos() {
            return context.deadlineNanos();
        }

        @Override
        public void reportActiveIoTime(long nanos) {
            activeNanos += nanos;
            context.reportActiveIoTime(nanos);
        }

        @Override
        public boolean shouldReportActiveIoTime() {
            return true;
        }
    }

    /** Placeholder until the first round. */
    private static final class Never implements IoHandlerContext {

        @Override
        public boolean canBlock() {
            return false;
        }

        @Override
        public long delayNanos(long currentTimeNanos) {
            return 0;
        }

        @Override
        public long deadlineNanos() {
            return -1;
        }
    }
}
