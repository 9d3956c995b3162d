// SPDX-License-Identifier: Apache-2.0
/// \file The machine behind `atomix::multimap`: keys with several values, each once and with or
/// without a time to live.
///
/// Invariant: no key is without a value.
#pragma once

#include "resources/machine/expiring_keys.hpp"
#include "resources/machine/machine.hpp"
#include "resources/multimap/audience.hpp"
#include "resources/multimap/multimap.pb.h"
#include "resources/state/large_map.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

namespace atomix::resources::multimap {

class machine {
 public:
  static constexpr std::string_view type_name = "multimap";
  static constexpr bool events_only_inform = true;
  static constexpr type_version version = 1;
  using commands = op_list<
      proto::Put,
      proto::RemoveKey,
      proto::RemoveEntry,
      proto::RemoveValue,
      proto::Clear,
      proto::Configure,
      proto::Listen,
      proto::Unlisten>;
  using read_commands = op_list<proto::Listen, proto::Unlisten>;
  using freeing_commands =
      op_list<proto::RemoveKey, proto::RemoveEntry, proto::RemoveValue, proto::Clear>;
  using undo = op_list<proto::Unlisten>;
  using queries = op_list<
      proto::Get,
      proto::ContainsKey,
      proto::ContainsEntry,
      proto::ContainsValue,
      proto::GetSize,
      proto::Scan>;
  using events = audience::events;

  void apply(commit_context& c, const proto::Put& op);
  void apply(commit_context& c, const proto::RemoveKey& op);
  void apply(commit_context& c, const proto::RemoveEntry& op);
  void apply(commit_context& c, const proto::RemoveValue& op);
  void apply(commit_context& c, const proto::Clear& op);
  void apply(commit_context& c, const proto::Configure& op);
  void apply(commit_context& c, const proto::Listen& op) { listeners_.add(c, op); }
  void apply(commit_context& c, const proto::Unlisten& op) {
    listeners_.remove(c.session(), op.listener());
  }
  void query(query_context& c, const proto::Get& op) const;
  void query(query_context& c, const proto::ContainsKey& op) const;
  void query(query_context& c, const proto::ContainsEntry& op) const;
  void query(query_context& c, const proto::ContainsValue& op) const;
  void query(query_context& c, const proto::GetSize& op) const;
  void query(query_context& c, const proto::Scan& op) const;
  void on_session_closed(commit_context& /*c*/, session_id session) { listeners_.drop(session); }
  void on_deleted(commit_context& c);
  void on_timer(commit_context& c, timer_key key);
  void on_loaded();
  [[nodiscard]] std::optional<summary_view> summary() const {
    return summary_view{.figures = {{"keys", keys_.size()}, {"values", size_}}};
  }
  auto state() {
    return fields(
        keys_, last_place_, expiring_, order_, listeners_.listed(), listeners_.added_fields());
  }

 private:
  struct slot {
    std::uint64_t place = 0;  // in the order of insertion
    timer_key timer = 0;      // 0: no time to live
    auto state() { return std::tie(place, timer); }
  };
  using values = large_map<std::string, slot>;

  [[nodiscard]] const values* values_of(const std::string& key) const;
  [[nodiscard]] proto::Values in_order(const values& all) const;
  /// Removes one value of a key. Returns false if it is not there.
  bool erase(commit_context& c, const std::string& key, const std::string& value);

  large_map<std::string, values> keys_;
  std::uint64_t last_place_ = 0;
  expiring<std::pair<std::string, std::string>> expiring_;
  std::optional<proto::Order> order_;  // as configured
  audience listeners_;
  std::size_t size_ = 0;  // the number of values; derived from `keys_`
};

}  // namespace atomix::resources::multimap
