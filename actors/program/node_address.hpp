// SPDX-License-Identifier: Apache-2.0
/// \file The nodes of a user's system, as their programs know each other.
#pragma once

#include <string>

namespace atomix {

/// One node. `testing::experiment::nodes` makes them in tests, and `run_options` lists them in
/// production.
struct node_address {
  std::string name;     ///< unique: "server1"
  std::string role;     ///< shared by the nodes that run the same program: "server"
  std::string address;  ///< "host:port", where it listens for channels and datagrams

  /// Compares all three fields.
  friend bool operator==(const node_address&, const node_address&) = default;
};

}  // namespace atomix
