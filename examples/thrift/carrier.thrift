// SPDX-License-Identifier: Apache-2.0
namespace java org.example.shipping.api
namespace py shipping

struct Shipment {
  1: string destination
  2: i32 kg
}

struct Booking {
  1: string carrier
}

exception Undeliverable {
  1: string reason
}

service Carrier {
  Booking book(1: Shipment shipment) throws (1: Undeliverable undeliverable)
}
