// SPDX-License-Identifier: Apache-2.0
/** A carrier with a Thrift interface, and a shop that books with the cheapest carrier that takes a parcel. */
package org.example.shipping;
