// SPDX-License-Identifier: Apache-2.0
/// \file The machine behind `atomix::semaphore`.
#pragma once

#include "resources/machine/permit_pool.hpp"
#include "resources/semaphore/semaphore.pb.h"

namespace atomix::resources::semaphore {

class machine : public permit_pool {
 public:
  static constexpr std::string_view type_name = "atomix.semaphore";
  using commands =
      op_list<waiting::proto::Withdraw, waiting::proto::Release, proto::Acquire, proto::SetPermits>;
  using undo = waiting_commands;
  using queries = op_list<proto::GetState, waiting::proto::Check>;

  machine() : permit_pool(1) {}

  using permit_pool::apply;
  using permit_pool::query;
  void apply(commit_context& c, const proto::Acquire& op);
  void apply(commit_context& c, const proto::SetPermits& op);
  void query(query_context& c, const proto::GetState& op) const;
};

}  // namespace atomix::resources::semaphore
