// SPDX-License-Identifier: Apache-2.0
/** Payment providers that describe themselves, and a checkout that calls the cheapest one. */
@NullMarked
package org.example.payments;

import org.jspecify.annotations.NullMarked;
