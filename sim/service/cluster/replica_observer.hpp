// SPDX-License-Identifier: Apache-2.0
/// \file Passes the steps of one replica on to the checks, as long as Raft's assumptions hold for
/// it.
#pragma once

#include "actors/base/world.hpp"
#include "actors/rules/core_observer.hpp"
#include "sim/service/counts/conditional_checks.hpp"
#include "sim/world/disk/disk.hpp"

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace atomix::sim {

class replica_observer final : public actors::core_observer {
 public:
  /// `renumbered` is called when the replica has a new id, before `checks` see it.
  replica_observer(actors::core_observer& checks, std::function<void(node_id)> renumbered)
      : checks_(checks), renumbered_(std::move(renumbered)) {}

  /// Sets the replica's id, and passes all its steps on.
  void follow(node_id number) {
    number_ = number;
    is_muted_ = false;
    on_founding_ = nullptr;
  }
  /// Ignores the replica's steps until it has another id.
  void mute() { is_muted_ = true; }
  /// If the replica founds a second cluster, mutes it and calls `then`. That log is not compared
  /// with the first cluster's, and clients must not see it.
  void mute_if_founding(std::function<void()> then) { on_founding_ = std::move(then); }

  /// `change` gets the resources after each applied entry, and returns whether it has changed one.
  /// The checks do not see the replica's state from then on.
  void change_state(std::function<bool(const std::vector<actors::applied_resource>&)> change) {
    change_ = std::move(change);
  }
  [[nodiscard]] bool has_changed_state() const { return has_changed_state_; }
  /// From now on, reports of differences are counted, and are no violation.
  void expect_differences() { differences_ = 0; }
  [[nodiscard]] std::uint64_t differences() const { return differences_.value_or(0); }
  /// `then` is told how many queries and tasks the machines have run.
  void on_work(std::function<void(std::size_t queries, std::size_t tasks)> then) {
    on_work_ = std::move(then);
  }

  /// `then` is called before the replica's actors start again in the same process.
  void on_restart(std::function<void()> then) { on_restart_ = std::move(then); }
  /// The core does not read the data of entries, so the checks see its effects without the
  /// corruption of this disk. What the replica sends and applies is checked where it arrives.
  void hide_corruption_of(const disk& media) { media_ = &media; }

  void restarts() override {
    if (on_restart_) on_restart_();
  }
  void started(const raft::status& now) override {
    if (now.self != number_) renumbered_(now.self);
    if (!is_muted_) checks_.started(now);
  }
  void stepped(const raft::core& after, const raft::input& in, const raft::effects& out) override {
    if (std::holds_alternative<raft::renumbered>(in)) started(after.view());
    if (on_founding_ && std::holds_alternative<raft::found>(in)) {
      mute();
      on_founding_();
    }
    if (is_muted_) return;
    if (media_ == nullptr || !media_->is_mapped()) return checks_.stepped(after, in, out);
    checks_.stepped(after, in, without_corruption(out));
  }
  void applied(node_id /*node*/, const actors::applied_state& now) override {
    if (!is_muted_ && !has_changed_state_) checks_.applied(number_, now);
  }
  void applied_to(
      node_id /*node*/,
      const actors::applied_state& now,
      const std::vector<actors::applied_resource>& all) override {
    if (!is_muted_ && !has_changed_state_) checks_.applied_to(number_, now, all);
    if (change_ && change_(all)) has_changed_state_ = true;
  }
  void answered_query() override {
    if (on_work_) on_work_(1, 0);
  }
  void applied_tasks(std::size_t count) override {
    if (on_work_) on_work_(0, count);
  }
  void loaded_snapshot(node_id /*node*/, index_t index) override {
    checks_.loaded_snapshot(number_, index);
  }
  void machine_threw(node_id /*node*/, index_t index, const std::string& text) override {
    if (has_changed_state_) return count_exempt(conditional::changed_state);
    checks_.machine_threw(number_, index, text);
  }
  void found_difference(node_id /*node*/, const std::string& text) override {
    if (!differences_) return checks_.found_difference(number_, text);
    ++*differences_;
  }

 private:
  [[nodiscard]] raft::effects without_corruption(raft::effects out) const {
    const auto restore = [this](std::vector<raft::entry>& entries) {
      for (raft::entry& e : entries)
        e.data = media_->without_corruption(e.data);
    };
    restore(out.committed);
    for (raft::outbound& m : out.urgent)
      if (auto* const append = std::get_if<raft::append_request>(&m.body)) restore(append->entries);
    return out;
  }

  actors::core_observer& checks_;
  std::function<void(node_id)> renumbered_;
  std::function<void()> on_restart_;
  const disk* media_ = nullptr;
  node_id number_;
  bool is_muted_ = false;
  std::function<void()> on_founding_;
  std::function<bool(const std::vector<actors::applied_resource>&)> change_;
  bool has_changed_state_ = false;
  std::optional<std::uint64_t> differences_;
  std::function<void(std::size_t, std::size_t)> on_work_;
};

}  // namespace atomix::sim
