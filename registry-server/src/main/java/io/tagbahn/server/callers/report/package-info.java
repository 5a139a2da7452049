// SPDX-License-Identifier: Apache-2.0
/** Feeds the record of callers, and reports from it: who depends on a service, who is unmet, and whom a change would harm. */
@NullMarked
package io.tagbahn.server.callers.report;

import org.jspecify.annotations.NullMarked;
