// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/machine_operations.hpp"
#include "sim/service/resources/resource_type.hpp"

#include "resources/multimap/machine.hpp"

#include <algorithm>
#include <tuple>
#include <vector>

namespace atomix::sim {
namespace {

namespace multimap_proto = resources::multimap::proto;
using multimap_machine = resources::multimap::machine;

class multimap_specification final : public specification_with_listeners<
                                         multimap_specification,
                                         multimap_machine,
                                         multimap_proto::Listen,
                                         multimap_proto::Unlisten> {
 public:
  void remove() override { static_cast<void>(apply({}, multimap_proto::Clear{})); }
  [[nodiscard]] std::optional<log_time> next_deadline() const override {
    return earliest(entries_, &entry::ends);
  }
  [[nodiscard]] std::vector<std::string> state_queries() const override {
    return encoded(multimap_proto::Scan{});
  }

 private:
  friend specification_of;
  using specification_with_listeners::apply;
  using undo = resources::op_list<multimap_proto::Unlisten>;
  static constexpr auto yes = yes_or_no<multimap_proto::Answer>;

  struct entry {
    std::string key;
    std::string value;
    std::optional<log_time> ends;
    std::uint64_t written = 0;  // orders the entries that expire at the same time
  };
  using entries = std::vector<entry>;  // in the order of insertion

  // --- Commands
  specified_answer apply(session_id from, const multimap_proto::Listen& m) {
    if (!listening_sessions().contains(from)) bulk_readers_.erase(from);
    if (m.reads_bulk() && version() >= 1) bulk_readers_.insert(from);
    return specification_with_listeners::apply(from, m);
  }
  specified_answer apply(session_id, const multimap_proto::Put& m) {
    const auto at = find(m.key(), m.value());
    const bool is_new = at == entries_.size();
    if (is_new) {
      entries_.push_back({m.key(), m.value(), {}, 0});
      multimap_proto::Added event;
      event.set_key(m.key());
      event.set_value(m.value());
      tell_listeners(event);
    }
    entry& e = entries_[at];
    e.written = ++writes_;
    e.ends.reset();
    if (m.ttl_ms() != 0) e.ends = later(now(), m.ttl_ms());
    return yes(is_new);
  }
  specified_answer apply(session_id, const multimap_proto::RemoveKey& m) {
    const multimap_proto::Values all = values_of(m.key());
    multimap_proto::RemovedMany gone;
    gone.add_keys(m.key());
    *gone.mutable_values() = all.values();
    take_out_all(gone);
    return with(all);
  }
  specified_answer apply(session_id, const multimap_proto::RemoveEntry& m) {
    const bool was_there = find(m.key(), m.value()) != entries_.size();
    if (was_there) take_out(m.key(), m.value(), false);
    return yes(was_there);
  }
  specified_answer apply(session_id, const multimap_proto::RemoveValue& m) {
    std::set<std::string> had_it;
    for (const entry& e : entries_)
      if (e.value == m.value()) had_it.insert(e.key);
    multimap_proto::RemovedMany gone;
    *gone.mutable_keys() = {had_it.begin(), had_it.end()};
    gone.add_values(m.value());
    take_out_all(gone);
    return count(had_it.size());
  }
  specified_answer apply(session_id, const multimap_proto::Clear&) {
    if (entries_.empty()) return {};
    multimap_proto::Cleared event;
    event.set_entries(entries_.size());
    entries_.clear();
    tell_listeners(event);
    return {};
  }
  specified_answer apply(session_id, const multimap_proto::Configure& m) {
    if (!order_) order_ = m.order();
    multimap_proto::Configuration reply;
    reply.set_order(*order_);
    return with(reply);
  }

  // --- Queries
  [[nodiscard]] specified_answer ask(const multimap_proto::Get& m) const {
    return with(values_of(m.key()));
  }
  [[nodiscard]] specified_answer ask(const multimap_proto::ContainsKey& m) const {
    return yes(values_of(m.key()).values_size() != 0);
  }
  [[nodiscard]] specified_answer ask(const multimap_proto::ContainsEntry& m) const {
    return yes(find(m.key(), m.value()) != entries_.size());
  }
  [[nodiscard]] specified_answer ask(const multimap_proto::ContainsValue& m) const {
    return yes(std::ranges::contains(entries_, m.value(), &entry::value));
  }
  [[nodiscard]] specified_answer ask(const multimap_proto::GetSize& m) const {
    return count(
        m.has_key() ? static_cast<std::size_t>(values_of(m.key()).values_size()) : entries_.size());
  }
  [[nodiscard]] specified_answer ask(const multimap_proto::Scan& m) const {
    std::vector<std::pair<std::string, std::string>> found;
    for (const entry& e : entries_) {
      const bool is_behind =
          !m.has_after_key() || std::tie(e.key, e.value) > std::tie(m.after_key(), m.after_value());
      if (is_behind) found.emplace_back(e.key, e.value);
    }
    std::sort(found.begin(), found.end());
    if (m.limit() != 0 && found.size() > m.limit()) found.resize(m.limit());
    multimap_proto::Scanned reply;
    for (const auto& [key, value] : found) {
      auto& shown = *reply.add_entries();
      shown.set_key(key);
      shown.set_value(value);
    }
    return with(reply);
  }

  // --- Shared by commands and queries
  void expire() override {
    entries over = due(entries_, &entry::ends);
    std::ranges::sort(over, {}, [](const entry& e) { return std::pair{*e.ends, e.written}; });
    for (const entry& e : over)
      take_out(e.key, e.value, true);
  }
  /// Returns the position of the entry, or the number of entries if there is none.
  [[nodiscard]] std::size_t find(const std::string& key, const std::string& value) const {
    std::size_t at = 0;
    while (at < entries_.size() && (entries_[at].key != key || entries_[at].value != value))
      ++at;
    return at;
  }
  [[nodiscard]] multimap_proto::Values values_of(const std::string& key) const {
    std::vector<std::string> found;
    for (const entry& e : entries_)
      if (e.key == key) found.push_back(e.value);
    if (order_ == multimap_proto::NATURAL) std::sort(found.begin(), found.end());
    multimap_proto::Values all;
    *all.mutable_values() = {found.begin(), found.end()};
    return all;
  }
  void take_out(
      const std::string& key,
      const std::string& value,
      bool expired,
      const std::set<session_id>& told = {}) {
    entries_.erase(entries_.begin() + static_cast<std::ptrdiff_t>(find(key, value)));
    multimap_proto::Removed event;
    event.set_key(key);
    event.set_value(value);
    event.set_expired(expired);
    for (const session_id to : listening_sessions())
      if (!told.contains(to)) tell(to, event);
  }
  // The machine splits events for older listeners only at sizes that no run reaches.
  void take_out_all(const multimap_proto::RemovedMany& gone) {
    if (gone.keys().empty() || gone.values().empty()) return;
    for (const session_id to : listening_sessions())
      if (bulk_readers_.contains(to)) tell(to, gone);
    for (const std::string& key : gone.keys()) {
      for (const std::string& value : gone.values())
        take_out(key, value, false, bulk_readers_);
    }
  }
  static specified_answer count(std::size_t entries) {
    multimap_proto::Size reply;
    reply.set_entries(entries);
    return with(reply);
  }

  entries entries_;
  std::set<session_id> bulk_readers_;
  std::uint64_t writes_ = 0;
  std::optional<multimap_proto::Order> order_;
};

}  // namespace

std::unique_ptr<specification> specify_multimap() {
  return std::make_unique<multimap_specification>();
}

}  // namespace atomix::sim
