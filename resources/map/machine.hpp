// SPDX-License-Identifier: Apache-2.0
/// \file The machine behind `atomix::map`: bytes to bytes, ordered by key, each entry with or
/// without a time to live.
#pragma once

#include "resources/machine/expiring_keys.hpp"
#include "resources/machine/machine.hpp"
#include "resources/machine/versions.hpp"
#include "resources/map/interest.hpp"
#include "resources/map/map.pb.h"
#include "resources/state/large_map.hpp"

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

namespace atomix::resources::map {

class machine {
 public:
  static constexpr std::string_view type_name = "map";
  static constexpr bool events_only_inform = true;
  using commands = op_list<
      proto::Put,
      proto::PutIfAbsent,
      proto::Remove,
      proto::RemoveIf,
      proto::Replace,
      proto::ReplaceIf,
      proto::Clear,
      proto::Listen,
      proto::Unlisten,
      proto::Follow>;
  static constexpr type_version version = 1;
  using added = op_list<added_in<1, proto::Follow>>;
  using read_commands = op_list<proto::Listen, proto::Unlisten, proto::Follow>;
  using freeing_commands = op_list<proto::Remove, proto::RemoveIf, proto::Clear>;
  using undo = op_list<proto::Unlisten>;
  using queries =
      op_list<proto::Get, proto::ContainsKey, proto::ContainsValue, proto::GetSize, proto::Scan>;
  using events = op_list<proto::Changed, proto::Cleared, proto::Dismissed>;

  void apply(commit_context& c, const proto::Put& op);
  void apply(commit_context& c, const proto::PutIfAbsent& op);
  void apply(commit_context& c, const proto::Remove& op);
  void apply(commit_context& c, const proto::RemoveIf& op);
  void apply(commit_context& c, const proto::Replace& op);
  void apply(commit_context& c, const proto::ReplaceIf& op);
  void apply(commit_context& c, const proto::Clear& op);
  void apply(commit_context& c, const proto::Listen& op);
  void apply(commit_context& c, const proto::Unlisten& op);
  void apply(commit_context& c, const proto::Follow& op);
  void query(query_context& c, const proto::Get& op) const;
  void query(query_context& c, const proto::ContainsKey& op) const;
  void query(query_context& c, const proto::ContainsValue& op) const;
  void query(query_context& c, const proto::GetSize& op) const;
  void query(query_context& c, const proto::Scan& op) const;
  void on_session_closed(commit_context& c, session_id session);
  void on_deleted(commit_context& c);
  void on_timer(commit_context& c, timer_key key);
  [[nodiscard]] std::optional<summary_view> summary() const {
    return summary_view{.figures = {{"entries", entries_.size()}}};
  }
  auto state() { return std::tie(entries_, expiring_, interest_, followers_); }

 private:
  struct entry {
    std::string value;
    timer_key timer = 0;  // 0: no time to live
    auto state() { return std::tie(value, timer); }
  };
  using entries = large_map<std::string, entry>;
  struct written {
    const std::string& value;
    std::uint64_t ttl_ms;
  };

  void insert(commit_context& c, entries::iterator before, const std::string& key, written to);
  void overwrite(commit_context& c, entries::iterator at, written to);
  void erase(commit_context& c, entries::iterator at, bool expired);

  entries entries_;
  expiring_keys expiring_;
  interest interest_;
  // Each session with its listener number.
  std::set<std::pair<session_id, std::uint64_t>> followers_;
};

}  // namespace atomix::resources::map
