// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/store/watch_check.hpp"

#include "sim/service/resources/call_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

namespace atomix::sim {

std::string watch_check::on_events(const std::vector<change>& events) {
  if (events.empty()) return "made a delivery without events";
  if (events.front().first <= through_) {
    return absl::StrCat(
        "delivered revision ", events.front().first, " after it had completed ", through_);
  }
  through_ = events.back().first;
  delivered_.insert(delivered_.end(), events.begin(), events.end());
  return {};
}

std::string watch_check::on_progress(std::int64_t revision) {
  return std::exchange(through_, revision) > revision ? "reported progress that goes back" : "";
}

// The oldest revision at the start of the watch is unknown. It was not above the last compaction.
std::vector<watch_check::change> watch_check::changes_in(const specified_keys& keys) const {
  std::int64_t from = watched_.from();
  if (from < 0)
    from = std::min(keys.compacted, delivered_.empty() ? through_ + 1 : delivered_[0].first);
  std::vector<change> all;
  for (auto r = keys.revisions.lower_bound(from); r != keys.revisions.end(); ++r) {
    if (r->first > through_) break;
    for (store_proto::Event event : r->second.events) {
      const bool is_put = event.type() == store_proto::Event::PUT;
      if (is_put ? left_out_.skips_puts : left_out_.skips_deletions) continue;
      if (!watched_.prev_kv()) event.clear_prev_kv();
      if (is_in_range_of(watched_, event.kv().key())) all.emplace_back(r->first, as_text(event));
    }
  }
  return all;
}

std::string watch_check::compare_with(const specified_keys& keys) const {
  if (through_ > keys.revision()) return absl::StrCat("reported the future revision ", through_);
  const std::vector<change> wanted = changes_in(keys);
  const auto [got, due] = std::ranges::mismatch(delivered_, wanted);
  if (got == delivered_.end() && due == wanted.end()) return {};
  return absl::Substitute(
      "from revision $0 through $1 delivered $2 in place of $3",
      watched_.from(),
      through_,
      got == delivered_.end() ? "nothing" : got->second,
      due == wanted.end() ? "nothing" : due->second);
}

}  // namespace atomix::sim
