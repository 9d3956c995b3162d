// SPDX-License-Identifier: Apache-2.0
// What clients send to the port of etcd's API: HTTP/1.1, HTTP/2, gRPC and JSON, down to the store.
#include "server/etcd/front_end.hpp"
#include "server/http/protocol.hpp"

#include "resources/access/machine.hpp"
#include "resources/local/local_invoker.hpp"

#include "tests/fuzz/target.hpp"

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace atomix;
  using namespace server::etcd;
  silence_protobuf();
  local_replica replica{resources::access::with_rules(resources::builtin_machines())};
  cluster_access access;
  access.session = [session = replica.connect()](traffic, const auto&) {
    return session;
  };
  access.leader = [] {
    return cluster_leader{"n1", 1};
  };
  access.members = [] {
    return std::vector<cluster_member>{{"n1", "127.0.0.1:1"}};
  };
  access.transfer_leadership = [](const auto&...) {
    return nullptr;
  };
  access.in_background = [](const auto& work, const auto& done) {
    work();
    done();
  };
  front_end services{access, {"cluster", "n1", "url"}};
  caller from;

  std::string_view input = fuzz::text_of(data, size);
  const auto serve = input.starts_with(server::http::http2_mark) ? server::http::serve_http2
                                                                 : server::http::serve_http1;
  const server::http::port_rules rules;
  auto protocol = serve({services, rules, from, [] {}});
  for (std::uint64_t now_ms = 0; !input.empty() && !protocol->is_over(); now_ms += 100) {
    const std::string_view piece = input.substr(0, 1 + size % 97);
    input.remove_prefix(piece.size());
    services.tick(now_ms);
    replica.advance(100);
    protocol->read(piece);
    std::string output;
    protocol->write(output);
  }
  protocol.reset();
  ATOMIX_CHECK(
      services.calls().all.empty() && services.calls().held_bytes == 0,
      "a connection leaves nothing behind");
  return 0;
}
