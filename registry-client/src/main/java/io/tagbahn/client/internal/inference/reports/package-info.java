// SPDX-License-Identifier: Apache-2.0
/**
 * Tells the registry what the client asks and selects, so that safe changes protect its selections.
 *
 * <p>Start with {@code QueryReports}. {@code ReportWriter} turns an answer into a report, and
 * {@code RepeatedSelections} drops those that add nothing.
 */
@NullMarked
package io.tagbahn.client.internal.inference.reports;

import org.jspecify.annotations.NullMarked;
