// SPDX-License-Identifier: Apache-2.0
/// \file The machine behind `atomix::shared_lock`: a reader takes one permit, and a writer all.
#pragma once

#include "resources/machine/permit_pool.hpp"
#include "resources/shared_lock/shared_lock.pb.h"

namespace atomix::resources::shared_lock {

class machine : public permit_pool {
 public:
  static constexpr std::string_view type_name = "atomix.shared_lock";
  using commands =
      op_list<waiting::proto::Withdraw, waiting::proto::Release, proto::Acquire, proto::Prune>;
  using undo = op_list<waiting::proto::Withdraw, waiting::proto::Release, proto::Prune>;
  using queries = op_list<proto::GetState, waiting::proto::Check>;

  machine() : permit_pool(permits_max) {}

  using permit_pool::apply;
  using permit_pool::query;
  void apply(commit_context& c, const proto::Acquire& op);
  void apply(commit_context& c, const proto::Prune& op);
  void query(query_context& c, const proto::GetState& op) const;

  [[nodiscard]] bool holds_nothing() const { return grants().empty(); }
  [[nodiscard]] bool is_temporary() const { return is_temporary_; }
  [[nodiscard]] static bool asks_for_removal(std::string_view operation);

  [[nodiscard]] std::optional<summary_view> summary() const {
    if (holds_nothing()) return std::nullopt;
    const std::uint64_t writers = grants().total() == permits_max ? 1 : 0;
    summary_view view{
        .figures = {
            {"readers", grants().size() - writers},
            {"writers", writers},
            {"waiting", waiting_count()}}};
    grants().list_sessions(view);
    return view;
  }
  // NOLINTNEXTLINE(bugprone-derived-method-shadowing-base-method): it includes that one
  auto state() { return std::tuple_cat(permit_pool::state(), std::tie(is_temporary_)); }

 private:
  bool is_temporary_ = false;
};

}  // namespace atomix::resources::shared_lock
