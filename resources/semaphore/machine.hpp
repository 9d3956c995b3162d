// SPDX-License-Identifier: Apache-2.0
/// \file The machine behind `atomix::semaphore`.
#pragma once

#include "resources/machine/permit_pool.hpp"
#include "resources/machine/versions.hpp"
#include "resources/semaphore/semaphore.pb.h"

namespace atomix::resources::semaphore {

class machine : public permit_pool {
 public:
  static constexpr std::string_view type_name = "atomix.semaphore";
  using commands = op_list<
      waiting::proto::Withdraw,
      waiting::proto::Release,
      proto::Acquire,
      proto::SetPermits,
      proto::AcquireOfTotal,
      proto::Prune>;
  static constexpr type_version version = 1;
  using added = op_list<added_in<1, proto::AcquireOfTotal, proto::Prune>>;
  using undo = op_list<waiting::proto::Withdraw, waiting::proto::Release, proto::Prune>;
  using queries = op_list<proto::GetState, waiting::proto::Check>;

  machine() : permit_pool(1) {}

  using permit_pool::apply;
  using permit_pool::query;
  void apply(commit_context& c, const proto::Acquire& op);
  void apply(commit_context& c, const proto::SetPermits& op);
  void apply(commit_context& c, const proto::AcquireOfTotal& op);
  void apply(commit_context& c, const proto::Prune& op);
  void query(query_context& c, const proto::GetState& op) const;
  void on_upgrade(commit_context& c);

  /// A semaphore whose total was set is never removed, because a new one would have one permit.
  [[nodiscard]] bool holds_nothing() const {
    return !is_total_set_ && grants().empty() && waiting_count() == 0;
  }
  [[nodiscard]] bool is_temporary() const { return is_temporary_; }
  [[nodiscard]] static bool asks_for_removal(std::string_view operation);

  [[nodiscard]] std::optional<summary_view> summary() const {
    if (holds_nothing()) return std::nullopt;
    summary_view view{
        .figures = {
            {"permits", permit_count()}, {"held", grants().total()}, {"waiting", waiting_count()}}};
    grants().list_sessions(view);
    return view;
  }
  // NOLINTNEXTLINE(bugprone-derived-method-shadowing-base-method): it includes that one
  auto state() {
    return std::tuple_cat(permit_pool::state(), fields(since<1>(is_total_set_, is_temporary_)));
  }

 private:
  void request(commit_context& c, std::uint64_t permits, wait_limit_ms limit);

  bool is_total_set_ = false;  // by SetPermits
  bool is_temporary_ = false;
};

}  // namespace atomix::resources::semaphore
