// SPDX-License-Identifier: Apache-2.0
namespace java io.tagbahn.ledger
namespace py ledger

exception Refused {
  1: string reason
}

struct Entry {
  1: required string text
}

service Ledger {
  // Records the id, and returns the server's name. The action may be refuse, crash, nothing, hang or die.
  string run(1: string id, 2: string action) throws (1: Refused refused)
  binary echo(1: binary data)
  void store(1: Entry entry)
  oneway void note(1: string id)
}

// No server has these methods.
service NewerLedger extends Ledger {
  void audit()
  oneway void hint()
}
