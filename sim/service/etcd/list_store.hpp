// SPDX-License-Identifier: Apache-2.0
/// \file The ways in which the program "lists" reaches a store: our client, etcd's port in this
/// process, and etcd's port of a real server.
#pragma once

#include "sim/service/workload/workload.hpp"

#include "net/tls_options.hpp"

#include <absl/status/statusor.h>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace atomix::simulated_etcd {

/// One transaction of a store.
struct list_request {
  struct step {
    std::string key;
    std::optional<std::string> value = {};  ///< to put; absent: a get
  };
  std::map<std::string, std::int64_t> unchanged;  ///< its conditions: the revisions of these keys
  std::vector<step> steps;
};

struct list_response {
  struct entry {
    std::string value;
    std::int64_t modified = 0;  ///< 0: the key does not exist
  };
  bool succeeded = false;
  std::vector<entry> reads;  ///< one for each get
};

class list_store {
 public:
  /// `certainty_of` an error tells whether the transaction may have taken effect.
  using receiver = std::function<void(const absl::StatusOr<list_response>&)>;

  list_store() = default;
  list_store(const list_store&) = delete;
  list_store& operator=(const list_store&) = delete;
  virtual ~list_store() = default;

  /// Requires: no other transaction is under way.
  virtual void run(const list_request& request, receiver done) = 0;
};

/// The ports for etcd's clients of the servers of `atomix torture`. Set them before its clients
/// start.
struct real_ports {
  std::map<std::string, std::string> addresses;  ///< by server; empty: there are none
  tls_options tls;
};
[[nodiscard]] real_ports& ports_of_servers();

/// Returns a session on which the store that etcd's port uses is called `name`.
[[nodiscard]] std::shared_ptr<invoker> with_other_store(
    std::shared_ptr<invoker> session, std::string name);

[[nodiscard]] std::unique_ptr<list_store> store_of_client(
    const std::shared_ptr<invoker>& session, const std::string& name);
/// The receiver is not called after the result is destroyed. This holds for the next function too.
[[nodiscard]] std::unique_ptr<list_store> store_of_simulated_port(
    const sim::program_parts& client,
    std::shared_ptr<invoker> session,
    std::function<bool()> is_connected);
/// Each transaction goes to a random server, over HTTP with JSON.
[[nodiscard]] std::unique_ptr<list_store> store_of_real_ports(const sim::program_parts& client);

}  // namespace atomix::simulated_etcd
