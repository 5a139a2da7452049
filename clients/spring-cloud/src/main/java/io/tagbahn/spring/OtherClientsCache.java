// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.support.NoOpCache;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;

/**
 * Keeps Tagbahn's instances out of the load balancer's cache, which would return stopped instances for 35 s. They are
 * in memory already. The lists of other discovery clients are cached as usual.
 */
record OtherClientsCache(CacheManager shared) implements LoadBalancerCacheManager {

    @Override
    public @Nullable Cache getCache(String name) {
        Cache cache = shared.getCache(name);
        return cache == null ? null : new Filtered(cache);
    }

    @Override
    public Collection<String> getCacheNames() {
        return shared.getCacheNames();
    }

    /** Forwards the operations that load balancers use. */
    private static final class Filtered extends NoOpCache {
        private final Cache cache;

        Filtered(Cache cache) {
            super(cache.getName());
            this.cache = cache;
        }

        @Override
        public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
            return cache.get(key, type);
        }

        @Override
        public void put(Object key, @Nullable Object value) {
            // A list comes from a single discovery client.
            if (!(value instanceof List<?> list && !list.isEmpty() && list.get(0) instanceof TagbahnServiceInstance)) {
                cache.put(key, value);
            }
        }

        @Override
        public void evict(Object key) {
            cache.evict(key);
        }

        @Override
        public void clear() {
            cache.clear();
        }
    }
}
