// SPDX-License-Identifier: Apache-2.0
#include "resources/multimap/machine.hpp"

#include "instrumentation/limit.hpp"

#include <algorithm>
#include <vector>

namespace atomix::resources::multimap {
namespace {

constexpr auto answer = yes_or_no_reply<proto::Answer>;

proto::Size size(std::size_t entries) {
  proto::Size reply;
  reply.set_entries(entries);
  return reply;
}

proto::Removed removal(const std::string& key, const std::string& value) {
  proto::Removed event;
  event.set_key(key);
  event.set_value(value);
  return event;
}

}  // namespace

void machine::apply(commit_context& c, const proto::Put& op) {
  values& all = keys_[op.key()];
  const std::size_t before = all.size();
  slot& kept = all[op.value()];
  const bool added = all.size() > before;
  c.reply(answer(added));
  if (kept.timer != 0) expiring_.stop(c, kept.timer);
  kept.timer = op.ttl_ms() == 0 ? 0 : expiring_.start(c, {op.key(), op.value()}, op.ttl_ms());
  if (!added) return;
  kept.place = ++last_place_;
  ++size_;
  proto::Added event;
  event.set_key(op.key());
  event.set_value(op.value());
  listeners_.publish(c, event);
}

bool machine::erase(commit_context& c, const std::string& key, const std::string& value) {
  const auto at = keys_.find(key);
  if (at == keys_.end()) return false;
  const auto found = at->second.find(value);
  if (found == at->second.end()) return false;
  if (found->second.timer != 0) expiring_.stop(c, found->second.timer);
  keys_.change(at).erase(found);
  if (at->second.empty()) keys_.erase(at);
  --size_;
  return true;
}

void machine::apply(commit_context& c, const proto::RemoveKey& op) {
  const values* const all = values_of(op.key());
  proto::Values removed = all == nullptr ? proto::Values{} : in_order(*all);
  if (removed.ByteSizeLong() > bytes_limit(answer_bytes_max)) {
    return c.fail(
        absl::ResourceExhaustedError(
            "The values of this key exceed the limit of an answer: list and remove them one by "
            "one."));
  }
  c.reply(removed);
  if (all == nullptr) return;
  for (const auto& [value, kept] : *all)
    if (kept.timer != 0) expiring_.stop(c, kept.timer);
  size_ -= all->size();
  keys_.erase(op.key());
  proto::RemovedMany event;
  event.add_keys(op.key());
  event.mutable_values()->Swap(removed.mutable_values());
  listeners_.publish(c, event);
}

void machine::apply(commit_context& c, const proto::RemoveEntry& op) {
  const bool was_there = erase(c, op.key(), op.value());
  c.reply(answer(was_there));
  if (was_there) listeners_.publish(c, removal(op.key(), op.value()));
}

void machine::apply(commit_context& c, const proto::RemoveValue& op) {
  note_visits(keys_.size());
  proto::RemovedMany event;
  event.add_values(op.value());
  for (const auto& [key, all] : keys_)
    if (all.contains(op.value())) event.add_keys(key);
  c.reply(size(static_cast<std::size_t>(event.keys_size())));
  for (const std::string& key : event.keys())
    erase(c, key, op.value());
  if (!event.keys().empty()) listeners_.publish(c, event);
}

void machine::apply(commit_context& c, const proto::Clear&) {
  if (keys_.empty()) return;
  proto::Cleared event;
  event.set_entries(size_);
  expiring_.stop_all(c);
  keys_.clear();
  size_ = 0;
  listeners_.publish(c, event);
}

void machine::apply(commit_context& c, const proto::Configure& op) {
  if (!order_) order_ = op.order();
  proto::Configuration reply;
  reply.set_order(*order_);
  c.reply(reply);
}

const machine::values* machine::values_of(const std::string& key) const {
  const auto at = keys_.find(key);
  return at == keys_.end() ? nullptr : &at->second;
}

proto::Values machine::in_order(const values& all) const {
  note_visits(all.size());
  std::vector<std::pair<std::uint64_t, std::string_view>> listed;  // by place
  listed.reserve(all.size());
  for (const auto& [value, kept] : all)
    listed.emplace_back(kept.place, value);
  if (order_ != proto::NATURAL)
    std::ranges::sort(listed, {}, [](const auto& e) { return e.first; });
  proto::Values reply;
  for (const auto& [place, value] : listed)
    reply.add_values(value.data(), value.size());
  return reply;
}

void machine::query(query_context& c, const proto::Get& op) const {
  const values* const all = values_of(op.key());
  c.reply(all == nullptr ? proto::Values{} : in_order(*all));
}

void machine::query(query_context& c, const proto::ContainsKey& op) const {
  c.reply(answer(keys_.contains(op.key())));
}

void machine::query(query_context& c, const proto::ContainsEntry& op) const {
  const values* const all = values_of(op.key());
  c.reply(answer(all != nullptr && all->contains(op.value())));
}

void machine::query(query_context& c, const proto::ContainsValue& op) const {
  note_visits(keys_.size());
  c.reply(answer(std::any_of(keys_.begin(), keys_.end(), [&op](const auto& each) {
    return each.second.contains(op.value());
  })));
}

void machine::query(query_context& c, const proto::GetSize& op) const {
  if (!op.has_key()) return c.reply(size(size_));
  const values* const all = values_of(op.key());
  c.reply(size(all == nullptr ? 0 : all->size()));
}

void machine::query(query_context& c, const proto::Scan& op) const {
  // Visits the entries that `op` selects, until `visit` returns false.
  const auto scan = [this, &op](const auto& visit) {
    std::uint64_t count = 0;
    for (auto at = op.has_after_key() ? keys_.lower_bound(op.after_key()) : keys_.begin();
         at != keys_.end();
         ++at) {
      const bool is_begun = op.has_after_key() && at->first == op.after_key();
      auto value = is_begun ? at->second.upper_bound(op.after_value()) : at->second.begin();
      for (; value != at->second.end(); ++value)
        if (!visit(at->first, value->first) || ++count == op.limit()) return;
    }
  };
  // Measure first, so that a refusal copies nothing.
  std::size_t bytes = 0;
  scan([&bytes](const std::string& key, const std::string& value) {
    bytes += key.size() + value.size();
    return bytes <= bytes_limit(answer_bytes_max);
  });
  if (bytes > bytes_limit(answer_bytes_max)) return c.fail(answer_too_large());
  proto::Scanned reply;
  scan([&reply](const std::string& key, const std::string& value) {
    auto& entry = *reply.add_entries();
    entry.set_key(key);
    entry.set_value(value);
    return true;
  });
  c.reply(reply);
}

void machine::on_deleted(commit_context& c) {
  listeners_.give_up_parts(c);
  apply(c, proto::Clear{});
}

void machine::on_timer(commit_context& c, timer_key key) {
  if (key == audience::part_timer) return listeners_.publish_part(c);
  const auto [of, value] = expiring_.take(key);
  keys_[of][value].timer = 0;
  erase(c, of, value);
  proto::Removed event = removal(of, value);
  event.set_expired(true);
  listeners_.publish(c, event);
}

void machine::on_loaded() {
  size_ = 0;
  for (const auto& [key, all] : keys_)
    size_ += all.size();
}

}  // namespace atomix::resources::multimap
