// SPDX-License-Identifier: Apache-2.0
/// \file A gateway without the other actors, and one client of it.
#pragma once

#include "actors/base/parse.hpp"
#include "actors/gateway/gateway.hpp"
#include "sim/world/engine/process.hpp"

#include <string>
#include <utility>

#include "tests/actors/hearing_node.hpp"
#include "tests/actors/recording_network.hpp"

namespace atomix::actors {

struct gateway_test : testing::Test {
  static constexpr net::connection_id client{1};
  static constexpr session_id session{5};
  recording_network network;
  sim::world at{1};
  sim::process life{at, "n1", sim::local_clock{}};
  words node_heard;
  gateway_actor subject;

  gateway_test() {
    world world;
    world.network = &network;
    replica_setup setup;
    setup.name = "n1";
    const close_connection close = [](net::connection_id) {
    };
    subject = life.system().spawn(gateway, world, setup, close);
    replica_refs actors;
    actors.node = life.system().spawn(hearing_node, &node_heard);
    tell(std::move(actors));
    tell(lone_roster("n1"));
    tell(leadership{term_t{1}, id_of("n1")});
    connect(client);
  }
  ~gateway_test() override {
    life.kill();
    subject = nullptr;
  }

  template <class Message>
  void tell(Message message) {
    caf::anon_send(subject, std::move(message));
    at.run_until(at.now() + 1 * sim::millisecond);
  }
  [[nodiscard]] static inbound command(std::uint64_t sequence) {
    wire::RequestBatch batch;
    auto& request = *batch.add_requests()->mutable_command();
    request.set_session(session.value());
    request.set_sequence(sequence);
    request.set_entry("e");
    return inbound_of(client, net::frame_type::requests, batch);
  }
  void connect(net::connection_id connection) {
    tell(connection_opened{connection, "client"});
    wire::ClientHello hello;
    hello.set_hears_denials(true);
    tell(inbound_of(connection, net::frame_type::client_hello, hello));
  }
  void attach(
      std::uint64_t attempt = 1,
      std::uint64_t next = 4,
      net::connection_id connection = client,
      session_id id = session) {
    wire::RequestBatch batch;
    auto& request = *batch.add_requests()->mutable_attach();
    request.set_session(id.value());
    request.set_next_sequence(next);
    request.set_events_seen(6);
    request.set_attempt(attempt);
    tell(inbound_of(connection, net::frame_type::requests, batch));
  }
  void keep_alive(session_id id = session, std::uint64_t events_seen = 0) {
    log::Entry entry;
    entry.mutable_keep_alive()->set_session(id.value());
    entry.mutable_keep_alive()->set_events_seen(events_seen);
    wire::RequestBatch batch;
    auto& request = *batch.add_requests()->mutable_keep_alive();
    request.set_session(id.value());
    request.set_entry(entry.SerializeAsString());
    tell(inbound_of(client, net::frame_type::requests, batch));
  }
  void ask_atomically() {
    wire::RequestBatch batch;
    batch.add_requests()->mutable_query()->set_consistency(wire::ATOMIC);
    tell(inbound_of(client, net::frame_type::requests, batch));
  }
  [[nodiscard]] static applied_output reply(std::uint64_t sequence) {
    applied_output out;
    out.replies.emplace_back().session = session;
    out.replies.back().reply.sequence = sequence;
    return out;
  }
  [[nodiscard]] static applied_output nothing_missed() {
    applied_output out;
    out.resumed.push_back({session, 5'000});
    return out;
  }
  [[nodiscard]] static applied_output event(std::uint64_t number) {
    applied_output out;
    out.events.emplace_back().session = session;
    out.events.back().event.number = number;
    return out;
  }

  [[nodiscard]] static std::string describe(const wire::Response& r) {
    if (r.has_attached()) return "attached";
    if (r.has_reply()) return "reply " + std::to_string(r.reply().sequence());
    if (r.has_session_gone()) return "gone";
    if (r.has_event()) return "event " + std::to_string(r.event().number());
    return "something else";
  }
  /// The responses since the last call.
  words heard(net::connection_id connection = client) {
    words found;
    for (const net::frame& f : std::exchange(network.sent[connection], {})) {
      if (f.type != net::frame_type::responses) continue;
      const wire::ResponseBatch batch = parse<wire::ResponseBatch>(f).value();
      for (const wire::Response& r : batch.responses())
        found.push_back(describe(r));
    }
    return found;
  }
};

}  // namespace atomix::actors
