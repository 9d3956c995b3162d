// SPDX-License-Identifier: Apache-2.0
/// \file Looks up host names with the system's resolver, which blocks for half a minute if a name
/// server does not answer.
#pragma once

#include "net/address.hpp"

#include <asio/any_io_executor.hpp>
#include <asio/ip/address.hpp>

#include <functional>
#include <memory>
#include <string>
#include <system_error>
#include <vector>

namespace atomix::net {

struct found_addresses {
  std::error_code error;
  std::vector<asio::ip::address> addresses;  // none if there is an error
};

/// Asks the resolver and waits for it. `localhost` is this machine, even where neither a file of
/// hosts nor a name server says so (RFC 6761, section 6.3).
[[nodiscard]] found_addresses look_up(const std::string& host);

/// Whether `host` is a name, other than `localhost`, that has only loopback addresses, which no
/// other machine can reach. On Debian a host's own name is 127.0.1.1. Blocks as `look_up`.
[[nodiscard]] bool is_name_of_loopback(const std::string& host);
/// Whether all addresses of this name or IP address are loopback. May block.
[[nodiscard]] bool is_loopback(const std::string& host);

/// An asynchronous look-up that delays neither other look-ups nor process exit: each name has its
/// own thread. Concurrent look-ups of one name share the answer.
class tcp_lookup {
 public:
  using answer = std::function<void(const found_addresses&)>;

  /// Calls `done` once, from `loop`.
  tcp_lookup(const std::string& host, const asio::any_io_executor& loop, answer done);
  tcp_lookup(const tcp_lookup&) = delete;
  tcp_lookup& operator=(const tcp_lookup&) = delete;
  /// Cancels the call. Requires: called on the thread of `loop`, before the loop is destroyed.
  ~tcp_lookup();

  /// The last answer that this process got for `host`. Empty if there was none. No error erases it:
  /// depending on `nsswitch.conf`, an outage looks like a name that does not exist.
  [[nodiscard]] static std::vector<asio::ip::address> last_known(const std::string& host);

 private:
  struct waiter;
  std::shared_ptr<waiter> waiter_;
};

}  // namespace atomix::net
