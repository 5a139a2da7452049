// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.calls.CallFailure;
import io.tagbahn.client.calls.HttpCaller;
import java.util.Objects;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.ExchangeFunctions;
import org.springframework.web.reactive.function.client.ExchangeStrategies;
import reactor.core.publisher.Mono;

/**
 * Sends the requests of a {@code WebClient} through an {@link HttpCaller}, as {@link TagbahnInterceptor} does for the blocking clients. It
 * collects a request's body in memory, so that another provider can get it too. Cancelling the subscription abandons the call.
 *
 * <p><b>Add it last.</b> It sends the request itself, so later filters, the client's connector and the client's codecs are not used.
 *
 * <p>A call without a response fails with a {@code WebClientRequestException} whose cause is a {@link CallFailure}. Thread-safe.
 *
 * @since 0.9.0
 */
public final class TagbahnExchangeFilter implements ExchangeFilterFunction {

    private final ExchangeFunction exchange;

    private TagbahnExchangeFilter(ExchangeFunction exchange) {
        this.exchange = exchange;
    }

    /**
     * Creates a filter for a caller, which other clients may share and which the application closes.
     *
     * @param codecs write the requests and read the responses, such as {@link ExchangeStrategies#withDefaults}. Spring does not show a filter
     *     those of its client
     */
    public static TagbahnExchangeFilter of(HttpCaller caller, ExchangeStrategies codecs) {
        return new TagbahnExchangeFilter(
                ExchangeFunctions.create(new CallerConnector(Objects.requireNonNull(caller, "caller")), codecs));
    }

    @Override
    public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
        return exchange.exchange(request);
    }
}
