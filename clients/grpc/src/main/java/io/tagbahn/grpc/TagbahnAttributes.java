// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import java.util.List;

/** Attributes of each resolved address group, which describe the instance for use by load balancers. */
public final class TagbahnAttributes {

    /** The instance id. */
    public static final Attributes.Key<String> INSTANCE_ID = Attributes.Key.create("io.tagbahn.grpc.instance-id");

    /** The machine that the instance runs on. Like {@link #ZONE} and {@link #REGION}, it is absent if unknown. */
    public static final Attributes.Key<String> NODE = Attributes.Key.create("io.tagbahn.grpc.node");

    public static final Attributes.Key<String> ZONE = Attributes.Key.create("io.tagbahn.grpc.zone");

    public static final Attributes.Key<String> REGION = Attributes.Key.create("io.tagbahn.grpc.region");

    /** The instance's relative weight, from 1 to 65,535. Instances of weight 0 are left out. */
    public static final Attributes.Key<Integer> WEIGHT = Attributes.Key.create("io.tagbahn.grpc.weight");

    /** The backups of a selection, best first. They are an attribute of the whole result, so that other policies never call them. */
    static final Attributes.Key<List<List<EquivalentAddressGroup>>> BACKUPS =
            Attributes.Key.create("io.tagbahn.grpc.backups");

    static final Attributes.Key<Refusals> REFUSALS = Attributes.Key.create("io.tagbahn.grpc.refusals");

    private TagbahnAttributes() {}
}
