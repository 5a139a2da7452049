// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.architecture;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import java.util.regex.Pattern;

/**
 * Selects the classes of the distribution. Tests and their support are left out, and so are {@code bench/lab} and {@code bench/micro}, which
 * are on the class path when the whole project is compiled as one. The generated Thrift types are not imported either; the rules still see who
 * uses them.
 */
final class ShippedClasses implements ImportOption {

    private static final Pattern LEFT_OUT =
            Pattern.compile(".*/io/tagbahn/(thrift/.*|testsupport/.*|lab/.*|bench/micro/.*|.*Micro(\\$.*)?\\.class)");

    @Override
    public boolean includes(Location location) {
        return Predefined.DO_NOT_INCLUDE_TESTS.includes(location) && !location.matches(LEFT_OUT);
    }
}
