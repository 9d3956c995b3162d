// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/context/response_filter.hpp"

#include "actors/base/parse.hpp"

#include <utility>

namespace atomix::sim {
namespace {

net::frame frame_of(const wire::ResponseBatch& batch) {
  return {net::frame_type::responses, shared_bytes{batch.SerializeAsString()}};
}

}  // namespace

void response_filter::release() {
  for (const auto& [connection, batch] : held_)
    dialled_.at(connection)->received(connection, {frame_of(batch)});
  drop();
}

void response_filter::drop() {
  kind_ = wire::Response::BODY_NOT_SET;
  held_.clear();
}

net::connection_id response_filter::dial(
    const net::address& remote, net::connection_handler& handler) {
  const net::connection_id connection = network_.dial(remote, *this);
  dialled_[connection] = &handler;
  return connection;
}

void response_filter::send(net::connection_id connection, std::string frames) {
  if (!is_muted_) network_.send(connection, std::move(frames));
}

void response_filter::close(net::connection_id connection) {
  held_.erase(connection);
  dialled_.erase(connection);
  network_.close(connection);
}

void response_filter::opened(net::connection_id connection, const std::string& remote) {
  dialled_.at(connection)->opened(connection, remote);
}

void response_filter::received(net::connection_id connection, std::vector<net::frame> frames) {
  for (net::frame& each : frames) {
    if (kind_ != wire::Response::BODY_NOT_SET && each.type == net::frame_type::responses)
      each = filter(connection, each);
  }
  dialled_.at(connection)->received(connection, std::move(frames));
}

void response_filter::closed(net::connection_id connection, const absl::Status& why) {
  held_.erase(connection);
  net::connection_handler* const handler = dialled_.at(connection);
  dialled_.erase(connection);
  handler->closed(connection, why);
}

net::frame response_filter::filter(net::connection_id connection, const net::frame& responses) {
  const auto all = actors::parse<wire::ResponseBatch>(responses);
  if (!all) return responses;
  wire::ResponseBatch others;
  for (const wire::Response& each : all->responses())
    *(each.body_case() == kind_ ? held_[connection] : others).add_responses() = each;
  return frame_of(others);
}

}  // namespace atomix::sim
