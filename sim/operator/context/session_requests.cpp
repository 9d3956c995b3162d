// SPDX-License-Identifier: Apache-2.0
#include "sim/operator/context/session_requests.hpp"

#include "resources/session.pb.h"

namespace atomix::sim {

wire::Request open_request(const std::string& token, std::uint64_t timeout_ms) {
  log::Entry entry;
  entry.mutable_open_session()->set_token(token);
  entry.mutable_open_session()->set_timeout_ms(timeout_ms);
  wire::Request request;
  request.mutable_open_session()->set_token(token);
  request.mutable_open_session()->set_entry(entry.SerializeAsString());
  return request;
}

wire::Request attach_request(std::uint64_t session, std::uint64_t attempt) {
  wire::Request request;
  request.mutable_attach()->set_session(session);
  request.mutable_attach()->set_next_sequence(1);
  request.mutable_attach()->set_attempt(attempt);
  return request;
}

}  // namespace atomix::sim
