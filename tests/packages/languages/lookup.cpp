// SPDX-License-Identifier: Apache-2.0
// Resolves the concept `payment` on the node at the given port, and prints the services that offer it.
#include <iostream>
#include <thrift/protocol/TBinaryProtocol.h>
#include <thrift/transport/TBufferTransports.h>
#include <thrift/transport/TSocket.h>

#include "Discovery.h"

using namespace apache::thrift;

int main(int, char** arguments) {
  auto socket = std::make_shared<transport::TSocket>("127.0.0.1", std::stoi(arguments[1]));
  auto framed = std::make_shared<transport::TFramedTransport>(socket);
  tagbahn::DiscoveryClient registry(std::make_shared<protocol::TBinaryProtocol>(framed));
  framed->open();

  tagbahn::ConceptSearch search;
  search.__set_concept_("payment");
  tagbahn::ConceptList found;
  registry.concepts(found, search);

  tagbahn::SemanticQuery query;
  query.pattern = found.concepts.at(0).iri;
  tagbahn::SemanticResult result;
  registry.semanticDiscover(result, query);
  for (const auto& match : result.matches) {
    std::cout << match.peers.at(0).instance.serviceName << "\n";
  }
}
