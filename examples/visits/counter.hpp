// SPDX-License-Identifier: Apache-2.0
// The smallest replicated type: a counter with a command, a query and an event.
#pragma once

#include <atomix/machine.hpp>

#include "visits.pb.h"

namespace visits {

using namespace atomix::resources;

struct counter {
  static constexpr std::string_view type_name = "visits";
  using commands = op_list<Add>;
  using queries = op_list<Get>;
  using events = op_list<Count>;

  Count apply(commit_context& c, const Add& op) {
    count.set_total(count.total() + op.visits());
    c.publish(count);
    return count;
  }
  Count query(query_context&, const Get&) const { return count; }
  auto state() { return std::tie(count); }

  Count count;
};

}  // namespace visits
