// SPDX-License-Identifier: Apache-2.0
import io.tagbahn.client.KeptConfig;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.TokenSource;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A web application that registers, watches, looks up and calls, and closes its client when it is undeployed. */
public final class ShopServlet extends HttpServlet {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private RegistryClient registry;
    private Caller shop;

    @Override
    public void init() {
        RegistryClientConfig config = RegistryClientConfig.defaults()
                .withRegistries(getInitParameter("registry"))
                .withToken(TokenSource.from(Optional::empty))
                .withKept(KeptConfig.defaults().withFile(Path.of(getInitParameter("cache"))));
        registry = RegistryClient.connect(config).closeOnShutdown();
        registry.register("shop", "10.0.0.9:8080");
        registry.watch(List.of("shop"), peers -> {});
        shop = Caller.of(registry, CallTarget.named("shop"));
    }

    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
        int instances = registry.discover("shop").instances().size();
        String address = shop.call(PATIENCE, Idempotency.IDEMPOTENT, host -> host.address().toString());
        response.getWriter().print(instances + " at " + address);
    }

    @Override
    public void destroy() {
        shop.close();
        registry.close();
    }
}
