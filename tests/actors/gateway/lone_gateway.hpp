// SPDX-License-Identifier: Apache-2.0
/// \file A gateway whose colleagues are silent, one client of it, and what that client is told.
#pragma once

#include "actors/gateway/gateway.hpp"
#include "sim/engine/process.hpp"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tests/actors/hearing_node.hpp"

namespace atomix::actors {

/// Keeps what is sent.
class silent_network final : public net::transport {
 public:
  absl::StatusOr<net::address> listen(
      const net::address& local, net::connection_handler&) override {
    return local;
  }
  net::connection_id dial(const net::address&, net::connection_handler&) override { return {}; }
  void send(net::connection_id to, std::string frames) override { sent_[to] += frames; }
  void close(net::connection_id) override {}

  /// What that connection was told since the last time: "attached", "reply 4", "event 7"...
  [[nodiscard]] words said_to(net::connection_id connection) {
    std::vector<net::frame> frames;
    net::frame_parser parser;
    EXPECT_TRUE(parser.push(std::exchange(sent_[connection], {}), frames).ok());
    words told;
    for (const net::frame& f : frames) {
      if (f.type == net::frame_type::server_hello) note_members(f);
      if (f.type != net::frame_type::responses) continue;
      wire::ResponseBatch batch;
      EXPECT_TRUE(batch.ParseFromString(std::string(f.payload.view())));
      for (const wire::Response& r : batch.responses())
        told.push_back(words_of(r));
    }
    return told;
  }
  /// By the newest hello that `said_to` has come across.
  [[nodiscard]] const words& members_named() const { return members_named_; }

 private:
  void note_members(const net::frame& f) {
    wire::ServerHello hello;
    EXPECT_TRUE(hello.ParseFromString(std::string(f.payload.view())));
    members_named_.clear();
    for (const wire::Member& m : hello.members())
      members_named_.push_back(m.name());
  }
  static std::string words_of(const wire::Response& r) {
    if (r.has_attached()) return "attached";
    if (r.has_reply()) return "reply " + std::to_string(r.reply().sequence());
    if (r.has_session_gone()) return "gone";
    if (r.has_event()) return "event " + std::to_string(r.event().number());
    return "something else";
  }

  std::map<net::connection_id, std::string> sent_;
  words members_named_;
};

struct gateway_test : testing::Test {
  const net::connection_id client{1};
  const session_id session{5};
  silent_network network;
  sim::world at{1};
  sim::process life{at, "n1", sim::local_clock{}};
  words node_heard;
  gateway_actor subject;

  gateway_test() {
    world outside;
    outside.network = &network;
    replica_setup setup;
    setup.name = "n1";
    subject = life.system().spawn(gateway, outside, setup, close_connection{[](net::connection_id) {
                                  }});
    replica_refs others;
    others.node = life.system().spawn(hearing_node, &node_heard);
    tell(std::move(others));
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
  template <class Message>
  void ask(net::frame_type type, const Message& message) {
    tell(frame_of(type, message, client));
  }
  template <class Message>
  [[nodiscard]] static inbound frame_of(
      net::frame_type type, const Message& message, net::connection_id from) {
    std::string bytes;
    net::append_frame(bytes, type, message.SerializeAsString());
    inbound in{from, {}};
    net::frame_parser parser;
    EXPECT_TRUE(parser.push(bytes, in.frames).ok());
    return in;
  }
  [[nodiscard]] inbound command(std::uint64_t sequence) const {
    wire::RequestBatch batch;
    auto& request = *batch.add_requests()->mutable_command();
    request.set_session(session.value());
    request.set_sequence(sequence);
    request.set_entry("e");
    return frame_of(net::frame_type::requests, batch, client);
  }
  void connect(net::connection_id connection) {
    tell(connection_opened{connection, "somebody"});
    tell(frame_of(net::frame_type::client_hello, wire::ClientHello{}, connection));
  }
  void attach(std::uint64_t attempt, std::uint64_t next, net::connection_id connection) {
    attach(session, attempt, next, connection);
  }
  void attach(
      session_id one, std::uint64_t attempt, std::uint64_t next, net::connection_id connection) {
    wire::RequestBatch batch;
    auto& request = *batch.add_requests()->mutable_attach();
    request.set_session(one.value());
    request.set_next_sequence(next);
    request.set_events_seen(6);
    request.set_attempt(attempt);
    tell(frame_of(net::frame_type::requests, batch, connection));
  }
  void attach(std::uint64_t attempt, std::uint64_t next) { attach(attempt, next, client); }
  void attach() { attach(1, 4); }
  [[nodiscard]] applied_output reply(std::uint64_t sequence) const {
    applied_output out;
    out.replies.emplace_back().session = session;
    out.replies.back().reply.sequence = sequence;
    return out;
  }
  void keep_alive() {
    wire::RequestBatch batch;
    auto& request = *batch.add_requests()->mutable_keep_alive();
    request.set_session(session.value());
    request.set_entry("e");
    ask(net::frame_type::requests, batch);
  }
  /// As clients do; `events` are those that it has seen.
  void keep_alive(session_id one, std::uint64_t events) {
    log::Entry entry;
    entry.mutable_keep_alive()->set_session(one.value());
    entry.mutable_keep_alive()->set_events_seen(events);
    wire::RequestBatch batch;
    auto& request = *batch.add_requests()->mutable_keep_alive();
    request.set_session(one.value());
    request.set_entry(entry.SerializeAsString());
    ask(net::frame_type::requests, batch);
  }
  void ask_atomically() {
    wire::RequestBatch batch;
    batch.add_requests()->mutable_query()->set_consistency(wire::ATOMIC);
    ask(net::frame_type::requests, batch);
  }
  [[nodiscard]] applied_output nothing_missed() const {
    applied_output out;
    out.resumed.push_back({session, 5'000});
    return out;
  }
  [[nodiscard]] applied_output event(std::uint64_t number) const {
    applied_output out;
    out.events.emplace_back().session = session;
    out.events.back().event.number = number;
    return out;
  }
  [[nodiscard]] words heard() { return network.said_to(client); }
};

}  // namespace atomix::actors
