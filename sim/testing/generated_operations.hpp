// SPDX-License-Identifier: Apache-2.0
/// \file The parts of `linearizability_of` that depend neither on RapidCheck nor on a user's types.
/// Internal: installed only because other headers need it.
#pragma once

#include "sim/testing/experiment.hpp"

#include <google/protobuf/message.h>

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace atomix::testing {

/// Fills all fields from small domains, so that operations often conflict. A few numbers are the
/// boundaries of their type. `below(n)` is in [0, n).
void fill_operation(
    google::protobuf::Message& operation, const std::function<unsigned(unsigned)>& below);

/// One command or query of a machine.
struct operation_recipe {
  using message = google::protobuf::Message;

  bool is_query = false;
  char position = 0;        ///< in the machine's list of commands or queries
  bool is_derived = false;  ///< its generator is derived from the message, not given by the user
  std::function<std::unique_ptr<message>(std::uint64_t seed)> generate;
  /// Makes the call of the handle. Null: the operation is sent as it is.
  std::function<future<void>(void* handle, const message&)> call;
};

struct resource_recipe {
  std::string type;
  std::vector<operation_recipe> operations;
  bool takes_listeners = false;  ///< see `resources::takes_listeners`
  /// Creates the handle. Null: there is none.
  std::function<std::shared_ptr<void>(const std::shared_ptr<invoker>&, const std::string& name)>
      make_handle;
};

/// The program of one run: all clients send random operations to one resource.
[[nodiscard]] experiment::body random_operations(resource_recipe recipe);

}  // namespace atomix::testing
