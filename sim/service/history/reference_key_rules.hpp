// SPDX-License-Identifier: Apache-2.0
/// \file Rules for some keys of a store, as docs/use/resources/store.md describes them. It shares
/// no code with the servers' reading of them.
#pragma once

#include "resources/access/access.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace atomix::sim {

struct store_call {
  std::string_view store;
  bool is_query = false;
  std::string_view operation;
};

/// `rules` are those of the caller.
[[nodiscard]] bool key_rules_admit(const std::vector<access_rule>& rules, const store_call& call);

}  // namespace atomix::sim
