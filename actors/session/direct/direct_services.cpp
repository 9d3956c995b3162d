// SPDX-License-Identifier: Apache-2.0
#include "actors/session/direct/direct_services.hpp"

#include "net/frame.hpp"
#include "resources/handle/direct_errors.hpp"

#include "instrumentation/probe.hpp"
#include "raft/base/check.hpp"

#include <utility>

namespace atomix::actors {

void direct_services::serve(const std::string& name, const direct_port::service& handle) {
  services_[name] = handle;
  if (!handle) services_.erase(name);
}

void direct_services::on_accepted(net::connection_id connection) {
  const bool is_new = senders_.try_emplace(connection).second;
  ATOMIX_CHECK(is_new, "each connection is accepted once, and has one count of requests");
}

void direct_services::on_named(net::connection_id connection, const std::string& principal) {
  if (const auto found = senders_.find(connection); found != senders_.end())
    found->second.principal = principal;
}

direct_port::service direct_services::admit(
    net::connection_id connection, const wire::DirectRequest& request) {
  constexpr std::size_t in_progress_max = 10'000;
  const auto from = senders_.find(connection);
  if (from == senders_.end()) return nullptr;
  sometimes(probe::bus_message_arrives);
  const bool is_full = ++from->second.in_progress > in_progress_max;
  const auto found = services_.find(request.service());
  if (!is_full && found != services_.end()) return found->second;
  const absl::Status why = is_full ? resources::too_many_requests() : resources::no_such_service();
  answer(connection, request.id(), why);
  return nullptr;
}

void direct_services::answer(
    net::connection_id connection, std::uint64_t id, const absl::StatusOr<std::string>& result) {
  const auto to = senders_.find(connection);
  if (to == senders_.end() || to->second.in_progress == 0) return;  // closed, or answered twice
  --to->second.in_progress;
  wire::DirectReply reply;
  reply.set_id(id);
  reply.set_code(static_cast<std::uint32_t>(result.status().code()));
  if (result.ok()) {
    reply.set_content(*result);
  } else {
    reply.set_error(std::string(result.status().message()));
  }
  std::string frame;
  net::append_message_frame(frame, net::frame_type::direct_reply, reply);
  network_.send(connection, std::move(frame));
}

}  // namespace atomix::actors
