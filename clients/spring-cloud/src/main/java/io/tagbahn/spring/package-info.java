// SPDX-License-Identifier: Apache-2.0
/** Spring Cloud integration: service discovery, load balancing and automatic registration. */
@NullMarked
package io.tagbahn.spring;

import org.jspecify.annotations.NullMarked;
