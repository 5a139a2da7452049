# SPDX-License-Identifier: Apache-2.0
# A payment provider and its caller, with only the stock Thrift library and the node at PORT:
#
#   payments.rb PORT provide NAME DESCRIPTION-FILE
#   payments.rb PORT pay QUERY-FILE CURRENCY...
require 'discovery'
require 'net/http'
require 'socket'

def provide(registry, name, description)
  server = TCPServer.new('127.0.0.1', 0)
  instance = Tagbahn::Instance.new(id: name, serviceName: name, host: '127.0.0.1', port: server.addr[1])
  tags = registry.toTags(Tagbahn::ToTagsQuery.new(document: File.binread(description))).tags
  # The lease outlasts the test, so it needs no heartbeats.
  registry.advertise(Tagbahn::RegisterQuery.new(instance: instance, serviceTags: tags, leaseMillis: 3_600_000))
  puts 'registered'
  $stdout.flush
  loop do
    connection = server.accept
    receipt = "paid #{name} in #{connection.gets("\r\n\r\n")[/currency=(\w+)/, 1]}"
    connection.write("HTTP/1.1 200 OK\r\nContent-Length: #{receipt.bytesize}\r\n\r\n#{receipt}")
    connection.close
  end
end

def pay(registry, query, currency)
  result = registry.select(Tagbahn::SelectQuery.new(query: query, values: { 'currency' => ":#{currency}" }))
  result.providers.each do |provider|
    instance = provider.instances.sample
    response = Net::HTTP.new(instance.host, instance.port, nil).post("/charge?currency=#{currency}", '')
    return "#{response.body} for #{provider.row['fee']}#{' as a backup' if provider.backup}"
  rescue Errno::ECONNREFUSED
    next
  end
  abort "no provider took the payment: #{result.diagnostics.join('; ')}"
end

port, command, first, *rest = ARGV
transport = Thrift::FramedTransport.new(Thrift::Socket.new('127.0.0.1', Integer(port)))
transport.open
registry = Tagbahn::Discovery::Client.new(Thrift::BinaryProtocol.new(transport))
case command
when 'provide' then provide(registry, first, *rest)
when 'pay' then rest.each { |currency| puts pay(registry, File.read(first), currency) }
end
