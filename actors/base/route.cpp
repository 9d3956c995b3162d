// SPDX-License-Identifier: Apache-2.0
#include "actors/base/route.hpp"

#include "net/frame.hpp"
#include "net/wire.pb.h"

namespace atomix::actors {

std::string route::to_string() const {
  return server.to_string() + (is_relayed() ? "/" + member : "");
}

// A slash before the port, as in a URL, is left to the parser of addresses and its message.
absl::StatusOr<route> parse_route(std::string_view text) {
  const std::size_t slash = text.find('/');
  const auto relay = net::parse_address(text.substr(0, slash));
  if (relay.ok() && slash < text.size() - 1)
    return route{*relay, std::string{text.substr(slash + 1)}};
  return net::parse_address(text);
}

std::string greeting_on(const route& way, const wire::ClientHello& hello) {
  std::string bytes;
  if (way.is_relayed()) {
    wire::RelayRequest request;
    request.set_member(way.member);
    net::append_message_frame(bytes, net::frame_type::relay_request, request);
  }
  net::append_message_frame(bytes, net::frame_type::client_hello, hello);
  return bytes;
}

}  // namespace atomix::actors
