// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.vertx.core.json.jackson.v3.JacksonCodec;
import io.vertx.core.spi.JsonFactory;
import io.vertx.core.spi.json.JsonCodec;

/**
 * Makes Vert.x write JSON with Jackson's streaming API alone. By default it would load Jackson's data binding, on the
 * event loop of the first request that needs JSON. Vert.x finds this class as a service.
 */
public final class StreamingJson implements JsonFactory {

    @Override
    public JsonCodec codec() {
        return new JacksonCodec();
    }
}
