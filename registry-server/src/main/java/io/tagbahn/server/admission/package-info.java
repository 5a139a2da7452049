// SPDX-License-Identifier: Apache-2.0
/**
 * Admission control: load shedding, adaptive concurrency limits and per-caller quotas.
 *
 * <p>{@link LoopAdmission} sheds calls by their queueing delay on the event loop. Calls in flight or handler latency
 * cannot reveal this overload: a local lookup finishes in microseconds on the thread that read it, and the queue is in
 * the sockets. {@link AdaptiveConcurrencyLimit} uses latency only for calls that wait for other nodes. It excludes
 * watches and long-running calls, and critical calls have their own limit. The checks run in the order crowded, late,
 * shed (see {@link AdmissionDecision}).
 *
 * <p>The default delay target is 50 ms rather than CoDel's 5 ms. On two processors the scheduler alone can delay a
 * thread by 10 ms, and pipelined calls wait for each other harmlessly.
 *
 * <p>Thrift calls are shed by method name before the body is decoded, with pre-encoded responses. The call context
 * comes last in the arguments, so {@code SHEDDABLE}, deadlines and quotas apply after decoding. A caller cannot raise a
 * read to {@code CRITICAL}, because every caller would do so.
 *
 * <p>A shed call carries {@code TRY_ELSEWHERE} if there are other nodes and the load is at most twice the capacity.
 * Beyond that all nodes are probably overloaded, so it carries {@code RETRY_AFTER} with 100 ms per multiple of the
 * capacity, up to 5 s.
 *
 * <p>Calls between nodes are never shed. They share the event loops, so client calls are shed instead. They are bounded
 * by 4,096 calls per pair of nodes, by {@code cluster.connections} and by their deadlines.
 *
 * <p>If rejections alone saturate the CPU, goodput falls. Reserving time for responses does not help, because they
 * arrive too late. Client-side throttling, quotas and connection limits cover this case.
 *
 * <p>Sources: Nichols, Jacobson, "Controlling Queue Delay" (ACM Queue 2012), for queueing delay as the signal and the
 * tolerance of short bursts; Zhou et al., "Overload Control for Scaling WeChat Microservices" (SoCC 2018), for shares
 * by priority; Cho et al., "Overload Control for µs-scale RPCs with Breakwater" (OSDI 2020), for a limit that follows
 * the measured service rate; Netflix's concurrency-limits, for comparing short-term with long-term latency.
 */
@NullMarked
package io.tagbahn.server.admission;

import org.jspecify.annotations.NullMarked;
