// SPDX-License-Identifier: Apache-2.0
/// \file The direct requests of one client: an actor with its own connections, which its session
/// starts when the first request comes.
#pragma once

#include "actors/base/alarm.hpp"
#include "actors/base/connection.hpp"
#include "actors/base/world.hpp"

#include "net/address.hpp"
#include "resources/handle/callback_queue.hpp"
#include "resources/handle/direct_port.hpp"

#include <caf/all.hpp>

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace atomix::actors {

struct open_port {
  std::string address;
  direct_port::answer done;
};
struct serve_requests {
  std::string name;
  direct_port::service handle;
};
struct send_request {
  std::string address;
  std::string name;
  std::string content;
  std::uint64_t patience_ms = 0;
  direct_port::answer done;
};
struct send_answer {
  net::connection_id connection;
  std::uint64_t id = 0;
  absl::StatusOr<std::string> result = std::string{};
};
struct patience_ends {
  std::uint64_t alarm = 0;
};

using direct_actor = caf::typed_actor<
    caf::reacts_to<inbound>,
    caf::reacts_to<send_request>,
    caf::reacts_to<send_answer>,
    caf::reacts_to<connection_opened>,
    caf::reacts_to<connection_closed>,
    caf::reacts_to<patience_ends>,
    caf::reacts_to<serve_requests>,
    caf::reacts_to<open_port>>;

struct direct_request {
  net::connection_id connection;
  bool is_sent = false;  // the connection was open
  std::string frame;     // until then
  std::uint64_t deadline_ms = 0;
  direct_port::answer done;
};

struct direct_state {
  static constexpr const char* name = "direct port";

  actors::world world;
  std::shared_ptr<callback_queue> callbacks;  // where services run
  std::unique_ptr<net::connection_handler> handler;
  std::optional<net::address> listens;
  std::map<std::string, direct_port::service> services;
  std::map<std::string, std::pair<net::connection_id, bool>> dialled;  // by address; whether open
  std::map<net::connection_id, std::size_t> accepted;  // with the requests under way
  std::map<std::uint64_t, direct_request> requests;
  std::uint64_t last_request = 0;
  alarm next_end;

  direct_state() = default;
  direct_state(const direct_state&) = delete;
  direct_state& operator=(const direct_state&) = delete;
  /// Closes all connections, and ends what waits.
  ~direct_state();
};

direct_actor::behavior_type direct_behavior(
    direct_actor::stateful_pointer<direct_state> self,
    const world& world,
    const std::shared_ptr<callback_queue>& callbacks);

}  // namespace atomix::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::open_port)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::serve_requests)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::send_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::send_answer)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::patience_ends)
