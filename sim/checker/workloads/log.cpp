// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"
#include "sim/checker/models/models.hpp"
#include "sim/checker/workloads/log_read.hpp"
#include "sim/checker/workloads/workloads.hpp"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace atomix::checker {
namespace {

class log_check {
 public:
  log_check(const part& p, anomaly_report& report) : part_(p), report_(report) {}

  absl::Status run() {
    for (std::size_t i = 0; i < part_.size(); ++i)
      if (absl::Status s = add(i); !s.ok()) return at_operation(part_.at(i), s);
    for (const read& each : reads_)
      note_records(each);
    for (const read& each : reads_)
      check_skips(each);
    check_compactions();
    check_losses();
    return absl::OkStatus();
  }

 private:
  struct read {
    std::size_t operation = 0;
    std::int64_t from = 0;
    log_read result;
  };
  struct slot {
    value record;
    std::size_t known_by = 0;  // the first append or read to return with it
    bool was_read = false;
  };
  struct appended {
    std::size_t call = 0;
    std::optional<std::int64_t> position = {};
  };

  absl::Status add(std::size_t i) {
    const operation& op = part_.at(i);
    if (op.f == "read") return add_read(i);
    if (op.f != "append") return unknown_operation(op, "log", "append and read");
    if (op.known == certainty::failed) return absl::OkStatus();
    if (op.argument.is_nil() || !records_.try_emplace(op.argument, appended{op.call}).second)
      return wrong_argument(op, "a record that no other append has");
    if (op.known != certainty::ok) return absl::OkStatus();
    const std::optional<std::int64_t> position = position_in(op.result);
    if (position) place(i, *position, op.argument);
    return check_result(op, position.has_value(), "a position, which is an integer from 0");
  }

  absl::Status add_read(std::size_t i) {
    const operation& op = part_.at(i);
    const std::optional<std::int64_t> from = position_in(op.argument);
    if (!from) return wrong_argument(op, "a position, which is an integer from 0");
    if (op.known != certainty::ok) return absl::OkStatus();
    std::optional<log_read> result = log_read::of(op.result);
    if (!result) return check_result(op, false, "a list of [position record], or {:compacted N}");
    reads_.push_back({i, *from, *std::move(result)});
    return absl::OkStatus();
  }

  // Blames the operation `i`. `what` follows its description, and that of `proof` follows `what`.
  void blame(const char* name, std::size_t i, const std::string& what, std::size_t proof) {
    report_.add(name, [&] {
      anomaly found{{}, {cat("The ", describe(part_.at(i)), what)}, {{part_.numbers[i]}}};
      if (proof == i) return found;
      found.sentences.push_back(cat("The proof is the ", describe(part_.at(proof)), "."));
      found.calls.push_back({part_.numbers[proof]});
      return found;
    });
  }

  [[nodiscard]] static std::string text_of(const value& record, std::int64_t position) {
    return cat("record ", brief(record), " at position ", position);
  }

  // Requires: somebody has begun to append the record.
  void place(std::size_t i, std::int64_t position, const value& record) {
    std::optional<std::int64_t>& usual = records_.at(record).position;
    if (usual && usual != position) {
      const std::string what =
          cat(" has ", text_of(record, position), ". It is at ", *usual, " too.");
      blame("duplicate-record", i, what, slots_.at(*usual).known_by);
    }
    usual = usual.value_or(position);
    slot& known = slots_.try_emplace(position, slot{record, i}).first->second;
    if (known.record != record) {
      const std::string what = cat(
          " has ", text_of(record, position), ". Record ", brief(known.record), " is there too.");
      return blame("conflicting-records", i, what, known.known_by);
    }
    if (part_.at(i).ret < part_.at(known.known_by).ret) known.known_by = i;
    known.was_read = known.was_read || part_.at(i).f == "read";
  }

