// SPDX-License-Identifier: Apache-2.0
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.catalina.Context;
import org.apache.catalina.Wrapper;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.startup.Tomcat;

/**
 * Deploys and undeploys {@link ShopServlet} in Tomcat, and checks that every class loader is collected. Arguments: a node's
 * address, and a working directory whose folder {@code shop} has the application.
 */
public final class Redeploy {

    private static final int DEPLOYMENTS = 20;
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    public static void main(String[] arguments) throws Exception {
        Logger.getLogger("").setLevel(Level.SEVERE);
        Path work = Path.of(arguments[1]);
        Tomcat tomcat = new Tomcat();
        tomcat.setBaseDir(work.resolve("tomcat").toString());
        tomcat.setPort(0);
        tomcat.getHost().setAutoDeploy(false);
        tomcat.getConnector().setProperty("address", "127.0.0.1");
        tomcat.start();

        // Tomcat keeps running meanwhile, because its threads may be what holds a class loader.
        List<WeakReference<ClassLoader>> loaders = new ArrayList<>();
        try {
            for (int i = 0; i < DEPLOYMENTS; i++) {
                // A host name also starts the client's resolver threads.
                loaders.add(deployOnce(tomcat, arguments[0].replace("127.0.0.1", "localhost"), work));
            }
            long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
            while (!loaders.isEmpty() && System.nanoTime() - deadlineNanos < 0) {
                LockSupport.parkNanos(Duration.ofMillis(250).toNanos());
                System.gc();
                loaders.removeIf(loader -> loader.refersTo(null));
            }
        } finally {
            tomcat.stop();
            tomcat.destroy();
        }
        if (!loaders.isEmpty()) {
            System.err.println(loaders.size() + " of " + DEPLOYMENTS + " class loaders remain");
            System.exit(1); // a thread that holds one may also keep the process alive
        }
        System.out.println("No class loader remains after " + DEPLOYMENTS + " deployments.");
    }

    private static WeakReference<ClassLoader> deployOnce(Tomcat tomcat, String registry, Path work) throws Exception {
        Context context = new StandardContext();
        context.setPath("/shop");
        context.setDocBase(work.resolve("shop").toString());
        context.addLifecycleListener(new Tomcat.FixContextListener());
        Wrapper servlet = Tomcat.addServlet(context, "shop", "ShopServlet");
        servlet.addInitParameter("registry", registry);
        servlet.addInitParameter("cache", work.resolve("cache").toString());
        servlet.setLoadOnStartup(1);
        context.addServletMapping("/", "shop");
        tomcat.getHost().addChild(context);

        URI page = URI.create("http://127.0.0.1:" + tomcat.getConnector().getLocalPort() + "/shop/");
        try (InputStream in = page.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
            String body = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            if (!body.equals("1 at 10.0.0.9:8080")) {
                throw new AssertionError("unexpected page: " + body);
            }
        }
        WeakReference<ClassLoader> loader = new WeakReference<>(context.getLoader().getClassLoader());
        tomcat.getHost().removeChild(context);
        return loader;
    }
}
