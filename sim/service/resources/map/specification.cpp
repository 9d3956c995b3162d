// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/edn_values.hpp"
#include "sim/service/resources/machine_operations.hpp"
#include "sim/service/resources/resource_type.hpp"

#include "resources/map/machine.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <tuple>

namespace atomix::sim {
namespace {

namespace map_proto = resources::map::proto;
using map_machine = resources::map::machine;

/// The number of entries that are compared after each change.
constexpr std::uint64_t looked_at = 16;

class map_specification final
    : public specification_of<map_specification, map_machine, checker_model::well_known> {
 public:
  void end_sessions(const std::set<session_id>& sessions) override {
    std::erase_if(listening_, [&](const listening& each) { return sessions.contains(each.who); });
    std::erase_if(followers_, [&](const auto& each) { return sessions.contains(each.first); });
  }
  void remove() override {
    static_cast<void>(apply({}, map_proto::Clear{}));
    for (const auto& [who, listener] : followers_) {
      map_proto::Dismissed event;
      event.set_listener(listener);
      tell(who, event);
    }
  }
  [[nodiscard]] std::optional<log_time> next_deadline() const override {
    return earliest(entries_, [](const auto& each) { return each.second.ends; });
  }
  [[nodiscard]] std::vector<std::string> state_queries() const override {
    map_proto::Scan behind;
    behind.set_keys(true);
    behind.set_values(true);
    behind.set_limit(looked_at);
    map_proto::Get last;
    last.set_key(last_key_);
    if (entries_.size() > looked_at) behind.set_after(last_key_);
    return encoded(map_proto::GetSize{}, last, behind);
  }

  [[nodiscard]] described_answer describe_answer(
      bool is_query, std::string_view operation, std::string_view answer) const override {
    if (describe_call(is_query, operation).f != "get") return {};
    return {checker::certainty::ok, edn_value(parsed<map_proto::Found>(answer))};
  }

 private:
  friend specification_of;
  using undo = resources::op_list<map_proto::Unlisten>;
  static constexpr auto yes = yes_or_no<map_proto::Answer>;

  // These describe calls in the terms of the checker's model `map`, in which each key is a separate
  // object. The model does not cover entries that expire.
  static void describe(described_call& said, const map_proto::Put& m) {
    said = {m.key(), m.ttl_ms() == 0 ? "map" : "", "put", edn_of_bytes(m.value())};
  }
  static void describe(described_call& said, const map_proto::Remove& m) {
    said = {m.key(), "map", "delete", {}};
  }
  static void describe(described_call& said, const map_proto::Get& m) {
    said = {m.key(), "map", "get", {}};
  }
  static void describe(described_call&, const google::protobuf::Message&) {}

  struct entry {
    std::string value;
    std::optional<log_time> ends;
    std::uint64_t write = 0;  // the number of the write in this map
  };
  struct listening {
    session_id who;
    std::uint64_t listener = 0;
    std::optional<std::string> key;  // none: all
    bool operator==(const listening&) const = default;
  };

  // --- Commands
  specified_answer apply(session_id, const map_proto::Put& m) {
    specified_answer before = found(m.key());
    write(m.key(), m.value(), m.ttl_ms());
    return m.return_previous() ? before : specified_answer{};
  }
  specified_answer apply(session_id, const map_proto::PutIfAbsent& m) {
    specified_answer before = found(m.key());
    if (!entries_.contains(m.key())) write(m.key(), m.value(), m.ttl_ms());
    return before;
  }
  specified_answer apply(session_id, const map_proto::Remove& m) {
    specified_answer before = found(m.key());
    if (entries_.contains(m.key())) erase(m.key(), false);
    return before;
  }
  specified_answer apply(session_id, const map_proto::RemoveIf& m) {
    const bool matches = has(m.key(), m.value());
    if (matches) erase(m.key(), false);
    return yes(matches);
  }
  specified_answer apply(session_id, const map_proto::Replace& m) {
    specified_answer before = found(m.key());
    if (entries_.contains(m.key())) write(m.key(), m.value(), m.ttl_ms());
    return before;
  }
  specified_answer apply(session_id, const map_proto::ReplaceIf& m) {
    const bool matches = has(m.key(), m.expect());
    if (matches) write(m.key(), m.update(), m.ttl_ms());
    return yes(matches);
  }
  specified_answer apply(session_id, const map_proto::Clear&) {
    if (entries_.empty()) return {};
    map_proto::Cleared event;
    event.set_entries(entries_.size());
    std::set<session_id> everybody;
    for (const listening& each : listening_)
      everybody.insert(each.who);
    for (const session_id who : everybody)
      tell(who, event);
    entries_.clear();
    return {};
  }
  specified_answer apply(session_id from, const map_proto::Listen& m) {
    const listening wish = wish_of(from, m);
    std::erase(listening_, wish);
    listening_.push_back(wish);
    return {};
  }
  specified_answer apply(session_id from, const map_proto::Unlisten& m) {
    std::erase(listening_, wish_of(from, m));
    if (!m.has_key()) followers_.erase({from, m.listener()});
    return {};
  }
  specified_answer apply(session_id from, const map_proto::Follow& m) {
    followers_.emplace(from, m.listener());
    map_proto::Listen to_all;
    to_all.set_listener(m.listener());
    return apply(from, to_all);
  }

  // --- Queries
  [[nodiscard]] specified_answer ask(const map_proto::Get& m) const { return found(m.key()); }
  [[nodiscard]] specified_answer ask(const map_proto::ContainsKey& m) const {
    return yes(entries_.contains(m.key()));
  }
  [[nodiscard]] specified_answer ask(const map_proto::ContainsValue& m) const {
    return yes(
        std::ranges::any_of(entries_, [&](const auto& e) { return e.second.value == m.value(); }));
  }
  [[nodiscard]] specified_answer ask(const map_proto::GetSize&) const {
    map_proto::Size reply;
    reply.set_entries(entries_.size());
    return with(reply);
  }
  [[nodiscard]] specified_answer ask(const map_proto::Scan& m) const {
    map_proto::Scanned reply;
    std::uint64_t room = m.limit() != 0 ? m.limit() : std::numeric_limits<std::uint64_t>::max();
    for (const auto& [key, e] : entries_) {
      if (m.has_after() && key <= m.after()) continue;
      if (room-- == 0) {
        reply.set_more(true);
        break;
      }
      if (m.keys()) reply.add_keys(key);
      if (m.values()) reply.add_values(e.value);
    }
    return with(reply);
  }

  // --- Shared by commands and queries
  void expire() override {
    std::vector<std::tuple<log_time, std::uint64_t, std::string>> over;
    for (const auto& [key, e] : entries_) {
      if (e.ends && *e.ends <= now()) over.emplace_back(*e.ends, e.write, key);
    }
    std::ranges::sort(over);
    for (const auto& [ends, order, key] : over)
      erase(key, true);
  }
  void write(const std::string& key, const std::string& value, std::uint64_t ttl_ms) {
    map_proto::Changed event;
    event.set_new_value(value);
    change(key, std::move(event));
    entry& e = entries_[key];
    e = {value, std::nullopt, ++writes_};
    if (ttl_ms != 0) e.ends = later(now(), ttl_ms);
  }
  void erase(const std::string& key, bool expired) {
    map_proto::Changed event;
    event.set_expired(expired);
    change(key, std::move(event));
    entries_.erase(key);
  }
  void change(const std::string& key, map_proto::Changed event) {
    last_key_ = key;
    event.set_key(key);
    if (entries_.contains(key)) event.set_old_value(entries_.at(key).value);
    std::set<session_id> hear;
    for (const listening& each : listening_) {
      if (!each.key || *each.key == key) hear.insert(each.who);
    }
    for (const session_id who : hear)
      tell(who, event);
  }
  template <class Wish>
  static listening wish_of(session_id from, const Wish& m) {
    return {from, m.listener(), m.has_key() ? std::optional{m.key()} : std::nullopt};
  }
  [[nodiscard]] bool has(const std::string& key, const std::string& value) const {
    const auto at = entries_.find(key);
    return at != entries_.end() && at->second.value == value;
  }
  [[nodiscard]] specified_answer found(const std::string& key) const {
    map_proto::Found reply;
    if (entries_.contains(key)) reply.set_value(entries_.at(key).value);
    return with(reply);
  }

  std::map<std::string, entry> entries_;
  std::uint64_t writes_ = 0;
  std::string last_key_;  // the last key that was changed
  std::vector<listening> listening_;
  // Listeners that also hear of a deletion.
  std::set<std::pair<session_id, std::uint64_t>> followers_;
};

}  // namespace

std::unique_ptr<specification> specify_map() {
  return std::make_unique<map_specification>();
}

}  // namespace atomix::sim
