// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.model.Instance;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagsWithAxioms;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.springframework.cloud.client.serviceregistry.Registration;

/** A Spring Cloud {@link Registration}: an instance and its tags. */
public record TagbahnRegistration(Instance instance, List<Tag> tags) implements Registration {

    public TagbahnRegistration {
        tags = TagsWithAxioms.copyOf(tags);
    }

    private TagbahnServiceInstance asSpring() {
        return TagbahnServiceInstance.of(instance.serviceName().toString(), instance);
    }

    @Override
    public String getInstanceId() {
        return asSpring().getInstanceId();
    }

    @Override
    public String getServiceId() {
        return asSpring().getServiceId();
    }

    @Override
    public String getHost() {
        return asSpring().getHost();
    }

    @Override
    public int getPort() {
        return asSpring().getPort();
    }

    @Override
    public boolean isSecure() {
        return asSpring().isSecure();
    }

    @Override
    public String getScheme() {
        return asSpring().getScheme();
    }

    @Override
    public URI getUri() {
        return asSpring().getUri();
    }

    @Override
    public Map<String, String> getMetadata() {
        return asSpring().getMetadata();
    }
}
