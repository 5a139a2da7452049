# SPDX-License-Identifier: Apache-2.0
# Prints the services that offer the concept `payment` on the node at the given port.
require 'discovery'

abort "Ruby's own Signal was reopened" if Signal.const_defined?(:TRY_ELSEWHERE)
transport = Thrift::FramedTransport.new(Thrift::Socket.new('127.0.0.1', Integer(ARGV[0])))
transport.open
registry = Tagbahn::Discovery::Client.new(Thrift::BinaryProtocol.new(transport))
result = registry.semanticDiscover(Tagbahn::SemanticQuery.new(pattern: 'payment'))
result.matches.each { |match| puts match.peers[0].instance.serviceName }