  void note_records(const read& r) {
    const std::size_t i = r.operation;
    if (const auto first = r.result.compacted_before; first && *first <= r.from) {
      const std::string what =
          cat(" is refused, although the log begins at position ", *first, ".");
      blame("needless-refusal", i, what, i);
    }
    std::int64_t previous = r.from - 1;
    for (const auto& [position, record] : r.result.records) {
      if (position <= std::exchange(previous, position))
        blame("backward-read", i, cat(" goes back to position ", position, "."), i);
      const auto found = records_.find(record);
      if (found != records_.end() && found->second.call < part_.at(i).ret) {
        place(i, position, record);
        continue;
      }
      const char* const why = ", although nobody had begun to append it, or the append failed.";
      blame("unexpected-record", i, cat(" has ", text_of(record, position), why), i);
    }
  }

  // Stops at the first position that is missing, so a read costs no more than its length.
  void check_skips(const read& r) {
    std::set<std::int64_t> shown;
    for (const auto& [position, record] : r.result.records)
      shown.insert(position);
    if (shown.empty()) return;
    for (auto each = slots_.lower_bound(r.from); each != slots_.end(); ++each) {
      const auto& [position, known] = *each;
      if (position > *shown.rbegin()) return;
      if (shown.contains(position)) continue;
      const std::string what = cat(" skips ", text_of(known.record, position), ".");
      return blame("skipped-record", r.operation, what, known.known_by);
    }
  }

  // A compaction excuses records, so it must be possible, and must leave something to judge.
  void check_compactions() {
    std::map<std::size_t, std::int64_t> lowest_from;  // by call: the lowest position from then on
    for (const auto& [record, each] : records_)
      if (each.position) lowest_from[each.call] = *each.position;
    std::int64_t lowest = std::numeric_limits<std::int64_t>::max();
    for (auto& [call, position] : std::views::reverse(lowest_from))
      position = lowest = std::min(lowest, position);
    bool has_compaction = false;
    for (const read& r : reads_) {
      if (!r.result.compacted_before) continue;
      has_compaction = true;
      const auto later = lowest_from.upper_bound(part_.at(r.operation).ret);
      if (later == lowest_from.end() || later->second >= *r.result.compacted_before) continue;
      const slot& known = slots_.at(later->second);
      const std::string what =
          cat(" has compacted ", text_of(known.record, later->second), " before it was appended.");
      blame("impossible-compaction", r.operation, what, known.known_by);
    }
    const auto was_read = [](const auto& each) {
      return each.second.was_read;
    };
    if (has_compaction && !slots_.empty() && std::ranges::none_of(slots_, was_read))
      report_.doubt("All records were compacted before anybody read one.");
  }

  // `r` has found the end of the log before this position.
  void note_absence(const read& r, std::int64_t position, const slot& known) {
    if (part_.at(known.known_by).ret > part_.at(r.operation).call) {
      unread_ += known.was_read ? 0 : 1;
      return;
    }
    const std::string what = cat(" is the last, and lacks ", text_of(known.record, position), ".");
    blame("lost-record", r.operation, what, known.known_by);
  }

  // The last read that reaches a position decides. An earlier one may be stale.
  void check_losses() {
    constexpr std::int64_t no_end = std::numeric_limits<std::int64_t>::max();
    std::map<std::int64_t, slot> undecided = slots_;
    for (const read& r : std::views::reverse(reads_)) {
      const bool finds_end = r.result.finds_end();
      const std::int64_t last = finds_end ? no_end : r.result.last_position();
      auto each = undecided.lower_bound(r.from);
      for (; each != undecided.end() && each->first <= last; each = undecided.erase(each))
        if (finds_end) note_absence(r, each->first, each->second);
    }
    unread_ += undecided.size();
    if (unread_ == 0) return;
    report_.doubt(
        cat(unread_,
            " acknowledged records were never read. End the test with reads from position 0 to the "
            "end of the log."));
  }

  const part& part_;
  anomaly_report& report_;
  std::vector<read> reads_;            // that succeeded, by their calls
  std::map<value, appended> records_;  // whose appends may have happened
  std::map<std::int64_t, slot> slots_;
  std::size_t unread_ = 0;
};

}  // namespace

absl::Status check_log(const part& p, anomaly_report& report) {
  return log_check{p, report}.run();
}

}  // namespace atomix::checker
