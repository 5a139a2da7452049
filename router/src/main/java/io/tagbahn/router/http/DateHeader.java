// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.netty.handler.codec.DateFormatter;
import io.netty.util.AsciiString;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import java.time.Instant;
import java.util.Date;

/** The {@code Date} that a server or proxy adds to a response (RFC 9110, section 6.6.1), formatted once a second. */
record DateHeader(long epochSecond, AsciiString value) {

    private static volatile DateHeader latest = of(Instant.EPOCH);

    private static DateHeader of(Instant now) {
        return new DateHeader(now.getEpochSecond(), AsciiString.cached(DateFormatter.format(Date.from(now))));
    }

    static void addIfAbsent(HttpServerResponse response) {
        if (response.headers().contains(HttpHeaders.DATE)) {
            return;
        }
        Instant now = Instant.now();
        DateHeader date = latest;
        if (date.epochSecond != now.getEpochSecond()) {
            date = of(now);
            latest = date;
        }
        response.headers().set(HttpHeaders.DATE, date.value);
    }
}
