// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.handler.codec.dns.DnsResponseCode;
import java.util.List;

/**
 * What there is to say to a question.
 *
 * @param answers in the order in which they are worth telling; none where there is nothing of the type asked for
 * @param seconds how long they may be remembered
 */
record Resolution(DnsResponseCode code, List<RecordData> answers, long seconds) {

    static final Resolution NOTHING = new Resolution(DnsResponseCode.NOERROR, List.of(), 0);
    static final Resolution NO_SUCH_NAME = new Resolution(DnsResponseCode.NXDOMAIN, List.of(), 0);
    static final Resolution FAILED = new Resolution(DnsResponseCode.SERVFAIL, List.of(), 0);
    static final Resolution REFUSED = new Resolution(DnsResponseCode.REFUSED, List.of(), 0);

    Resolution {
        answers = List.copyOf(answers);
    }

    /** Whether it says for certain that there is nothing: then it says for how long. */
    boolean isNegative() {
        return answers.isEmpty() && (code.equals(DnsResponseCode.NOERROR) || code.equals(DnsResponseCode.NXDOMAIN));
    }
}
