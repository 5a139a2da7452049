// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.tagbahn.client.TestClients;
import io.tagbahn.router.Router;
import io.tagbahn.router.RouterConfig;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.util.List;

/** A router in a process of its own, whose argument is the registry. It prints its port, and then answers each byte of its input with its live data in MiB. */
final class SmallRouter {

    private SmallRouter() {}

    public static void main(String[] args) throws IOException {
        PrintStream out = System.out;
        System.setOut(System.err);
        Router router = Router.start(
                TestClients.connect(args[0]),
                RouterConfig.defaults(),
                List.of(HttpListener.factory(ProxyFixture.plain())));
        out.println(router.address("http").getPort());
        while (System.in.read() >= 0) {
            out.println(liveBytes() >> 20);
        }
        System.exit(0);
    }

    /** The heap's present use would include what a busy router has allocated since the collection. */
    private static long liveBytes() {
        Runtime.getRuntime().gc();
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
    }
}
