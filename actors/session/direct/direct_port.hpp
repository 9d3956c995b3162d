// SPDX-License-Identifier: Apache-2.0
/// \file The actor for a client's direct connections to other clients. It connects
/// `direct_requests` and `direct_services`. The session starts it on first use.
#pragma once

#include "actors/base/alarm.hpp"
#include "actors/base/connection.hpp"
#include "actors/base/message_type.hpp"
#include "actors/session/direct/direct_requests.hpp"
#include "actors/session/direct/direct_services.hpp"

#include "resources/handle/callbacks/callback_queue.hpp"

#include <vector>

namespace atomix::actors {

struct open_port {
  std::string address;
  direct_port::answer done;
};
struct serve_requests {
  std::string name;
  direct_port::service handle;
};
struct send_answer {
  net::connection_id connection;
  std::uint64_t id = 0;
  absl::StatusOr<std::string> result = std::string{};
};
/// Comes before the first frames of a connection with TLS.
struct peer_named {
  net::connection_id connection;
  std::string principal;
};
struct direct_timeout {
  std::uint64_t alarm = 0;
};

using direct_actor = caf::typed_actor<
    caf::reacts_to<inbound>,
    caf::reacts_to<send_request>,
    caf::reacts_to<send_answer>,
    caf::reacts_to<connection_opened>,
    caf::reacts_to<peer_named>,
    caf::reacts_to<connection_closed>,
    caf::reacts_to<direct_timeout>,
    caf::reacts_to<serve_requests>,
    caf::reacts_to<open_port>>;

struct direct_state {
  static constexpr const char* name = "direct port";

  net::transport* network = nullptr;
  std::shared_ptr<callback_queue> callbacks;  // where services run
  std::unique_ptr<net::connection_handler> handler;
  std::vector<net::address> listens_at;
  std::optional<direct_services> services;
  std::optional<direct_requests> requests;
  alarm next_timeout;

  ~direct_state() {
    for (const net::address& each : listens_at)
      network->stop_listening(each);
  }
};

direct_actor::behavior_type direct_behavior(
    direct_actor::stateful_pointer<direct_state> self,
    net::transport* network,
    const std::shared_ptr<callback_queue>& callbacks);

}  // namespace atomix::actors

ATOMIX_MESSAGE(open_port)
ATOMIX_MESSAGE(serve_requests)
ATOMIX_MESSAGE(send_request)
ATOMIX_MESSAGE(send_answer)
ATOMIX_MESSAGE(peer_named)
ATOMIX_MESSAGE(direct_timeout)
