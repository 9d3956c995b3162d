// SPDX-License-Identifier: Apache-2.0
/// \file A transport that only records, and frames for actors under test.
#pragma once

#include "actors/base/connection.hpp"

#include "net/frame.hpp"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

namespace atomix::actors {

struct silent_handler : net::connection_handler {
  void opened(net::connection_id, const std::string&) override {}
  void received(net::connection_id, std::vector<net::frame>) override {}
  void closed(net::connection_id, const absl::Status&) override {}
};

class recording_network final : public net::transport {
 public:
  absl::StatusOr<net::address> listen(const net::address& at, net::connection_handler&) override {
    return at;
  }
  net::connection_id dial(const net::address& remote, net::connection_handler&) override {
    last = last.next();
    return dialled[remote.to_string()].emplace_back(last);
  }
  void send(net::connection_id to, std::string frames) override {
    EXPECT_TRUE(net::frame_parser{}.push(frames, sent[to]).ok());
  }
  void close(net::connection_id) override {}
  void look_up_ahead(const net::address& remote) override { looked_up.push_back(remote.host); }

  std::vector<std::string> looked_up;
  std::map<std::string, std::vector<net::connection_id>> dialled;  ///< by address
  net::connection_id last;                                         ///< that was dialled
  std::map<net::connection_id, std::vector<net::frame>> sent;
};

inline inbound inbound_of(net::connection_id from, const std::string& frames) {
  inbound in{from, {}};
  EXPECT_TRUE(net::frame_parser{}.push(frames, in.frames).ok());
  return in;
}

template <class Message>
inbound inbound_of(net::connection_id from, net::frame_type type, const Message& message) {
  std::string bytes;
  net::append_message_frame(bytes, type, message);
  return inbound_of(from, bytes);
}

}  // namespace atomix::actors
